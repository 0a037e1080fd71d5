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

/// A regular expression in RE2 syntax, which matches in linear time. It matches bytes, so the input need not
/// be UTF-8. Only a pattern with non-ASCII characters or with \p treats valid UTF-8 input as characters. A
/// value type; threads may share it.
class Pattern {
 public:
  explicit Pattern(const std::string& text);

  /// Returns why the pattern is invalid, or nothing if it is valid. The other functions require a valid
  /// pattern.
  std::optional<std::string> syntax_error() const;

  /// Returns the number of capture groups.
  int groups() const;

  /// Returns the index, from 0, of the capture group called `name`, if there is one.
  std::optional<std::size_t> group_named(std::string_view name) const;

  bool is_in(std::string_view line) const;

  /// Returns, for each match in `line`, the first non-empty capture group, or the whole match if the pattern
  /// has no groups. Empty results are omitted.
  std::vector<std::string_view> all_in(std::string_view line) const;

  /// Returns the first result of `all_in`, or an empty string if there is none.
  std::string_view first_in(std::string_view line) const;

  /// These return the index of the first or the last line that matches, or `lines.size()` if none does.
  std::size_t first_line_in(std::span<const std::string_view> lines) const;
  std::size_t last_line_in(std::span<const std::string_view> lines) const;

  /// Returns, for each match in `line`, all capture groups, or the whole match if the pattern has no groups.
  std::vector<std::vector<std::string_view>> groups_in(std::string_view line) const;

  /// Returns `text` with each part that `all_in` finds replaced with `by`.
  std::string replaced(std::string_view text, std::string_view by) const;

  /// Whether every match must contain a line break. If so, ^ and $ match at each line.
  bool spans_lines() const { return spans_lines_; }

  /// Returns the end offset of the last match in `text`, or `npos` if there is none.
  std::size_t end_in(std::string_view text) const;

 private:
  const re2::RE2& compiled_for(std::string_view text) const;

  std::shared_ptr<const re2::RE2> compiled_;
  std::shared_ptr<const re2::RE2> for_utf8_;  // The variant for UTF-8 input. Null if not needed.
  bool spans_lines_ = false;
};

/// A sliding window over the last lines of a log or a response, for matching a pattern that spans lines.
class LineWindow {
 public:
  static constexpr std::size_t kMaxLines = 100;
  static constexpr std::size_t kMaxBytes = 65'536;  ///< The limit for the lines before the newest one.

  /// Appends `line`, and returns the text to search for new matches. For a single-line pattern, this is just
  /// `line`. Otherwise it is the window without earlier matches, or empty if nothing matches. The result is
  /// valid until the next call.
  std::string_view add(const Pattern& pattern, std::string_view line);

 private:
  std::string text_;
  std::size_t used_ = 0;  // The length of the prefix of `text_` that matches have consumed.
  std::size_t lines_ = 0;
};

}  // namespace hearsay::scenario
