#include "scenario/compose/variables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/shell.hpp"
#include "base/text.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::scenario::compose {
namespace {

constexpr std::size_t kMaxInterpolated = 1 << 20;

std::string_view variable_at(std::string_view text) {
  static const Pattern name(R"(^[A-Za-z_]\w*)");
  return name.is_in(text.substr(0, 1))
             ? text.substr(0, text.find_first_not_of(
                                  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"))
             : "";
}

/// Returns the length of the balanced {…} at the start of `text`, or 0 if it is not closed.
std::size_t length_of_braces(std::string_view text) {
  constexpr int kMaxOpen = 32;
  int open = 0;
  for (std::size_t at = 0; at < text.size() && open <= kMaxOpen; ++at) {
    open += (text[at] == '{' ? 1 : 0) - (text[at] == '}' ? 1 : 0);
    if (open == 0) return at + 1;
  }
  return 0;
}

/// Expands one ${…}. `inside` is the text between the braces.
std::string value_of_braces(std::string_view inside, const Lookup& lookup, const Location& where,
                            std::set<std::string>& unset) {
  const std::string name(variable_at(inside));
  std::string_view rest = inside.substr(name.size());
  std::optional<std::string> value = lookup(name);
  if (!name.empty() && rest.empty()) {
    if (!value) unset.insert(name);
    return value.value_or("");
  }
  if (rest.starts_with(':')) {
    rest.remove_prefix(1);
    if (value == "") value.reset();
  }
  if (name.empty() || rest.find_first_of("-+?") != 0)
    fail(where,
         fmt::format("{} is no variable such as ${{NAME}} or ${{NAME:-default}}; write $$ for a dollar sign",
                     quote(fmt::format("${{{}}}", inside))));
  const auto other = [&] { return interpolated(rest.substr(1), lookup, where, unset); };
  if (rest.front() == '+') return value ? other() : "";
  if (value) return *value;
  if (rest.front() == '?') fail(where, fmt::format("the variable {} needs a value: {}", name, other()));
  return other();
}

/// Removes a quoted value from the start of `text`, and returns it unescaped. The value may span lines.
std::string take_quoted(std::string_view& text, const Location& where) {
  constexpr std::string_view kEscaped = "nrt\\$";
  constexpr std::array<std::string_view, 5> kMeant = {"\n", "\r", "\t", "\\", "$$"};
  const char mark = text.front();
  std::string value;
  for (std::size_t at = 1; at < text.size(); ++at) {
    const char next = at + 1 < text.size() && text[at] == '\\' ? text[at + 1] : '\0';
    if (text[at] == mark) {
      text.remove_prefix(at + 1);
      return value;
    }
    if (const std::size_t escape = kEscaped.find(next); mark == '"' && escape != std::string_view::npos) {
      value += kMeant.at(escape);
      ++at;
    } else if (next == '\\') {
      value += text.substr(at++, 2);
    } else {
      value += text[next == mark ? ++at : at];
    }
  }
  fail(where, "this value lacks its closing quote");
}

}  // namespace

std::string interpolated(std::string_view text, const Lookup& lookup, const Location& where,
                         std::set<std::string>& unset) {
  std::string result;
  for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$')) {
    result += text.substr(0, at);
    text.remove_prefix(at + 1);
    if (text.starts_with('{')) {
      const std::size_t length = length_of_braces(text);
      if (length == 0) fail(where, "a \"${\" lacks its closing brace; write $$ for a dollar sign");
      result += value_of_braces(text.substr(1, length - 2), lookup, where, unset);
      text.remove_prefix(length);
    } else if (const std::string_view name = variable_at(text); !name.empty()) {
      result += value_of_braces(name, lookup, where, unset);
      text.remove_prefix(name.size());
    } else {
      result += '$';
      if (text.starts_with('$')) text.remove_prefix(1);
    }
    if (result.size() > kMaxInterpolated) fail(where, "with its variables, this text has more than 1 MiB");
  }
  return result.append(text);
}

Variables variables_in(std::string_view text, const std::string& file, const Lookup& outer) {
  static const Pattern head(R"(^((?:export[ \t]+)?([\w.\[\]-]+)[ \t]*(?:([=:])[ \t]*|\r?$)))");
  Variables all;
  std::set<std::string> unset;
  const Lookup lookup = [&](const std::string& name) {
    const std::optional<std::string> value = outer(name);
    return value || !all.contains(name) ? value : all.at(name);
  };
  const auto line = [&] { return text.substr(0, text.find('\n')); };
  if (constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF"; text.starts_with(kByteOrderMark))
    text.remove_prefix(kByteOrderMark.size());
  for (Location where = {file, 1, 1}; !text.empty(); ++where.line) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
    if (!line().empty() && !line().starts_with('#')) {
      const std::vector<std::vector<std::string_view>> found = head.groups_in(line());
      if (found.empty()) fail(where, "this line must have the form NAME=value");
      const std::string name(found[0][1]);
      text.remove_prefix(found[0][0].size());
      const char* const begin = text.data();
      if (found[0][2].empty()) {
        if (const std::optional<std::string> value = outer(name)) all[name] = *value;
      } else if (text.starts_with('\'')) {
        all[name] = take_quoted(text, where);
      } else {
        const std::string value = text.starts_with('"')
                                      ? take_quoted(text, where)
                                      : std::string(trimmed(line().substr(0, line().find(" #"))));
        all[name] = interpolated(value, lookup, where, unset);
      }
      where.line += static_cast<unsigned>(std::count(begin, text.data(), '\n'));
    }
    text.remove_prefix(std::min(line().size() + 1, text.size()));
  }
  return all;
}

std::vector<std::string> words_of(std::string_view command, const Location& where) {
  std::expected<std::vector<std::string>, std::string> words = split_without_shell(command);
  if (!words) fail(where, words.error());
  return *std::move(words);
}

}  // namespace hearsay::scenario::compose
