#include "report/check.hpp"
#include "report/comparison.hpp"
#include "report/limit.hpp"
#include "report/report.hpp"
#include "report/slide.hpp"
#include "report/test_suite.hpp"
#include "report/tried.hpp"

namespace hearsay::report {
namespace {

constexpr std::string_view kSlide = "a picture with the result as its headline";
constexpr std::string_view kSlidePage = "the same picture as an HTML page";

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

template <typename Subject, std::string (*kDraw)(const Slide&)>
std::string write_chart(const Subject& subject, const WriteContext& context) {
  Slide slide = slide_of(subject);
  add_conclusion(context.conclusion, slide);
  return kDraw(slide);
}

}  // namespace

const std::vector<Format>& formats() {
  static const std::vector<Format> table = {
      {"json", "one object, or an array if there are several results", Reader::programs,
       [](const Results& results, const WriteContext&) {
         return to_json(results.results, results.several, results.missing);
       }},
      {"csv", "one row per version (RFC 4180)", Reader::programs,
       [](const Results& results, const WriteContext&) { return to_csv(results.results); }},
      {"junit", "JUnit XML, one test case per expectation", Reader::people, write_junit},
      {"markdown", "tables in Markdown, for the summary of a job", Reader::people, to_markdown},
  };
  return table;
}

const std::vector<ComparisonFormat>& comparison_formats() {
  static const std::vector<ComparisonFormat> table = {
      {"json", "an array of result objects, one per row", Reader::programs, write_json},
      {"csv", "one line per row (RFC 4180)", Reader::programs,
       [](const Comparison& comparison, const WriteContext&) { return to_csv(comparison); }},
      {"markdown", "a table in Markdown", Reader::people, to_markdown},
      {"junit", "JUnit XML, one test suite per row", Reader::people, write_junit},
      {"svg", kSlide, Reader::people, write_chart<Comparison, to_svg>},
      {"html", kSlidePage, Reader::people, write_chart<Comparison, to_html>},
  };
  return table;
}

const std::vector<CheckFormat>& check_formats() {
  static const std::vector<CheckFormat> table = {
      {"json", "an array of results, each with its check", Reader::programs, write_json},
      {"markdown", "a table in Markdown, and how to see what got worse", Reader::people, to_markdown},
      {"junit", "JUnit XML, one test case per compared value", Reader::people, write_junit},
  };
  return table;
}

const std::vector<LimitFormat>& limit_formats() {
  static const std::vector<LimitFormat> table = {
      {"json", "one object", Reader::programs, write_json},
      {"svg", kSlide, Reader::people, write_chart<Limit, to_svg>},
      {"html", kSlidePage, Reader::people, write_chart<Limit, to_html>},
  };
  return table;
}

const std::vector<SearchFormat>& search_formats() {
  static const std::vector<SearchFormat> table = {
      {"json", "the tests, the verdict and the failures as JSON", Reader::programs, write_json},
      {"junit", "JUnit XML, with one case for each test", Reader::people, write_junit},
      {"markdown", "the tests and the timeline of each failure, for the summary of a CI job", Reader::people,
       to_markdown},
      {"html", "a page with the failures, the properties that held, and what was tested", Reader::people,
       [](const Tried& tried, const WriteContext& context) {
         const record::Nights one = {{{tried.record.value()}}};
         return to_html(one, record::histories_of(one), context.path);
       }},
  };
  return table;
}

}  // namespace hearsay::report
