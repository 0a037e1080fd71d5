#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace hearsay::scenario {

/// A regular expression of the user, in the syntax of RE2. Its time is linear in the text. Texts are bytes,
/// so they need not be UTF-8. Only a pattern with characters beyond ASCII, or with \p, reads valid UTF-8 as
/// characters. A value type; threads may share it.
class Pattern {
 public:
  explicit Pattern(const std::string& text);

  /// Why the text is no regular expression, or nothing if it is one. Only then may the other functions be
  /// called.
  std::optional<std::string> syntax_error() const;

  /// How many groups in parentheses capture text.
  int groups() const;

  /// Returns the place among its groups of the one with this name, if it has one.
  std::optional<std::size_t> group_named(std::string_view name) const;

  bool is_in(std::string_view line) const;

  /// For each match in the line: the first group that is not empty, or the whole match if there is no group.
  /// A match without such a text is left out.
  std::vector<std::string_view> all_in(std::string_view line) const;

  /// The first of those. Empty if the pattern does not match.
  std::string_view first_in(std::string_view line) const;

  /// The place of the first or the last line that matches. `lines.size()` if none does.
  std::size_t first_line_in(std::span<const std::string_view> lines) const;
  std::size_t last_line_in(std::span<const std::string_view> lines) const;

  /// For each match in the line: all groups, or the whole match if there is no group.
  std::vector<std::vector<std::string_view>> groups_in(std::string_view line) const;

  /// The text with `by` in the place of each part that `all_in` finds.
  std::string replaced(std::string_view text, std::string_view by) const;

  /// Whether it can only fit a text with a line end. Then ^ and $ fit at each line.
  bool spans_lines() const { return spans_lines_; }

  /// Where its last match in the text ends; npos: there is none.
  std::size_t end_in(std::string_view text) const;

 private:
  const re2::RE2& compiled_for(std::string_view text) const;

  std::shared_ptr<const re2::RE2> compiled_;
  std::shared_ptr<const re2::RE2> for_utf8_;  // may be null
  bool spans_lines_ = false;
};

/// The last lines of one log or answer, for a pattern that spans lines.
class LineWindow {
 public:
  static constexpr std::size_t kMaxLines = 100;
  static constexpr std::size_t kMaxBytes = 65'536;  ///< of the lines before the last

  /// Takes the next line, and returns the text in which the pattern has its new matches. That lasts until the
  /// next call. For any other pattern it is just the line.
  std::string_view add(const Pattern& pattern, std::string_view line);

 private:
  std::string text_;
  std::size_t used_ = 0;  // by matches
  std::size_t lines_ = 0;
};

}  // namespace hearsay::scenario
