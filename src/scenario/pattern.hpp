#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace hearsay::scenario {

/// A regular expression of the user, in the syntax of RE2. Its time is linear in the text. Texts are bytes,
/// so they need not be UTF-8. A value type; threads may share it.
class Pattern {
 public:
  explicit Pattern(const std::string& text);

  /// Why the text is no regular expression; empty: it is one. Only then may the other functions be called.
  std::string mistake() const;

  /// How many groups in parentheses capture text.
  int groups() const;

  bool is_in(std::string_view line) const;

  /// For each match in the line: the first group that took part, or the whole match if there is no group.
  std::vector<std::string_view> all_in(std::string_view line) const;

  /// For each match in the line: all groups, or the whole match if there is no group.
  std::vector<std::vector<std::string_view>> groups_in(std::string_view line) const;

 private:
  std::shared_ptr<const re2::RE2> compiled_;
};

}  // namespace hearsay::scenario
