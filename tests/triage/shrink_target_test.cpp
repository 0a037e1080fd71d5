// `shrink` and `explain` keep to the failure that they began with.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"
#include "triage/explain.hpp"
#include "triage/shrink.hpp"

namespace hearsay::triage {
namespace {

class ShrinkTarget : public ::testing::Test {
 protected:
  /// Seven servers with the faults "death", "cut" and "copies".
  static scenario::Scenario with_three_faults(const std::string& more = "") {
    return runner::load_text(more + R"(
cluster.nodes = 7
nodes = { command = "it", port = 80, forbid = "ERROR", members = { log = 'up (.+)', gone = 'down (.+)' } }
fault = [{ name = "death", kind = "kill", nodes = 0, at = "1s" },
         { name = "cut", kind = "partition", between = [1, "*"], at = "5s", for = "20s" },
         { name = "copies", kind = "duplicate", probability = "20%" }])",
                             "it.toml", {});
  }

  static bool has(const scenario::Scenario& scenario, const char* fault) {
    return std::ranges::contains(scenario.faults, fault, &scenario::Fault::name);
  }

  static metrics::Outcome passing(const scenario::Scenario& scenario) {
    metrics::Outcome outcome = outcome_with(scenario);
    for (const char* figure : {"mistaken", "forbidden"}) outcome.programs.value().measure(figure).add(0);
    return outcome;
  }

  static scenario::Scenario smallest(const scenario::Scenario& scenario,
                                     const ScriptedRunner::Script& script) {
    ScriptedRunner runner(script);
    return runner::load_text(shrink(runner, scenario).value().toml, "small.toml", {});
  }
};

TEST_F(ShrinkTarget, ASlowDetectionKeepsItsKillAndItsExpectation) {
  const scenario::Scenario small = smallest(
      with_three_faults("expect = [{ that = 'detection <= 1s' }]"), [](const scenario::Scenario& each) {
        metrics::Outcome outcome = passing(each);
        if (has(each, "death")) outcome.programs.value().measure("detection").add(5 * kSecond);
        return outcome;
      });
  EXPECT_THAT(scenario::names(small.faults), ::testing::ElementsAre("death"));
  EXPECT_EQ(small.expectations.front().that, "detection <= 1s");
}

TEST_F(ShrinkTarget, AFailureOfAnotherKindInASmallerClusterDoesNotCount) {
  const scenario::Scenario small = smallest(with_three_faults(), [](const scenario::Scenario& each) {
    metrics::Outcome outcome = passing(each);
    if (each.cluster.nodes > 3)
      add_finding(outcome, "forbidden",
                  {.text = "it went wrong", .kind = {"forbidden-line"}, .node = 1, .mark = "ERROR too many"});
    else
      add_finding(outcome, "crashes", {.text = "it went wrong", .kind = {"crash"}, .node = 1});
    return outcome;
  });
  EXPECT_EQ(small.cluster.nodes, 4U);
}

TEST_F(ShrinkTarget, APanicWithTheSameWordsInAnotherFunctionDoesNotCount) {
  const scenario::Scenario small = smallest(with_three_faults(), [](const scenario::Scenario& each) {
    metrics::Outcome outcome = passing(each);
    add_finding(outcome, "crashes",
                {.text = "it went wrong",
                 .kind = {"crash"},
                 .node = 1,
                 .mark = "panic: no peer",
                 .frame = each.cluster.nodes > 4 ? "main.spread" : "main.choose"});
    return outcome;
  });
  EXPECT_EQ(small.cluster.nodes, 5U);
}

TEST_F(ShrinkTarget, ANewFailureComesBeforeAKnownOneOfTheSameRun) {
  const scenario::Scenario small = smallest(
      with_three_faults("known = [{ signature = 'forbidden-line: ERROR old', why = 'reported' }]"),
      [](const scenario::Scenario& each) {
        metrics::Outcome outcome = passing(each);
        add_finding(outcome, "forbidden",
                    {.text = "it went wrong", .kind = {"forbidden-line"}, .node = 0, .mark = "ERROR old"});
        if (has(each, "cut"))
          add_finding(outcome, "forbidden",
                      {.text = "it went wrong", .kind = {"forbidden-line"}, .node = 1, .mark = "ERROR new"});
        return outcome;
      });
  EXPECT_THAT(scenario::names(small.faults), ::testing::ElementsAre("cut"));
}

TEST_F(ShrinkTarget, ExplainNamesEachFaultThatTheFailureNeeds) {
  ScriptedRunner runner([](const scenario::Scenario& each) {
    metrics::Outcome outcome = passing(each);
    if (has(each, "death") && has(each, "cut"))
      add_finding(outcome, "mistaken", {.text = "it went wrong", .kind = {"never-merges"}, .node = 1});
    return outcome;
  });
  const FailureCause cause = explain(runner, with_three_faults()).value().cause.value();
  EXPECT_THAT(cause.needs, ::testing::ElementsAre("death", "cut"));
  EXPECT_THAT(cause.spares, ::testing::ElementsAre("copies"));
}

}  // namespace
}  // namespace hearsay::triage
