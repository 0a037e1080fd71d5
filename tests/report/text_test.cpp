#include <gmock/gmock.h>

#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "report/layout.hpp"
#include "report/table.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

TEST(Text, AFailingResultShowsExpectationsThenFaultsThenMetrics) {
  EXPECT_EQ(to_text(lossy(), {.width = 200}), R"(
Expectations
  ?  commit_rate >= 99%        19 of 20 versions committed
  ✗  commit_latency.max <= 8s  it is infinite, since a version was lost
  ✓  lost <= 1                 it is 1
  ?  fault "late" never hit: its window never opened

Faults
  bad wifi  drop
            It hit 4500 of 15030 messages (29.94%).
  slow      delay
            It is switched off.
  late      kill
            It never started.

Versions        20 published: 19 committed, 1 lost
Commit rate     95% (95% confidence interval: 75.13%..99.87%)
Commit latency  min 2.11s, p50 3.11s, p90 3.91s, p99 lost, max lost
Nodes reached   99.8%
Messages        15030 sent, 752 per version
Total loss      29.9% of messages

lost version 7: reached 48 of 50 nodes; "bad wifi" dropped 31 messages to nodes that lack it; 1 message to nodes that lack it failed
)");
}

TEST(Text, HasRareMetricsOnlyWithDetails) {
  const std::string text = to_text(lossy(), {.width = 200, .has_details = true});
  EXPECT_THAT(text, AllOf(HasSubstr("15030 sent = 10521 delivered + 4500 dropped + 9 failed + 0 in flight\n"),
                          HasSubstr("752 per version, redundancy 14.1 "),
                          HasSubstr("Machine lag     p50 120us, p99 1.5ms, max 20ms\n"),
                          HasSubstr("bad wifi  drop     15030  4500    29.94%  29.21%..30.68%       30%\n")));
}

TEST(Text, ShowsHitsOfAlmostNoneAndAlmostAllMessages) {
  Result result = lossy();
  metrics::FaultHits& fault = result.outcome.faults[0];
  fault.eligible = 2'000'000;
  fault.hit = 1;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("It hit 1 of 2000000 messages (0.00005%)."));
  fault.hit = 1'999'980;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("It hit 1999980 of 2000000 messages (99.99%)."));
}

TEST(Text, ShowsThatNothingHasSettled) {
  EXPECT_EQ(to_text(unsettled(), {.width = 200}), R"(
Versions        1 published: 0 committed, 0 lost, 1 open
Commit rate     nothing was committed or lost yet
Commit latency  nothing was committed or lost yet
Messages        0 sent, 0 per version
)");
}

TEST(Text, HasNoMessagesPerVersionWithoutAVersion) {
  Result result = unsettled();
  result.outcome.versions.clear();
  result.outcome.messages.sent = 14;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr(" 14 sent\n"));
}

TEST(Text, ShowsMergedRuns) {
  Result result = lossy();
  result.outcome.runs = 3;
  result.outcome.unit = metrics::SamplingUnit::run;
  result.outcome.versions[6].run = 2;
  const std::string text = to_text(result, {.width = 200});
  EXPECT_EQ(counts_in_words(result), "1 of 3 expectations failed in 3 runs; 1 inconclusive");
  EXPECT_THAT(text, HasSubstr("lost version 7 of seed 9: reached 48"));
}

TEST(Text, ShowsEveryOtherCountOnlyWhereThereIsOne) {
  Result result = lossy();
  result.outcome.messages.duplicated = 5;
  result.outcome.messages.delayed = 6;
  result.outcome.messages.rejected = 7;
  result.outcome.messages.foreign = 8;
  EXPECT_THAT(to_text(result, {.width = 200}),
              HasSubstr(", 5 duplicated, 6 delayed, 7 rejected, 8 external requests\n"));
}

