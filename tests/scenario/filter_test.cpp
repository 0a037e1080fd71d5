#include "scenario/filter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hearsay::scenario {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(Filter, GivesEachResultAsALineWithoutQuotes) {
  EXPECT_THAT(filtered(".[]", R"([1, "two", null, {"a": 3}])").lines, ElementsAre("1", "two", R"({"a":3})"));
}

TEST(Filter, KeepsTheDigitsOfLargeIntegers) {
  EXPECT_THAT(filtered(".id", R"({"id": 18446744073709551557})").lines, ElementsAre("18446744073709551557"));
}

TEST(Filter, MayHaveManyDigitsInAName) {
  EXPECT_EQ(syntax_error_in_filter(".peer_12345678901234567890"), std::nullopt);
  EXPECT_NE(syntax_error_in_filter(".id == 12345678901234567890"), std::nullopt);
}

TEST(Filter, SkipsLinesThatAreNoJsonButNamesSuchAnswers) {
  const FilterOutput line = filtered_line(".msg", R"({"msg": "cut o)");
  EXPECT_THAT(line.lines, IsEmpty());
  EXPECT_EQ(line.error, "");
  EXPECT_FALSE(filtered(".msg", "<html>").is_json);
}

TEST(Filter, SeesNoVariables) {
  for (const char* const filter : {"env.PATH", "$ENV.PATH"})
    EXPECT_TRUE(syntax_error_in_filter(filter) || filtered(filter, "{}").lines.empty()) << filter;
}

}  // namespace
}  // namespace hearsay::scenario
