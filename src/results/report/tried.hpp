#pragma once

// Shows the result of `hearsay try` or `hearsay test` in the terminal, and for CI systems and scripts.

#include <optional>
#include <string>
#include <vector>

#include "measure/outcome.hpp"
#include "results/record/nights.hpp"
#include "results/record/summary.hpp"
#include "results/report/report.hpp"
#include "results/report/test_suite.hpp"

namespace hearsay::report {

struct Tried {
  record::Summary summary = {};
  std::optional<record::Record> record = {};              ///< Only `try` has one.
  std::vector<record::Trend> trends = {};                 ///< They come from a file of nights.
  std::optional<measure::MaelstromFigures> figures = {};  ///< They are those of the last seed of `test`.
  measure::Effort effort = {};  ///< It counts the runs that this command of `try` has made.

  const char* command() const { return record ? "try" : "test"; }
};

/// Returns lines for the terminal. A pass has one line, and all tests that did not run share one.
std::string text_of_lines(const std::vector<record::Line>& lines, const TextStyle& style);

/// The last lines of a search: what it tested, each signature with where to look, the counts, and the
/// verdict. `repeat` is a command that makes the same runs; it may be empty. So may `keep`, the command
/// that makes a regression test.
std::string summary_of(const record::Summary& summary, const TextStyle& style, const std::string& repeat = "",
                       const std::string& keep = "");

/// Returns "fails", "known" or "warns".
std::string_view word_of(record::Item::Of standing);

/// Returns two lines for each signature. If there are several histories, each has a heading.
std::string to_text(const std::vector<record::History>& histories, std::size_t width);

std::string to_json(const Tried& tried);
std::string to_markdown(const Tried& tried);

/// One case for each line. A test without a result is an error only if the verdict is inconclusive.
TestSuite test_suite(const Tried& tried);

/// Returns a page of HTML that needs no other file, and no script. `path` is the file of the page.
std::string to_html(const record::Nights& nights, const std::vector<record::History>& histories,
                    const std::string& path);

}  // namespace hearsay::report
