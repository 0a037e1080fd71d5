#include "search/slow_membership.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/rounded.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "checks/membership_views.hpp"

namespace hearsay::search {
namespace {

/// Returns `run` with the expectation `that`, so that its saved scenario fails, and `hearsay keep` can make a
/// regression test of it.
Confirmation with_bound(Confirmation run, const std::string& that) {
  run.test.test.expectations = {scenario::expectation_that(that, {}, {}, checks::metric_specs())};
  return run;
}

std::vector<Duration> detections_in(const TestResult& result, Tick /*from*/) {
  const std::optional<Duration> time = result.longest(checks::kDetection);
  return time ? std::vector{*time} : std::vector<Duration>();
}

/// Returns the latencies of the writes published since `from`. A write that never arrives is left to other
/// checks.
std::vector<Duration> deliveries_in(const TestResult& result, Tick from) {
  std::vector<Duration> times;
  for (const metrics::VersionRecord& write : result.outcome.versions)
    if (const Tick end = std::min(write.committed, write.arrived); write.published >= from && end != kNever)
      times.push_back(end - write.published);
  return times;
}

/// A measured time, such as that of failure detection or of a write's delivery, which may stay too long after
/// a fault has healed.
struct Speed {
  std::string_view name;
  // The metric on which the warning's saved scenario gets an expectation, so that it fails.
  std::string_view metric;
  std::string_view words;
  Duration slack;  // An absolute allowance, since short times vary by large factors.
  std::vector<Duration> (*times_in)(const TestResult& result, Tick from);

  Duration allowed(Duration usual) const { return (3 * usual + slack) / kSecond * kSecond; }

