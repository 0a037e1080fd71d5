#include "report/chart/next_setting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "report/compare/cells.hpp"
#include "verdict/rates.hpp"

namespace hearsay::report {
namespace {

constexpr std::string_view kOfProtocol = "gossip.";

std::string value_of(const VariantResult& row, const std::string& key) {
  const auto found = std::ranges::find(row.settings, key, &Setting::key);
  return found == row.settings.end() ? "" : found->value;
}

/// The least value of the key that is greater than this one.
std::optional<std::string> next_value(const ComparisonResult& comparison, const Setting& setting) {
  const std::optional<double> now = number_of(setting.value);
  std::optional<std::string> next;
  for (const VariantResult& row : comparison.rows) {
    const std::string value = value_of(row, setting.key);
    const std::optional<double> number = number_of(value);
    if (now && number && *number > *now && (!next || *number < *number_of(*next))) next = value;
  }
  return next;
}

/// The row that differs from this one in that setting alone.
const VariantResult* row_with(const ComparisonResult& comparison, const VariantResult& row,
                              const Setting& setting) {
  std::vector<Setting> settings = row.settings;
  std::ranges::find(settings, setting.key, &Setting::key)->value = setting.value;
  const auto found = std::ranges::find_if(comparison.rows, [&](const VariantResult& other) {
    return other.settings == settings && other.result.scenario.file == row.result.scenario.file;
  });
  return found == comparison.rows.end() ? nullptr : &*found;
}

double messages_of(const VariantResult& row) { return metrics::summarize(row.result.outcome).per_version; }

/// From one row to another.
struct Step {
  double points = 0;  ///< how much higher the commit rate is, in points; 0 if that is not sure
  double messages = 1;
  const VariantResult* to = nullptr;
};

Step step_of(const VariantResult& from, const VariantResult& to) {
  Step step = {.messages = messages_of(to) / messages_of(from), .to = &to};
  const verdict::CommitRate before(from.result.outcome);
  const verdict::CommitRate after(to.result.outcome);
  if (before.value() && after.value() &&
      (after.interval().low > before.interval().high || after.interval().high < before.interval().low))
    step.points = 100 * (*after.value() - *before.value());
  return step;
}

std::string sentence(const std::string& what, const Step& step, const std::string& location) {
  const double cost = std::round(100 * (step.messages - 1));
  const std::string gain = std::abs(step.points) < 0.05
                               ? "not clearly different"
                               : fmt::format("{:.3g} points {}{}", std::abs(step.points),
                                             step.points > 0 ? "higher" : "lower", location);
  return fmt::format("With {} the rate is {}, for {}% {} messages. ", what, gain, std::abs(cost),
                     cost < 0 ? "fewer" : "more");
}

}  // namespace

std::string next_setting(const ComparisonResult& comparison, const std::string& along,
                         const AxisLabels& labels) {
  const auto marked = std::ranges::find_if(comparison.rows, &VariantResult::reference);
  const VariantResult& reference = marked == comparison.rows.end() ? comparison.rows.front() : *marked;
  for (const Setting& now : reference.settings) {
    const std::optional<std::string> next = next_value(comparison, now);
    if (!now.key.starts_with(kOfProtocol) || !next) continue;
    std::optional<Step> best;
    for (const VariantResult& row : comparison.rows) {
      const VariantResult* const other = row_with(comparison, row, {now.key, *next});
      if (value_of(row, now.key) != now.value || other == nullptr) continue;
      const Step step = step_of(row, *other);
      if (!best || std::abs(step.points) > std::abs(best->points)) best = step;
    }
    if (!best) continue;
    const std::string location =
        along == now.key
            ? ""
            : " at " + labels.place(value_of(*best->to, along), losses_without_cuts(best->to->result));
    std::vector<Setting> others = best->to->settings;
    std::erase_if(others, [&](const Setting& each) { return each.key == now.key || each.key == along; });
    const std::string line =
        name_of_row(comparison.by_scenario ? scenario_of(comparison, *best->to) : "", others);
    return sentence(fmt::format("{} {}", now.key.substr(kOfProtocol.size()), *next), *best,
                    line.empty() ? location : fmt::format("{} with {}", location, line));
  }
  return "";
}

}  // namespace hearsay::report
