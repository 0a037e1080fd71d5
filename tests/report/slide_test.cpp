// The picture of a comparison or a search: its headline must be true of what was measured.

#include "report/chart/chart.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <vector>

#include "report/chart/scale.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

/// A row in which `committed` of ten versions committed.
VariantResult row(std::vector<Setting> settings, std::uint64_t committed) {
  VariantResult row{.settings = std::move(settings), .result = lossy()};
  row.result.outcome.versions.assign(10, {.end = metrics::VersionEnd::lost});
  for (std::uint64_t i = 0; i < committed; ++i)
    row.result.outcome.versions[i] = {.end = metrics::VersionEnd::committed, .published = 0, .committed = 1};
  return row;
}

VariantResult at_loss(const std::string& loss, std::uint64_t committed) {
  return row({{"fault.loss.probability", loss}}, committed);
}

TEST(Slide, SaysWhatWasSeenAtBothEnds) {
  const Chart slide = chart_of(ComparisonResult{{at_loss("0%", 10), at_loss("30%", 9), at_loss("60%", 4)}});
  EXPECT_EQ(slide.headline, "100% of versions reach all nodes at a loss of 0%; 40% do at 60%");
  ASSERT_EQ(slide.lines.size(), 1U);
  EXPECT_EQ(slide.lines[0].points[1].x, 0.3);
  EXPECT_LT(slide.lines[0].points[1].values[0]->interval->low, 0.9);
}

TEST(Slide, ShowsTheLatencyAndNamesTheScenario) {
  const Chart slide = chart_of(ComparisonResult{{at_loss("0%", 10), at_loss("30%", 9), at_loss("60%", 4)}});
  const std::vector<Chart::Point>& points = slide.lines[0].points;
  ASSERT_EQ(slide.panels.size(), 4U);
  EXPECT_EQ(slide.panels[2].title, "commit latency, p99");
  EXPECT_EQ(slide.panels[3].title, "cost: messages per version");
  EXPECT_EQ(points[0].values[2]->value, 1);
  EXPECT_EQ(points[1].values[1]->value, 1);
  EXPECT_EQ(points[1].values[2]->value, INFINITY) << "it falls on a lost version";
  EXPECT_THAT(to_svg(slide),
              AllOf(HasSubstr(">commit latency"), HasSubstr(">thirty percent loss, 50 nodes<")));
}

// Without the font Inter, letters may be wider. Then a line has room for only 57 of them.
TEST(Slide, BreaksALongHeadline) {
  const Chart slide = chart_of(ComparisonResult{{at_loss("0%", 10), at_loss("60%", 4)}});
  EXPECT_THAT(to_svg(slide), HasSubstr(">do at 60%</text>"));
}

TEST(Slide, HasALineForEachValueOfASecondKey) {
  ComparisonResult comparison;
  for (const char* fanout : {"3", "4"})
    for (const char* interval : {"100ms", "1s", "5s"})
      comparison.rows.push_back(row({{"gossip.fanout", fanout}, {"gossip.interval", interval}}, 5));
  const Chart slide = chart_of(comparison);
  ASSERT_EQ(slide.lines.size(), 2U);
  EXPECT_EQ(slide.lines[1].name, "gossip.fanout 4");
  EXPECT_EQ(slide.headline, "The rows hardly differ");
}

VariantResult needing(Duration latency, std::vector<Setting> settings) {
  VariantResult all = row(std::move(settings), 10);
  for (metrics::VersionRecord& version : all.result.outcome.versions) version.committed = latency;
  return all;
}

TEST(Slide, IsHeadedByTheLatencyIfOnlyThatChanges) {
  const Chart slide = chart_of(ComparisonResult{{needing(kSecond, {{"fault.loss.probability", "0%"}}),
                                                 needing(3 * kSecond, {{"fault.loss.probability", "40%"}})}});
  EXPECT_EQ(slide.headline, "The median latency is 3.0× as high at a loss of 40% as at 0%");
  EXPECT_THAT(slide.below,
              ::testing::StartsWith("The median latency is 3s at a loss of 40%, and 1s at 0%. "));
}

TEST(Slide, ComparesTwoBuildsAndNotTheirLosses) {
  ComparisonResult comparison;
  for (const auto& [loss, latency] : {std::pair("0%", kSecond), {"40%", 10 * kSecond}})
    for (const auto& [build, factor] : {std::pair("old", 2), {"new", 7}})
      comparison.rows.push_back(
          needing(factor * latency, {{"build", build}, {"fault.loss.probability", loss}}));
  const Chart slide = chart_of(comparison);
  ASSERT_EQ(slide.lines.size(), 2U);
  EXPECT_EQ(slide.lines[1].name, "the new build");
  EXPECT_EQ(slide.headline,
            "At a loss of 40%, the median latency is 3.5× as high with the new build as with the old build");
}

