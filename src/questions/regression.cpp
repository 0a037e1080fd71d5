#include "questions/regression.hpp"

#include <fmt/format.h>

#include <exception>
#include <utility>
#include <vector>

#include "results/verdict/failure.hpp"
#include "runner/progress.hpp"
#include "scenario/difference.hpp"
#include "scenario/groups.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"
#include "search/nearby.hpp"
#include "search/test_case.hpp"

namespace hearsay::questions {
namespace {

/// Takes back the faults, the expectations and the times that only the description has, as `try` does.
void overrule_scenario_of(const search::TestCase& description, search::TestCase& test) {
  const auto is_inherited = [&](const char* section, const char* key) {
    return description.find(section, key) != nullptr && test.find(section, key) == nullptr;
  };
  for (const auto& [section, key] : {std::pair("", "fault"), {"", "expect"}, {"network", "group"}})
    if (is_inherited(section, key)) test.set(section, key, scenario::Array());
  for (const auto& [key, none] : {std::pair("warmup", "0s"), {"settle", "0s"}, {"length", "1us"}})
    if (is_inherited("run", key)) test.set_text("run", key, none);
}

}  // namespace

std::string regression_test(const scenario::Scenario& failure, const scenario::Scenario* description,
                            std::uint32_t runs) {
  const search::TestCase exact = search::TestCase::of(failure);
  search::TestCase test = {.rest = scenario::parse_toml(exact.toml(), failure.file)};
  test.erase("", "name").set("run", "repeat", std::int64_t{runs});
  if (!exact.steps.empty())
    test.set("", "fault", search::steps_with_nearby_times(exact))
        .set("run", "exact_seed", static_cast<std::int64_t>(exact.seed));
  if (description == nullptr) return scenario::to_readable_toml(test.rest);

  if (failure.programs.command == description->programs.command) test.erase("nodes", "command");
  if (scenario::has_containers(description->programs)) test.erase("nodes", "image").erase("nodes", "group");
  test.erase("", "known").erase("", "search");
  overrule_scenario_of({.rest = *description->written}, test);
  return scenario::to_readable_toml(scenario::difference(test.rest, *description->written));
}

std::optional<Strength> strength_of(runner::Runner& runner, const scenario::Scenario& test,
                                    const std::string& signature, runner::Listener& listener) {
  constexpr std::uint32_t kEnough = 5;  // Another build then misses the bug in fewer than 1 of 100 cases.
  constexpr std::uint32_t kMostRuns = 160;
  Strength found;
  for (std::uint32_t wanted = kLeastRunsOfTest; wanted <= kMostRuns && found.showing < kEnough; wanted *= 2) {
    std::vector<scenario::Scenario> runs(wanted - found.runs, test);
    for (std::size_t i = 0; i < runs.size(); ++i) scenario::set_seed(runs[i], test.seed + found.runs + i);
    const auto take = [&](std::size_t i, const runner::Runs& run) {
      if (runner.interrupted()) return false;
      if (run.thrown) std::rethrow_exception(run.thrown);
      for (const verdict::Failure& bug : verdict::bugs_of(runs[i], run.outcome.value()))
        ++(bug.signature() == signature ? found.showing : found.others[bug.signature()]);
      return true;
    };
    runner::Progress progress(listener, std::nullopt, static_cast<std::uint32_t>(runs.size()), "nearby runs");
    runner.run_each(runs, take, progress);
    if (runner.interrupted()) return {};
    found.runs = wanted;
  }
  return found;
}

}  // namespace hearsay::questions
