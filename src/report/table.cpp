#include "report/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

#include "base/shell.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "report/characters.hpp"
#include "report/markdown.hpp"

namespace hearsay::report {
namespace {

constexpr std::size_t kWideEnough = 25;  // Enough for any metric value, or for a wrapped name.

std::string padded(const std::string& cell, std::size_t to, Align align) {
  const std::string space(to - width(cell), ' ');
  return align == Align::left ? cell + space : space + cell;
}

std::size_t bytes_of_character(std::string_view text) {
  const std::optional<Character> character = first_character(text);
  return character ? character->bytes : 1;
}

/// Whether a line may break before `at`: at a space, or at a double-width character, since Chinese and
/// Japanese have no spaces.
bool begins_word(std::string_view text, std::size_t at) {
  const std::string_view rest = text.substr(at);
  return at > 0 && (rest[0] == ' ' || width(rest.substr(0, bytes_of_character(rest))) == 2);
}

/// Whether a new component of a name begins at `at`, as in "gossip.fanout" or "loss-of-power". A component
/// starts with a letter, so numbers are never split.
bool begins_part(std::string_view text, std::size_t at) {
  constexpr std::string_view kBetween = "-_./";
  const bool letter = (text[at] >= 'a' && text[at] <= 'z') || (text[at] >= 'A' && text[at] <= 'Z');
  return at > 0 && letter && kBetween.contains(text[at - 1]);
}

/// Returns the longest prefix of `text` that fits into `space` columns. It ends after a whole word, unless
/// the first word is too long.
std::string_view first_line(std::string_view text, std::size_t space) {
  std::size_t words = 0;
  std::size_t parts = 0;
  std::size_t columns = 0;
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < text.size(); at += bytes) {
    if (begins_word(text, at)) words = at;
    if (begins_part(text, at)) parts = at;
    bytes = bytes_of_character(text.substr(at));
    columns += width(text.substr(at, bytes));
    if (columns > space) return text.substr(0, words > 0 ? words : parts > 0 ? parts : std::max(at, bytes));
  }
  return text;
}

/// Wraps `cell` into lines of at most `space` columns, and repeats the cell's colour on each line.
std::vector<std::string> broken(std::string_view cell, std::size_t space) {
  if (width(cell) <= space) return {std::string(cell)};
  constexpr std::string_view kPlain = "\x1b[0m";
  const std::size_t colour = cell.ends_with(kPlain) ? cell.find('m') + 1 : 0;
  const std::string begin(cell.substr(0, colour));
  std::string_view text = cell.substr(colour, cell.size() - colour - (colour > 0 ? kPlain.size() : 0));
  std::vector<std::string> lines;
  while (!text.empty()) {
    const std::string_view line = first_line(text, space);
    lines.push_back(begin + std::string(line) + std::string(colour > 0 ? kPlain : ""));
    text.remove_prefix(std::min(text.find_first_not_of(' ', line.size()), text.size()));
  }
  return lines;
}

/// Returns the width of the widest word. With `has_parts`, names are also split as `begins_part` defines.
std::size_t widest_word(std::string_view text, bool has_parts = false) {
  std::size_t widest = 0;
  for (std::size_t begin = 0, end = 1; end <= text.size(); ++end)
    if (end == text.size() || begins_word(text, end) || (has_parts && begins_part(text, end))) {
      widest = std::max(widest, width(trimmed(text.substr(begin, end - begin))));
      begin = end;
    }
  return widest;
}

/// Returns the total width of a line whose columns have these `widths`, each capped at its entry in `max`.
std::size_t taken(const std::vector<std::size_t>& widths, const std::vector<std::size_t>& max) {
  std::size_t sum = 0;
  for (std::size_t i = 0; i < widths.size(); ++i)
    if (widths[i] > 0) sum += std::min(widths[i], max[i]) + (sum > 0 ? 2 : 0);
  return sum;
}

}  // namespace

/// Returns the width below which a column must not shrink. Right-aligned columns hold values, which wrap only
/// if they are long, and only between words. In left-aligned columns, a long word may be split.
std::size_t Table::min_width(std::size_t column) const {
  std::size_t min = std::min(widest_word(columns_[column].header, true), kWideEnough);
  for (const auto& row : rows_) {
    const std::size_t word = widest_word(row[column]);
    min = std::max(min, columns_[column].align == Align::left
                            ? std::min(word, kWideEnough)
                            : std::max(word, std::min(width(row[column]), kWideEnough)));
  }
  return min;
}

