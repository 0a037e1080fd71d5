#pragma once

// Text in aligned columns, with colours.

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "report/report.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {

enum class Align { left, right };

/// Rows of cells under their headers; two spaces between columns, none at the end of a line.
class Table {
 public:
  struct Column {
    std::string header;
    Align align;
    int rank = 0;  ///< if there is no room, columns of the highest rank are left out first; 0: never
  };

  explicit Table(std::vector<Column> columns) : columns_(std::move(columns)) {}

  /// One cell a column.
  void add(std::vector<std::string> cells) { rows_.push_back(std::move(cells)); }

  /// The table as text. Each line begins with `indent`. If `width` is too small, columns are left out by
  /// rank; then long cells are wrapped. No value is cut in two, even if a line then gets too long. There is
  /// no header line if all headers are empty.
  std::string text(std::string_view indent, std::size_t width) const;

  /// Returns the indices of the columns that `text` shows.
  std::set<std::size_t> columns_within(std::size_t width) const;

  /// The table in Markdown for GitHub and GitLab, with escaped cells. It has `only` these columns, or else
  /// all.
  std::string markdown(const std::set<std::size_t>& only = {}) const;

 private:
  bool says_nothing(std::size_t column) const;
  std::vector<std::size_t> widths() const;
  std::size_t min_width(std::size_t column) const;
  std::vector<std::size_t> widths_within(std::size_t space) const;
  std::string lines(const std::vector<std::string>& cells, std::string_view indent,
                    const std::vector<std::size_t>& widths) const;

  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

/// `word` in the colour of `verdict`, if colours are on.
std::string coloured(verdict::Verdict verdict, std::string_view word, const TextStyle& style);

/// Wraps `text` into lines of at most `width` columns. Lines after the first begin with `indent` spaces.
/// Words are not split.
std::string wrapped(std::string_view text, std::size_t indent, std::size_t width);

/// A line with a command of the shell after `lead`. A terminal would break a long one inside a word, so there
/// it goes on after a backslash. A log keeps it whole, for scripts.
std::string line_of_command(std::string_view lead, std::string_view command, const TextStyle& style);

}  // namespace hearsay::report
