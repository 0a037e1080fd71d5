#include "verdict/verdict_intervals.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace hearsay::verdict {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// '+' for a pass, '-' for a fail, '?' for neither.
Stretches of(std::string_view places) {
  std::vector<Verdict> verdicts;
  for (const char place : places)
    verdicts.push_back(place == '+' ? Verdict::pass : place == '-' ? Verdict::fail : Verdict::inconclusive);
  return verdict_intervals(verdicts);
}

std::string shown(const Stretches& found) {
  std::string text;
  for (const VerdictInterval& one : found.all)
    text += (one.verdict == Verdict::pass ? '+' : '-') + std::to_string(one.first) + std::to_string(one.last);
  return text;
}

TEST(Stretches, BeginWhereTheVerdictTurns) {
  EXPECT_EQ(shown(of("+++--")), "+02-34");
  EXPECT_EQ(shown(of("-++-")), "-00+12-33");
  EXPECT_EQ(shown(of("")), "");
}

TEST(Stretches, APlaceIsUnknownUnlessTheVerdictTurnsThereAndNowhereElse) {
  EXPECT_THAT(of("++..--").unknown, IsEmpty());
  EXPECT_EQ(shown(of("++..--")), "+01-45");
  EXPECT_THAT(of(".+.+--.").unknown, ElementsAre(0, 2, 6));
  EXPECT_EQ(shown(of(".+.+--.")), "+13-45");
  EXPECT_THAT(of("..").unknown, ElementsAre(0, 1));
  EXPECT_THAT(of("+.-.+").unknown, ElementsAre(1, 3));
}

}  // namespace
}  // namespace hearsay::verdict