  /// Uses the p90 instead of the median, since the slowdown may affect only one node, and so only a few
  /// writes.
  Duration p90_in(const TestResult& result, Tick from) const {
    std::vector<Duration> times = times_in(result, from);
    std::ranges::sort(times);
    return times.empty() ? 0 : metrics::quantile(times, 0.9);
  }
};

constexpr auto kSpeeds = std::to_array<Speed>(
    {{"detection", checks::kDetection, "the nodes noticed its death only after", 10 * kSecond, detections_in},
     {"delivery", "commit_latency.p99", "one write in ten still took at least", 2 * kSecond, deliveries_in}});

/// Returns `test` with its last step, a death, moved to `at`, and its writes spread until then.
Test with_death_at(Test test, Tick at, const MessagePace& pace) {
  test.test.steps.back().set_at(at);
  test.test.length = at;
  if (test.test.versions > 0)
    test.test.interval = at / static_cast<Duration>(test.test.versions) / kMillisecond * kMillisecond;
  test.test.expectations.clear();
  pace.fit(test.test);
  return test;
}

}  // namespace

void SlowMembership::plan(const std::vector<Test>& tests) {
  if (const auto test = std::ranges::find(tests, kDeadMachine, &Test::name);
      test != tests.end() && test->why_not.empty())
    dead_machine_ = *test;
}

void SlowMembership::inspect(Confirmation& run) {
  if (!tester_.trial.has_virtual_time) return;
  if (run.test.name == kDeadMachine) note_dead_machine(run);
  if (run.test.name == kReturnAndDeath) check_for_damage(run);
  if (!tester_.program.has_members()) return;
  if (run.test.name == kDeadMachine) warn_of_slow_detection(run);
  if (run.test.name == kFrozenNode) compare_with_dead_machine(run);
  if (run.test.name == kLateRestart) try_longer_uptime(run);
}

void SlowMembership::note_dead_machine(const Confirmation& run) {
  dead_machine_.reset();
  detection_ = run.result.longest(checks::kDetection);
  for (const Speed& speed : kSpeeds) usual_[speed.name] = speed.p90_in(run.result, 0);
}

/// Warns if a dead machine is detected only after many minutes. TCP gives up on it after about 15 minutes,
/// which can hide a failure detector that does not work.
void SlowMembership::warn_of_slow_detection(const Confirmation& run) {
  const Duration time = detection_.value_or(0);
  const Duration allowed = std::max(5 * kMinute, tester_.program.recovery_period());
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

/// Warns if a frozen node goes unnoticed far longer than a dead machine. That can happen because its kernel
/// still accepts connections. A delay of a few seconds may be chance, and is ignored.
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

/// Tests whether a restarted node takes longer to rejoin the longer it was up before. That happens if its
/// heartbeat counter restarts at zero, and needs the old uptime to catch up. A second run with 20 times the
/// uptime is made if the rejoin in `restart` was slow, or if failure detection is too slow for `restart` to
/// reveal the problem.
void SlowMembership::try_longer_uptime(Confirmation& restart) {
  const Duration uptime = restart.test.test.steps.front().at();
  const Duration first = restart.result.longest(checks::kMerge).value_or(0);
  if (first < uptime / 2 && detection_.value_or(0) < uptime) return;
  const Duration longer = 20 * uptime;
  Test test = restart.test;
  test.about = "The last node is killed after ten minutes, and restarts.";
  test.test.steps.front().set_at(longer);
  // The metric `merge`, the time to rejoin, is measured only for outages that the peers notice. So make this
  // outage last longer than the failure detection time.
  if (detection_ >= uptime / 2)
    test.test.steps.front().set_length(2 * detection_.value_or(0) / kSecond * kSecond);
  test.test.length = test.test.steps_end();
  test.test.recovery_period = test.recovery_period() + 2 * longer;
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

/// Warns if failure detection or write delivery stays slow after a fault has healed. In the test `healed`, a
/// node is cut off and paused, and later dies.
///
/// Its times are first compared with those of the test `dead machine`. That only raises a suspicion, and
/// spares most programs further runs. A correct node may back off for a while, so a second run puts ten
/// minutes between the faults and the death. That run is compared with two control runs that have only the
/// death. The second control run delays the death by half of the suspiciously long time. So if a periodic
/// timer explains that time, one control run is at least half as slow.
void SlowMembership::check_for_damage(Confirmation& healed) {
  constexpr Duration kTimeToStabilize = 10 * kMinute;
  const std::vector<testgen::TestStep>& steps = healed.test.test.steps;
  const Tick end_of_faults = steps[steps.size() - 2].end(healed.test.test.nodes);
  const auto is_slow = [&](const Speed& speed, Duration time) {
    const scenario::Expectation* const own = scenario::expectation_on(speed.metric, tester_.program.file);
    return time > speed.allowed(usual_[speed.name]) &&
           (own == nullptr || !own->condition.holds(static_cast<double>(time)));
  };
  // Only a few writes come after the faults, so a single slow one justifies the second run.
  const auto is_suspect = [&](const Speed& speed) {
    return std::ranges::any_of(speed.times_in(healed.result, end_of_faults + 2 * kSecond),
                               [&](Duration time) { return is_slow(speed, time); });
  };
  if (std::ranges::none_of(kSpeeds, is_suspect)) return;

  const Tick death = end_of_faults + kTimeToStabilize;
  Test test = with_death_at(healed.test, death, tester_.pace);
  test.about = "One node is cut off, comes back, and is paused. Ten minutes later it dies for good.";
  std::optional<Confirmation> late = run_test(test);
  if (!late) return;
  if (late->result.fails()) {
    healed = *std::move(late);
    return;
  }

  const Tick from = death - kTimeToStabilize / 2;
  test.test.steps = {test.test.steps.back()};
  for (const Speed& speed : kSpeeds) {
    const Duration time = speed.p90_in(late->result, from);
    if (!is_slow(speed, time)) continue;
    Duration usual = 0;
    const auto is_far_quicker = [&](Duration later) {
      const std::optional<Confirmation> control = run_test(with_death_at(test, death + later, tester_.pace));
      const std::vector<Duration> times =
          control ? speed.times_in(control->result, from) : std::vector<Duration>();
      if (times.empty()) return false;
      usual = std::max(usual, std::ranges::max(times));
      return time > speed.allowed(usual);
    };
    if (!is_far_quicker(0) || !is_far_quicker(time / 2 / kMillisecond * kMillisecond)) continue;
    Confirmation bounded =
        with_bound(*late, fmt::format("{} <= {}", speed.metric, format_duration(speed.allowed(usual))));
    bounded.test.test.set_text("run", "bounds", "measured");
    bounded.test.test.deadline = std::max(bounded.test.test.deadline.value_or(0), speed.allowed(usual));
    tester_.warn(
        fmt::format("{}: {}", "stays-slow", speed.name), bounded,
        fmt::format("minutes after a partition and a pause of one node had ended, {} {}. Without these "
                    "faults, that takes at most {}. Does a timeout grow, and never shrink again?",
                    speed.words, rounded_duration(time), rounded_duration(usual)));
  }
}

}  // namespace hearsay::search
