// Results that a late machine, foreign clients or an interruption may have changed count neither as good nor
// as bad.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/verdict/samples.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {
namespace {

using metrics::Outcome;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

// 299 commits in a row would show 99 %. But versions that will be lost stay open the longest.
TEST(Doubt, OpenVersionsMayStillBeLost) {
  Outcome outcome = outcome_of(299, 0);
  outcome.versions.emplace_back();
  outcome.interrupted = true;
  const ScenarioResult evaluation =
      evaluate(expecting({"commit_rate >= 99%", "lost == 0", "commit_rate >= 90%"}), outcome);
  EXPECT_EQ(
      evaluation.expectations[0].why,
      "299 of 299 versions committed: 100%; interrupted before the result was statistically significant");
  EXPECT_EQ(evaluation.expectations[1].why,
            "it is between 0 and 1; interrupted before the result was statistically significant");
  EXPECT_EQ(evaluation.expectations[2].verdict, Verdict::pass);
  EXPECT_LT(evaluation.expectations[0].interval->low, 0.985) << "as of 299 in 300";
}

/// In real time: on a machine that is never late, the last of these versions may have committed by 900 ms.
Outcome late() {
  Outcome outcome = outcome_of(20, 1);
  outcome.lag = metrics::DurationQuantiles{.p99 = kSecond, .max = kSecond};
  for (metrics::VersionRecord& version : outcome.versions) version.earliest = 900 * kMillisecond;
  return outcome;
}

TEST(Doubt, ALateMachineCanOnlyMakeThingsSlower) {
  for (const auto& [that, verdict] : std::vector<std::pair<std::string, Verdict>>{
           {"commit_rate >= 50%", Verdict::pass},
           {"lost <= 1", Verdict::pass},
           {"coverage >= 90%", Verdict::pass},
           {"commit_latency.p50 <= 1s", Verdict::pass},
           {"lost == 0", Verdict::inconclusive},
           {"commit_latency.max <= 950ms", Verdict::inconclusive},
           {"commit_latency.max <= 800ms", Verdict::fail},
           {"commit_latency.min >= 950ms", Verdict::inconclusive},
           {"lost >= 1", Verdict::inconclusive},
       })
    EXPECT_EQ(judge_one(that, late()).verdict, verdict) << that;
  EXPECT_THAT(judge_one("lost == 0", late()).why,
              HasSubstr("the machine was too slow to tell; use --world sim"));
}

TEST(Doubt, ACommitMayHaveComeLaterOnAMachineThatIsOnTime) {
  Outcome outcome = outcome_of(20, 0);
  outcome.lag = metrics::DurationQuantiles{.max = kSecond};
  outcome.versions.front().latest = outcome.versions.front().published + 20 * kSecond;
  EXPECT_EQ(judge_one("commit_latency.max <= 19s", outcome).verdict, Verdict::inconclusive);
  EXPECT_EQ(judge_one("commit_latency.max <= 21s", outcome).verdict, Verdict::pass);
}

TEST(Doubt, WhatNeverCommittedIsLostOnAnyMachine) {
  Outcome outcome = outcome_of(0, 60);
  outcome.lag = metrics::DurationQuantiles{.max = kSecond};
  EXPECT_EQ(judge_one("commit_rate >= 99%", outcome).verdict, Verdict::fail);
  EXPECT_EQ(judge_one("lost == 0", outcome).verdict, Verdict::fail);
}

TEST(Doubt, AVersionThatMetAFaultWithinTheLagIsNeitherGoodNorBad) {
  Outcome outcome = outcome_of(20, 0);
  outcome.lag = metrics::DurationQuantiles{.max = kSecond};
  EXPECT_EQ(judge_one("lost == 0", outcome).verdict, Verdict::pass);
  outcome.versions.front().latest = kNever;
  outcome.versions.front().sure = 0;
  EXPECT_EQ(judge_one("lost == 0", outcome).verdict, Verdict::inconclusive);
  EXPECT_EQ(judge_one("coverage >= 100%", outcome).verdict, Verdict::inconclusive);
  EXPECT_EQ(judge_one("lost <= 1", outcome).verdict, Verdict::pass);
  EXPECT_EQ(judge_one("coverage >= 95%", outcome).verdict, Verdict::pass);
}

TEST(Doubt, ARateThatALateMachineDecidedTakesNoMoreRunsOfIt) {
  Outcome outcome = outcome_of(9, 11);
  outcome.lag = metrics::DurationQuantiles{.max = kSecond};
  for (metrics::VersionRecord& version : outcome.versions) version.earliest = 100 * kMillisecond;
  EXPECT_THAT(judge_one("commit_latency.p50 <= 1s", outcome).why,
              HasSubstr("the machine was too slow to tell"));
}

/// In real time: 1,000 messages were sent, of which a fault took 300.
Outcome in_real_time() {
  Outcome outcome = with_fault({.name = "split", .kind = "partition", .hit = 300, .opened = true}).second;
  outcome.lag = metrics::DurationQuantiles{.max = 350 * kMillisecond};
  outcome.messages.sent = 1'000;
  outcome.messages.dropped = 300;
  for (metrics::VersionRecord& version : outcome.versions) version.sent = 50;
  return outcome;
}

ExpectationResult judge_split(const std::string& that, const Outcome& outcome) {
  scenario::Scenario scenario = with_fault({.name = "split", .kind = "partition"}).first;
  scenario.expectations = expecting({that}).expectations;
  return evaluate(scenario, outcome).expectations.at(0);
}

TEST(Doubt, MessagesThatALateMachineSentAfterTheWindowMayHaveBeenHit) {
  Outcome outcome = in_real_time();
  outcome.faults[0].hit = outcome.messages.dropped = 0;
  outcome.near_windows = {.sent = 200, .hit = 0};
  EXPECT_EQ(judge_split("fault.split.hit > 100", outcome).verdict, Verdict::inconclusive);
  EXPECT_EQ(judge_split("messages.dropped > 100", outcome).verdict, Verdict::inconclusive);
  EXPECT_EQ(judge_split("fault.split.hit > 200", outcome).verdict, Verdict::fail);
  EXPECT_THAT(judge_split("fault.split.hit > 100", outcome).why,
              AllOf(HasSubstr("between 0 and 200"), HasSubstr("the machine was too slow")));
}

TEST(Doubt, ForeignMessagesAndLateOnesAddUp) {
  Outcome outcome = in_real_time();
  outcome.foreign.push_back(committed_after(kSecond));
  outcome.foreign.back().sent = 50;
  outcome.near_windows = {.sent = 200, .hit = 200};
  EXPECT_EQ(judge_split("messages.dropped <= 50", outcome).verdict, Verdict::inconclusive)
      << "300 - 50 - 200";
  EXPECT_EQ(judge_split("messages.dropped <= 49", outcome).verdict, Verdict::fail);
}

TEST(Doubt, MessagesOfForeignVersionsDecideNothing) {
  Outcome outcome = in_real_time();
  outcome.foreign.push_back(committed_after(kSecond));
  outcome.foreign.back().sent = 250;
  outcome.messages.foreign = 1;
  for (const auto& [that, verdict] : std::vector<std::pair<std::string, Verdict>>{
           {"messages.sent <= 1000", Verdict::pass},
           {"messages.sent <= 900", Verdict::inconclusive},
           {"messages.sent <= 700", Verdict::fail},
           {"messages.redundancy <= 3.5", Verdict::fail},
           {"messages.redundancy <= 4", Verdict::pass},
           {"fault.split.hit > 100", Verdict::inconclusive},
           {"fault.split.hit > 40", Verdict::pass},
           {"lost == 0", Verdict::pass},
       })
    EXPECT_EQ(judge_split(that, outcome).verdict, verdict) << that;
  EXPECT_THAT(judge_split("messages.sent <= 900", outcome).why,
              AllOf(HasSubstr("external clients sent nodes 1 version"), Not(HasSubstr("machine"))));
}

TEST(Doubt, WhatForeignClientsSpreadIsNeitherGoodNorBad) {
  Outcome outcome = outcome_of(2, 18);
  outcome.lag = metrics::DurationQuantiles{.max = kMillisecond};
  outcome.delivered_externally = 2;
  for (metrics::VersionRecord& version : outcome.versions)
    if (version.end == metrics::VersionEnd::committed) {
      version.latest = kNever;
      version.sure = 0;
    }
  EXPECT_EQ(judge_one("lost == 0", outcome).verdict, Verdict::fail);
  EXPECT_EQ(judge_one("lost == 0", outcome).why, "it is 18") << "as many as the result says";
  EXPECT_THAT(judge_one("coverage >= 90%", outcome).why, HasSubstr("external clients sent nodes 2 versions"));
  for (metrics::VersionRecord& version : outcome.versions) version.sent = 20;  // for 182 learnings: 1.2
  EXPECT_EQ(judge_one("messages.redundancy <= 0.9", outcome).verdict, Verdict::fail);
  EXPECT_EQ(judge_one("messages.redundancy <= 1.3", outcome).verdict, Verdict::inconclusive);
  EXPECT_EQ(judge_one("messages.redundancy <= 1.8", outcome).verdict, Verdict::pass);
}

}  // namespace
}  // namespace hearsay::verdict
