#include "base/shell.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hearsay {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::Optional;

auto word_with(const char* text) { return Field(&ShellWord::text, text); }

TEST(ShellWords, OperatorsCutACommandOnlyOutsideOfQuotes) {
  const std::vector<SimpleCommand> parts = simple_commands_in(R"(cd 'a;b' && A=1 ./x "\"y" >log)");
  ASSERT_EQ(parts.size(), 3);
  EXPECT_THAT(parts[0].words, ElementsAre(word_with("cd"), word_with("a;b")));
  EXPECT_EQ(parts[1].before, " && ");
  EXPECT_THAT(parts[1].words, ElementsAre(word_with("A=1"), word_with("./x"), word_with("\"y")));
  EXPECT_EQ(parts[2].words.at(0).begin, 27);
}

TEST(ShellWords, TheNumberOfARedirectionIsNoWord) {
  EXPECT_THAT(leading_words("./node 1 2>&1"), ElementsAre(word_with("./node"), word_with("1")));
  EXPECT_THAT(leading_words("2>/dev/null ./node"), ElementsAre());
}

TEST(ShellWords, ACommandIsSplitOnlyAtUnquotedSpaces) {
  EXPECT_THAT(split_before_spaces(R"(a 'b c' "d e" f\ g  && h)"),
              ElementsAre("a", " 'b c'", R"( "d e")", R"( f\ g)", " ", " &&", " h"));
}

TEST(ShellWords, TheProgramFollowsTheVariables) {
  EXPECT_THAT(leading_words("A='x y' ./node B=2; other"), ElementsAre(word_with("./node"), word_with("B=2")));
  EXPECT_THAT(leading_words("'A=1' x"), ElementsAre(word_with("A=1"), word_with("x")));
  EXPECT_THAT(leading_words("(cd x; ./node)"), ElementsAre());
}

TEST(ShellWords, OnlyWordsAndQuotesNeedNoShell) {
  EXPECT_THAT(plain_words(R"( a 'b $c' "d*" '' )"), Optional(ElementsAre("a", "b $c", "d*", "")));
  for (const char* command : {"", "a $b", "a \"$b\"", "a *", "a;", "a | b", "a 'b", "a\\ b", "(a)"})
    EXPECT_FALSE(plain_words(command)) << command;
}

}  // namespace
}  // namespace hearsay
