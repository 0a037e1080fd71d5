#include "scenario/quoting.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.hpp"

namespace hearsay::scenario {
namespace {

bool is_one_of(char letter, std::string_view all) { return all.contains(letter); }

std::string with_backslashes(std::string_view text, std::string_view special) {
  std::string escaped;
  for (const char letter : text) (escaped += is_one_of(letter, special) ? "\\" : "") += letter;
  return escaped;
}

}  // namespace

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
  if (word_ == "$" && is_one_of(before, "(`")) word_.clear();  // the first word of an inner command
  if (letter == '#' && word_.empty()) return open_.push_back(Within::comment);
  if (!is_one_of(letter, " \t\n;&|<>()")) return word_.push_back(letter);
  end_word();
  begins_command_ |= !is_one_of(letter, " \t<>");
  if (letter == '(') open_.push_back(Within::parentheses);
  if (letter == ')' && within() == Within::parentheses) {
    open_.pop_back();
    word_ = "$";  // a word may go on
  }
}

void ShellQuoting::end_word() {
  const std::string word = std::exchange(word_, {});
  if (word.empty()) return;
  if (begins_command_ && word == "case") open_.push_back(Within::cases);
  if (begins_command_ && word == "esac" && within() == Within::cases) open_.pop_back();
  const std::initializer_list<std::string_view> leading = {"if",    "then", "elif", "else", "while",
                                                           "until", "do",   "!",    "{"};
  begins_command_ &= std::ranges::contains(leading, word);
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
  // Between backquotes, the shell takes away one level of backslashes.
  for (const Within each : open_)
    if (each == Within::backquotes) text = with_backslashes(text, "`\\");
  return text;
}

}  // namespace hearsay::scenario
