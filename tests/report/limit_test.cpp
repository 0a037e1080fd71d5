#include "report/compare/limit.hpp"
#include "tests/report/formats.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace hearsay::report {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr auto kPass = verdict::Verdict::pass;
constexpr auto kFail = verdict::Verdict::fail;
constexpr auto kNeither = verdict::Verdict::inconclusive;

LimitResult some_limit() {
  return {.scenario = "it",
          .file = "it.toml",
          .world = "sim",
          .seed = 7,
          .nodes = 50,
          .key = "fault.loss.probability",
          .until = "commit_rate >= 99%",
          .rows = {{"0%", 3, 60, 60, kPass},
                   {"41%", 30, 600, 598, kPass},
                   {"42%", 30, 600, 594, kNeither},
                   {"43%", 30, 600, 580, kFail},
                   {"70%", 30, 600, 300, kFail}},
          .next = NextFanout{
              4, {{"0%", 3, 60, 60, kPass}, {"57%", 3, 60, 60, kPass}, {"60%", 3, 60, 0, kFail}}, 1.33}};
}

/// The answer if these are the verdicts at 1s, 2s, 3s, ...
std::string answer_to(const std::vector<verdict::Verdict>& verdicts) {
  LimitResult limit = some_limit();
  limit.key = "gossip.interval";
  limit.next.reset();
  limit.rows.clear();
  for (const verdict::Verdict verdict : verdicts)
    limit.rows.push_back({fmt::format("{}s", limit.rows.size() + 1), 3, 60, 60, verdict});
  const std::string text = on_terminal(limit, {.width = 400});
  return text.substr(text.find("\n\n") + 2);
}

TEST(LimitText, HasALineForEachRowAndTheAnswerInASentence) {
  const std::string text = on_terminal(some_limit(), {.width = 200});
  EXPECT_THAT(text, AllOf(HasSubstr("300/600     50%  fails\n"), HasSubstr("60/60    100%  holds\n"),
                          HasSubstr("594/600     99%  inconclusive\n")));
  EXPECT_THAT(
      text,
      HasSubstr(
          "\nAmong 50 nodes, commit_rate >= 99% holds up to a loss of 41%, and fails from 43% on.\n"
          "With fanout 4 it holds up to a loss of 57%, and fails from 60% on, for 33% more messages.\n"));
}

TEST(LimitText, SaysWhereTheConditionHolds) {
  const std::string that = "Among 50 nodes, commit_rate >= 99% ";
  EXPECT_EQ(answer_to({kFail, kPass, kPass}),
            that + "fails up to gossip.interval = 1s, and holds from 2s on.\n");
  EXPECT_EQ(answer_to({kPass, kPass}), that + "holds at every value that was tried, from 1s to 2s.\n");
  EXPECT_EQ(answer_to({kPass, kPass, kNeither}),
            that +
                "holds up to gossip.interval = 2s. At 3s it is inconclusive: it needs more runs than the "
                "search makes.\n");
  EXPECT_EQ(
      answer_to({kNeither, kNeither}),
      that + "is inconclusive at every value that was tried: it needs more runs than the search makes.\n");
  EXPECT_EQ(
      answer_to({kFail, kPass, kPass, kFail, kPass, kFail}),
      that +
          "fails up to gossip.interval = 1s, holds from 2s to 3s, fails at 4s, holds at 5s, and fails from "
          "6s on. There is no single breaking point: the rate does not fall or rise steadily.\n");
}

TEST(LimitText, NamesWhatElseHeldOnlyWhereItDid) {
  LimitResult limit = some_limit();
  limit.beside = {"\"crash\""};
  EXPECT_THAT(on_terminal(limit, {.width = 200}),
              HasSubstr("\nAmong 50 nodes, with the fault \"crash\", commit_rate"));
  limit.key = "cluster.nodes";
  EXPECT_THAT(on_terminal(limit, {.width = 200}), HasSubstr("\nWith the fault \"crash\", commit_rate"));
}

TEST(LimitText, SaysHowManyVersionsNeverEntered) {
  LimitResult limit = some_limit();
  EXPECT_THAT(on_terminal(limit, {}), Not(HasSubstr("reached no node")));
  limit.rows.back().never_entered = 200;
  const std::string text = on_terminal(limit, {});
  EXPECT_THAT(text, AllOf(HasSubstr("reached no node\n"), HasSubstr("50%              200  fails\n")));
  EXPECT_THAT(on_terminal(limit, {.width = 300}), HasSubstr(" 200 of 2460 versions reached no node.\n"));
}

TEST(LimitText, AHigherFanoutThatDoesNotHelpIsNoAdvice) {
  LimitResult limit = some_limit();
  limit.next->rows[1].value = "40%";
  EXPECT_THAT(on_terminal(limit, {.width = 200}), HasSubstr("\nFanout 4 does not help."));
}

TEST(LimitText, OfAnInterruptedSearchGivesNoAnswer) {
  LimitResult limit = some_limit();
  limit.next.reset();
  limit.interrupted = true;
  EXPECT_THAT(on_terminal(limit, {}), HasSubstr("\n\nThe search was interrupted.\n"));
}

TEST(LimitJson, IsOneObject) {
  const auto json = nlohmann::json::parse(to_json(some_limit()));
  EXPECT_EQ(json["schema"], "hearsay/limit/1");
  EXPECT_EQ(json["holds"], "41%");
  EXPECT_EQ(json["fails"], "43%");
  EXPECT_EQ(json["steady"], true);
  EXPECT_EQ(json["next_fanout"]["at"], "57%");
  EXPECT_EQ(json["places"][4]["verdict"], "fail");
  EXPECT_EQ(json["places"][4]["committed"], 300);
  EXPECT_EQ(json["places"][4]["sure"], true);
  LimitResult none = some_limit();
  none.rows.back().verdict = kPass;
  const auto other = nlohmann::json::parse(to_json(none));
  EXPECT_EQ(other["holds"], nullptr);
  EXPECT_EQ(other["steady"], false);
}

}  // namespace
}  // namespace hearsay::report
