#pragma once

// Text layout for the terminal: tables, word wrapping and colours.

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "report/report.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {

enum class Align { left, right };

/// A table that adapts to the terminal's width. Columns are two spaces apart, and lines have no trailing
/// spaces.
class Table {
 public:
  struct Column {
    std::string header;
    Align align;
    /// If the table is too wide, the columns with the highest rank are dropped first. Rank 0 is never
    /// dropped.
    int rank = 0;
  };

  explicit Table(std::vector<Column> columns) : columns_(std::move(columns)) {}

  /// Adds a row, with one cell per column.
  void add(std::vector<std::string> cells) { rows_.push_back(std::move(cells)); }

  /// Returns the table as text, with `indent` before each line. If `width` is too small, columns are first
  /// dropped by rank, and then long cells are wrapped. A value is never split, even if its line then exceeds
  /// `width`. The header line is omitted if all headers are empty.
  std::string text(std::string_view indent, std::size_t width) const;

  /// Returns the indices of the columns that `text` shows at this `width`.
  std::set<std::size_t> columns_within(std::size_t width) const;

  /// Returns the table in Markdown, with escaped cells. `only` selects columns by index; if it is empty, all
  /// are included.
  std::string markdown(const std::set<std::size_t>& only = {}) const;

 private:
  bool is_blank_column(std::size_t column) const;
  std::vector<std::size_t> widths() const;
  std::size_t min_width(std::size_t column) const;
  std::vector<std::size_t> widths_within(std::size_t space) const;
  std::string lines(const std::vector<std::string>& cells, std::string_view indent,
                    const std::vector<std::size_t>& widths) const;

  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

/// Returns `word` in the colour of `verdict`, if colours are enabled.
std::string coloured(verdict::Verdict verdict, std::string_view word, const TextStyle& style);

/// Wraps `text` into lines of at most `width` columns. Lines after the first begin with `indent` spaces.
/// Words are not split.
std::string wrapped(std::string_view text, std::size_t indent, std::size_t width);

/// Returns `lead` followed by a shell command. On a terminal, a long command is wrapped between words with
/// backslashes, since the terminal would break it inside a word. Piped output keeps it on one line, for
/// scripts.
std::string line_of_command(std::string_view lead, std::string_view command, const TextStyle& style);

}  // namespace hearsay::report
