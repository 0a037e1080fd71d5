// How long a run with limits waits for its cluster, and what a short ending concludes.

#include "checks/wait.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using scenario::RunLimits;

constexpr Duration kQuietOfWait = 90 * kSecond;

/// Looks as a run does, until the wait is over. `missing` says how many versions nodes lack after some time.
std::pair<Duration, metrics::RecoveryWaits> waited(const RunLimits& limits,
                                                   const std::function<std::uint64_t(Duration)>& missing,
                                                   FindingStatus standing = FindingStatus::fails,
                                                   const std::vector<scenario::Fault>& faults = {},
                                                   std::uint64_t work_per_second = 100) {
  scenario::Scenario scenario;
  scenario.plan.limits = limits;
  scenario.faults = faults;
  RecoveryWait wait(scenario, kQuietOfWait, 10 * kSecond);
  Duration time = 0;
  while (time < wait.recovery_period() && !wait.repeats() &&
         !wait.is_correct_for(RecoveryWait::kShortStabilityWindow)) {
    if (time += kSecond; !wait.is_due(time)) continue;
    OpenProblems open;
    if (const std::uint64_t left = missing(time); left > 0)
      open.failures.push_back({{.kind = {"lacks"}, .missing = left}, metric_named(kMissing), standing});
    wait.take_sample(time, open, false, work_per_second * static_cast<std::uint64_t>(time / kSecond));
  }
  metrics::RecoveryWaits waits;
  wait.report(waits);
  return {time, waits};
}

std::uint64_t for_ever(Duration) { return 5; }

RunLimits patient() { return {.may_extend_wait = true, .ends_at_failure = true}; }

TEST(Wait, GivesANewFailureFiveMinutes) {
  const auto [time, waits] = waited(patient(), for_ever);
  EXPECT_EQ(time, 5 * kMinute);
  EXPECT_EQ(waits.outlasted.value().recovery_period, 5 * kMinute);
  EXPECT_FALSE(waits.outlasted->is_progressing);
}

TEST(Wait, EndsBeforeLinuxAbandonsAForgottenConnection) {
  scenario::Fault firewall;
  firewall.traits_of = [](const scenario::Fault&) {
    return scenario::FaultTraits{.forgets_connections = true};
  };
  EXPECT_EQ(waited(patient(), for_ever, FindingStatus::fails, {}, 1).first, kHour);
  EXPECT_EQ(waited(patient(), for_ever, FindingStatus::fails, {firewall}, 1).first, 10 * kMinute);
}

TEST(Wait, GivesAProgramThatWasSlowThreeTimesAsLongAsItNeeded) {
  RunLimits limits = patient();
  limits.longest_wait = 14 * kMinute;
  EXPECT_FALSE(waited(limits, [](Duration time) { return time < 15 * kMinute ? 1U : 0U; }).second.outlasted);
  EXPECT_EQ(waited(limits, for_ever).second.outlasted.value().recovery_period, 42 * kMinute);
}

TEST(Wait, EndsWithTheQuietTimeWithoutPatienceOrForAKnownFailure) {
  EXPECT_EQ(waited({}, for_ever).first, kQuietOfWait);
  const auto [time, waits] = waited(patient(), for_ever, FindingStatus::known);
  EXPECT_EQ(time, kQuietOfWait);
  EXPECT_FALSE(waits.outlasted);
}

TEST(Wait, GoesOnWhileThatShowsProgressAndSaysHowLongItTook) {
  const metrics::RecoveryWaits waits = waited(patient(), [](Duration time) {
                                         return time < 200 * kSecond ? 2U : time < 8 * kMinute ? 1U : 0U;
                                       }).second;
  EXPECT_FALSE(waits.outlasted);
  EXPECT_LT(waits.needed.value().too_short, 8 * kMinute);
  EXPECT_THAT(waits.needed->recovery_period,
              ::testing::AllOf(::testing::Ge(8 * kMinute), ::testing::Le(10 * kMinute)));
}

TEST(Wait, EndsOnceAFailureThatWasSeenHasLastedLongEnough) {
  RunLimits limits = patient();
  limits.seen["lacks"] = 20 * kSecond;
  EXPECT_THAT(waited(limits, for_ever).first,
              ::testing::AllOf(::testing::Gt(20 * kSecond), ::testing::Lt(25 * kSecond)));
}

TEST(Wait, NotesHowSoonTimeMendsAFailure) {
  const metrics::RecoveryWaits waits =
      waited(patient(), [](Duration time) { return time < 7 * kSecond ? 1U : 0U; }).second;
  EXPECT_THAT(waits.recovered_after, ::testing::ElementsAre(::testing::Pair(::testing::_, 7 * kSecond)));
  EXPECT_FALSE(waits.needed);
}

/// Node 2 lacks a version, which only warns.
Written& with_a_loss(Written& run) {
  run.write(kSecond, 0);
  for (const NodeId node : {0U, 1U, 2U})
    run.read(2 * kSecond, node, std::vector<VersionIndex>(node < 2 ? 1 : 0, 0));
  return run;
}

scenario::Scenario of_best_effort(RunLimits limits) {
  scenario::Scenario scenario = written_server();
  scenario.expectations.push_back(scenario::expectation_that("missing == 0", {}, {}, metric_specs()));
  scenario.expectations[0].severity = scenario::Severity::warn;
  scenario.plan.limits = std::move(limits);
  return scenario;
}

TEST(AShortEnding, NeitherWarnsOfALossNorCountsIt) {
  for (const bool is_short : {false, true}) {
    Written run(of_best_effort(patient()));
    run.found().waits.is_short = is_short;
    const metrics::ProgramResult found = with_a_loss(run).end();
    EXPECT_EQ(found.count_of(kMissing), is_short ? 0U : 1U);
    EXPECT_EQ(found.missing, is_short ? 0U : 1U);
    EXPECT_EQ(found.concluded.empty(), is_short);
  }
}

TEST(AShortEnding, WaitsOnlyForAWarningThatTheSearchHasNotHad) {
  Written full(of_best_effort({}));
  const std::set<std::string> concluded = with_a_loss(full).end().concluded;
  for (const bool has_had_it : {false, true}) {
    RunLimits limits = {.ending = scenario::RunEnding::brief_unless_new_finding};
    if (has_had_it) limits.concluded = concluded;
    Written run(of_best_effort(limits));
    EXPECT_EQ(with_a_loss(run).checks().needs_full_ending(), !has_had_it);
  }
}

TEST(ASearch, TestsAnExcuseOnceForEachSignature) {
  std::set<std::string> confirmed_causes;
  for (const int second_runs : {1, 0}) {
    scenario::Scenario scenario = written_server();
    scenario.plan.limits.confirmed_causes = confirmed_causes;
    scenario.faults.emplace_back().name = "damage";
    Written run(scenario);
    run.add(history::Message{
        .at = kSecond, .from = 0, .to = 2, .what = history::Message::Type::delivered, .damaged_by = 1});
    const metrics::ProgramResult found = with_a_loss(run).end();
    EXPECT_EQ(run.second_runs, second_runs);
    EXPECT_EQ(found.count_of(kDamaged), 1U);
    confirmed_causes = found.confirmed_causes;
  }
}

}  // namespace
}  // namespace hearsay::checks
