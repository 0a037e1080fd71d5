#pragma once

// The result of `hearsay try` or `hearsay test`, and its output formats.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/report.hpp"
#include "report/test_suite.hpp"
#include "store/record/nights.hpp"
#include "store/record/summary.hpp"

namespace hearsay::report {

using LineEnd = record::TestSummary::End;

struct SearchResult {
  record::Summary summary = {};
  std::optional<record::SearchRecord> record = {};  ///< Set only for `try`.
  std::vector<record::Trend> trends = {};           ///< Set only with a file of nights.
  /// For `test`: the metrics of the last seed.
  std::optional<metrics::MaelstromMetrics> maelstrom_metrics = {};
  metrics::SearchEffort effort = {};           ///< The runs and work that this invocation of `try` spent.
  std::map<std::string, Duration> spent = {};  ///< The wall time of each test that this invocation ran.

  const char* command() const { return record ? "try" : "test"; }
};

Conclusion conclude(const record::Summary& summary);

/// Formats test results for the terminal. A passed test takes one line, and all tests that did not run share
/// one line.
std::string text_of_lines(const std::vector<record::TestSummary>& lines, const TextStyle& style,
                          bool has_signatures = false);

/// Returns the timeline of a shrunk failure, and the sentences in `failure.thresholds`, which say at which
/// values of its parameters the run still fails. Returns "" if it has neither.
std::string text_of_failure(const record::Reproducer& failure, const TextStyle& style);

/// Details for the last lines of the output that the saved `record::SearchRecord` does not have, so that only
/// the command that ran the search can supply them.
struct SearchEnding {
  std::string repeat = {};  ///< The command that repeats the search, or empty.

  /// Returns the command that saves a failure as a regression test, or "".
  std::function<std::string(const record::Reproducer&)> keep = {};

  std::optional<Duration> spent = {};  ///< The wall time of the search.
  /// Whether the nodes run container images. The saved scenario of a failure pins the exact images, so
  /// testing a fix in a newer image needs an extra option.
  bool has_images = false;
};

/// Returns the last lines of a search's output: what it tested, each signature with suggested commands, the
/// counts, and the verdict.
std::string summary_of(const record::Summary& summary, const TextStyle& style,
                       const SearchEnding& ending = {});

/// Returns a standard term for a test whose name is not self-explanatory, such as "no faults" for `calm`.
/// Returns "" for other tests.
std::string_view plain_name_of_test(std::string_view test);

/// Returns the property that a check guards, such as "membership converges". `subject` is the check's name in
/// a search record (`checks::Kind::subject`).
std::string property_of(const std::string& subject);

/// Returns "fails", "known" or "warns".
std::string_view word_of(record::CoverageItem::Category category);

/// Returns two lines for each signature in the nightly searches: its trend, and how often it occurred. A
/// history holds the nights of one program. If there are several, each has a heading.
std::string to_text(const std::vector<record::NightHistory>& histories, std::size_t width);

std::string to_json(const SearchResult& result);
std::string to_markdown(const SearchResult& result, const WriteContext& context);

/// Returns one suite, with a case for each line of the summary. A test without a result is an error if it
/// makes the verdict inconclusive, and is otherwise skipped.
std::vector<TestSuite> test_suites(const SearchResult& result);

/// Returns a self-contained HTML page without scripts. Its links are relative to `path`, the page's own file.
std::string to_html(const record::Nights& nights, const std::vector<record::NightHistory>& histories,
                    const std::string& path);

using SearchFormat = FormatOf<SearchResult>;

/// Returns the formats json, junit, markdown and html, in this order. The format html needs
/// `SearchResult::record`.
const std::vector<SearchFormat>& search_formats();

}  // namespace hearsay::report
