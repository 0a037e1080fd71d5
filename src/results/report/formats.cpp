#include "results/report/check.hpp"
#include "results/report/comparison.hpp"
#include "results/report/limit.hpp"
#include "results/report/report.hpp"
#include "results/report/slide.hpp"

namespace hearsay::report {
namespace {

constexpr std::string_view kSlide = "a picture with the result as its headline";
constexpr std::string_view kSlidePage = "the same picture as an HTML page";

}  // namespace

const std::vector<Format>& formats() {
  static const std::vector<Format> table = {
      {"json", "one object, or an array if there are several results",
       [](const Results& results) { return to_json(results.results, results.several, results.missing); }},
      {"csv", "one row per version (RFC 4180)",
       [](const Results& results) { return to_csv(results.results); }},
      {"junit", "JUnit XML, one test case per expectation", to_junit},
      {"markdown", "tables in Markdown, for the summary of a job", to_markdown},
  };
  return table;
}

const std::vector<ComparisonFormat>& comparison_formats() {
  static const std::vector<ComparisonFormat> table = {
      {"json", "an array of result objects, one per row", to_json},
      {"csv", "one line per row (RFC 4180)", to_csv},
      {"markdown", "a table in Markdown", to_markdown},
      {"junit", "JUnit XML, one test suite per row", to_junit},
      {"svg", kSlide,
       [](const Comparison& comparison) {
         return comparison.rows.empty() ? "" : to_svg(slide_of(comparison));
       }},
      {"html", kSlidePage,
       [](const Comparison& comparison) {
         return comparison.rows.empty() ? "" : to_html(slide_of(comparison));
       }},
  };
  return table;
}

const std::vector<CheckFormat>& check_formats() {
  static const std::vector<CheckFormat> table = {
      {"json", "an array of results, each with its check", to_json},
      {"markdown", "a table in Markdown, and how to see what got worse", to_markdown},
      {"junit", "JUnit XML, one test case per compared value", to_junit},
  };
  return table;
}

const std::vector<LimitFormat>& limit_formats() {
  static const std::vector<LimitFormat> table = {
      {"json", "one object", to_json},
      {"svg", kSlide, [](const Limit& limit) { return to_svg(slide_of(limit)); }},
      {"html", kSlidePage, [](const Limit& limit) { return to_html(slide_of(limit)); }},
  };
  return table;
}

}  // namespace hearsay::report
