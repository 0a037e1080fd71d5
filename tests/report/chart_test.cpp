// The chart of a comparison or a search must be true of what was measured.

#include "report/chart/chart.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "report/chart/drawing.hpp"
#include "report/metric_cells.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

using ::testing::AllOf;
using ::testing::DoubleEq;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::Not;

/// Of ten versions, the first ones commit after 1 ms, 2 ms and so on. The late ones arrive after 40 s.
VariantResult row_of_ten(std::vector<Setting> settings, std::size_t in_time, std::size_t late = 0) {
  VariantResult row{.settings = std::move(settings), .result = lossy()};
  row.result.evaluation = {};
  row.result.scenario.publish.deadline = 30 * kSecond;
  std::vector<metrics::VersionRecord>& versions = row.result.outcome.versions;
  versions.assign(10, {.end = metrics::VersionEnd::lost, .required = 2, .holding = 1});
  for (std::size_t i = 0; i < in_time; ++i)
    versions[i] = {.end = metrics::VersionEnd::committed,
                   .committed = static_cast<Tick>(i + 1) * kMillisecond};
  for (std::size_t i = in_time; i < in_time + late; ++i) {
    versions[i].coverage = 1;
    versions[i].arrived = 40 * kSecond;
  }
  return row;
}

ComparisonResult with_fanouts(std::size_t in_time, std::size_t late) {
  return {{row_of_ten({{"gossip.fanout", "3"}}, 10), row_of_ten({{"gossip.fanout", "2"}}, in_time, late)}};
}

TEST(Charts, HaveAPlainTitleAndTheSamePanels) {
  const Chart chart = chart_of(with_fanouts(4, 3));
  EXPECT_EQ(chart.title, "thirty percent loss, 50 nodes: gossip.fanout");
  EXPECT_THAT(chart.panels, ElementsAre(Field(&BarPanel::title, "What became of the versions"),
                                        Field(&BarPanel::title, "Cost: messages per version")));
}

TEST(Charts, ShowLateVersionsAtTheirTimeAndEndBelowAllIfSomeAreLost) {
  const ArrivalPanel panel = chart_of(with_fanouts(4, 3)).arrivals.at(0);
  EXPECT_EQ(panel.lines.at(0), (DashedLine{30e6, "deadline 30s"}));
  EXPECT_THAT(panel.curves.at(0).facts, ElementsAre("100% in time", "half by 5ms"));
  EXPECT_THAT(panel.curves.at(1).facts, ElementsAre("40% in time", "30% late"));
  EXPECT_EQ(panel.curves.at(1).time_of(0.4), 4 * kMillisecond);
  EXPECT_EQ(panel.curves.at(1).time_of(0.9), kNever);
}

TEST(Charts, HaveBarsWhosePartsAddUpToAllVersions) {
  ComparisonResult comparison = with_fanouts(4, 3);
  comparison.rows[1].result.outcome.versions[9].end = metrics::VersionEnd::open;
  const BarPanel::Bar bar = chart_of(comparison).panels.at(0).bars.at(1);
  EXPECT_THAT(bar.parts, ElementsAre(DoubleEq(0.4), DoubleEq(0.3), DoubleEq(0.2), DoubleEq(0.1), 0));
  EXPECT_EQ(bar.text, "4 of 10 in time: 40%; 3 late; 2 lost; 1 not checked");
}

TEST(Charts, DrawNoLateVersionWhoseTimeIsNotKnown) {
  ComparisonResult comparison = with_fanouts(4, 3);
  metrics::Outcome& outcome = comparison.rows[1].result.outcome;
  EXPECT_EQ(latency_cell(metrics::summarize(outcome), 0.5, 30 * kSecond), "40s");
  for (metrics::VersionRecord& version : outcome.versions) version.arrived = kNever;
  EXPECT_EQ(chart_of(comparison).arrivals.at(0).curves.at(1).times.size(), 4U);
  EXPECT_EQ(latency_cell(metrics::summarize(outcome), 0.5, 30 * kSecond), ">30s");
  EXPECT_EQ(latency_cell(metrics::summarize(outcome), 0.9, 30 * kSecond), "lost");
}

