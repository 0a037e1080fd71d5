#pragma once

// Shows the result of `hearsay try` or `hearsay test` in the terminal, and for CI systems and scripts.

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
  std::optional<record::SearchRecord> record = {};  ///< Only `try` has one.
  std::vector<record::Trend> trends = {};           ///< They come from a file of nights.
  std::optional<metrics::MaelstromMetrics> maelstrom_metrics =
      {};                                      ///< They are those of the last seed of `test`.
  metrics::SearchEffort effort = {};           ///< It counts the runs that this command of `try` has made.
  std::map<std::string, Duration> spent = {};  ///< The wall time of each test that this command has run.

  const char* command() const { return record ? "try" : "test"; }
};

Conclusion conclude(const record::Summary& summary);

/// Returns lines for the terminal. A pass has one line, and all tests that did not run share one.
std::string text_of_lines(const std::vector<record::TestSummary>& lines, const TextStyle& style,
                          bool has_signatures = false);

/// Returns the timeline and the thresholds of a failure that was examined. It is empty if it has none.
std::string text_of_failure(const record::Reproducer& failure, const TextStyle& style);

/// What only the command that has made a search knows.
struct SearchEnding {
  std::string repeat = {};  ///< This command makes the same runs. It may be empty.

  /// Returns the command that makes a regression test of a failure, or an empty text.
  std::function<std::string(const record::Reproducer&)> keep = {};

  std::optional<Duration> spent = {};  ///< The wall time.
  bool has_images = false;             ///< A saved failure pins them.
};

/// The last lines of a search: what it tested, each signature with the next commands, the counts, and the
/// verdict.
std::string summary_of(const record::Summary& summary, const TextStyle& style,
                       const SearchEnding& ending = {});

/// Returns the usual words for a test whose name an outsider would not know, or an empty text.
std::string_view plain_name_of_test(std::string_view test);

/// Returns the property that the check with this subject guards, such as "membership converges".
std::string property_of(const std::string& subject);

/// Returns "fails", "known" or "warns".
std::string_view word_of(record::CoverageItem::Category category);

/// Returns two lines for each signature. If there are several histories, each has a heading.
std::string to_text(const std::vector<record::NightHistory>& histories, std::size_t width);

std::string to_json(const SearchResult& result);
std::string to_markdown(const SearchResult& result, const WriteContext& context);

/// One case for each line. A test without a result is an error only if it makes the verdict inconclusive.
std::vector<TestSuite> test_suites(const SearchResult& result);

/// Returns a page of HTML that needs no other file, and no script. `path` is the file of the page.
std::string to_html(const record::Nights& nights, const std::vector<record::NightHistory>& histories,
                    const std::string& path);

using SearchFormat = FormatOf<SearchResult>;

/// json, junit, markdown and html, in this order. The last one needs a record.
const std::vector<SearchFormat>& search_formats();

}  // namespace hearsay::report
