#include "report/chart/chart.hpp"
#include "report/check/check.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"
#include "report/report.hpp"
#include "report/search/result.hpp"
#include "report/test_suite.hpp"

namespace hearsay::report {
namespace {

constexpr std::string_view kChart = "a chart";
constexpr std::string_view kChartPage = "the same chart as a page, with the values of its points";

template <typename Subject>
std::string write_json(const Subject& subject, const WriteContext& context) {
  if constexpr (requires { to_json(subject, context.conclusion); })
    return to_json(subject, context.conclusion);
  else
    return to_json(subject);
}

template <typename Subject>
std::string write_junit(const Subject& subject, const WriteContext& context) {
  return junit_xml(test_suites(subject), context.conclusion);
}

template <typename Subject, std::string (*kDraw)(const Chart&)>
std::string write_chart(const Subject& subject, const WriteContext& /*context*/) {
  return kDraw(chart_of(subject));
}

}  // namespace

const std::vector<Format>& formats() {
  static const std::vector<Format> table = {
      {"json", "one object, or an array if there are several results",
       [](const Results& results, const WriteContext&) {
         return to_json(results.results, results.several, results.missing);
       }},
      {"csv", "one row per version (RFC 4180)",
       [](const Results& results, const WriteContext&) { return to_csv(results.results); }},
      {"junit", "JUnit XML, one test case per expectation", write_junit},
      {"markdown", "tables in Markdown, for the summary of a job", to_markdown},
  };
  return table;
}

const std::vector<ComparisonFormat>& comparison_formats() {
  static const std::vector<ComparisonFormat> table = {
      {"json", "an array of result objects, one per row", write_json},
      {"csv", "one line per row (RFC 4180)",
       [](const ComparisonResult& comparison, const WriteContext&) { return to_csv(comparison); }},
      {"markdown", "a table in Markdown", to_markdown},
      {"junit", "JUnit XML, one test suite per row", write_junit},
      {"svg", kChart, write_chart<ComparisonResult, to_svg>},
      {"html", kChartPage, write_chart<ComparisonResult, to_html>},
  };
  return table;
}

const std::vector<CheckFormat>& check_formats() {
  static const std::vector<CheckFormat> table = {
      {"json", "an array of results, each with its check", write_json},
      {"markdown", "a table in Markdown, and how to see what got worse", to_markdown},
      {"junit", "JUnit XML, one test case per compared value", write_junit},
  };
  return table;
}

const std::vector<LimitFormat>& limit_formats() {
  static const std::vector<LimitFormat> table = {
      {"json", "one object", write_json},
      {"svg", kChart, write_chart<LimitResult, to_svg>},
      {"html", kChartPage, write_chart<LimitResult, to_html>},
  };
  return table;
}

const std::vector<SearchFormat>& search_formats() {
  static const std::vector<SearchFormat> table = {
      {"json", "the tests, the verdict and the failures as JSON", write_json},
      {"junit", "JUnit XML, with one case for each test", write_junit},
      {"markdown", "the tests and the timeline of each failure, for the summary of a CI job", to_markdown},
      {"html", "a page with the failures, the properties that held, and what was tested",
       [](const SearchResult& result, const WriteContext& context) {
         const record::Nights one = {{{result.record.value()}}};
         return to_html(one, record::histories_of(one), context.path);
       }},
  };
  return table;
}

}  // namespace hearsay::report
