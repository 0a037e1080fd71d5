#include "report/markdown.hpp"

#include <fmt/format.h>

#include "base/unicode.hpp"

namespace hearsay::report {

std::string markdown_text(std::string_view text) {
  constexpr std::string_view kSpecial = "\\`*_{}[]<>#|~&$";
  std::string escaped;
  for (const char letter : printable(text, "\t\n\r")) {
    if (kSpecial.contains(letter)) escaped += '\\';
    escaped += letter == '\n' || letter == '\r' ? ' ' : letter;
  }
  return escaped;
}

std::string markdown_code(std::string_view text) { return markdown_block(printable(text) + '\n'); }

std::string markdown_block(std::string_view lines) {
  // The fence must be longer than any run of backticks in the text.
  std::string fence = "```";
  while (lines.contains(fence)) fence += '`';
  return fmt::format("\n{}\n{}{}\n", fence, lines, fence);
}

std::string markdown_line(const std::vector<std::string>& cells) {
  std::string line = "|";
  for (const std::string& cell : cells) line += " " + markdown_text(cell) + " |";
  return line + '\n';
}

std::string markdown_rule(const std::vector<Align>& aligns) {
  std::string line = "|";
  for (const Align align : aligns) line += align == Align::left ? " :--- |" : " ---: |";
  return line + '\n';
}

}  // namespace hearsay::report