TEST(Slide, LabelsEachLossEvenIfTheyAreClose) {
  const std::string svg = to_svg(chart_of(
      ComparisonResult{{at_loss("0%", 10), at_loss("1%", 10), at_loss("2%", 9), at_loss("60%", 4)}}));
  EXPECT_THAT(svg, AllOf(HasSubstr(">1%<"), HasSubstr(">2%<")));
}

TEST(Slide, GivesAFailureOneLine) {
  Chart slide;
  add_conclusion({.notes = {{.text = std::string(500, 'x'),
                             .subject = "build=new",
                             .parts = {0, 2},
                             .metrics = {"gone == 0"}}}},
                 slide);
  EXPECT_EQ(slide.alert, "✗ \"gone == 0\" fails in 2 rows, such as build=new. See the printed notes.");
}

TEST(Slide, SaysWhatTheNextFanoutGainsAndCosts) {
  ComparisonResult comparison;
  const auto add = [&](const char* fanout, const char* loss, std::uint64_t committed, std::uint64_t sent) {
    comparison.rows.push_back(row({{"gossip.fanout", fanout}, {"fault.loss.probability", loss}}, committed));
    comparison.rows.back().result.outcome.messages.sent = sent;
  };
  add("3", "0%", 10, 300);
  add("3", "30%", 10, 300);
  add("3", "60%", 1, 300);
  add("10", "60%", 10, 1000);
  add("4", "0%", 10, 400);
  add("4", "60%", 9, 400);
  EXPECT_THAT(
      chart_of(comparison).below,
      HasSubstr("With fanout 4 the rate is 80 points higher at a loss of 60%, for 33% more messages."));
}

TEST(Slide, ShowsHalfAPointNearAllBesideALowRate) {
  const Chart slide = chart_of(ComparisonResult{{at_loss("0%", 10), at_loss("60%", 1)}});
  const ValueScale scale(slide, 0);
  EXPECT_GT(scale.height_of(1) - scale.height_of(0.995), 0.25);
  EXPECT_EQ(scale.height_of(0), 0);
}

/// Values that are not numbers are shown side by side.
TEST(Slide, TakesAnyValues) {
  const Chart slide = chart_of(ComparisonResult{{at_loss("0", 10), at_loss("a & <b>", 1), at_loss("7", 2)}});
  EXPECT_EQ(slide.lines[0].points[2].x, 2);
  EXPECT_THAT(to_svg(slide), AllOf(HasSubstr("a &amp; &lt;b&gt;"), Not(HasSubstr("<b>"))));
}

constexpr auto kHolds = verdict::Verdict::pass;
constexpr auto kFails = verdict::Verdict::fail;

LimitResult limit_of(std::vector<LimitRow> rows) {
  LimitResult limit;
  limit.nodes = 50;
  limit.key = "fault.loss.probability";
  limit.until = "commit_rate >= 99%";
  limit.goal = verdict::RateGoal{.bound = 0.99};
  limit.rows = std::move(rows);
  return limit;
}

TEST(Slide, MarksTheBreakingPoint) {
  const Chart slide =
      chart_of(limit_of({{"0%", 3, 60, 60, kHolds}, {"41%", 3, 60, 60, kHolds}, {"45%", 3, 60, 50, kFails}}));
  EXPECT_EQ(slide.headline, "99% of versions commit up to a loss of 41%");
  ASSERT_TRUE(slide.breaking);
  EXPECT_EQ(slide.breaking->fails, 0.45);
  const Chart other = chart_of(limit_of({{"1%", 3, 60, 50, kFails}, {"2%", 3, 60, 60, kHolds}}));
  EXPECT_EQ(other.headline, "99% of versions commit from a loss of 2% on");
}

TEST(Slide, MarksNoneWhereThereIsNone) {
  const Chart slide = chart_of(limit_of({{"0%", 3, 60, 60, kHolds}, {"41%", 3, 60, 60, kHolds}}));
  EXPECT_EQ(slide.headline, "commit_rate >= 99% holds at every value that was tried");
  EXPECT_FALSE(slide.breaking);
  EXPECT_THAT(slide.below, HasSubstr("holds at every value that was tried"));
  const Chart back =
      chart_of(limit_of({{"0%", 3, 60, 60, kHolds}, {"20%", 3, 60, 9, kFails}, {"41%", 3, 60, 60, kHolds}}));
  EXPECT_EQ(back.headline, "There is no single breaking point");
  EXPECT_EQ(chart_of(ComparisonResult{}).headline, "Nothing was measured");
}

}  // namespace
}  // namespace hearsay::report
