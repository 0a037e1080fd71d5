#include "scenario/written.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/unicode.hpp"
#include "scenario/decode.hpp"
#include "scenario/secret_references.hpp"

namespace hearsay::scenario {
std::string toml_string(std::string_view text) {
  std::string quoted;
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter;
  }
  return '"' + printable(quoted) + '"';
}

namespace {

std::string written_key(const std::string& key) {
  constexpr std::string_view kBare = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-";
  const bool bare = !key.empty() && key.find_first_not_of(kBare) == std::string::npos;
  return bare ? key : toml_string(key);
}

std::string written(const Node& node, bool keeps_lines);

std::string written(const Member& member, bool keeps_lines) {
  return fmt::format("{} = {}", written_key(member.key), written(member.node, keeps_lines));
}

/// Joins parts on one line, between `opening` and `closing`.
template <typename Parts>
std::string joined(const Parts& parts, std::string_view opening, std::string_view closing, bool keeps_lines) {
  std::string text(opening);
  for (const auto& part : parts) text += (&part == &parts.front() ? "" : ", ") + written(part, keeps_lines);
  return text.append(closing);
}

struct Write {
  bool keeps_lines;

  /// Writes a number or a boolean, for which `describe` already gives valid TOML.
  std::string operator()(auto plain) const { return describe({{}, plain}); }
  std::string operator()(const Text& value) const {
    const std::string& text = value.concealed.empty() ? value.text : value.concealed;
    if (value.is_latin1) return fmt::format("{{ latin1 = {} }}", (*this)(Text{from_latin1(text), {}}));
    const bool is_script = keeps_lines && text.ends_with('\n') && std::ranges::count(text, '\n') > 1 &&
                           !text.contains("'''") && printable(text, "\n\t") == text;
    return is_script ? "'''\n" + text + "'''" : toml_string(text);
  }
  std::string operator()(const Date& value) const { return value.text; }
  std::string operator()(const Array& value) const { return joined(value, "[", "]", keeps_lines); }
  std::string operator()(const Table& value) const { return joined(value.members, "{ ", " }", keeps_lines); }
};

std::string written(const Node& node, bool keeps_lines) { return std::visit(Write{keeps_lines}, node.value); }

std::string lines_of(const Table& table, bool keeps_lines) {
  std::string text;
  for (const Member& member : table.members) text += written(member, keeps_lines) + "\n";
  return text;
}

std::string file_of(const Table& tree, bool keeps_lines) {
  std::string values;
  std::string sections;
  for (const Member& member : tree.members) {
    if (const auto table = member.node.as<Table>()) {
      sections += fmt::format("\n[{}]\n{}", written_key(member.key), lines_of(*table, keeps_lines));
    } else if (member.node.is_array_of<Table>()) {
      for (const Node& each : member.node.array())
        sections += fmt::format("\n[[{}]]\n{}", written_key(member.key), lines_of(each.table(), keeps_lines));
    } else {
      values += written(member, keeps_lines) + "\n";
    }
  }
  return values + sections;
}

}  // namespace

std::string toml_lines(const Table& table) { return lines_of(table, false); }
std::string toml_value(const Node& node) { return written(node, false); }

std::string to_toml(const Table& tree) { return file_of(tree, false); }
std::string to_readable_toml(const Table& tree) {
  std::string text = file_of(tree, true);
  for (const std::string& name : unlisted_references(tree))
    text +=
        fmt::format("\n# This file leaves out a secret. To run it, set the environment variable {}.\n", name);
  return text;
}

}  // namespace hearsay::scenario
