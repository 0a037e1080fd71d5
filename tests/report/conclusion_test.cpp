// Plants each level of note in each command, and looks for it in every format for people.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/secret_mask.hpp"
#include "report/check/check.hpp"
#include "report/compare/limit.hpp"
#include "report/masking.hpp"
#include "report/search/result.hpp"
#include "tests/report/formats.hpp"
#include "tests/report/results.hpp"

namespace hearsay::report {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class PlantedNote : public ::testing::TestWithParam<Level> {
 protected:
  /// Each format escapes some character of it.
  static constexpr const char* kSecret = "made_up<4711>&";

  Result result() const {
    Result one = {.scenario = {}, .outcome = {}, .evaluation = {}};
    one.scenario.name = one.scenario.file = "it";
    one.outcome.versions = {committed(1, kSecond)};
    one.command = std::string("run --password ") + kSecret;
    metrics::ProgramResult& programs = one.outcome.programs.emplace();
    switch (GetParam()) {
      case Level::failure:
        one.evaluation.expectations = {{"crashes == 0", 1, {}, verdict::Verdict::fail, text_}};
        break;
      case Level::inconclusive:
        one.evaluation.reasons = {text_};
        break;
      case Level::warning:
        programs.findings = {{.text = text_, .kind = {"slow", ""}, .log = {text_}}};
        break;
      case Level::not_checked:
        programs.bounds["the time"] = text_;
    }
    return one;
  }

  SearchResult search() const {
    using Of = record::CoverageItem::Category;
    record::SearchRecord record;
    record.parts[1].is_finished = true;
    record::TestRecord& test =
        record.tests["calm"] = {.end = record::TestRecord::End::passed, .counts = {.runs = 1, .passed = 1}};
    if (GetParam() == Level::inconclusive) {
      test = {record::TestRecord::End::undecided, text_};
    } else if (GetParam() == Level::not_checked) {
      record.wanted[{Of::feature, "it"}] = {text_, "a key"};
    } else {
      const record::CoverageItem bug = {GetParam() == Level::failure ? Of::failure : Of::warning, "odd"};
      test.counts.bugs[bug].text = text_;
      record.examples[bug] = {.signature = "odd", .text = text_, .timeline = {text_}, .log = {text_}};
    }
    return {record::summarize(record), record};
  }

  template <typename Subject>
  static void expect_in_all(std::vector<FormatOf<Subject>> table, const Subject& subject,
                            const Conclusion& conclusion) {
    EXPECT_THAT(conclusion.notes, ::testing::Contains(::testing::Field(&Note::level, GetParam())));
    if constexpr (requires { test_suites(subject); }) table.push_back(kAnnotations<Subject>);
    if constexpr (requires { to_text(subject, WriteContext()); }) table.push_back({"terminal", "", to_text});
    register_secrets({kSecret});
    for (const FormatOf<Subject>& format : table) {
      const std::string text =
          masked_file(format.name == "index" ? "html" : format.name, format.write(subject, {conclusion}));
      EXPECT_THAT(text, Not(HasSubstr("4711"))) << format.name;
      const bool is_chart =
          format.name == "svg" || (format.name == "html" && !std::is_same_v<Subject, SearchResult>);
      // The chart of a comparison only marks a row that fails.
      const bool marks_only = GetParam() == Level::failure && std::is_same_v<Subject, ComparisonResult>;
      if (format.name == "json" || format.name == "csv" ||
          (is_chart && (marks_only || GetParam() > Level::inconclusive)))
        continue;
      EXPECT_THAT(text, HasSubstr("planted")) << format.name;
    }
  }

  std::string text_ = std::string("planted ") + kSecret;
};

TEST_P(PlantedNote, OfARun) {
  const Results results = {{result()}};
  std::vector<Format> table = formats();
  table.push_back({"index", "", [](const Results& all, const WriteContext& context) {
                     return index_page(all, {}, context);
                   }});
  expect_in_all(table, results, conclude(results));
  EXPECT_THAT(to_text(result(), {}), HasSubstr("planted"));
}

TEST_P(PlantedNote, OfACheck) {
  CheckResult check = {
      .result = result(), .against = "baseline.json", .reasons = result().evaluation.reasons};
  if (GetParam() == Level::failure) {
    check.result.evaluation = {};
    check.changes = {{.name = "planted",
                      .kind = regression::Kind::signature,
                      .now = 1,
                      .status = regression::Status::worse,
                      .reason = regression::Reason::new_bug,
                      .seeds = {1}}};
  }
  expect_in_all(check_formats(), CheckResults{{check}}, conclude(CheckResults{{check}}));
}

TEST_P(PlantedNote, OfAComparison) {
  ComparisonResult comparison = {{{.settings = {{"gossip.fanout", "2"}}, .result = result()}}};
  for (const bool has_gate : {false, true}) {
    comparison.has_gate = has_gate;
    EXPECT_EQ(conclude(comparison).verdict.has_value(), has_gate);
    expect_in_all(comparison_formats(), comparison, conclude(comparison));
  }
}

TEST_P(PlantedNote, OfALimit) {
  LimitResult limit = {};
  limit.rows = {{.value = "1", .notes = notes_of(result())}};
  expect_in_all(limit_formats(), limit, conclude(limit));
}

TEST_P(PlantedNote, OfASearch) {
  const SearchResult tried = search();
  expect_in_all(search_formats(), tried, conclude(tried.summary));
  EXPECT_THAT(text_of_lines(tried.summary.lines, {}) + summary_of(tried.summary, {}), HasSubstr("planted"));
}

INSTANTIATE_TEST_SUITE_P(Each, PlantedNote,
                         ::testing::Values(Level::failure, Level::inconclusive, Level::warning,
                                           Level::not_checked));

TEST(MergedNotes, NameTheirRows_AndTheWorstComesFirst) {
  const Note common = {Level::warning, "slow"};
  const Notes notes = merge_notes({{"a", {common}},
                                   {"b", {common, {.text = "1 crash", .topic = "crashes"}}},
                                   {"c", {common, {.text = "2 crashes", .topic = "crashes"}}}});
  ASSERT_EQ(notes.size(), 2U);
  EXPECT_EQ(notes[0].sentence(), "b: 1 crash. Likewise: c");
  EXPECT_EQ(notes[1].sentence(), "slow");
}

TEST(TableOfAComparison, CountsPerRun_AndLeavesOutTheMessagesOfServers) {
  VariantResult row = {.settings = {{"nodes.values.mode", "resend=6000,fanout=3,suspicion=20000,probes=4"}},
                       .result = lossy()};
  row.result.scenario.programs.server.emplace();
  row.result.outcome.runs = 2;
  row.result.outcome.programs.emplace().stats = {{{"false_deaths", {1, 3, 3, 3}}},
                                                 {{"false_deaths", {1, 4, 4, 4}}}};
  const ComparisonResult comparison = {{row}};
  for (const std::string& text : {on_terminal(comparison, {.width = 40}), as_markdown(comparison)})
    EXPECT_THAT(text, ::testing::AllOf(HasSubstr(row.settings[0].value), HasSubstr(" 3.5"),
                                       Not(HasSubstr("msgs/write"))));
  EXPECT_THAT(as_markdown(comparison, {.has_details = true}), HasSubstr("msgs/write"));
}

}  // namespace
}  // namespace hearsay::report
