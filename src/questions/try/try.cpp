#include "questions/try/try.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "faults/kinds.hpp"
#include "questions/try/tester.hpp"
#include "questions/try/turns.hpp"

namespace hearsay::questions {
namespace {

/// Faults that drop messages stand for each other, unless the planned one has sides.
bool was_survived(const search::Step& planned, const std::set<std::string>& survived) {
  const auto effect_of = [](const std::string& kind) { return faults::kind_named(kind).known.effect; };
  return std::ranges::any_of(survived, [&](const std::string& kind) {
    const bool drops =
        effect_of(kind) == faults::Effect::drops || effect_of(kind) == faults::Effect::separates;
    return kind == planned.kind || (drops && planned.effect == faults::Effect::drops);
  });
}

}  // namespace

Counterexample* Trial::first_new() {
  const auto found = std::ranges::find_if(failures, &Counterexample::is_new);
  return found == failures.end() ? nullptr : &*found;
}

Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener) {
  Tester tester = {runner, plan, listener};
  Trial& trial = tester.trial;
  trial.rounds = plan.rounds_before;
  take_turns(tester);
  listener.advanced(1);
  trial.has_stopped = tester.must_stop();
  if (!trial.has_stopped) tester.tell_what_never_came();
  if (trial.first_new() != nullptr || !plan.warning.empty()) trial.loss.reset();
  tester.examine_new_failures();
  if (trial.loss && trial.has_virtual_time && !runner.interrupted()) examine_loss(tester, *trial.loss);
  const auto is_tested = [&](const search::Step& step) { return was_survived(step, tester.survived); };
  for (const Row& row : tester.undecided)
    if (row.test.steps.empty() || !std::ranges::all_of(row.test.steps, is_tested))
      trial.untested.push_back(row.name);
  return std::move(trial);
}

}  // namespace hearsay::questions
