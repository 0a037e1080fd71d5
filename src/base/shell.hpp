#pragma once

// All parsing of shell command text. Nothing here runs or expands anything.
//
// `simple_commands_in` is the tokenizer for a complete command, and most other functions are built on it.
// `ShellQuoting` tracks the quoting context of a command that is still being assembled.
// `split_without_shell` implements the simpler syntax that Compose uses.

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace hearsay {

/// The characters of which the shell's control and redirection operators consist.
inline constexpr std::string_view kShellOperators = ";&|<>()\n";

struct ShellWord {
  std::string text;   ///< The text has no quotes.
  std::size_t begin;  ///< The word begins here in the command, with its quotes.
  std::size_t end;
  bool sets_variable = false;  ///< The word has the form NAME=VALUE.
  bool is_plain = true;        ///< A shell would pass the text on as it is.
  std::vector<std::pair<std::size_t, std::size_t>> quoted =
      {};  ///< Each part in quotes begins and ends here.
};

struct SimpleCommand {
  std::string before;  ///< These operators stand before it, such as "&& " or "> ".
  std::vector<ShellWord> words;
};

/// Cuts a command at the operators of the shell. Each part has at least one word.
std::vector<SimpleCommand> simple_commands_in(std::string_view command);

/// Returns the program with which a command begins, and its arguments. It skips the words that set variables.
std::vector<ShellWord> leading_words(std::string_view command);

/// Returns the words of a command, or nothing if it has more than words and quotes.
std::optional<std::vector<std::string>> plain_words(std::string_view command);

/// Returns all words of a command. A quoted word may itself be a command, as after `sh -c`, so it is followed
/// by the words inside it. Only `text`, `begin` and `end` are set.
std::vector<ShellWord> nested_words(std::string_view command);

/// Splits a command before each space that is neither quoted nor escaped. The pieces add up to `command`.
std::vector<std::string_view> split_before_spaces(std::string_view command);

/// Splits a command into arguments as Compose does when no shell is involved. Unlike in a shell, `\n` and
/// `\t` are escape sequences and parentheses are ordinary characters. An unquoted operator or an unclosed
/// quote is an error.
std::expected<std::vector<std::string>, std::string> split_without_shell(std::string_view command);

/// Whether `text` contains an operator character, even a quoted one. If not, it is one simple command.
bool has_shell_operator(std::string_view text);

/// Returns the text after the last control operator, even a quoted one. `prefix` may end inside quotes.
std::string_view last_command_in(std::string_view prefix);

/// Whether `word` is a reserved word that is followed by a command, such as `then`.
bool precedes_command(std::string_view word);

/// Whether a text begins with NAME=.
bool sets_variable(std::string_view text);

/// Returns each path at which a shell with this PATH looks for a program, in its order.
std::vector<std::string> paths_of_program(const std::string& name, std::string_view path);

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

}  // namespace hearsay
