#include "search/name_failure.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "search/mildest_faults.hpp"
#include "search/one_bug.hpp"

namespace hearsay::search {
namespace {

/// Returns a test case with the steps that the failure is known to need. Returns null for a generated run
/// that is not fully shrunk, which may have many unnecessary steps.
const testgen::TestCase* needed_steps(const Counterexample& failure) {
  if (failure.smallest && (!failure.smallest->may_shrink || failure.test.is_fixed()))
    return &failure.smallest->test;
  return failure.test.is_fixed() || failure.test.name == kShrinking ? &failure.test.test : nullptr;
}

/// If the failure's signature names only a symptom, such as a lost write, appends the kinds of fault in
/// `needed`, the steps that the failure needs. Without `--keep-going`, it also makes later runs avoid that
/// combination of kinds. Returns the failure's saved example run.
record::Reproducer& note_kinds(Tester& tester, Counterexample& failure, const testgen::TestCase* needed) {
  const checks::FaultKinds kinds = checks::kinds_in((needed != nullptr  ? *needed
                                                     : failure.smallest ? failure.smallest->test
                                                                        : failure.test.test)
                                                        .steps);
  tester.is_pointless_to_continue |= kinds.empty();
  if (!tester.plan.keeps_going && !kinds.empty()) tester.failing_kinds.push_back(kinds);
  if (needed != nullptr && failure.names_a_symptom && !kinds.empty() &&
      failure.bug.name == failure.symptom()) {
    const std::string symptom = std::exchange(failure.bug.name, checks::with_kinds(failure.bug.name, kinds));
    tester.recorder.rename(symptom, failure.bug.name);
    tester.confirmer.remember_kinds(failure.bug.name);
    tester.listener.renamed(*tester.recorder.reproducer_of(failure.bug));
  }
  return *tester.recorder.reproducer_of(failure.bug);
}

}  // namespace

record::Reproducer& name_failure(Tester& tester, Counterexample& failure) {
  return note_kinds(tester, failure, needed_steps(failure));
}

void find_mildest_kinds(Tester& tester, Counterexample& failure) {
  const auto is_other_symptom = [&](const Counterexample& each) {
    return &each != &failure && each.is_new() && each.names_a_symptom && each.is_examined &&
           !each.is_joined && (failure.is_examined || looks_alike(each.finding, failure.finding));
  };
  if (!failure.names_a_symptom || !tester.trial.has_virtual_time ||
      std::ranges::none_of(tester.trial.failures, is_other_symptom))
    return;
  for (Counterexample& each : tester.trial.failures) {
    const testgen::TestCase* const needed = needed_steps(each);
    if (each.mildest || needed == nullptr || (&each != &failure && !is_other_symptom(each))) continue;
    Test test = each.test;
    test.test = *needed;
    each.mildest = mildest_kinds(tester, std::move(test), each.finding);
  }
}

bool join_earlier_failure(Tester& tester, Counterexample& failure) {
  for (const Counterexample& earlier : tester.trial.failures) {
    if (&earlier == &failure) break;
    if (!earlier.is_examined || earlier.is_joined || !earlier.is_new() || !is_symptom_of(failure, earlier))
      continue;
    failure.is_examined = failure.is_joined = true;
    failure.outcome.reset();
    const bool shares_run = failure.symptom() != earlier.symptom() && shows(earlier, failure.symptom()) &&
                            std::ranges::includes(checks::kinds_in(failure.test.test.steps),
                                                  checks::kinds_in(earlier.smallest.value().test.steps));
    record::Reproducer& symptom = note_kinds(tester, failure, needed_steps(shares_run ? earlier : failure));
    if (failure.bug == earlier.bug) return true;
    const record::Reproducer& first = *tester.recorder.reproducer_of(earlier.bug);
    symptom.same_as = first.same_as.empty() ? first.signature : first.same_as;
    symptom.may_shrink = false;
    if (shares_run) {
      const triage::ShrinkResult& shared = earlier.smallest.value();
      symptom.text = std::ranges::find(shared.bugs, failure.symptom(), &verdict::Failure::signature)->text();
      symptom.timeline = shared.timeline;
      symptom.scenario = shared.toml;
    }
    tester.listener.joined(symptom, first);
    return true;
  }
  return false;
}

}  // namespace hearsay::search