TEST(Text, ShowsHowFarLostVersionsGot) {
  Result result = unsettled();
  result.outcome.versions = {lost(1, 0), lost(2, 50), lost(3, 49)};
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("lost version 1: reached no node\n"
                                                         "late version 2: reached every node, but too late\n"
                                                         "lost version 3: reached 49 of 50 nodes\n"));
  EXPECT_THAT(to_text(result, {.width = 200}),
              HasSubstr("3 did not (1 arrived after the deadline of 30s, 1 reached no node)"));
}

TEST(Text, SaysOfALiveRunWhichLostVersionsAFasterMachineMayHaveCommitted) {
  Result result = unsettled();
  result.outcome.versions = {lost(1, 50), lost(2, 50), lost(3, 49)};
  result.outcome.versions[0].earliest = 7;
  const std::string sentence = " of the lost versions may have committed on a faster machine";
  EXPECT_THAT(to_text(result, {.width = 200}), Not(HasSubstr(sentence)));
  result.outcome.lag = metrics::DurationQuantiles{};
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("\n1" + sentence));
  for (metrics::VersionRecord& version : result.outcome.versions) version.unsure = true;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("\nall" + sentence));
}

TEST(Text, SaysThatAScenarioWhichExpectsNothingPassesForThatReason) {
  Result result = unsettled();
  result.evaluation = {};
  result.evaluation.verdict = verdict::Verdict::pass;
  EXPECT_EQ(counts_in_words(result), "No expectations were checked in 1 run");
  result.evaluation.expectations.emplace_back().verdict = verdict::Verdict::pass;
  EXPECT_EQ(counts_in_words(result), "1 of 1 expectation passed in 1 run");
}

TEST(Text, ShowsTenLostVersionsAndCountsTheRest) {
  Result result = unsettled();
  result.outcome.versions.assign(13, lost(1, 10));
  result.outcome.versions.back().version = 99;
  EXPECT_THAT(to_text(result, {.width = 200}),
              HasSubstr("10 of 50 nodes\nand 3 more; --json and --csv list all\n"));
  EXPECT_THAT(to_text(result, {.width = 200}), Not(HasSubstr("lost version 99")));
}

TEST(Text, ShowsOfWhichPhaseAnExpectationIsAndThatItOnlyWarns) {
  Result result = lossy();
  result.evaluation.expectations[0].during = "bad wifi";
  result.evaluation.expectations[1].severity = scenario::Severity::warn;
  const std::string text = to_text(result, {.width = 200});
  EXPECT_THAT(text, HasSubstr("  ?  commit_rate >= 99% during \"bad wifi\"  19 of 20"));
  EXPECT_THAT(text, HasSubstr("  !  commit_latency.max <= 8s (warn)       it is infinite"));
}

TEST(Text, CountsEachExpectationThatOnlyWarns) {
  Result result = lossy();
  for (verdict::ExpectationResult& judged : result.evaluation.expectations)
    judged.severity = scenario::Severity::warn;
  EXPECT_EQ(counts_in_words(result), "1 of 3 expectations passed in 1 run; 2 warned");
}

TEST(Text, ShowsWhenAFaultOnNodesActed) {
  Result result = lossy();
  metrics::FaultHits& kill = result.outcome.faults[2];
  kill.opened = true;
  for (const Tick at : {3, 4, 5}) kill.add_time(at * kSecond);
  kill.hit = 3;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("It hit 3 times, at 3s, 4s, 5s.\n"));
  kill.add_time(6 * kSecond);
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("It hit 3 times in 4 attempts.\n"));
  kill.hit = 4;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr(" at 3s, 4s, 5s, … 4 in all.\n"));
  result.outcome.runs = 2;
  EXPECT_THAT(to_text(result, {.width = 200, .has_details = true}), HasSubstr(" at 4 instants\n"));
}

