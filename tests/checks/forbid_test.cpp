#include <gtest/gtest.h>

#include <string>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

scenario::Scenario forbidding(const std::string& pattern) {
  scenario::Scenario scenario = written_scenario();
  scenario.programs.checks.parameters["forbid"] = pattern;
  return scenario;
}

TEST(Forbid, CountsEachNodeOnceAndTellsTheFirstLineFirst) {
  Written run(forbidding("panic|ERROR"));
  run.add(history::LogLine{kSecond, 0, "all is well"});
  run.add(history::LogLine{2 * kSecond, 2, "an ERROR"});
  run.add(history::LogLine{3 * kSecond, 2, "a panic"});
  run.add(history::LogLine{4 * kSecond, 1, "a panic"});
  const metrics::ProgramResult found = run.end();
  EXPECT_EQ(found.stats_of("forbidden").value().sum, 2);
  EXPECT_EQ(violations_in(found).at(0).text, "node 2 logged a forbidden line at 2s: \"an ERROR\"");
}

TEST(Forbid, IsZeroIfNoLineFitsAndAbsentWithoutAPattern) {
  Written run(forbidding("panic"));
  run.add(history::LogLine{kSecond, 0, "all is well"});
  EXPECT_EQ(run.end().stats_of("forbidden").value().sum, 0);
  EXPECT_FALSE(Written().end().stats_of("forbidden"));
}

TEST(Forbid, FindsAMatchOfAnyNumberOfLines) {
  for (const int between : {1, 300}) {
    Written run(forbidding(R"(BEGIN\n(x\n)*END)"));
    run.add(history::LogLine{kSecond, 1, "BEGIN"});
    for (int i = 0; i < between; ++i) run.add(history::LogLine{kSecond, 1, "x"});
    run.add(history::LogLine{2 * kSecond, 1, "END of it"});
    run.add(history::LogLine{3 * kSecond, 1, "all is well"});
    const auto mistakes = violations_in(run.end());
    ASSERT_EQ(mistakes.size(), 1U);
    EXPECT_EQ(mistakes[0].text, "node 1 logged a forbidden line at 2s: \"END of it\"");
  }
}

TEST(Forbid, SkipsOnlyTheFramesOfABacktrace) {
  Written run(forbidding("BUG"));
  for (const char* line : {"stack backtrace:", "   0: app::BUG", "      at BUG.rs:1:2", "   1: BUG::main",
                           "worker  7: BUG here"})
    run.add(history::LogLine{kSecond, 1, line});
  const auto mistakes = violations_in(run.end());
  ASSERT_EQ(mistakes.size(), 1U);
  EXPECT_TRUE(mistakes[0].text.contains("BUG here"));
}

}  // namespace
}  // namespace hearsay::checks
