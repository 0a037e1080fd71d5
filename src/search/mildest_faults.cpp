#include "search/mildest_faults.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "checks/judging/same_failure.hpp"
#include "scenario/written.hpp"

namespace hearsay::search {
namespace {

/// Gives each step that takes nodes away for a while another kind. `keys` has a place for these nodes.
/// Returns whether that has changed the kinds of the test.
bool replace_outages(testgen::TestCase& test, const std::string& kind, fmt::format_string<std::string> keys,
                     bool takes_pauses) {
  const checks::FaultKinds before = checks::kinds_in(test.steps);
  for (testgen::TestStep& step : test.steps) {
    const scenario::Table table = step.table();
    if ((step.effect == scenario::Effect::stops ||
         (takes_pauses && step.effect == scenario::Effect::pauses)) &&
        step.length() && table.find("nodes") != nullptr)
      step = testgen::step_of(step.name, kind, fmt::format(keys, scenario::toml_value(table["nodes"])),
                              step.at(), step.length());
  }
  return checks::kinds_in(test.steps) != before;
}

bool shows_symptom(Tester& tester, Test test, const std::string& symptom) {
  test.test.budget = tester.program.server() ? std::optional(tester.budget_by_time(test)) : test.test.budget;
  const std::optional<TestResult> result = tester.confirmer.run(test, tester.confirmer.scenario_for(test));
  return result && std::ranges::contains(result->bugs, symptom, &verdict::Failure::signature);
}

}  // namespace

checks::FaultKinds mildest_kinds(Tester& tester, Test test, const std::string& symptom) {
  const auto try_with = [&](const std::string& kind, fmt::format_string<std::string> keys,
                            bool takes_pauses) {
    try {
      Test milder = test;
      if (!replace_outages(milder.test, kind, keys, takes_pauses) || !shows_symptom(tester, milder, symptom))
        return false;
      test = std::move(milder);
      return true;
    } catch (const InputError&) {
      return false;  // The other kind cannot aim at those nodes.
    }
  };
  if (!try_with("partition", "between = [{}, \"*\"]", true)) try_with("kill", "nodes = {}", false);
  checks::FaultKinds kinds;
  for (const testgen::TestStep& step : test.test.steps)
    if (step.may_drop())
      kinds.insert("lost messages");
    else
      checks::add_kinds_of(step, kinds);
  return kinds;
}

}  // namespace hearsay::search
