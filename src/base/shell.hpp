#pragma once

// Reads a command as a POSIX shell does, without running or expanding anything.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace hearsay {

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

/// Whether a text begins with NAME=.
bool sets_variable(std::string_view text);

/// Returns each path at which a shell with this PATH looks for a program, in its order.
std::vector<std::string> paths_of_program(const std::string& name, std::string_view path);

}  // namespace hearsay
