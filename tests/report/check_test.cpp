#include "report/check/check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "report/test_suite.hpp"
#include "tests/report/formats.hpp"
#include "tests/report/results.hpp"
#include "tests/support/junit.hpp"

namespace hearsay::report {
namespace {

using Json = nlohmann::ordered_json;
using regression::Change;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

/// One check that found a regression, and a scenario that could not be measured.
CheckResults some_checks() {
  CheckResult check{.result = lossy(), .against = "it.json", .verdict = verdict::Verdict::fail};
  check.changes = {
      {.name = "commit_rate",
       .before = 0.998,
       .now = 0.971,
       .status = regression::Status::worse,
       .reason = regression::Reason::significant,
       .statistics = {.interval = verdict::Interval{-0.03, -0.02}},
       .seeds = {17},
       .bound = 0.998},
      {.name = "commit_latency.p99",
       .kind = regression::Kind::latency,
       .before = 3e6,
       .now = 3.1e6,
       .runs_now = 1},
      {.name = "messages.sent", .kind = regression::Kind::messages, .before = 751.5, .now = 748}};
  check.notes = {"gossip.fanout was 3, now is 2"};
  check.show = "hearsay run it.toml";
  MissingResult missing{.why = "port 8000 is taken"};
  missing.scenario.file = "other";
  return {{check}, {missing}};
}

const std::string kShowsRate =
    "hearsay run it.toml --set 'expect.that=commit_rate >= 99.8%' --set run.bounds=measured --seed 17";

TEST(CheckText, HasWhatIsToldThenALineAChangeThenHowToSeeIt) {
  const std::string text = on_terminal(some_checks(), {});
  EXPECT_THAT(
      text,
      AllOf(HasSubstr("gossip.fanout was 3, now is 2\n"), HasSubstr("other: no result: port 8000 is taken\n"),
            ::testing::ContainsRegex("thirty percent loss +commit rate +99.8% +97.1% +-2.70 pt\n"),
            Not(HasSubstr("p99")), HasSubstr("Worst run   " + kShowsRate + "\n"), Not(HasSubstr("\x1b"))));
  EXPECT_THAT(on_terminal(some_checks(), {.colour = true}), HasSubstr("\x1b[31m✗\x1b[0m"));
}

TEST(CheckText, AnUnchangedScenarioTakesOneLineAndHasNoRules) {
  CheckResults checks = {{{.result = lossy(), .against = "it.json", .verdict = verdict::Verdict::pass}}};
  checks.all[0].result.evaluation = {};
  checks.all[0].changes = {{.name = "commit_rate", .before = 0.95, .now = 0.95}};
  EXPECT_EQ(on_terminal(checks, {}), "\n  ✓  thirty percent loss: no regression in 1 run\n\n");
  EXPECT_THAT(on_terminal(checks, {.has_details = true}),
              AllOf(HasSubstr("commit rate"), HasSubstr("significant")));
  EXPECT_EQ(counts_in_words(checks), "The scenario did not regress");
}

TEST(CheckText, APercentileOfMoreRunsIsShownOnlyIfItIsWorse) {
  CheckResults checks = {{{.result = lossy(), .against = "it.json", .verdict = verdict::Verdict::pass}}};
  checks.all[0].result.evaluation = {};
  checks.all[0].changes = {{.name = "commit_latency.p99",
                            .kind = regression::Kind::latency,
                            .before = 3e6,
                            .now = 4e6,
                            .seeds = {1},
                            .runs_before = 2,
                            .runs_now = 1}};
  EXPECT_THAT(on_terminal(checks, {}), Not(HasSubstr("latency")));
  checks.all[0].changes[0].status = regression::Status::worse;
  EXPECT_THAT(on_terminal(checks, {}), AllOf(HasSubstr("p99 latency"), HasSubstr("from all of its runs")));
}

TEST(CheckText, NamesCountsAndTheSlowestCommitInPlainWords) {
  CheckResults checks = {{{.result = lossy(), .against = "it.json", .verdict = verdict::Verdict::pass}}};
  checks.all[0].result.evaluation = {};
  checks.all[0].changes = {
      {.name = "commit_latency.max", .kind = regression::Kind::latency, .before = 3e6, .now = 2e6},
      {.name = "missing", .kind = regression::Kind::count, .before = 2, .now = 1}};
  EXPECT_THAT(on_terminal(checks, {.has_details = true}),
              AllOf(HasSubstr("slowest commit"), HasSubstr("missing per run")));
}

TEST(CheckText, BeginsWithTheHarmAndNotWithItsConsequence) {
  CheckResults checks = {{some_checks().all[0]}};
  std::vector<Change>& changes = checks.all[0].changes;
  changes.push_back({.name = "undelivered",
                     .kind = regression::Kind::count,
                     .before = 0,
                     .status = regression::Status::worse,
                     .reason = regression::Reason::no_longer_measured,
                     .seeds = {1}});
  const auto begins_with = [](const std::string& text) { return HasSubstr("loss\", " + text); };
  changes[0].reason = regression::Reason::no_longer_holds;
  changes[0].status = regression::Status::undecided;
  EXPECT_THAT(on_terminal(checks, {}), AllOf(begins_with("commit rate fell"), HasSubstr(kShowsRate),
                                             HasSubstr("not checked"), Not(HasSubstr("undecided row"))));
  EXPECT_THAT(as_markdown(checks), HasSubstr("commit rate fell"));
  changes[0].reason = regression::Reason::needs_runs;
  EXPECT_THAT(on_terminal(checks, {}), begins_with("undelivered is no longer checked"));
  changes[0].status = regression::Status::worse;
  changes[0].kind = regression::Kind::latency;
  EXPECT_THAT(on_terminal(checks, {}), begins_with("commit rate"));
}

TEST(CheckText, NeverShowsTwoEqualFigures) {
  constexpr auto kLost = static_cast<double>(kNever);
  CheckResults checks = {{some_checks().all[0]}};
  checks.all[0].changes = {{.name = "commit_latency.max",
                            .kind = regression::Kind::latency,
                            .before = kLost,
                            .now = kLost,
                            .status = regression::Status::worse,
                            .seeds = {1},
                            .tail = regression::Tail{kLost, 0.1, 0.8}}};
  Change& change = checks.all[0].changes[0];
  EXPECT_THAT(on_terminal(checks, {}),
              AllOf(HasSubstr("slowest commit was lost in 10% of the runs"),
                    ::testing::ContainsRegex(R"(slowest commit, runs lost +10% +80% +\+70.00 pt)")));
  change.tail->from = 2e6;
  EXPECT_EQ(change_text(change), "slowest commit was 2s or more in 10% of the runs before, and now in 80%");
  change.tail.reset();
  EXPECT_THAT(on_terminal(checks, {}), ::testing::ContainsRegex("slowest commit +lost +as before"));
}

TEST(CheckMarkdown, BeginsWithTheVerdict) {
  EXPECT_THAT(
      as_markdown(some_checks()),
      AllOf(::testing::StartsWith("**verdict: fail**. 1 of 2 scenarios regressed; 1 without a result."),
            HasSubstr("| worse |"), HasSubstr(kShowsRate)));
}

TEST(CheckMarkdown, DoesNotPraiseLessTrafficBesideARegression) {
  CheckResults checks = some_checks();
  checks.all[0].changes.back().status = regression::Status::better;
  EXPECT_THAT(
      as_markdown(checks),
      ::testing::ContainsRegex(R"(\| ! \| [a-z ]+ \| messages per run .* less, which may be the cause)"));
}

TEST(CheckText, AWorstRunThatNoBoundSeparatesHasNone) {
  CheckResults checks = some_checks();
  checks.all[0].changes[0].bound = NAN;
  EXPECT_THAT(on_terminal(checks, {}), HasSubstr("Worst run   hearsay run it.toml --seed 17\n"));
}

TEST(CheckText, BeginsWithAMetricThatGrewInMostScenarios) {
  CheckResults checks = {std::vector(4, some_checks().all[0])};
  for (std::size_t i = 1; i < checks.all.size(); ++i) {
    checks.all[i].verdict = verdict::Verdict::inconclusive;
    checks.all[i].changes = {{.name = "messages.sent",
                              .kind = regression::Kind::messages,
                              .before = 100,
                              .now = 200 + static_cast<double>(i),
                              .status = regression::Status::undecided,
                              .statistics = {.loss = regression::Strength::hint},
                              .seeds = {1}}};
  }
  EXPECT_THAT(as_markdown(checks),
              HasSubstr("✗ Messages per run grew in 3 of 4 scenarios, typically from 100 to 202. In "));
  checks.all[3].changes.clear();
  EXPECT_THAT(as_markdown(checks), HasSubstr("✗ In "));
}

TEST(CheckJson, IsTheResultObjectWithItsCheck) {
  const Json check = Json::parse(to_json(some_checks(), {})).at(0)["check"];
  EXPECT_EQ(check["verdict"], "fail");
  EXPECT_EQ(check["against"], "it.json");
  const Json rate = check["metrics"][0];
  EXPECT_EQ(rate["metric"], "commit_rate");
  EXPECT_EQ(rate["status"], "worse");
  EXPECT_EQ(rate["seeds"].dump(), "[17]");
  EXPECT_EQ(check["metrics"][1]["now"], 3100);
  EXPECT_EQ(check["metrics"][1]["seeds"].dump(), "[]");
}

TEST(CheckJunit, HasACaseAChange) {
  const std::string text = as_junit(some_checks());
  EXPECT_THAT(hearsay::testing::junit_violations(text), IsEmpty());
  EXPECT_THAT(text, AllOf(HasSubstr("name=\"commit rate no worse\""),
                          HasSubstr("message=\"commit rate fell from 99.8% to 97.1%\""),
                          HasSubstr("port 8000 is taken")));
}

TEST(CheckJson, HasTheStatusOfEachMetricAndTheNotes) {
  const Json result = Json::parse(to_json(some_checks(), conclude(some_checks()))).at(0);
  const Json& metrics = result["check"]["metrics"];
  ASSERT_EQ(metrics.size(), 3U);
  EXPECT_EQ(metrics[0]["status"], "worse");
  EXPECT_EQ(metrics[0]["reason"], "significant");
  EXPECT_EQ(metrics[1]["status"], "same");
  EXPECT_EQ(result["notes"][0]["level"], "failure");
  EXPECT_THAT(result["notes"][0]["text"].get<std::string>(), HasSubstr("fell from 99.8% to 97.1%"));
}

TEST(CheckText, ARowStandsOnce_AndARedSuiteFitsOnAScreen) {
  CheckResults checks;
  for (int number = 0; number < 20; ++number) {
    CheckResult& check = checks.all.emplace_back(some_checks().all.at(0));
    check.result.scenario.name = "scenario " + std::to_string(number);
    check.gaps = {"a gap of " + check.result.scenario.name};
    check.changes.push_back({.name = "lost <= " + std::to_string(number),
                             .kind = regression::Kind::bound,
                             .before = 1,
                             .now = 0.5,
                             .status = regression::Status::undecided,
                             .seeds = {1}});
  }
  checks.all.back().changes.push_back({.name = "never-merges",
                                       .kind = regression::Kind::signature,
                                       .before = 0,
                                       .now = 1,
                                       .status = regression::Status::worse,
                                       .reason = regression::Reason::new_failure,
                                       .seeds = {5},
                                       .runs_before = 50,
                                       .runs_now = 6});
  const std::string text = on_terminal(checks, {.width = 100});
  EXPECT_LE(std::ranges::count(text, '\n'), 36);
  EXPECT_THAT(text, AllOf(::testing::ContainsRegex("change\n  ✗  scenario 19 +never-merges +0 of 50 +6 of 6 "
                                                   "+new\n  ✗  scenario 0 \\+19 more +commit rate"),
                          HasSubstr("--details shows 20 undecided rows"), HasSubstr("--seed 5\n")));
  EXPECT_THAT(as_markdown(checks),
              AllOf(HasSubstr("scenario 0, scenario 1,"), HasSubstr("a gap of scenario 19")));
}

TEST(CheckJunit, HasEachNoteInsideACase) {
  CheckResults checks = some_checks();
  checks.all[0].gaps = {"a gap"};
  const std::string text = as_junit(checks);
  EXPECT_LT(text.find("a gap"), text.find("</testcase>"));
}

}  // namespace
}  // namespace hearsay::report
