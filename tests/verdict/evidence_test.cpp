// How verdicts treat faults that did not hit.

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "tests/verdict/binomial.hpp"
#include "tests/verdict/samples.hpp"

namespace hearsay::verdict {
namespace {

std::string reason(const metrics::FaultHits& evidence, Tick at = 0) {
  const auto [scenario, outcome] = with_fault(evidence, at);
  const ScenarioResult evaluation = evaluate(scenario, outcome);
  EXPECT_EQ(evaluation.verdict, evaluation.reasons.empty() ? Verdict::pass : Verdict::inconclusive);
  return evaluation.reasons.empty() ? "none" : evaluation.reasons[0];
}

TEST(Judge, AFaultThatCouldHaveHitAndDidNotIsInconclusive) {
  EXPECT_EQ(reason({.name = "late", .kind = "drop"}, 40 * kSecond),
            "fault \"late\" never hit: it never started (it starts at 40s, after the end)");
  EXPECT_EQ(reason({.name = "aside", .kind = "drop", .opened = true}),
            "fault \"aside\" never hit: nothing matched it while it lasted");
  EXPECT_EQ(reason({.name = "rare", .kind = "drop", .eligible = 12, .opened = true, .expected_hits = 0.012}),
            "fault \"rare\" never hit: 0.012 hits were expected among 12 eligible messages");
  EXPECT_EQ(reason({.name = "vain", .kind = "drop", .eligible = 3, .opened = true, .expected_hits = 3}),
            "fault \"vain\" never hit: it had no effect on any of 3 eligible messages");
}

TEST(Judge, AFaultOnNodesThatDidNotHitActedAtTheWrongTimeOrNotAtAll) {
  EXPECT_EQ(reason({.name = "early", .kind = "kill", .eligible = 3, .on_nodes = true, .opened = true}),
            "fault \"early\" never hit: it acted on 3 nodes, but no version was on its way then; the first "
            "is published at 1s");
  EXPECT_EQ(reason({.name = "vain", .kind = "kill", .on_nodes = true, .opened = true}),
            "fault \"vain\" never hit: it acted on no node");
}

TEST(Judge, AFaultThatHitOrIsOffIsNoReason) {
  EXPECT_EQ(reason({.name = "wifi", .kind = "drop", .eligible = 12, .hit = 1, .opened = true}), "none");
  EXPECT_EQ(reason({.name = "wifi", .kind = "drop", .off = true}), "none");
}

TEST(Judge, AnyRunShowsThatAFaultHit) {
  auto [scenario, outcome] = with_fault({.name = "hiccup", .kind = "drop", .eligible = 12, .opened = true});
  metrics::merge(
      outcome,
      with_fault({.name = "hiccup", .kind = "drop", .eligible = 12, .hit = 3, .opened = true}).second);
  EXPECT_TRUE(evaluate(scenario, outcome).reasons.empty());
}

ScenarioResult judged(const metrics::FaultHits& evidence) {
  const auto [scenario, outcome] = with_fault(evidence);
  return evaluate(scenario, outcome);
}

metrics::FaultHits dropping(std::uint64_t eligible, std::uint64_t hit) {
  return {.name = "wifi",
          .kind = "drop",
          .eligible = eligible,
          .hit = hit,
          .opened = true,
          .expected_hits = 0.2 * static_cast<double>(eligible),
          .chance = 0.2,
          .independent = true};
}

// 400 of 1,000 at 20 % are 15.8 standard deviations too many.
TEST(Judge, AFaultFarOffItsChanceIsABug) {
  const ScenarioResult evaluation = judged(dropping(1'000, 400));
  EXPECT_EQ(evaluation.verdict, Verdict::inconclusive);
  ASSERT_EQ(evaluation.bugs.size(), 1U);
  EXPECT_EQ(
      evaluation.bugs[0],
      "fault \"wifi\" hit 400 of 1000 eligible messages (40%), but 200 were expected at its probability of "
      "20%; such a difference has a probability of 2.9e-47");
  EXPECT_EQ(judged(dropping(1'000, 80)).bugs.size(), 1U) << "too few are as odd as too many";
}

// The chances are those of plain sums; 282 is the first count above 200 that is rarer than 10^-9 on both
// sides.
TEST(Judge, OnlyWhatIsRarerThanOneInTenToTheNinthIsABug) {
  EXPECT_GE(2 * at_least(281, 1'000, 0.2L), 1e-9L);
  EXPECT_LT(2 * at_least(282, 1'000, 0.2L), 1e-9L);
  EXPECT_TRUE(judged(dropping(1'000, 281)).bugs.empty());
  EXPECT_EQ(judged(dropping(1'000, 282)).bugs.size(), 1U);
}

// A single odd run is not a bug. All runs of a result are judged together, once.
TEST(Judge, AMismatchIsJudgedOverAllRunsOfAResult) {
  auto [scenario, outcome] = with_fault(dropping(100, 40));
  EXPECT_TRUE(evaluate(scenario, outcome).bugs.empty());
  for (int run = 1; run < 10; ++run) {
    auto next = with_fault(dropping(100, 40)).second;
    metrics::merge(outcome, std::move(next));
  }
  EXPECT_EQ(evaluate(scenario, outcome).bugs.size(), 1U);
}

TEST(Judge, FaultsWithoutIndependentDrawsAreHeldToNoChance) {
  metrics::FaultHits evidence = dropping(1'000, 400);
  evidence.independent = false;
  EXPECT_TRUE(judged(evidence).bugs.empty());
}

TEST(Judge, AFailureOutranksAFaultWithoutAHit) {
  auto [scenario, outcome] = with_fault({.name = "wifi", .kind = "drop"});
  scenario.expectations = expecting({"lost > 0"}).expectations;
  EXPECT_EQ(evaluate(scenario, outcome).verdict, Verdict::fail);
}

}  // namespace
}  // namespace hearsay::verdict