TEST(Charts, HaveOneSmallPanelForEachValueOfASecondKey) {
  ComparisonResult comparison;
  for (const char* fanout : {"3", "4"})
    for (const char* interval : {"100ms", "1s", "5s"})
      comparison.rows.push_back(row_of_ten({{"gossip.fanout", fanout}, {"gossip.interval", interval}}, 5));
  const Chart chart = chart_of(comparison);
  ASSERT_EQ(chart.arrivals.size(), 2);
  EXPECT_EQ(chart.arrivals[1].title, "gossip.fanout 4");
  EXPECT_THAT(chart.arrivals[1].curves.at(2).name, HasSubstr("gossip.interval 5s"));
}

TEST(Charts, SplitManyRowsAndDrawNoValueThatIsNotFinite) {
  ComparisonResult comparison;
  for (std::size_t row = 0; row < 20; ++row)
    comparison.rows.push_back(row_of_ten({{"a<b", std::to_string(row) + "&"}}, row % 2));
  EXPECT_EQ(chart_of(comparison).arrivals.size(), 4);
  EXPECT_THAT(to_svg(chart_of(comparison)),
              AllOf(HasSubstr("a&lt;b 19&amp;"), Not(HasSubstr("nan")), Not(HasSubstr("inf"))));
  EXPECT_THAT(to_svg(chart_of(ComparisonResult{})), HasSubstr("Nothing was measured"));
}

TEST(Charts, KeepTheirLegendWithinANarrowPanel) {
  const auto height_at = [](double width) {
    return draw_bars({.title = "",
                      .legend = {"in time", "late", "lost", "not checked", "not acknowledged"},
                      .bars = {{"a", {1, 1, 1, 1, 1}, ""}}},
                     width)
        .height;
  };
  EXPECT_GT(height_at(340), height_at(1'000));
}

TEST(Charts, DrawAMarkForAnEndlessTimeAndNoBarWithoutAValue) {
  const auto svg_of = [](const RunTimes& times) {
    return draw_bars({.title = "", .bars = {{"a", {}, "", times}}}, 340).svg;
  };
  EXPECT_THAT(svg_of({.never = 1}), HasSubstr("<polygon"));
  EXPECT_THAT(svg_of({}), Not(HasSubstr("<path")));
}

TEST(Charts, BreakALongWord) {
  EXPECT_THAT(lines_within("a abcdefghijklmnopqrstuvwx", 100),
              ElementsAre("a", "abcdefghijk", "lmnopqrstuv", "wx"));
  EXPECT_THAT(lines_within("ABCDEFGH 0%", 100), ElementsAre("ABCDEFGH", "0%")) << "capitals are wider";
}

TEST(Charts, OnAPageHaveTheValuesOfTheirPoints) {
  EXPECT_THAT(
      to_html(chart_of(with_fanouts(4, 3))),
      AllOf(HasSubstr("gossip.fanout 2: 50% within 40s</title>"), HasSubstr(R"(<td class="number">9ms)")));
}

TEST(Charts, OfASearchMarkTheValuesThatFail) {
  LimitResult limit = {.scenario = "it",
                       .file = "it.toml",
                       .world = "sim",
                       .nodes = 5,
                       .key = "gossip.rounds",
                       .until = "commit_rate >= 90%"};
  limit.rows = {{"1", 1, 100, 50, verdict::Verdict::fail}, {"2", 1, 100, 100, verdict::Verdict::pass}};
  const BarPanel panel = chart_of(limit).panels.at(0);
  EXPECT_EQ(panel.bars.at(0).name, "✗ gossip.rounds 1");
  EXPECT_THAT(panel.bars.at(0).parts, ElementsAre(0.5));
  EXPECT_EQ(panel.bars.at(1).text, "100 of 100: 100%");
}

}  // namespace
}  // namespace hearsay::report