/// Returns the width of each column when the table is fitted into `space`. A dropped column has the width 0.
std::vector<std::size_t> Table::widths_within(std::size_t space) const {
  std::vector<std::size_t> widths = this->widths();
  const auto rank = [&](std::size_t column) { return widths[column] > 0 ? columns_[column].rank : 0; };
  for (std::size_t column = 0; column < columns_.size(); ++column)
    if (columns_[column].rank > 0 && is_blank_column(column)) widths[column] = 0;
  std::vector<std::size_t> floors;
  std::vector<std::size_t> enough;
  for (std::size_t column = 0; column < columns_.size(); ++column) {
    floors.push_back(std::max<std::size_t>(min_width(column), 1));
    enough.push_back(std::max(floors.back(), kWideEnough));
  }
  while (taken(widths, enough) > space) {
    std::size_t least_needed = 0;
    for (std::size_t column = 1; column < columns_.size(); ++column)
      if (rank(column) > rank(least_needed)) least_needed = column;
    if (rank(least_needed) == 0) break;
    widths[least_needed] = 0;
  }
  while (taken(widths, widths) > space) {
    std::size_t* widest = nullptr;
    for (std::size_t column = 0; column < columns_.size(); ++column)
      if (widths[column] > floors[column] && (widest == nullptr || widths[column] > *widest))
        widest = &widths[column];
    if (widest == nullptr) break;
    --*widest;
  }
  return widths;
}

std::string Table::text(std::string_view indent, std::size_t width) const {
  const std::vector<std::size_t> widths = widths_within(width > indent.size() ? width - indent.size() : 0);
  std::string text;
  const auto headers = columns_ | std::views::transform(&Column::header) | std::ranges::to<std::vector>();
  if (std::ranges::any_of(headers, [](const std::string& header) { return !header.empty(); }))
    text += lines(headers, indent, widths);
  for (const auto& row : rows_) text += lines(row, indent, widths);
  return text;
}

/// Formats one row of the table, in as many lines as its longest cell needs.
std::string Table::lines(const std::vector<std::string>& cells, std::string_view indent,
                         const std::vector<std::size_t>& widths) const {
  std::vector<std::vector<std::string>> parts(cells.size());
  std::size_t count = 1;
  for (std::size_t column = 0; column < cells.size(); ++column) {
    if (widths[column] > 0) parts[column] = broken(cells[column], widths[column]);
    count = std::max(count, parts[column].size());
  }
  std::string text;
  for (std::size_t line = 0; line < count; ++line) {
    text += indent;
    for (std::size_t column = 0; column < cells.size(); ++column)
      if (widths[column] > 0)
        text += padded(line < parts[column].size() ? parts[column][line] : "", widths[column],
                       columns_[column].align) +
                "  ";
    text.erase(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  return text;
}

std::set<std::size_t> Table::columns_within(std::size_t width) const {
  const std::vector<std::size_t> widths = widths_within(width);
  std::set<std::size_t> shown;
  for (std::size_t column = 0; column < widths.size(); ++column)
    if (widths[column] > 0) shown.insert(column);
  return shown;
}

std::string Table::markdown(const std::set<std::size_t>& only) const {
  std::vector<std::string> headers;
  std::vector<Align> aligns;
  std::vector<std::vector<std::string>> rows(rows_.size());
  for (std::size_t column = 0; column < columns_.size(); ++column) {
    if (!only.empty() && !only.contains(column)) continue;
    headers.push_back(columns_[column].header);
    aligns.push_back(columns_[column].align);
    for (std::size_t row = 0; row < rows.size(); ++row) rows[row].push_back(rows_[row][column]);
  }
  std::string text = markdown_line(headers) + markdown_rule(aligns);
  for (const auto& row : rows) text += markdown_line(row);
  return text;
}

bool Table::is_blank_column(std::size_t column) const {
  return std::ranges::all_of(rows_, [column](const auto& row) { return row[column] == "-"; });
}

std::vector<std::size_t> Table::widths() const {
  std::vector<std::size_t> widths;
  for (std::size_t column = 0; column < columns_.size(); ++column) {
    std::size_t widest = width(columns_[column].header);
    for (const auto& row : rows_) widest = std::max(widest, width(row[column]));
    widths.push_back(widest);
  }
  return widths;
}

std::string wrapped(std::string_view text, std::size_t indent, std::size_t width) {
  constexpr std::size_t kMin = 20;
  const std::size_t space = std::max(kMin, width > indent ? width - indent : 0);
  std::string lines;
  std::size_t taken = 0;
  while (!text.empty()) {
    std::size_t end = 1;
    while (end < text.size() && !begins_word(text, end)) ++end;
    std::string_view word = text.substr(0, end);
    text.remove_prefix(end);
    if (taken > 0 && taken + report::width(word) > space) {
      lines += '\n' + std::string(indent, ' ');
      taken = 0;
      if (word[0] == ' ') word.remove_prefix(1);
    }
    lines += word;
    taken += report::width(word);
  }
  return lines;
}

std::string line_of_command(std::string_view lead, std::string_view command, const TextStyle& style) {
  const std::string indent(std::min(lead.find_first_not_of(' '), lead.size()) + 2, ' ');
  std::string lines;
  std::string line(lead);
  bool is_first = true;
  for (std::string_view word : split_before_spaces(command)) {
    if (!std::exchange(is_first, false) && style.is_terminal && width(line) + width(word) + 2 > style.width) {
      lines += std::exchange(line, indent) + " \\\n";
      word.remove_prefix(1);
    }
    line += word;
  }
  return lines + line + '\n';
}

std::string coloured(verdict::Verdict verdict, std::string_view word, const TextStyle& style) {
  if (!style.colour) return std::string(word);
  return fmt::format("\x1b[{}m{}\x1b[0m", word_for(verdict, "32", "31", "33"), word);
}

}  // namespace hearsay::report
