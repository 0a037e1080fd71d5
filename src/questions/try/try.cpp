#include "questions/try/try.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "faults/kinds.hpp"
#include "questions/try/tester.hpp"

namespace hearsay::questions {
namespace {

/// Faults that drop messages stand for each other, unless the planned one has sides.
bool was_survived(const PlannedFault& planned, const std::set<std::string>& survived) {
  const auto effect_of = [](const std::string& kind) { return faults::kind_named(kind).known.effect; };
  return std::ranges::any_of(survived, [&](const std::string& kind) {
    const bool drops =
        effect_of(kind) == faults::Effect::drops || effect_of(kind) == faults::Effect::separates;
    return kind == planned.kind || (drops && effect_of(planned.kind) == faults::Effect::drops);
  });
}

}  // namespace

Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener) {
  Tester tester = {runner, plan, listener};
  Trial& trial = tester.trial;
  if (run_fixed_tests(tester)) search(tester);
  if (!trial.failure) tester.tell_sometimes();
  if (trial.failure) trial.loss.reset();
  if (trial.has_virtual_time && !runner.interrupted()) {
    if (trial.failure && trial.failure->has_run) examine_failure(tester, *trial.failure);
    if (trial.loss) examine_loss(tester, *trial.loss);
  }
  for (const TestCase& test : tester.undecided)
    if (test.faults.empty() || !std::ranges::all_of(test.faults, [&](const PlannedFault& fault) {
          return was_survived(fault, tester.survived);
        }))
      trial.untested.push_back(test.name);
  return std::move(trial);
}

}  // namespace hearsay::questions
