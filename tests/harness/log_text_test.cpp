// Logs as programs write them: with codes for a terminal, and with letters outside of ASCII.

#include <gtest/gtest.h>

#include "discovery/drafting/line_patterns.hpp"
#include "harness/colours.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::harness {
namespace {

TEST(LogText, LosesEachCodeForATerminal) {
  EXPECT_EQ(without_colours("\x1b[1;38:5:2mn1\x1b[m\x1b[K is alive"), "n1 is alive") << "as grep writes it";
  EXPECT_EQ(without_colours("\x1b[32mn1\x1b(B\x1b[m is alive"), "n1 is alive") << "as tput writes it";
  EXPECT_EQ(without_colours("\x1b[?25l\x1b[2K\x1b[1Gready"), "ready");
  EXPECT_EQ(without_colours("\x1b]8;;file:///a.go\x1b\\a.go\x1b]8;;\a: up"), "a.go: up");
  EXPECT_EQ(without_colours("cut off \x1b[3"), "cut off \x1b[3");
}

TEST(LogText, ADraftedPatternKeepsItsLetters) {
  EXPECT_EQ(drafting::pattern_for("nœud 7 arrêté"), R"(nœud \S+ arrêté)");
  EXPECT_FALSE(scenario::Pattern(drafting::pattern_for("节点加入")).is_in("节点离开"));
}

TEST(LogText, ADraftedPatternFitsALineThatIsNotUtf8) {
  const std::string pattern = drafting::pattern_for("arr\xeat\xe9");
  EXPECT_EQ(pattern, "arr.t.");
  EXPECT_TRUE(scenario::Pattern(pattern).is_in("arr\xeat\xe9"));
}

}  // namespace
}  // namespace hearsay::harness
