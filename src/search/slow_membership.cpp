#include "search/slow_membership.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/rounded.hpp"
#include "base/units.hpp"
#include "checks/beliefs.hpp"
#include "checks/kinds.hpp"

namespace hearsay::search {
namespace {

/// With a bound, the saved scenario shows the bug, and `keep` can guard it.
Confirmation with_bound(Confirmation run, const std::string& that) {
  run.test.test.expectations = {scenario::expectation_that(that, {}, {}, checks::metric_specs())};
  return run;
}

}  // namespace

void SlowMembership::plan(const std::vector<Test>& tests) {
  if (const auto test = std::ranges::find(tests, kDeadMachine, &Test::name);
      test != tests.end() && test->why_not.empty())
    dead_machine_ = *test;
}

void SlowMembership::look_at(Confirmation& run) {
  if (!tester_.trial.has_virtual_time || !tester_.program.has_members()) return;
  if (run.test.name == kDeadMachine) {
    note_dead_machine(run);
    warn_of_slow_detection(run);
  }
  if (run.test.name == kFrozenNode) compare_with_dead_machine(run);
  if (run.test.name == kLateRestart) try_longer_uptime(run);
}

void SlowMembership::note_dead_machine(const Confirmation& run) {
  dead_machine_.reset();
  detection_ = run.result.longest(checks::kDetection);
}

/// TCP gives up on a dead machine after about 15 minutes, which hides a failure detector that does not work.
void SlowMembership::warn_of_slow_detection(const Confirmation& run) {
  const Duration time = detection_.value_or(0);
  const Duration allowed = std::max(5 * kMinute, tester_.program.quiet());
  const scenario::Expectation* const own = scenario::expectation_on(checks::kDetection, tester_.program.file);
  if (time <= allowed || (own != nullptr && own->condition.holds(static_cast<double>(time)))) return;
  tester_.warn("slow-detection", with_bound(run, "detection <= " + format_duration(allowed)),
               fmt::format("the nodes noticed a dead machine only after {}. Does the failure detector work? "
                           "If so, allow that time with \"quiet\" in [clients]",
                           rounded_duration(time)));
}

std::optional<Confirmation> SlowMembership::run_test(Test test) {
  test.test.budget = tester_.budget_by_time(test);
  if (!tester_.plan.has(test.name)) tester_.recorder.leave_uncounted(test.name);
  return tester_.confirmer.test(test);
}

/// The kernel of a frozen node still accepts connections. A few seconds may be chance.
void SlowMembership::compare_with_dead_machine(const Confirmation& frozen) {
  const Duration unnoticed = frozen.result.longest(checks::kUnnoticedPause).value_or(0);
  if (unnoticed < kUsualDetection) return;
  if (dead_machine_)
    if (const std::optional<Confirmation> run = run_test(*dead_machine_)) note_dead_machine(*run);
  if (!detection_ || unnoticed < 3 * *detection_) return;
  const Duration bound = std::max(kUsualDetection, 3 * *detection_) / kSecond * kSecond;
  tester_.warn("unnoticed-freeze", with_bound(frozen, "unnoticed_pause < " + format_duration(bound)),
               fmt::format("no node noticed a frozen node for {}, but all detect a dead machine in {}",
                           rounded_duration(unnoticed), rounded_duration(*detection_)));
}

/// A counter that restarts at zero needs the old uptime to catch up. A detector that is slower than that
/// hides it.
void SlowMembership::try_longer_uptime(Confirmation& restart) {
  const Duration uptime = restart.test.test.steps.front().at();
  const Duration first = restart.result.longest(checks::kMerge).value_or(0);
  if (first < uptime / 2 && detection_.value_or(0) < uptime) return;
  const Duration longer = 20 * uptime;
  Test test = restart.test;
  test.about = "The last node is killed after ten minutes, and restarts.";
  test.test.steps.front().set_at(longer);
  // The convergence time shows only what the others have noticed.
  if (detection_ >= uptime / 2)
    test.test.steps.front().set_length(2 * detection_.value_or(0) / kSecond * kSecond);
  test.test.length = test.test.steps_end();
  test.test.quiet = test.quiet() + 2 * longer;
  test.test.versions = 0;
  test.test.expectations.clear();
  std::optional<Confirmation> run = run_test(std::move(test));
  if (!run) return;
  if (run->result.fails()) {
    restart = *std::move(run);
    return;
  }

  if (const Duration second = run->result.longest(checks::kMerge).value_or(0);
      second >= std::max(longer / 2, 4 * first))
    tester_.warn("slow-rejoin", with_bound(*std::move(run), "merge <= " + format_duration(longer / 2)),
                 fmt::format("the longer a node was up, the longer it counts as dead after a restart: {} "
                             "after an uptime of {}, and {} after {}. Does a counter start at zero again?",
                             rounded_duration(first), rounded_duration(uptime), rounded_duration(second),
                             rounded_duration(longer)));
}

}  // namespace hearsay::search
