// Tables, and the width of all texts.

#include "report/table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "report/characters.hpp"
#include "report/check/check.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"
#include "tests/report/formats.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

using ::testing::HasSubstr;

std::size_t widest_line(const std::string& text) {
  std::istringstream lines(text);
  std::size_t widest = 0;
  for (std::string line; std::getline(lines, line);) widest = std::max(widest, width(line));
  return widest;
}

TEST(Table, AlignsByCharactersNotBytes) {
  Table table({{"näme", Align::left}, {"n", Align::right}});
  table.add({"ö", "1"});
  table.add({"longer", "200"});
  EXPECT_EQ(table.text("> ", 80),
            "> näme      n\n"
            "> ö         1\n"
            "> longer  200\n");
}

TEST(Table, LeavesOutColumnsByRankWhereThereIsNoRoom) {
  Table table({{"name", Align::left},
               {"first to go", Align::right, 2},
               {"next", Align::right, 1},
               {"n", Align::right}});
  table.add({"a", "1", "2", "3"});
  EXPECT_EQ(table.text("", 28), "name  first to go  next  n\na               1     2  3\n");
  EXPECT_EQ(table.text("", 20), "name  next  n\na        2  3\n");
  EXPECT_EQ(table.text("", 7), "name  n\na     3\n");
}

TEST(Table, LeavesOutAColumnThatSaysNothing) {
  Table table({{"a", Align::left}, {"b", Align::right, 1}, {"c", Align::right}});
  table.add({"1", "-", "-"});
  table.add({"2", "-", "-"});
  EXPECT_EQ(table.text("", 80), "a  c\n1  -\n2  -\n");
}

TEST(Table, BreaksTheLastCellBetweenWords) {
  Table table({{"", Align::left}, {"", Align::left}});
  table.add({"a", "some words that are too many"});
  EXPECT_EQ(table.text("  ", 25), "  a  some words that are\n     too many\n");
}

TEST(Table, HasNoHeaderLineWithoutHeaders) {
  Table table({{"", Align::left}, {"", Align::left}});
  table.add({"a", ""});
  EXPECT_EQ(table.text("", 80), "a\n");
}

TEST(Table, LongCellsGoOnInTheNextLine) {
  Table table({{"fault", Align::left}, {"publish.interval", Align::right}, {"", Align::left}});
  table.add({"bad wifi in the cellar", "5", "\x1b[31mworse: latency\x1b[0m"});
  EXPECT_EQ(table.text("", 28),
            "fault     publish.\n"
            "          interval\n"
            "bad wifi         5  \x1b[31mworse:\x1b[0m\n"
            "in the              \x1b[31mlatency\x1b[0m\n"
            "cellar\n");
}

TEST(Table, RatherGetsTooWideThanCutsAValue) {
  Table table({{"", Align::left}, {"", Align::left}});
  table.add({"abcdefghijkl", "1.25..1.75"});
  EXPECT_EQ(table.text("", 18), "abcdefghijkl  1.25..1.75\n");
}

TEST(Table, KnowsHowWideCharactersAre) {
  EXPECT_EQ(width("naïve"), 5U);
  EXPECT_EQ(width("nai\u0308ve"), 5U);
  EXPECT_EQ(width("漏洞 한국 🚀"), 12U);
  EXPECT_EQ(width("✅⚡🟢"), 6U);
  EXPECT_EQ(width("\u0E19\u0E49"), 1U);  // a Thai letter with its tone mark
  EXPECT_EQ(width("\x1b[31m✗\x1b[0m"), 1U);
  EXPECT_EQ(width("\xff\xe6\xbc"), 3U);
  Table table({{"", Align::left}, {"", Align::left}});
  table.add({"漏洞", "1"});
  table.add({"ab", "2"});
  EXPECT_EQ(table.text("", 80), "漏洞  1\nab    2\n");
  EXPECT_EQ(wrapped("漏漏漏漏漏漏漏漏漏漏漏漏", 0, 20), "漏漏漏漏漏漏漏漏漏漏\n漏漏");
}

/// Names of 60 characters, which take twice as many columns in Chinese.
std::vector<std::string> long_names() {
  std::string chinese;
  for (int i = 0; i < 60; ++i) chinese += "漏";
  return {"every third message between the two regions is lost at night",
          "every-third-message-between-the-two-regions-is-lost-at-night", std::string(60, 'x'), chinese};
}

Result named(const std::string& name) {
  Result result = lossy();
  result.scenario.name = name;
  for (metrics::FaultHits& fault : result.outcome.faults) fault.name = name;
  result.evaluation.expectations[0].during = name;
  result.evaluation.reasons = {"fault \"" + name + "\" never hit: its window never opened"};
  return result;
}

/// Every text that has names in a table.
std::vector<std::string> texts_with(const std::string& name, const TextStyle& style) {
  const Result result = named(name);
  ComparisonResult comparison{
      .rows = {{.settings = {{"fault." + name + ".probability", "3%"}}, .result = result}}};
  comparison.by_scenario = true;
  LimitResult limit;
  limit.key = "fault." + name + ".at";
  limit.rows = {{"3s", 1}};
  CheckResult check{.result = result, .against = "it.json"};
  check.changes = {{.name = "lost == 0 during " + name}};
  return {to_text(result, style), summary_table({result}, style), on_terminal(comparison, style),
          on_terminal(limit, style), on_terminal(CheckResults{{check}}, style)};
}

TEST(Screen, EveryTextFitsWhateverItsNames) {
  for (const std::string& name : long_names())
    for (const std::size_t columns : {80U, 140U})
      for (const std::string& text : texts_with(name, {.width = columns}))
        EXPECT_LE(widest_line(text), columns) << text;
}

TEST(Screen, ManyKeysFit) {
  ComparisonResult comparison{.rows = {{.result = lossy()}}};
  for (const char* key : {"gossip.fanout", "gossip.rounds", "gossip.interval", "publish.interval",
                          "publish.versions", "cluster.nodes"})
    comparison.rows[0].settings.push_back({key, "100"});
  const std::string text = on_terminal(comparison, {});
  EXPECT_LE(widest_line(text), 80U) << text;
  EXPECT_THAT(text, HasSubstr("gossip."));
  EXPECT_THAT(text, HasSubstr("rounds"));
}

TEST(LineOfCommand, BreaksBetweenWordsOnlyOnATerminal) {
  const std::string command = "hearsay try --warning 'it stays outside' my.toml";
  EXPECT_EQ(line_of_command("run: ", command, {.width = 30}), "run: " + command + '\n');
  EXPECT_EQ(line_of_command("run: ", command, {.width = 30, .is_terminal = true}),
            "run: hearsay try --warning \\\n  'it stays outside' my.toml\n");
}

}  // namespace
}  // namespace hearsay::report
