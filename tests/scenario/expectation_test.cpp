// What an [[expect]] may say besides its condition.

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "known.hpp"

namespace hearsay::scenario {
namespace {

const std::string kPhases =
    "[run]\nwarmup = '1s'\n[[fault]]\nname = 'bad wifi'\nkind = 'drop'\nprobability = 1\n[[expect]]\n";

Expectation read(const std::string& lines) { return good(kPhases + lines).expectations.at(0); }

TEST(Expectation, HoldsForTheWholeRunAndFailsUnlessToldOtherwise) {
  const Expectation expectation = read("that = 'lost == 0'");
  EXPECT_EQ(expectation.during, "");
  EXPECT_EQ(expectation.severity, Severity::fail);
}

TEST(Expectation, MayBeOfAPhase) {
  const Expectation expectation = read("that = 'lost == 0'\nduring = 'bad wifi'");
  EXPECT_EQ(expectation.during, "bad wifi");
  EXPECT_EQ(to_string(expectation.during_at.value()), "t.toml:10:1");
  EXPECT_EQ(read("that = 'lost == 0'\nduring = 'warmup'").during, "warmup");
}

TEST(Expectation, MayBeOfTheRecovery) {
  const Expectation expectation = read("after_heal = '10s'");
  EXPECT_EQ(expectation.that, "recovery <= 10s");
  EXPECT_EQ(to_string(expectation.where), "t.toml:9:14");
}

TEST(Expectation, MayOnlyWarn) {
  EXPECT_EQ(read("that = 'lost == 0'\nseverity = 'warn'").severity, Severity::warn);
  EXPECT_EQ(read("that = 'lost == 0'\nseverity = 'fail'").severity, Severity::fail);
}

TEST(BadExpectation, SaysWhatIsWrongWithIt) {
  const std::string during =
      "must be the name of a fault, or \"warmup\" or \"settle\" if [run] sets them, not ";
  for (const auto& [lines, why] : std::vector<std::pair<std::string, std::string>>{
           {"that = 'lost == 0'\nduring = 'bad wify'",
            "10:10: \"during\" in [[expect]] " + during + "\"bad wify\"; did you mean \"bad wifi\"?"},
           {"that = 'lost == 0'\nduring = 'settle'",
            "10:10: \"during\" in [[expect]] " + during +
                "\"settle\"; known names: \"warmup\" and \"bad wifi\""},
           {"that = 'lost == 0'\nduring = 5", "10:10: \"during\" in [[expect]] " + during + "5"},
           {"that = 'lost == 0'\nseverity = 'warm'",
            "10:12: \"severity\" in [[expect]] must be \"fail\" or \"warn\", not \"warm\"; did you mean "
            "\"warn\"?"},
           {"that = 'lost == 0'\nafter_heal = '1s'",
            "10:14: \"after_heal\" in [[expect]] cannot be combined with \"that\": write a second [[expect]] "
            "for it"},
           {"during = 'bad wifi'\nafter_heal = '1s'",
            "10:14: \"after_heal\" in [[expect]] cannot be combined with \"during\": write a second "
            "[[expect]] for it"},
           {"after_heal = 5",
            "9:14: \"after_heal\" in [[expect]] must be a duration, such as \"10s\" (unit us, ms, s, m or h; "
            "at most 1000h), not 5; the unit is missing"}})
    EXPECT_EQ(errors("cluster.nodes = 10\n" + kPhases + lines), "t.toml:" + why) << lines;
}

}  // namespace
}  // namespace hearsay::scenario
