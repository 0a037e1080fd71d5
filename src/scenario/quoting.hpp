#pragma once

#include <string>
#include <vector>

namespace hearsay::scenario {

/// Follows a command of one line as a POSIX shell reads it, so that a value can be added at any place and
/// stays text.
class ShellQuoting {
 public:
  void pass(char letter);

  /// What to add to the command for a value.
  std::string as_text(const std::string& value);

 private:
  enum class Within {
    command,
    parentheses,
    backquotes,
    cases,  ///< where ")" ends a pattern
    single_quotes,
    double_quotes,
    braces,  ///< ${…}
    quoted_braces,
    arithmetic,
    comment
  };

  Within within() const { return open_.empty() ? Within::command : open_.back(); }
  void pass_in_command(char letter, char before);
  bool opens_expansion(char letter, char before);
  void end_word();
  std::string quoted(const std::string& value) const;

  std::vector<Within> open_;  // the innermost last
  char last_ = 0;             // 0: it was escaped, or ended a value
  std::string word_;
  bool begins_command_ = true;
};

}  // namespace hearsay::scenario
