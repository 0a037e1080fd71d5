#include "cli/runs/two_sides.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "cli/input/older_checkout.hpp"
#include "cli/input/older_program.hpp"
#include "cli/runs/other_hearsay.hpp"
#include "compare/compared_runs.hpp"
#include "runner/worlds.hpp"
#include "scenario/groups.hpp"
#include "scenario/keys.hpp"

namespace hearsay::cli {
namespace {

using compare::CheckJob;

/// Sets the older side of `work` to the checkout of --against. Returns whether that checkout has its own
/// version of the description.
bool add_older_checkout(const CheckOptions& options, CheckJob& work) {
  OlderScenario older = in_older_checkout(work.scenario, options.against, options.overrides.settings());
  if (const std::vector<std::string> changed = changed_test_keys(work.scenario, options.against);
      !changed.empty())
    work.warnings.push_back(
        printable(fmt::format("{} differs from the base in {}, and both builds ran the new version",
                              work.scenario.file, fmt::join(changed, ", "))));
  if (!older.why_unfit.empty()) {
    work.leave_alone("its description does not fit this scenario: " + older.why_unfit);
    return true;
  }
  if (!older.has_description)
    work.gaps.push_back(fmt::format(
        "{} lacks the files of this scenario, so both builds have the new description", options.against));
  const regression::Keys newer_keys = scenario::keys_of(*work.scenario.written);
  const regression::Keys older_keys = scenario::keys_of(*older.scenario.written);
  regression::Keys& keys = work.older_keys.emplace(work.keys);
  std::erase_if(keys, [&](const auto& key) {
    return newer_keys.contains(key.first) && !older_keys.contains(key.first);
  });
  for (const auto& key : older_keys)
    if (!std::ranges::contains(newer_keys, key)) keys[key.first] = key.second;
  prepare_for_check(work.older.emplace(std::move(older.scenario)));
  return older.has_description;
}

void add_older_command(const CheckOptions& options, CheckJob& work) {
  work.unchanged_nodes =
      unchanged_nodes(work.scenario, work.older.emplace(with_older_program(work.scenario, options.against)));
  if (runs_the_same(*work.older, work.scenario, options.against))
    throw InputError(fmt::format("--against {}: is the program of {} itself; give an older one",
                                 options.against, work.scenario.file));
  if (!work.unchanged_nodes.empty())
    work.gaps.push_back("not compared, since --against does not change the command of their group: " +
                        scenario::nodes_in_words(work.scenario.programs, work.unchanged_nodes));
}

/// Gives paired scenarios that share a seed separate ranges of seeds. The first pairs then differ in the age
/// of the cluster and in the program's random numbers, too. A regression test keeps the seed that shows its
/// bug.
void spread_seeds(std::vector<CheckJob>& all) {
  constexpr std::uint64_t kSeedsOfScenario = 1'000;
  std::map<std::uint64_t, std::uint64_t> uses;
  for (CheckJob& work : all) {
    if (!work.stops_early || work.scenario.run.exact_seed) continue;
    const std::uint64_t seed = work.scenario.seed + kSeedsOfScenario * uses[work.scenario.seed]++;
    if (seed > INT64_MAX - kSeedsOfScenario) continue;
    scenario::set_seed(work.scenario, seed);
    scenario::set_seed(work.older.value(), seed);
  }
}

}  // namespace

std::vector<std::string> prepare_for_check(scenario::Scenario& scenario) {
  scenario.plan.is_checked = true;
  std::vector<std::string> settings = compare::watch_traffic(scenario);
  compare::vary_ages(scenario, settings);
  return settings;
}

std::vector<CheckJob> work_against(std::vector<CheckJob> all, const CheckOptions& options) {
  std::error_code error;
  const bool is_checkout = std::filesystem::is_directory(options.against, error);
  if (!is_checkout &&
      std::ranges::any_of(all, [](const CheckJob& work) { return work.scenario.programs.command.empty(); }))
    check_is_hearsay(options.against);
  bool has_two_sides = !is_checkout;
  for (CheckJob& work : all) {
    work.against = true;
    if (is_checkout)
      has_two_sides |=
          add_older_checkout(options, work) ||
          (!work.scenario.programs.command.empty() && !scenario::has_containers(work.scenario.programs));
    else if (!work.scenario.programs.command.empty())
      add_older_command(options, work);
    else
      work.measure_older = [&options, scenario = work.scenario, runs = work.runs] {
        return measure_with(options.against, scenario, options.overrides, runs, options.jobs);
      };
    work.stops_early = work.older && work.adds_runs && runner::may_have_virtual_time(work.scenario);
    work.fills_cache = options.fills_cache;
  }
  spread_seeds(all);
  if (!has_two_sides)
    throw InputError(
        fmt::format("--against {}: has no file of these scenarios, so there is nothing to compare; give the "
                    "folder that stands for the current one",
                    options.against));
  return all;
}

void print_commands(const std::vector<CheckJob>& all, const CheckOptions& options) {
  std::set<std::string> printed;
  for (const CheckJob& work : all)
    if (work.older && !work.scenario.programs.command.empty())
      if (const std::string lines = lines_on_commands(*work.older, work.scenario);
          printed.insert(lines).second)
        options.outputs.say(lines);
}

}  // namespace hearsay::cli
