#include "base/shell.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>

#include "base/text.hpp"

namespace hearsay {
namespace {

constexpr std::string_view kBetweenWords = " \t;&|<>()\n";

bool is_one_of(char letter, std::string_view letters) { return letters.contains(letter); }

bool has_only_blanks(std::string_view text) {
  return text.find_first_not_of(" \t") == std::string_view::npos;
}

ShellWord word_at(std::string_view command, std::size_t at) {
  ShellWord word = {"", at, at, sets_variable(command.substr(at))};
  char open = 0;
  for (; at < command.size() && (open != 0 || !is_one_of(command[at], kBetweenWords)); ++at) {
    const char letter = command[at];
    if (open != '\'' && is_one_of(letter, open == 0 ? "$`\\*?[~{}#!" : "$`\\")) word.is_plain = false;
    const bool escapes = letter == '\\' && at + 1 < command.size() &&
                         (open == 0 || (open == '"' && is_one_of(command[at + 1], "\"\\$`")));
    if (open == 0 && is_one_of(letter, "'\"")) {
      open = letter;
      word.quoted.emplace_back(at + 1, command.size());
    } else if (open != 0 && letter == open) {
      open = 0;
      word.quoted.back().second = at;
    } else {
      word.text += escapes ? command[++at] : letter;
    }
  }
  word.end = at;
  word.is_plain = word.is_plain && open == 0;
  return word;
}

/// Adds the words of `part`, which begins at `offset` in the whole command.
void add_nested_words(std::string_view part, std::size_t offset, std::vector<ShellWord>& all) {
  for (const SimpleCommand& simple : simple_commands_in(part))
    for (const ShellWord& word : simple.words) {
      all.push_back({word.text, offset + word.begin, offset + word.end});
      for (const auto& [begin, end] : word.quoted)
        if (const std::string_view inner = part.substr(begin, end - begin);
            inner.find_first_of(" \t\n;&|()") != std::string_view::npos)
          add_nested_words(inner, offset + begin, all);
    }
}

std::string with_backslashes(std::string_view text, std::string_view special) {
  std::string escaped;
  for (const char letter : text) (escaped += is_one_of(letter, special) ? "\\" : "") += letter;
  return escaped;
}

}  // namespace

std::vector<SimpleCommand> simple_commands_in(std::string_view command) {
  std::vector<SimpleCommand> all;
  std::size_t done = 0;
  for (std::size_t at = 0; (at = command.find_first_not_of(kBetweenWords, at)) < command.size();) {
    // The number before a redirection belongs to that operator.
    if (const std::size_t end = command.find_first_not_of("0123456789", at);
        end < command.size() && is_one_of(command[end], "<>")) {
      at = end;
      continue;
    }
    const std::string_view before = command.substr(done, at - done);
    if (all.empty() || !has_only_blanks(before)) all.push_back({std::string(before), {}});
    at = done = all.back().words.emplace_back(word_at(command, at)).end;
  }
  return all;
}

std::vector<ShellWord> leading_words(std::string_view command) {
  std::vector<SimpleCommand> all = simple_commands_in(command);
  if (all.empty() || !has_only_blanks(all.front().before)) return {};
  std::vector<ShellWord> words = std::move(all.front().words);
  words.erase(words.begin(), std::ranges::find_if_not(words, &ShellWord::sets_variable));
  return words;
}

std::optional<std::vector<std::string>> plain_words(std::string_view command) {
  const std::vector<SimpleCommand> all = simple_commands_in(command);
  if (all.size() != 1 || !has_only_blanks(all[0].before) ||
      !has_only_blanks(command.substr(all[0].words.back().end)))
    return {};
  std::vector<std::string> texts;
  for (const ShellWord& word : all[0].words) {
    if (!word.is_plain) return {};
    texts.push_back(word.text);
  }
  return texts;
}

std::vector<ShellWord> nested_words(std::string_view command) {
  std::vector<ShellWord> words;
  add_nested_words(command, 0, words);
  return words;
}

std::vector<std::string_view> split_before_spaces(std::string_view command) {
  std::vector<std::string_view> pieces;
  for (std::size_t begin = 0, end = 0; begin < command.size(); begin = end) {
    if (command[end] == ' ') ++end;
    while (end < command.size() && command[end] != ' ')
      end = is_one_of(command[end], kBetweenWords) ? end + 1 : word_at(command, end).end;
    pieces.push_back(command.substr(begin, end - begin));
  }
  return pieces;
}

std::expected<std::vector<std::string>, std::string> split_without_shell(std::string_view command) {
  std::vector<std::string> words;
  char mark = 0;
  bool is_in_word = false;
  for (std::size_t at = 0; at < command.size(); ++at) {
    const char letter = command[at];
    if (mark == 0 && is_one_of(letter, ";&|<>"))
      return std::unexpected(fmt::format(
          "this command has '{}' outside of quotes, but no shell reads it; write sh -c \"…\"", letter));
    const bool is_blank = mark == 0 && trimmed(command.substr(at, 1)).empty();
    if (!std::exchange(is_in_word, !is_blank) && !is_blank) words.emplace_back();
    if (is_blank) continue;
    if (letter == '\\' && mark != '\'' && at + 1 < command.size()) {
      const char next = command[++at];
      words.back() += next == 'n' ? '\n' : next == 't' ? '\t' : next;
    } else if (mark == 0 ? letter == '"' || letter == '\'' : letter == mark) {
      mark = mark == 0 ? letter : '\0';
    } else {
      words.back() += letter;
    }
  }
  if (mark != 0) return std::unexpected("this command lacks a closing quote");
  return words;
}

bool has_shell_operator(std::string_view text) {
  return text.find_first_of(kShellOperators) != std::string_view::npos;
}

std::string_view last_command_in(std::string_view prefix) {
  return prefix.substr(prefix.find_last_of(";&|()\n") + 1);
}

bool precedes_command(std::string_view word) {
  constexpr std::array kReserved = {"if", "then", "elif", "else", "while", "until", "do", "!", "{"};
  return std::ranges::contains(kReserved, word);
}

bool sets_variable(std::string_view text) {
  const std::size_t end =
      text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");
  return end > 0 && end < text.size() && text[end] == '=';
}

std::vector<std::string> paths_of_program(const std::string& name, std::string_view path) {
  std::vector<std::string> paths;
  std::istringstream directories((std::string(path)));
  for (std::string directory; !name.contains('/') && std::getline(directories, directory, ':');)
    paths.push_back(std::filesystem::path(directory) / name);
  return paths.empty() ? std::vector{name} : paths;
}

void ShellQuoting::pass(char letter) {
  const char before = std::exchange(last_, letter);
  const Within now = within();
  const auto close_at = [&](char end) {
    if (letter != end) return false;
    open_.pop_back();
    last_ = 0;
    return true;
  };
  if (now == Within::single_quotes) close_at('\'');
  if (now == Within::single_quotes || now == Within::comment || before == '\\') {
    last_ = 0;
  } else if ((now == Within::backquotes && close_at('`')) || opens_expansion(letter, before)) {
    word_ = "$";
  } else if (now == Within::double_quotes) {
    close_at('"');
  } else if (now == Within::arithmetic) {
    if (letter == '(') open_.push_back(Within::arithmetic);
    close_at(')');
  } else if (letter == '"' || (letter == '\'' && now != Within::quoted_braces)) {
    open_.push_back(letter == '"' ? Within::double_quotes : Within::single_quotes);
    word_ = "$";
  } else if (now == Within::braces || now == Within::quoted_braces) {
    close_at('}');
  } else {
    pass_in_command(letter, before);
  }
}

bool ShellQuoting::opens_expansion(char letter, char before) {
  const Within now = within();
  if (letter == '`' || (letter == '(' && before == '$')) {
    open_.push_back(letter == '`' ? Within::backquotes : Within::parentheses);
    begins_command_ = true;
  } else if (letter == '(' && before == '(' && now == Within::parentheses && word_ == "$") {
    open_.push_back(Within::arithmetic);
  } else if (letter == '{' && before == '$') {
    const bool is_quoted = now == Within::double_quotes || now == Within::quoted_braces;
    open_.push_back(is_quoted ? Within::quoted_braces : Within::braces);
  } else {
    return false;
  }
  return true;
}

void ShellQuoting::pass_in_command(char letter, char before) {
  // A command substitution has just begun, so this character starts its first word.
  if (word_ == "$" && is_one_of(before, "(`")) word_.clear();
  if (letter == '#' && word_.empty()) return open_.push_back(Within::comment);
  if (!is_one_of(letter, kBetweenWords)) return word_.push_back(letter);
  end_word();
  begins_command_ |= !is_one_of(letter, " \t<>");
  if (letter == '(') open_.push_back(Within::parentheses);
  if (letter == ')' && within() == Within::parentheses) {
    open_.pop_back();
    word_ = "$";  // The enclosing word may continue after the ")".
  }
}

void ShellQuoting::end_word() {
  const std::string word = std::exchange(word_, {});
  if (word.empty()) return;
  if (begins_command_ && word == "case") open_.push_back(Within::cases);
  if (begins_command_ && word == "esac" && within() == Within::cases) open_.pop_back();
  begins_command_ &= precedes_command(word);
}

std::string ShellQuoting::quoted(const std::string& value) const {
  constexpr std::string_view kInQuotes = "$`\"\\";
  std::string word = shell_word(value);
  if (word == value) return word;
  switch (within()) {
    case Within::single_quotes:
      return value.empty() ? "" : '\'' + word + '\'';
    case Within::double_quotes:
    case Within::arithmetic:
      return with_backslashes(value, kInQuotes);
    case Within::braces:
    case Within::quoted_braces:
      return '"' + with_backslashes(value, kInQuotes) + '"';
    case Within::comment:
      return "";
    default:
      return word;
  }
}

std::string ShellQuoting::as_text(const std::string& value) {
  std::string text = quoted(value);
  // A backslash before the value must not escape its first character.
  if (std::exchange(last_, 0) == '\\' && text != value)
    text.insert(0, within() == Within::double_quotes ? "\\" : "\n");
  word_ += '$';
  // Between backquotes, the shell removes one level of backslashes.
  for (const Within each : open_)
    if (each == Within::backquotes) text = with_backslashes(text, "`\\");
  return text;
}

}  // namespace hearsay
