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
  std::string text;   ///< The word with its quotes removed.
  std::size_t begin;  ///< The offset of the word in the command, including its quotes.
  std::size_t end;
  bool sets_variable = false;  ///< Whether the word has the form NAME=VALUE.
  bool is_plain = true;        ///< Whether a shell would pass `text` on without any expansion.
  /// The begin and end offsets in the command of each quoted part, excluding the quotes.
  std::vector<std::pair<std::size_t, std::size_t>> quoted = {};
};

/// The words between two operators of a shell command.
struct SimpleCommand {
  std::string before;  ///< The operators that precede the words, such as "&& " or "> ".
  std::vector<ShellWord> words;
};

/// Splits a command at the shell's operators. Each part has at least one word.
std::vector<SimpleCommand> simple_commands_in(std::string_view command);

/// Returns the first program of a command and its arguments, without leading variable assignments.
std::vector<ShellWord> leading_words(std::string_view command);

/// Returns the words of a command, or nothing if it uses any shell syntax other than quotes.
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

/// Whether `text` begins with NAME=.
bool sets_variable(std::string_view text);

/// Returns the paths at which a shell looks for the program `name`, in order. `path` is the value of `PATH`.
std::vector<std::string> paths_of_program(const std::string& name, std::string_view path);

/// Tracks the POSIX quoting context of a one-line command while it is assembled, so that a value can be
/// inserted at any position without being interpreted by the shell.
class ShellQuoting {
 public:
  /// Updates the context for the next character of the command.
  void pass(char letter);

  /// Returns `value`, quoted for the current context so that the shell reads it literally.
  std::string as_text(const std::string& value);

 private:
  enum class Within {
    command,
    parentheses,
    backquotes,
    cases,  ///< Between `case` and `esac`, where ")" ends a pattern.
    single_quotes,
    double_quotes,
    braces,  ///< Inside ${…}.
    quoted_braces,
    arithmetic,
    comment
  };

  Within within() const { return open_.empty() ? Within::command : open_.back(); }
  void pass_in_command(char letter, char before);
  bool opens_expansion(char letter, char before);
  void end_word();
  std::string quoted(const std::string& value) const;

  std::vector<Within> open_;  // The stack of open contexts, innermost last.
  char last_ = 0;  // The previous character. 0 if it cannot affect the next one, such as after an escape.
  std::string word_;
  bool begins_command_ = true;
};

}  // namespace hearsay
