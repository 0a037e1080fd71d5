#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>

#include "tests/verdict/samples.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {
namespace {

using metrics::Outcome;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(Judge, WithoutExpectationsPasses) {
  const ScenarioResult evaluation = evaluate(expecting({}), outcome_of(0, 20));
  EXPECT_EQ(evaluation.verdict, Verdict::pass);
  EXPECT_THAT(evaluation.reasons, IsEmpty());
}

TEST(Judge, TheWorstExpectationDecides) {
  EXPECT_EQ(evaluate(expecting({"lost == 0", "lost <= 5"}), outcome_of(19, 1)).verdict, Verdict::fail);
  EXPECT_EQ(evaluate(expecting({"lost <= 5", "commit_rate >= 99%"}), outcome_of(19, 1)).verdict,
            Verdict::inconclusive);
  EXPECT_EQ(evaluate(expecting({"lost <= 5", "commit_rate >= 50%"}), outcome_of(19, 1)).verdict, Verdict::pass);
}

Outcome serving(metrics::ServedValues served) {
  Outcome outcome = outcome_of(20, 0);
  outcome.served = std::move(served);
  return outcome;
}

TEST(Judge, WhatNodesServe) {
  EXPECT_EQ(judge_one("converged", serving({})).verdict, Verdict::pass);
  const ExpectationResult apart =
      judge_one("converged",
                serving({.apart = {{.key = "mode", .since = 2 * kSecond, .behind = {3, 5}, .newest = 9}}}));
  EXPECT_EQ(apart.verdict, Verdict::fail);
  EXPECT_EQ(apart.why,
            "live nodes differ in 1 key; nodes 3, 5 lack the newest value of \"mode\" (version 9), "
            "the first since 2s");
  const Outcome stale = serving({.staleness = {.p50 = kSecond, .p99 = 5 * kSecond, .max = kNever}});
  EXPECT_EQ(judge_one("staleness.p99 <= 5s", stale).verdict, Verdict::pass);
  EXPECT_EQ(judge_one("staleness.p99 < 5s", stale).verdict, Verdict::fail);
  EXPECT_EQ(judge_one("staleness.max <= 1h", stale).verdict, Verdict::fail);
  EXPECT_EQ(judge_one("converged", outcome_of(20, 0)).verdict, Verdict::inconclusive);
}

struct RateCase {
  std::uint64_t committed;
  std::uint64_t lost;
  std::string that;
  Verdict verdict;
};

// References: if 99 % commit, 299 in a row do with a chance of 4.96 %, and 298 with 5.0 %: a bad rate passes
// at most once in 20. Of 20, 16 or fewer commit with 4.3e-5 then, and 18 or fewer with 1.7 %: a good rate
// fails at most once in 1,000.
TEST(Judge, Rates) {
  const std::vector<RateCase> table = {
      {299, 0, "commit_rate >= 99%", Verdict::pass},
      {298, 0, "commit_rate >= 99%", Verdict::inconclusive},
      {299, 0, "commit_rate > 99%", Verdict::pass},
      {16, 4, "commit_rate > 99%", Verdict::fail},
      {16, 4, "commit_rate < 99%", Verdict::pass},
      {1, 19, "commit_rate > 0%", Verdict::pass},
      {0, 20, "commit_rate > 0%", Verdict::inconclusive},
      {19, 1, "commit_rate < 100%", Verdict::pass},
      {20, 0, "commit_rate < 100%", Verdict::inconclusive},
      {300, 0, "commit_latency.p95 < 1s", Verdict::fail},
      {300, 0, "commit_latency.p95 < 1000001us", Verdict::pass},
      {300, 0, "commit_latency.p95 > 1s", Verdict::fail},
      {300, 0, "commit_latency.p95 > 999999us", Verdict::pass},
      {16, 4, "commit_rate >= 99%", Verdict::fail},
      {18, 2, "commit_rate >= 99%", Verdict::inconclusive},
      {0, 20, "commit_rate >= 99%", Verdict::fail},
      {0, 299, "commit_rate <= 1%", Verdict::pass},
      {0, 298, "commit_rate <= 1%", Verdict::inconclusive},
      {4, 16, "commit_rate <= 1%", Verdict::fail},
      {299, 0, "commit_rate(within = 1s) >= 99%", Verdict::pass},
      {299, 0, "commit_rate(within = 999ms) >= 99%", Verdict::fail},
      {299, 0, "commit_latency.p99 <= 1s", Verdict::pass},
      {298, 0, "commit_latency.p99 <= 1s", Verdict::inconclusive},
      {299, 0, "commit_latency.p99 <= 999ms", Verdict::fail},
      {299, 0, "commit_latency.p1 >= 1s", Verdict::pass},
      {298, 0, "commit_latency.p1 >= 1s", Verdict::inconclusive},
      {299, 0, "commit_latency.p1 >= 1.000001s", Verdict::fail},
  };
  for (const RateCase& row : table)
    EXPECT_EQ(judge_one(row.that, outcome_of(row.committed, row.lost)).verdict, row.verdict)
        << row.committed << "+" << row.lost << ": " << row.that;
}

TEST(Judge, ManyRatesFailNoMoreOftenThanOne) {
  const Outcome outcome = outcome_of(17, 3);  // 1.0e-3 if 99 % commit
  const scenario::Scenario scenario = expecting({"commit_rate >= 99%"});
  EXPECT_EQ(evaluate(scenario, outcome, 1).verdict, Verdict::inconclusive);
  EXPECT_EQ(evaluate(scenario, outcome_of(16, 4), 10).verdict, Verdict::fail);
  EXPECT_EQ(evaluate(scenario, outcome_of(16, 4), 100).verdict, Verdict::inconclusive);
}

TEST(Judge, SaysWhatWasSeenAndHowMuchMoreItTakes) {
  EXPECT_EQ(judge_one("commit_rate >= 99%", outcome_of(299, 0)).why, "299 of 299 versions committed: 100%");
  EXPECT_EQ(judge_one("commit_rate >= 99%", outcome_of(16, 4)).why, "16 of 20 versions committed: 80%");
  EXPECT_EQ(judge_one("commit_latency.p99 <= 8s", outcome_of(100, 0)).why,
            "it is 1s; 100 of 100 versions committed within 8s: 100%; needs about 2 more runs: --repeat 3. "
            "To judge the measured value, add --set run.bounds=measured");
  EXPECT_EQ(judge_one("commit_rate >= 99%", outcome_of(99, 1)).why,
            "99 of 100 versions committed: 99%; too close to 99% to tell. To judge the measured value, add "
            "--set run.bounds=measured");
  Outcome outcome = outcome_of(0, 20);
  outcome.versions.front().deliveries = 0;
  EXPECT_EQ(judge_one("commit_rate >= 99%", outcome).why,
            "0 of 20 versions committed: 0%; 1 reached no node");
}

/// With as many runs as the verdict asks for, an expectation must be decided if the commit rate stays the
/// same.
TEST(Judge, AsManyRunsAsItSaysAreEnough) {
  for (const std::uint64_t committed : {20U, 19U, 17U}) {
    const std::string why = judge_one("commit_rate >= 97%", outcome_of(committed, 20 - committed)).why;
    const std::uint64_t runs = std::stoull(why.substr(why.find("--repeat ") + 9));
    EXPECT_NE(judge_one("commit_rate >= 97%", outcome_of(committed * runs, (20 - committed) * runs)).verdict,
              Verdict::inconclusive)
        << why;
    EXPECT_EQ(
        judge_one("commit_rate >= 97%", outcome_of(committed * (runs - 1), (20 - committed) * (runs - 1)))
            .verdict,
        Verdict::inconclusive)
        << why;
  }
}

TEST(Judge, RatesShowTheObservedAndItsInterval) {
  const ExpectationResult judged = judge_one("commit_rate >= 99%", outcome_of(19, 1));
  EXPECT_EQ(judged.observed, 0.95);
  EXPECT_NEAR(judged.interval.value().low, 0.7512672, 1e-7);
  EXPECT_NEAR(judged.interval.value().high, 0.9987349, 1e-7);
}

TEST(Judge, AQuantileOnALostVersionIsInfinite) {
  const ExpectationResult judged = judge_one("commit_latency.p99 <= 1000h", outcome_of(90, 10));
  EXPECT_EQ(judged.verdict, Verdict::fail);
  EXPECT_EQ(judged.observed, std::nullopt);
  EXPECT_EQ(judge_one("commit_latency.p50 <= 2s", outcome_of(90, 10)).observed, 1000.0);
}

TEST(Judge, TheLatestCommitOfALostVersionIsInfinite) {
  const ExpectationResult judged = judge_one("commit_latency.max <= 1000h", outcome_of(99, 1));
  EXPECT_EQ(judged.verdict, Verdict::fail);
  EXPECT_EQ(judged.observed, std::nullopt);
  EXPECT_EQ(judged.why, "it is infinite, since a version was lost");
  EXPECT_EQ(judge_one("commit_latency.max > 1h", outcome_of(99, 1)).verdict, Verdict::pass);
  EXPECT_EQ(judge_one("commit_latency.min <= 1s", outcome_of(99, 1)).verdict, Verdict::pass);
}

TEST(Judge, FactsAsObserved) {
  Outcome outcome = outcome_of(9, 1);
  outcome.messages.sent = 150;
  const std::vector<std::pair<std::string, Verdict>> table = {
      {"lost == 1", Verdict::pass},
      {"lost < 1", Verdict::fail},
      {"lost > 0", Verdict::pass},
      {"coverage >= 99%", Verdict::pass},
      {"coverage > 99%", Verdict::fail},
      {"messages.sent <= 150", Verdict::pass},
      {"messages.sent > 150", Verdict::fail},
      {"messages.per_version == 15", Verdict::pass},
      {"messages.in_flight == 0", Verdict::pass},
      {"commit_latency.min == 1s", Verdict::pass},
      {"commit_latency.min > 1s", Verdict::fail},
  };
  for (const auto& [that, verdict] : table) EXPECT_EQ(judge_one(that, outcome).verdict, verdict) << that;
  EXPECT_EQ(judge_one("messages.sent <= 150", outcome).observed, 150);
  EXPECT_EQ(judge_one("messages.sent <= 150", outcome).why, "it is 150");
  EXPECT_EQ(judge_one("coverage >= 99%", outcome).why, "it is 99%");
  EXPECT_EQ(judge_one("commit_latency.min == 1s", outcome).why, "it is 1s");
  EXPECT_EQ(judge_one("commit_latency.min == 1s", outcome).observed, 1000.0);
}

TEST(Judge, FaultsByTheirEvidence) {
  auto [scenario, outcome] = with_fault({.name = "bad wifi", .kind = "drop", .eligible = 100, .hit = 30});
  scenario.expectations =
      expecting({"fault.bad wifi.hit >= 31", "fault.bad wifi.eligible == 100"}).expectations;
  const ScenarioResult evaluation = evaluate(scenario, outcome);
  EXPECT_EQ(evaluation.expectations[0].verdict, Verdict::fail);
  EXPECT_EQ(evaluation.expectations[1].verdict, Verdict::pass);
}

TEST(Judge, AnInterruptionIsInconclusiveAtBest) {
  Outcome outcome = outcome_of(299, 0);
  outcome.versions.emplace_back();
  outcome.interrupted = true;
  const ScenarioResult evaluation = evaluate(expecting({"lost == 0"}), outcome);
  EXPECT_EQ(evaluation.verdict, Verdict::inconclusive);
  EXPECT_THAT(evaluation.reasons,
              ElementsAre("interrupted: 1 of 300 published versions could not be checked"));
  EXPECT_EQ(evaluate(expecting({"lost < 0"}), outcome).verdict, Verdict::fail);
}

TEST(Judge, ARunWithoutVersionsIsInconclusive) {
  for (const auto& texts : std::vector<std::vector<std::string>>{{}, {"messages.sent >= 0"}}) {
    const ScenarioResult evaluation = evaluate(expecting(texts), outcome_of(0, 0));
    EXPECT_EQ(evaluation.verdict, Verdict::inconclusive);
    EXPECT_THAT(evaluation.reasons, ElementsAre("nothing was checked: no version was published"));
  }
}

TEST(Judge, AProgramThatAcknowledgedNothingDoesNotPassButMayFail) {
  Outcome outcome = outcome_of(0, 0);
  outcome.programs = metrics::ProgramResult{.unanswered = 5};
  outcome.programs->measure("crashes").add(0);
  const scenario::Scenario scenario = expecting({"gone == 0", "missing == 0", "crashes == 0"});
  const ScenarioResult evaluation = evaluate(scenario, outcome);
  EXPECT_EQ(evaluation.verdict, Verdict::inconclusive);
  EXPECT_THAT(evaluation.reasons, ElementsAre("nothing was checked: no node acknowledged a write"));
  EXPECT_EQ(evaluation.expectations[0].verdict, Verdict::inconclusive);
  EXPECT_EQ(evaluation.expectations[1].why, "not checked: no node acknowledged a write");
  outcome.programs->add("crashes", {});
  outcome.programs->measure("crashes").add(1);
  EXPECT_EQ(evaluate(scenario, outcome).verdict, Verdict::fail);
}

TEST(Judge, WithNothingSettledNothingIsJudged) {
  Outcome outcome;
  outcome.interrupted = true;
  for (const char* that :
       {"commit_rate >= 0%", "commit_latency.p50 <= 1s", "commit_latency.max <= 1s", "coverage > 0"}) {
    const ExpectationResult judged = judge_one(that, outcome);
    EXPECT_EQ(judged.verdict, Verdict::inconclusive) << that;
    EXPECT_EQ(judged.observed, std::nullopt) << that;
    EXPECT_EQ(judged.why, "no version was committed or lost yet") << that;
  }
}

TEST(Judge, WhereVersionsShareTheirLuckEachRunIsOneObservation) {
  Outcome outcome;
  outcome.unit = metrics::SamplingUnit::run;
  outcome.runs = 2;
  for (std::uint32_t run = 0; run < outcome.runs; ++run) add(outcome, 0, 20, run);
  EXPECT_EQ(judge_one("commit_rate >= 99%", outcome).verdict, Verdict::fail) << "two runs are enough";
  outcome = outcome_of(1'000, 0);
  outcome.unit = metrics::SamplingUnit::run;
  EXPECT_EQ(judge_one("commit_rate >= 50%", outcome).verdict, Verdict::inconclusive) << "one run is not";
  EXPECT_EQ(judge_one("lost == 0", outcome).verdict, Verdict::pass);
}

/// Runs that each lost this many versions.
Outcome runs_that_lost(const std::vector<std::uint64_t>& lost, const scenario::Scenario& scenario) {
  Outcome all;
  for (const std::uint64_t each : lost) {
    Outcome run = outcome_of(20 - each, each);
    run.seed = 7;
    run.messages.sent = run.messages.delivered = 100 * (20 - each);
    run.run_values = run_values_of(scenario, run);
    if (all.versions.empty())
      all = run;
    else
      metrics::merge(all, std::move(run));
  }
  return all;
}

TEST(Judge, CountsAreThoseOfTheWorstRun) {
  const scenario::Scenario scenario =
      expecting({"lost <= 2", "messages.sent >= 1800", "lost == 0", "lost <= 1"});
  const ScenarioResult evaluation = evaluate(scenario, runs_that_lost({0, 2, 0, 1}, scenario));
  EXPECT_EQ(evaluation.expectations[0].verdict, Verdict::pass)
      << "three are lost in all, but no more than two in a run";
  EXPECT_EQ(evaluation.expectations[0].why,
            "it is 2 (seed 8, the worst of 4 runs); 3 versions were lost in all, but the bound is for each "
            "run alone");
  EXPECT_EQ(evaluation.expectations[1].why, "it is 1800 (seed 8, the worst of 4 runs)");
  EXPECT_EQ(evaluation.expectations[2].verdict, Verdict::fail);
  EXPECT_EQ(evaluation.expectations[3].verdict, Verdict::fail);
}

TEST(Judge, EachRunCounts_OfBuiltInNodesAsOfAProgram) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  for (const bool is_program : {false, true}) {
    Outcome outcome = runs_that_lost({0, 3, 0}, scenario);
    if (is_program) outcome.programs.emplace();
    const ExpectationResult judged = evaluate(scenario, outcome).expectations.at(0);
    EXPECT_EQ(judged.verdict, Verdict::fail);
    EXPECT_EQ(judged.why, "it is 3 (seed 8, the worst; 1 of 3 runs failed)");
  }
}

TEST(Judge, NothingPassesOnNothing) {
  Outcome outcome = outcome_of(0, 20);
  for (metrics::VersionRecord& version : outcome.versions) version.deliveries = 0;
  outcome.messages.sent = outcome.messages.dropped = 90;
  for (const char* that :
       {"messages.redundancy <= 20", "messages.per_version <= 400", "messages.sent <= 1500"}) {
    EXPECT_EQ(judge_one(that, outcome).verdict, Verdict::inconclusive) << that;
    EXPECT_EQ(judge_one(that, outcome).why, "no node learned anything");
  }
  EXPECT_EQ(judge_one("messages.dropped >= 90", outcome).verdict, Verdict::pass);
}

TEST(Judge, AFailingFactOfAnInterruptedRunFailsOnlyIfNothingCouldTurnIt) {
  Outcome outcome = outcome_of(3, 1);
  outcome.interrupted = true;
  outcome.messages.sent = 100;
  for (const auto& [that, verdict] : std::vector<std::pair<std::string, Verdict>>{
           {"lost >= 2", Verdict::inconclusive},
           {"lost > 1", Verdict::inconclusive},
           {"lost == 2", Verdict::inconclusive},
           {"lost == 0", Verdict::fail},
           {"lost <= 0", Verdict::fail},
           {"lost < 1", Verdict::fail},
           {"lost == 1", Verdict::pass},
           {"messages.sent > 100", Verdict::inconclusive},
           {"messages.sent <= 99", Verdict::fail},
           {"messages.in_flight > 0", Verdict::inconclusive},
           {"messages.per_version <= 24.9", Verdict::inconclusive},
           {"messages.redundancy >= 100", Verdict::inconclusive},
           {"coverage >= 99%", Verdict::inconclusive},
           {"coverage <= 10%", Verdict::inconclusive},
           {"commit_latency.max <= 8s", Verdict::fail},
           {"commit_latency.min <= 500ms", Verdict::inconclusive},
           {"commit_latency.min >= 2s", Verdict::fail},
       })
    EXPECT_EQ(evaluate(expecting({that}), outcome).expectations[0].verdict, verdict) << that;
}

TEST(Judge, AnUnreadableExpectationIsAnInputError) {
  EXPECT_THROW(evaluate(expecting({"lost"}), outcome_of(1, 0)), InputError);
}

RC_GTEST_PROP(Judge, OneMoreCommitNeverWorsensALowerBound, ()) {
  const auto versions = *rc::gen::inRange<std::uint64_t>(1, 200);
  const auto committed = *rc::gen::inRange<std::uint64_t>(0, versions);
  const std::string that = "commit_rate >= " + std::to_string(*rc::gen::inRange(0, 100)) + "%";
  const ExpectationResult before = judge_one(that, outcome_of(committed, versions - committed));
  const ExpectationResult after = judge_one(that, outcome_of(committed + 1, versions - committed - 1));
  RC_ASSERT(after.verdict >= before.verdict);
}

TEST(Verdict, Names) {
  EXPECT_EQ(to_string(Verdict::pass), "pass");
  EXPECT_EQ(to_string(Verdict::fail), "fail");
  EXPECT_EQ(to_string(Verdict::inconclusive), "inconclusive");
}

TEST(Judge, ABoundOnAQuantileShowsThatQuantile) {
  using ::testing::StartsWith;
  Outcome outcome = outcome_of(90, 1);
  outcome.versions.insert(outcome.versions.end(), 9, committed_after(2'000'400));
  EXPECT_THAT(judge_one("commit_latency.p50 < 5s", outcome).why, StartsWith("it is 1s; "));
  EXPECT_THAT(judge_one("commit_latency.p95 < 5ms", outcome).why, StartsWith("it is 2s; "));
  EXPECT_THAT(judge_one("commit_latency.p95 <= 2s", outcome).why, StartsWith("it is 2.0004s; "));
  EXPECT_THAT(judge_one("commit_latency.p99.9 < 5s", outcome).why, StartsWith("it is infinite"));
  EXPECT_EQ(judge_one("commit_latency.p95 < 5s", outcome_of(0, 0)).why,
            "no version was committed or lost yet");
}

TEST(Judge, ATimeThatWasInterruptedIsOnlyALowerBound) {
  metrics::Outcome outcome = outcome_of(1, 0);
  metrics::MetricStats& detection = outcome.programs.emplace().stats.emplace_back()["detection"];
  detection.censor(2 * kSecond);
  EXPECT_EQ(judge_one("detection <= 1s", outcome).why, "it is more than 2s");
  detection.add(3 * kSecond);
  EXPECT_EQ(judge_one("detection <= 1s", outcome).why, "it is 3s");
}

TEST(Judge, TheLeastOfSeveralInterruptedTimesIsALowerBoundToo) {
  const scenario::Scenario scenario = expecting({"detection >= 1s"});
  const auto interrupted_after = [&](Duration time) {
    Outcome run = outcome_of(1, 0);
    run.programs.emplace().measure("detection").censor(time);
    run.run_values = run_values_of(scenario, run);
    return run;
  };
  Outcome outcome = interrupted_after(5 * kSecond);
  metrics::merge(outcome, interrupted_after(2 * kSecond));
  EXPECT_THAT(evaluate(scenario, outcome).expectations.at(0).why, ::testing::StartsWith("it is more than 2s"));
}

}  // namespace
}  // namespace hearsay::verdict
