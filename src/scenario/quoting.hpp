#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hearsay::scenario {

/// Follows a command as a POSIX shell reads it, so that a value can be added at any place and stays text.
class Quoting {
 public:
  void pass(char letter);

  /// What to add to the command for a value. Throws InputError if the value would end a here-document.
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
    comment,
    document,
    raw_document
  };
  struct Document {
    std::string end = {};
    bool is_raw = false;
    bool strips_tabs = false;
  };

  Within within() const { return open_.empty() ? Within::command : open_.back(); }
  bool ends_document(std::string_view line) const;
  void pass_in_document(char letter);
  void pass_in_command(char letter, char before);
  void pass_in_delimiter(char letter);
  bool opens_expansion(char letter, char before);
  void end_word();
  std::string quoted(const std::string& value) const;

  std::vector<Within> open_;  // the innermost last
  char last_ = 0;             // 0: it was escaped, or ended a value
  std::string word_;
  bool begins_command_ = true;
  std::string line_;
  std::vector<Document> documents_;  // that are announced or open, the next one first
  bool reads_delimiter_ = false;
};

}  // namespace hearsay::scenario
