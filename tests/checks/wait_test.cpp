// How long a run in haste waits for its cluster, and what a short ending concludes.

#include "checks/wait.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "checks/judging/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using metrics::SearchHint;
using scenario::RunShortcuts;

constexpr Duration kQuietOfWait = 90 * kSecond;

struct Remembering final : metrics::HintSource {
  using Recall = std::function<std::optional<Duration>(const SearchHint&)>;
  explicit Remembering(Recall its_answer) : answer(std::move(its_answer)) {}
  std::optional<Duration> recall(const SearchHint& lesson) override { return answer(lesson); }
  Recall answer;
};

/// A search that has seen each failure and each warning, or none.
Remembering having_seen(bool has_seen_it) {
  return Remembering([has_seen_it](const SearchHint& lesson) {
    return has_seen_it && lesson.of != SearchHint::Category::slowness ? std::optional(20 * kSecond)
                                                                      : std::nullopt;
  });
}

/// Looks as a run does, until the wait is over. `lacking` says how many versions nodes lack after some time.
/// A second takes 100 steps of work.
std::pair<Duration, metrics::RecoveryWaits> waited(const RunShortcuts& haste,
                                                   const std::function<std::uint64_t(Duration)>& lacking,
                                                   FindingStatus standing = FindingStatus::fails,
                                                   Remembering memory = having_seen(false)) {
  RecoveryWait wait(haste, memory, kQuietOfWait, 10 * kSecond);
  Duration time = 0;
  while (time < wait.quiet() && !wait.repeats() && !wait.is_right_for(RecoveryWait::kShortStretch)) {
    if (time += kSecond; !wait.is_due(time)) continue;
    OpenProblems open;
    if (const std::uint64_t left = lacking(time); left > 0)
      open.failures.push_back({{.kind = {"lacks"}, .lacking = left}, metric_named(kMissing), standing});
    wait.look(time, open, false, static_cast<std::uint64_t>(100 * time / kSecond));
  }
  metrics::RecoveryWaits waits;
  wait.report(waits);
  return {time, waits};
}

std::uint64_t for_ever(Duration) { return 5; }

RunShortcuts patient() { return {.is_in_search = true, .ends_at_failure = true, .patience = 80'000}; }

TEST(Wait, GivesANewFailureFiveMinutes) {
  const auto [time, waits] = waited(patient(), for_ever);
  EXPECT_EQ(time, 5 * kMinute);
  EXPECT_EQ(waits.outlasted.value().quiet, 5 * kMinute);
  EXPECT_FALSE(waits.outlasted->is_progressing);
}

TEST(Wait, GivesAProgramThatWasSlowThreeTimesAsLongAsItNeeded) {
  const Remembering memory([](const SearchHint& lesson) -> std::optional<Duration> {
    if (lesson.of != SearchHint::Category::slowness || lesson.beyond > 2 * kMinute) return {};
    return lesson.beyond == 0 ? 2 * kMinute : 14 * kMinute;
  });
  EXPECT_FALSE(waited(
                   patient(), [](Duration time) { return time < 15 * kMinute ? 1U : 0U; },
                   FindingStatus::fails, memory)
                   .second.outlasted);
  EXPECT_EQ(waited(patient(), for_ever, FindingStatus::fails, memory).second.outlasted.value().quiet,
            42 * kMinute);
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
  EXPECT_THAT(waits.needed->quiet, ::testing::AllOf(::testing::Ge(8 * kMinute), ::testing::Le(10 * kMinute)));
}

TEST(Wait, EndsOnceAFailureThatWasSeenHasLastedLongEnough) {
  EXPECT_THAT(waited(patient(), for_ever, FindingStatus::fails, having_seen(true)).first,
              ::testing::AllOf(::testing::Gt(20 * kSecond), ::testing::Lt(25 * kSecond)));
}

TEST(Wait, NotesHowSoonTimeMendsAFailure) {
  const metrics::RecoveryWaits waits =
      waited(patient(), [](Duration time) { return time < 7 * kSecond ? 1U : 0U; }).second;
  EXPECT_THAT(waits.mended_after, ::testing::ElementsAre(::testing::Pair(::testing::_, 7 * kSecond)));
  EXPECT_FALSE(waits.needed);
}

/// Node 2 lacks a version, which only warns.
Written& with_a_loss(Written& run) {
  run.write(kSecond, 0);
  for (const NodeId node : {0U, 1U, 2U})
    run.read(2 * kSecond, node, std::vector<VersionIndex>(node < 2 ? 1 : 0, 0));
  return run;
}

scenario::Scenario of_best_effort(RunShortcuts haste) {
  scenario::Scenario scenario = written_server();
  scenario.expectations.push_back(scenario::expectation_that("missing == 0", {}, {}, metric_specs()));
  scenario.expectations[0].severity = scenario::Severity::warn;
  scenario.programs.shortcuts = std::move(haste);
  return scenario;
}

TEST(AShortEnding, NeitherWarnsOfALossNorCountsIt) {
  for (const bool is_short : {false, true}) {
    Written run(of_best_effort(patient()));
    run.found().waits.is_short = is_short;
    const metrics::ProgramResult found = with_a_loss(run).end();
    EXPECT_EQ(found.count_of(kMissing), is_short ? 0U : 1U);
    EXPECT_EQ(found.lacking, is_short ? 0U : 1U);
    EXPECT_EQ(found.concluded.empty(), is_short);
  }
}

TEST(AShortEnding, WaitsOnlyForAWarningThatTheSearchHasNotHad) {
  for (const bool has_had_it : {false, true}) {
    RunShortcuts haste = patient();
    Remembering memory = having_seen(has_had_it);
    haste.waits_for_news = true;
    Written run(of_best_effort(haste));
    EXPECT_EQ(with_a_loss(run).checks().needs_full_ending(memory), !has_had_it);
  }
}

TEST(ASearch, TestsAnExcuseOnceForEachSignature) {
  std::set<std::string> upheld;
  for (const int second_runs : {1, 0}) {
    scenario::Scenario scenario = written_server();
    scenario.programs.shortcuts.reuses_answers = true;
    scenario.faults.emplace_back().name = "damage";
    Written run(scenario);
    run.memory = std::make_shared<Remembering>([&](const SearchHint& lesson) {
      return lesson.of == SearchHint::Category::excuse && upheld.contains(lesson.signature)
                 ? std::optional<Duration>(0)
                 : std::nullopt;
    });
    run.add(history::Message{
        .at = kSecond, .from = 0, .to = 2, .what = history::Message::Type::delivered, .damaged_by = 1});
    const metrics::ProgramResult found = with_a_loss(run).end();
    EXPECT_EQ(run.second_runs, second_runs);
    EXPECT_EQ(found.count_of(kDamaged), 1U);
    upheld = found.upheld;
  }
}

}  // namespace
}  // namespace hearsay::checks
