#include "search/mildest_faults.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/errors.hpp"
#include "harness/follow_ups.hpp"
#include "scenario/written.hpp"
#include "search/one_bug.hpp"

namespace hearsay::search {
namespace {

enum class Milder : std::uint8_t { partition, kill };

/// Returns a milder step that makes the same nodes unavailable for the same time, or `step` itself if there
/// is none. A partition cannot replace a permanent death. It replaces a pause only if `is_split`, which says
/// that the failure is running nodes reporting each other dead. For other failures a partition is not milder,
/// since it loses the writes that a pause merely delays.
testgen::TestStep milder_step(const testgen::TestStep& step, Milder milder, bool is_split) {
  const scenario::Table table = step.table();
  if (table.find("nodes") == nullptr) return step;
  const std::string nodes = scenario::toml_value(table["nodes"]);
  const std::optional<Duration> length = step.traits().gap ? step.length().value_or(kSecond) : step.length();
  const bool ends_nodes = step.effect == scenario::Effect::stops;
  if (milder == Milder::partition && length &&
      (ends_nodes || (is_split && step.effect == scenario::Effect::pauses)))
    return testgen::step_of(step.name, "partition", fmt::format("between = [{}, \"*\"]", nodes), step.at(),
                            length);
  if (milder == Milder::kill && ends_nodes)
    return testgen::step_of(step.name, "kill",
                            fmt::format("nodes = {}\n{}", nodes, length ? "state = \"keep\"" : ""), step.at(),
                            length);
  return step;
}

bool shows_symptom(Tester& tester, Test test, const metrics::Finding& symptom) {
  test.test.budget = tester.program.server() ? std::optional(tester.budget_by_time(test)) : test.test.budget;
  const std::optional<TestResult> result =
      tester.confirmer.run(test, harness::follow_ups::milder_faults(tester.confirmer.scenario_for(test)));
  return result && std::ranges::any_of(result->bugs, [&](const verdict::Failure& bug) {
           return looks_alike(bug.finding, symptom);
         });
}

}  // namespace

checks::FaultKinds mildest_kinds(Tester& tester, Test test, const metrics::Finding& symptom) {
  for (const Milder milder : {Milder::partition, Milder::kill}) try {
      Test other = test;
      for (testgen::TestStep& step : other.test.steps) step = milder_step(step, milder, is_split(symptom));
      if (checks::kinds_in(other.test.steps) != checks::kinds_in(test.test.steps) &&
          shows_symptom(tester, other, symptom))
        test = std::move(other);
    } catch (const InputError&) {
      continue;  // The milder kind of fault does not accept the step's node selector.
    }
  checks::FaultKinds kinds;
  for (const testgen::TestStep& step : test.test.steps)
    if (step.may_drop())
      kinds.insert("lost messages");
    else
      checks::add_kinds_of(step, kinds);
  return kinds;
}

}  // namespace hearsay::search
