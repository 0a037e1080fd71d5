#include "cli/runs/old_stores.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "compare/compared_runs.hpp"
#include "compare/earlier_presets.hpp"
#include "scenario/reader.hpp"
#include "scenario/settings.hpp"

namespace hearsay::cli {
namespace {

bool takes_mark(const std::optional<std::string>& continued, std::string_view mark) try {
  return !continued || !std::filesystem::exists(*continued) ||
         store::Store(*continued).plan().scenario.find(mark) != std::string::npos;
} catch (const InputError&) {
  return true;  // the file is empty, or the sweep reports what is wrong with it
}

/// Returns the settings of a row with the numbers that TOML would make of them.
Settings respelled(Settings row) {
  for (Setting& each : row)
    each.value = scenario::respelled_by_toml(each.key, each.value).value_or(each.value);
  return row;
}

bool depends_on_spelling(const Variant& variant) { return respelled(variant.settings) != variant.settings; }

}  // namespace

std::string marks_for(const std::vector<Variant>& rows, const std::optional<std::string>& continued) {
  std::string marks;
  if (std::ranges::any_of(rows, compare::uses_preset, &Variant::scenario) &&
      takes_mark(continued, kMarkOfPresets))
    marks += kMarkOfPresets;
  if (std::ranges::any_of(rows, depends_on_spelling) && takes_mark(continued, kMarkOfSpelling))
    marks += kMarkOfSpelling;
  return marks;
}

std::optional<std::string> keep_presets_of(const store::SweepPlan& plan, std::vector<Variant>& variants) {
  if (plan.scenario.starts_with(kMarkOfPresets)) return {};
  std::optional<std::string> notes;
  for (Variant& variant : variants) {
    if (!compare::uses_preset(variant.scenario)) continue;
    compare::use_earlier_preset(variant.scenario);
    notes =
        "This store began without today's built-in protocol for Serf and Consul. So `like` means the simpler "
        "protocol swim in all rows. For today's protocol, sweep with another --store.";
  }
  return notes;
}

std::optional<std::string> keep_numbers_of(const store::SweepPlan& plan, const std::string& path,
                                           const Overrides& overrides, std::vector<Variant>& rows) {
  if (plan.scenario.find(kMarkOfSpelling) != std::string::npos) return {};
  std::optional<std::string> notes;
  for (Variant& variant : rows) {
    if (!depends_on_spelling(variant)) continue;
    const Settings numbers = respelled(variant.settings);
    variant.scenario = variants({path}, overrides, {numbers}).front().scenario;
    notes = fmt::format(
        "This store reads varied values as numbers, so {} means {}. To pass on what you typed, sweep with "
        "another --store.",
        store::to_string(variant.settings), store::to_string(numbers));
  }
  return notes;
}

void keep_retry_of(store::Store& store, std::vector<Variant>& rows) {
  const auto is_first = [](const store::Origin& origin) {
    return origin.method == metrics::MeasurementMethod::first;
  };
  if (std::ranges::any_of(store.origins(), is_first))
    for (Variant& variant : rows) compare::set_retry_as_at_first(variant.scenario);
}

std::vector<std::string> other_origins(store::Store& store, const std::string& program) {
  std::map<std::pair<metrics::MeasurementMethod, std::string>, std::size_t> rows;
  for (const store::Origin& origin : store.origins())
    if (origin.program != program || origin.method != metrics::MeasurementMethod::present)
      ++rows[{origin.method, origin.program}];
  std::vector<std::string> lines;
  for (const auto& [origin, count] : rows) {
    const auto& [method, other] = origin;
    lines.push_back(fmt::format("Another release, {}, measured {} of {} rows.", printable(other), count,
                                store.plan().rows.size()));
    if (method == metrics::MeasurementMethod::first)
      lines.back() += " So this sweep has publish.retry = false in all rows.";
    if (method == metrics::MeasurementMethod::third)
      lines.back() += " Its commits and latencies of programs have another meaning than today.";
    if (method < metrics::MeasurementMethod::third)
      lines.back() += " Its coverage, and its metrics of programs, may have another meaning than today.";
    if (method < metrics::MeasurementMethod::fifth)
      lines.back() +=
          " For built-in nodes, its live latencies may hold the machine's lag, and its coverage after a "
          "restart may be lower.";
    if (method == metrics::MeasurementMethod::fifth)
      lines.back() +=
          " If its servers restart, they owed fewer writes. If its built-in nodes pause over HTTP, they sent "
          "fewer messages.";
    if (method == metrics::MeasurementMethod::sixth)
      lines.back() += " If its servers go down or lose their disks, fewer of their writes were checked.";
  }
  return lines;
}

}  // namespace hearsay::cli