TEST(Text, CountsAcknowledgedWritesThatWereNotChecked) {
  Result result = lossy();
  checks::GapCount unchecked(checks::kCommits, checks::GapCount::Kind::unchecked);
  unchecked.add([] { return ""; }, 4);
  unchecked.report(result.outcome.programs.emplace());
  EXPECT_THAT(to_text(result, {.width = 200}),
              HasSubstr("24 acknowledged: 19 reached all nodes in time, 1 did not, 4 not checked"));
}

TEST(Text, ABugIsShownAsOne) {
  Result result = lossy();
  result.evaluation.bugs = {"fault \"bad wifi\" hit too much"};
  EXPECT_THAT(to_text(result, {.width = 200}),
              HasSubstr("  ✗  a bug in hearsay, please report it: fault \"bad wifi\" hit too much\n"));
}

TEST(Text, ColoursOnlyWhereAsked) {
  EXPECT_THAT(to_text(lossy(), {.width = 200}), Not(HasSubstr("\x1b")));
  EXPECT_THAT(summary_table({lossy()}, {.width = 200}), Not(HasSubstr("\x1b")));
  EXPECT_EQ(line_of_verdict(verdict::Verdict::fail, {true}), "verdict: \x1b[31mfail\x1b[0m\n");
  EXPECT_THAT(to_text(lossy(), {true}), HasSubstr("\x1b[32m✓\x1b[0m  lost <= 1 "));
  EXPECT_THAT(to_text(lossy(), {true}), HasSubstr("\x1b[33m?\x1b[0m  fault"));
}

TEST(Text, ColoursTakeNoRoom) {
  std::string plain = summary_table({lossy(), unsettled()}, {.colour = true, .width = 200});
  for (const std::string code : {"\x1b[31m", "\x1b[33m", "\x1b[0m"}) {
    for (auto at = plain.find(code); at != std::string::npos; at = plain.find(code))
      plain.erase(at, code.size());
  }
  EXPECT_EQ(plain, summary_table({lossy(), unsettled()}, {.width = 200}));
}

TEST(Text, ControlCharactersOfNamesAreShownNotObeyed) {
  Result result = lossy();
  result.scenario.name = "a\x1b[2Jb\nc";
  result.outcome.faults[0].name = result.scenario.name;
  EXPECT_THAT(to_text(result, {.width = 200}), HasSubstr("a\\u001b[2Jb\\nc  drop"));
  EXPECT_THAT(summary_table({result}, {.width = 200}), HasSubstr("a\\u001b[2Jb\\nc  live"));
}

TEST(Text, TellsOfAVersionThatEveryHolderForgot) {
  Result result = unsettled();
  result.outcome.nodes = 50;
  result.outcome.versions = {lost(1, 0), lost(2, 49)};
  result.outcome.versions[0].deliveries = 50;
  result.outcome.versions[0].down = 50;
  EXPECT_THAT(to_text(result, {.width = 200}),
              AllOf(HasSubstr("lost version 1: every node that had it lost its data\n"),
                    Not(HasSubstr("commit = \"alive\""))));
  result.outcome.versions[1].down = 1;
  result.outcome.versions[1].down_nodes = {7};
  EXPECT_THAT(
      to_text(result, {.width = 200}),
      AllOf(HasSubstr("version 2 missed only node 7, which was down\n"), HasSubstr("commit = \"alive\"")));
}

TEST(SummaryTable, OneLineAResult) {
  EXPECT_EQ(summary_table({lossy(), unsettled()}, {.width = 200}),
            "verdict       scenario             world  runs  committed  rate    p50   p99  messages\n"
            "fail          thirty percent loss  live      1      19/20   95%  3.11s  lost     15030\n"
            "inconclusive  empty                sim       1        0/1     -      -     -         0\n");
  Result result = lossy();
  result.outcome.versions.back().deliveries = 0;
  EXPECT_THAT(summary_table({result}, {.width = 200}), HasSubstr("19/20, 1 reached no node"));
}

}  // namespace
}  // namespace hearsay::report
