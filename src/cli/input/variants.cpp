#include "cli/input/variants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/input/load.hpp"
#include "report/layout.hpp"
#include "runner/load.hpp"
#include "runner/parallel_for.hpp"
#include "scenario/given_secrets.hpp"

namespace hearsay::cli {
namespace {

using scenario::Scenario;

/// Loads a scenario with the settings of one row applied.
using ReadRow = std::function<Scenario(const Settings& row)>;

std::vector<Variant> read_rows(const ReadRow& read, const std::vector<Settings>& rows) {
  constexpr std::size_t kMinRowsPerThread = 32;
  std::vector<Variant> variants(rows.size());
  runner::parallel_for(rows.size(), kMinRowsPerThread, [&](std::size_t i) {
    variants[i].scenario = read(rows[i]);
    variants[i].settings = scenario::concealed_row(rows[i]);
  });
  return variants;
}

}  // namespace

Axis parse_loss(const std::string& text) {
  const std::string what = "--loss " + shortened(text);
  Axis axis{kLossKey, parse_values(text, what)};
  for (const std::string& value : axis.values)
    if (!parse_share(value))
      fail({what}, fmt::format("{} is not a fraction; write values from 0 to 1 or from 0% to 100%, such as "
                               "0,10%,50% or 0..70%:10%",
                               quote(value)));
  return axis;
}

void GridOptions::add_to(CLI::App& command) {
  add_repeatable(command, "--vary", vary,
                 "Give a key several values: a list, gossip.fanout=2,3,4, or a range, "
                 "'fault.bad wifi.probability=0..70%:10%'. Several --vary make a grid")
      ->type_name("KEY=VALUES");
  command
      .add_option("--loss", loss,
                  "Vary the probability of the fault called loss, 0..70%:10%. If the scenario has no such "
                  "fault, add one that drops messages on all links")
      ->type_name("SHARES");
}

std::string GridOptions::options() const {
  std::string text;
  for (const std::string& axis : vary) text += " --vary " + shell_word(axis);
  if (loss) text += " --loss " + shell_word(*loss);
  return text;
}

std::vector<Settings> GridOptions::rows() const {
  std::vector<Axis> axes;
  axes.reserve(vary.size());
  for (const std::string& text : vary) axes.push_back(parse_axis(text));
  if (loss) axes.push_back(parse_loss(*loss));
  return grid(axes);
}

std::vector<Variant> variants(const std::vector<std::string>& paths, const Overrides& overrides,
                              const std::vector<Settings>& rows) {
  const std::vector<std::string> settings = overrides.settings();
  std::vector<Variant> all;
  for (const Scenario& first : load(paths, with_row(settings, rows.front()))) {
    const ReadRow read = [&](const Settings& row) {
      return std::move(load({first.file}, with_row(settings, row)).front());
    };
    for (Variant& variant : read_rows(read, rows)) all.push_back(std::move(variant));
  }
  for (Variant& variant : all)
    if (!std::ranges::contains(variant.settings, "seed", &Setting::key))
      scenario::set_seed(variant.scenario, all.front().scenario.seed);
  return all;
}

std::vector<Scenario> load(const std::vector<std::string>& paths, const Overrides& overrides) {
  Settings loss;
  if (overrides.loss) loss.push_back({kLossKey, *overrides.loss});
  return load(paths, with_row(overrides.settings(), loss));
}

std::vector<std::string> with_row(std::vector<std::string> settings, const Settings& row) {
  for (const Setting& setting : row) settings.push_back(setting.key + "=" + setting.value);
  return settings;
}

std::vector<Variant> variants_of_text(const std::string& text, const std::string& file,
                                      const std::vector<Settings>& rows) {
  const ReadRow read = [&](const Settings& row) { return runner::load_text(text, file, with_row({}, row)); };
  return read_rows(read, rows);
}

namespace {

/// Returns ", " and the value of `text`, if that is the same for all variants. Otherwise returns an empty
/// string.
template <typename Text>
std::string if_common(const std::vector<Variant>& variants, Text text) {
  const std::string of_first = text(variants.front().scenario);
  const bool common = std::all_of(variants.begin(), variants.end(),
                                  [&](const Variant& variant) { return text(variant.scenario) == of_first; });
  return common ? ", " + of_first : "";
}

}  // namespace

std::string in_common(const std::vector<Variant>& variants, std::uint32_t repeat) {
  using scenario::Scenario;
  std::string all =
      if_common(variants, [](const Scenario& each) { return fmt::format("seed {}", each.seed); });
  all += if_common(variants, scenario::what_runs);
  all += if_common(variants, [](const Scenario& each) {
    return format_count(each.publish.versions, report::noun_for_versions(each));
  });
  if (repeat > 1) all += fmt::format(", {} runs each", repeat);
  return all;
}

std::string command_to_run(const Scenario& scenario, Overrides alone, const std::vector<std::string>& added) {
  alone.world = scenario.programs.command.empty() ? std::optional(scenario.world) : std::nullopt;
  alone.seed.reset();
  alone.set.append_range(added);
  return program_name() + " run " + shell_file(scenario.file) +
         scenario::concealed_options(alone.options(true));
}

}  // namespace hearsay::cli
