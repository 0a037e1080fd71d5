// Expectations that only warn.

#include <gtest/gtest.h>

#include "tests/verdict/samples.hpp"

namespace hearsay::verdict {
namespace {

scenario::Scenario warning(const std::string& that) {
  scenario::Scenario scenario = expecting({that, "lost <= 5"});
  scenario.expectations[0].severity = scenario::Severity::warn;
  return scenario;
}

TEST(Severity, AWarningIsJudgedButHasNoSay) {
  const ScenarioResult failing = evaluate(warning("lost == 0"), outcome_of(19, 1));
  EXPECT_EQ(failing.expectations[0].verdict, Verdict::fail);
  EXPECT_EQ(failing.expectations[0].severity, scenario::Severity::warn);
  EXPECT_EQ(failing.expectations[1].severity, scenario::Severity::fail);
  EXPECT_EQ(failing.verdict, Verdict::pass);
  EXPECT_EQ(evaluate(warning("commit_rate >= 99%"), outcome_of(19, 1)).verdict, Verdict::pass)
      << "it only warns";
}

TEST(Severity, OthersKeepTheirs) {
  scenario::Scenario scenario = warning("lost == 0");
  scenario.expectations[1].condition = scenario::expectation_that("lost == 0").condition;
  EXPECT_EQ(evaluate(scenario, outcome_of(19, 1)).verdict, Verdict::fail);
}

}  // namespace
}  // namespace hearsay::verdict
