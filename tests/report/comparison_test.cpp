#include "report/compare/comparison.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/report/formats.hpp"
#include "tests/report/results.hpp"
#include "tests/support/junit.hpp"

namespace hearsay::report {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;
using Json = nlohmann::ordered_json;

VariantResult row(const std::string& value) {
  return {.settings = {{"fault.bad wifi.probability", value}, {"gossip.fanout", "3"}}, .result = lossy()};
}

/// Three rows: a reference with an exact law, a worse one, and an undecided one.
ComparisonResult three() {
  ComparisonResult comparison;
  comparison.rows = {row("0"), row("30%"), row("a|b")};
  comparison.rows[0].theory = 0.5;
  comparison.rows[0].reference = true;
  regression::Change commits{.name = "commit_rate",
                             .before = 0.95,
                             .now = 0.7,
                             .statistics = {.interval = verdict::Interval{-0.4, -0.1}}};
  commits.status = regression::Status::worse;
  comparison.rows[1].relative = {{commits}, RelativeResult::Status::worse};
  comparison.rows[2].relative = {{{.name = "commit_rate", .before = 0.95, .now = 0.95}}};
  return comparison;
}

TEST(ComparisonText, ShowsOneRowASetting) {
  const std::string text = on_terminal(three(), {.width = 200});
  EXPECT_THAT(
      text, AllOf(StartsWith("\nbad wifi  gossip.fanout  message loss  commit rate"), HasSubstr("reference"),
                  HasSubstr("-25.0 (-40.0..-10.0)"), HasSubstr("worse"), Not(HasSubstr("\x1b"))));
  EXPECT_THAT(text, HasSubstr("············○·····"));
  EXPECT_THAT(on_terminal(three(), {.colour = true, .width = 200}), HasSubstr("\x1b[31mworse\x1b[0m"));
}

TEST(ComparisonText, RowsWithoutTheirReferenceStandNowhere) {
  ComparisonResult comparison = three();
  comparison.rows.erase(comparison.rows.begin());
  comparison.rows[0].relative.reset();
  EXPECT_THAT(on_terminal(comparison, {.width = 200}), Not(HasSubstr("reference  ")));
  const Json all = Json::parse(to_json(comparison, {}));
  EXPECT_EQ(all[0]["reference"], false);
  EXPECT_EQ(all[0]["versus_reference"], nullptr);
}

TEST(ComparisonText, NamesScenariosWhereThereAreSeveral) {
  ComparisonResult comparison = three();
  EXPECT_THAT(on_terminal(comparison, {.width = 200}), Not(HasSubstr("thirty percent loss")));
  comparison.by_scenario = true;
  EXPECT_THAT(on_terminal(comparison, {.width = 200}), HasSubstr("thirty percent loss"));
}

TEST(ComparisonText, BearsNothing) {
  EXPECT_THAT(on_terminal(ComparisonResult{}, {.width = 200}), HasSubstr("rate"));
  ComparisonResult comparison;
  comparison.rows.resize(1);
  EXPECT_THAT(on_terminal(comparison, {.width = 200, .has_details = true}), HasSubstr("reference"));
}

TEST(ComparisonJson, IsTheResultObjectWithItsStanding) {
  const Json all = Json::parse(to_json(three(), {}));
  ASSERT_EQ(all.size(), 3U);
  EXPECT_EQ(all[1]["scenario"], "thirty percent loss");
  EXPECT_EQ(all[1]["settings"], (Json{{"fault.bad wifi.probability", "30%"}, {"gossip.fanout", "3"}}));
  EXPECT_EQ(all[0]["theory"], (Json{{"commit_rate", 0.5}}));
  EXPECT_EQ(all[1]["theory"], nullptr);
  EXPECT_EQ(all[0]["reference"], true);
  EXPECT_EQ(all[0]["versus_reference"], nullptr);
  EXPECT_EQ(all[1]["versus_reference"]["commit_rate"],
            (Json{{"difference", 0.7 - 0.95}, {"low", -0.4}, {"high", -0.1}, {"confidence", 0.95}}));
  EXPECT_EQ(all[1]["versus_reference"]["standing"], "worse");
  EXPECT_EQ(all[2]["versus_reference"]["standing"], "undecided");
  EXPECT_EQ(to_json(ComparisonResult{}, {}), "[]\n");
}

TEST(ComparisonCsv, HasOneLineARow) {
  const std::string text = to_csv(three());
  EXPECT_THAT(text, StartsWith("scenario,fault.bad wifi.probability,gossip.fanout,world,runs,"));
  EXPECT_THAT(text, AllOf(HasSubstr(",0.5,,,,reference,no,0.2994011976047904,,,,0.2994011976047904,0,0,,\r\n"),
                          HasSubstr(",-0.4,-0.1,worse,no,0.2994011976047904,,,,0.2994011976047904,0,0,,\r\n")));
}

TEST(ComparisonMarkdown, IsATableWhoseTextIsEscaped) {
  EXPECT_THAT(as_markdown(three()),
              AllOf(HasSubstr("| bad wifi | gossip.fanout | message loss | commit rate |"),
                    HasSubstr("\n| ---: | ---: |"), HasSubstr("| a\\|b | 3 |")));
}

TEST(ComparisonJunit, ARowIsASuiteThatFailsWhereItIsWorse) {
  ComparisonResult comparison = three();
  comparison.rows[1].result.command = "hearsay compare a.toml --loss 0..30%";
  comparison.missing.push_back({.why = "cannot run here: port 8000 is taken"});
  const std::string text = as_junit(comparison);
  EXPECT_THAT(hearsay::testing::junit_violations(text), ::testing::IsEmpty());
  EXPECT_THAT(text,
              AllOf(HasSubstr("name=\"thirty percent loss fault.bad wifi.probability=30% gossip.fanout=3\""),
                    HasSubstr("name=\"gossip.fanout\" value=\"3\""),
                    HasSubstr("<failure type=\"fail\" message=\"commit rate fell from 95% to 70%\">"),
                    HasSubstr("to reproduce: hearsay compare a.toml --loss 0..30%\n"),
                    HasSubstr("port 8000 is taken")));
}

}  // namespace
}  // namespace hearsay::report
