// What people and CI systems see of a search.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "report/search/result.hpp"

namespace hearsay::report {
namespace {

class TextOfASearch : public ::testing::Test {
 protected:
  using Of = record::CoverageItem::Category;
  using End = record::TestRecord::End;

  /// "calm" passes with two warnings, "partition" fails, and "loss" never runs.
  TextOfASearch() {
    const record::CoverageItem failure = {Of::failure, "never-merges"};
    record::TestRecord& calm =
        record_.tests["calm"] = {.end = End::passed, .text = "all", .brief = "brief", .at = 1};
    calm.counts = {.runs = 1,
                   .passed = 1,
                   .bugs = {{{Of::warning, "one"}, {.at = 1}}, {{Of::warning, "two"}, {.at = 1}}},
                   .counts = {{{Of::check, "crashes"}, 1}, {{Of::check, "who is believed alive"}, 1}}};
    record::TestRecord& partition = record_.tests["partition"] = {.end = End::flawed, .at = 2, .place = 1};
    partition.counts = {.runs = 1,
                        .bugs = {{failure, {.at = 2, .text = "the evidence", .brief = "a split"}}}};
    record_.tests["loss"].place = 2;
    record_.wanted[{Of::fault, "drop"}] = {"the fault drop", "more --runs"};
    record_.examples[failure] = {.test = "partition",
                                 .text = "the evidence",
                                 .timeline = {"1s  a cut"},
                                 .directory = "kept",
                                 .repeat = "hearsay run kept/scenario.toml",
                                 .check = "who is believed alive"};
    record_.parts[1] = {.is_finished = true, .has_stopped = true};
  }

  std::string terminal() const {
    const record::Summary summary = record::summarize(record_);
    return text_of_lines(summary.lines, {}) + summary_of(summary, {});
  }

  record::SearchRecord record_;
};

TEST_F(TextOfASearch, CountsEachTestOnceAndEndsWithTheVerdict) {
  EXPECT_THAT(
      terminal(),
      ::testing::EndsWith(
          "Tests: 1 failed, 1 warned, 1 skipped. --keep-going also runs those that a failure has left out.\n"
          "1 failure was found in 2 runs.\nVerdict: fail\n"));
}

TEST_F(TextOfASearch, ThatGoesOnNamesTheSignatureBelowEachFailure) {
  EXPECT_THAT(text_of_lines(record::summarize(record_).lines, {}, true),
              ::testing::ContainsRegex("a split\n +signature: never-merges\n"));
}

TEST_F(TextOfASearch, CountsWhatWasTestedAndListsItWithDetails) {
  record::Summary summary = record::summarize(record_);
  summary.has_stopped = false;
  summary.pairs = 90;
  summary.tested_pairs = 7;
  EXPECT_THAT(summary_of(summary, {}),
              ::testing::HasSubstr("Tested: 2 checks, 0 kinds of fault, 7 of 90 pairs of faults."));
  EXPECT_THAT(summary_of(summary, {.has_details = true}),
              ::testing::AllOf(::testing::HasSubstr("no node crashed or hung; membership converges"),
                               ::testing::HasSubstr("Pairs of faults: 7 of 90 tested.")));
}

TEST_F(TextOfASearch, ShowsTheWallTimeOnlyOnATerminal) {
  const record::Summary summary = record::summarize(record_);
  EXPECT_THAT(summary_of(summary, {.is_terminal = true}, {.spent = 3 * kSecond}),
              ::testing::HasSubstr("in 2 runs (3.0s)."));
  EXPECT_EQ(summary_of(summary, {}, {.spent = 3 * kSecond}), summary_of(summary, {}));
}

TEST_F(TextOfASearch, JunitHasTheTimeOfEachTestOnce) {
  const TestSuite suite = test_suites(SearchResult{.summary = record::summarize(record_),
                                                   .spent = {{"calm", kSecond}, {"partition", 2 * kSecond}}})
                              .front();
  EXPECT_EQ(suite.seconds, 3);
  EXPECT_THAT(junit_xml({suite}, {}),
              ::testing::AllOf(::testing::HasSubstr(R"(name="calm" time="1.000")"),
                               ::testing::HasSubstr(R"(name="partition" time="2.000")")));
}

TEST_F(TextOfASearch, JunitHasOneCaseForEachTestWithAllOfItsWarnings) {
  record::RunCounts& calm = record_.tests["calm"].counts;
  calm.bugs[{Of::warning, "one"}].text = "first";
  calm.bugs[{Of::warning, "two"}].text = "second";
  const TestSuite suite = test_suites(SearchResult{.summary = record::summarize(record_)}).front();
  ASSERT_EQ(suite.cases.size(), 3U);
  EXPECT_EQ(suite.cases[0].end, TestCase::End::warned);
  EXPECT_EQ(suite.cases[0].message, "first; second");
}

TEST_F(TextOfASearch, ThePageLeadsWithFailuresAndPropertiesAndAdvisesNoMoreRuns) {
  const record::Nights nights = {{{record_}}};
  const std::string page = to_html(nights, record::histories_of(nights), "page.html");
  EXPECT_LT(page.find("never-merges"), page.find("<code>one</code>"));
  EXPECT_THAT(page, ::testing::AllOf(::testing::HasSubstr("no failure<td>no node crashed or hung"),
                                     ::testing::HasSubstr("✗ failed<td>membership converges"),
                                     ::testing::Not(::testing::HasSubstr("more --runs"))));
}

TEST_F(TextOfASearch, JunitSkipsATestThatDecidesNothing) {
  record_.tests["partition"] = {.place = 1};
  record_.examples.clear();
  record_.tests["calm"].end = End::undecided;
  const record::Summary summary = record::summarize(record_);
  ASSERT_EQ(summary.verdict, verdict::Verdict::inconclusive);
  const TestSuite suite = test_suites(SearchResult{.summary = summary, .record = record_}).at(0);
  const auto loss = std::ranges::find(suite.cases, "loss", &TestCase::name);
  ASSERT_NE(loss, suite.cases.end());
  EXPECT_EQ(loss->end, TestCase::End::skipped);
}

}  // namespace
}  // namespace hearsay::report
