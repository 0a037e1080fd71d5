// Bounds on rates: proven or measured, their intervals, and the runs that they need.

#include <gmock/gmock.h>

#include "tests/verdict/samples.hpp"

namespace hearsay::verdict {
namespace {

Verdict as_measured(const std::string& that, std::uint64_t committed, std::uint64_t missing) {
  scenario::Scenario scenario = expecting({that});
  scenario.run.uses_measured_rate = true;
  return evaluate(scenario, outcome_of(committed, missing)).verdict;
}

TEST(MeasuredBounds, HoldExactlyAsTheyAreWritten) {
  EXPECT_EQ(as_measured("commit_rate >= 99.9%", 999, 1), Verdict::pass);
  EXPECT_EQ(as_measured("commit_rate > 99.9%", 999, 1), Verdict::fail);
  EXPECT_EQ(as_measured("commit_rate <= 99.9%", 999, 1), Verdict::pass);
  EXPECT_EQ(as_measured("commit_rate < 99.9%", 999, 1), Verdict::fail);
  EXPECT_EQ(as_measured("commit_latency.p95 <= 1s", 19, 1), Verdict::pass);
  EXPECT_EQ(as_measured("commit_latency.p95 < 1s", 19, 1), Verdict::fail);
  EXPECT_EQ(as_measured("commit_latency.p95 > 1s", 19, 1), Verdict::fail);
  EXPECT_EQ(as_measured("commit_latency.p95 <= 1s", 18, 2), Verdict::fail);
  EXPECT_EQ(as_measured("commit_rate >= 50%", 0, 0), Verdict::inconclusive);
}

ShownInterval shown_for(const std::vector<std::string>& bounds, const metrics::Outcome& outcome) {
  const scenario::Scenario scenario = expecting(bounds);
  return interval_of_commit_rate(scenario, outcome, evaluate(scenario, outcome));
}

// If all of n versions commit, the lower limit is 0.05^(1/n) on one side, and 0.025^(1/n) on two sides.
TEST(IntervalOfARate, IsTheOneThatDecidedAPass) {
  EXPECT_NEAR(shown_for({}, outcome_of(299, 0)).limits.low, 0.98774, 1e-5);
  for (const char* const that : {"commit_rate >= 99%", "commit_latency.p99 <= 8s"}) {
    const ShownInterval shown = shown_for({that}, outcome_of(299, 0));
    EXPECT_TRUE(shown.is_one_sided);
    EXPECT_NEAR(shown.limits.low, 0.99003, 1e-5);
  }
  EXPECT_GE(judge_one("commit_rate >= 99%", outcome_of(299, 0)).interval.value().low, 0.99);
  const ShownInterval both = shown_for({"commit_rate >= 41%", "commit_rate <= 59%"}, outcome_of(50, 50));
  EXPECT_DOUBLE_EQ(both.confidence, 0.9);
  EXPECT_GE(both.limits.low, 0.41);
  EXPECT_LE(both.limits.high, 0.59);
}

TEST(RunsForAVerdict, AreWorthMakingOnlyIfTheyCanGiveOne) {
  metrics::Outcome run = outcome_of(20, 0);
  run.unit = metrics::SamplingUnit::run;
  const scenario::Scenario strict = expecting({"commit_rate >= 99%"});
  EXPECT_GT(runs_for_verdict(strict, run, 1, 1'000), 299U);
  EXPECT_EQ(runs_for_verdict(strict, run, 1, 100), 0U);
  // Each version took a second, so a few runs fail the second bound.
  const std::uint64_t to_fail =
      runs_for_verdict(expecting({"commit_rate >= 99%", "commit_latency.p95 <= 300ms"}), run, 2, 100);
  EXPECT_GT(to_fail, 1U);
  EXPECT_LT(to_fail, 10U);
}

}  // namespace
}  // namespace hearsay::verdict
