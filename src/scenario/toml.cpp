#include "scenario/toml.hpp"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <algorithm>
#include <chrono>
#include <sstream>
#include <utility>

#include "base/text.hpp"
#include "scenario/scan.hpp"

namespace hearsay::scenario {
namespace {

/// Converts the tree of toml++, which loses its locations when it is copied, to a `Table`. The recursion is
/// safe, because `scan` has limited the depth.
class Converter {
 public:
  Converter(const std::string& file, LongTexts long_texts)
      : file_(file), long_texts_(std::move(long_texts)) {}

  Table convert(const toml::table& from) const {
    Table table;
    table.members.reserve(from.size());
    for (const auto& [key, node] : from) {  // toml++ iterates in key order, as `Table` requires.
      table.members.push_back({std::string(key.str()), place(key.source()), convert(node)});
    }
    return table;
  }

 private:
  Node convert(const toml::node& from) const {
    const Location where = place(from.source());
    if (const auto* whole = from.as_integer()) return {where, whole->get()};
    if (const auto* real = from.as_floating_point()) return {where, real->get()};
    if (const auto* truth = from.as_boolean()) return {where, truth->get()};
    if (const auto* text = from.as_string()) return {where, Text{text->get(), first(from.source())}};
    if (const auto* array = from.as_array()) return {where, convert(*array)};
    if (const auto* table = from.as_table()) return {where, convert(*table)};
    if (const auto* day = from.as_date())
      return {where, Date{text_of(day->get()), seconds_of(toml::date_time(day->get(), {}))}};
    if (const auto* both = from.as_date_time())
      return {where, Date{text_of(both->get()), seconds_of(both->get())}};
    return {where, Date{text_of(from.as_time()->get())}};
  }

  static std::string text_of(const auto& value) {
    std::ostringstream text;
    text << value;
    return text.str();
  }

  static std::int64_t seconds_of(const toml::date_time& at) {
    const std::chrono::sys_days day = std::chrono::year(at.date.year) / at.date.month / at.date.day;
    const std::int64_t minutes = (day.time_since_epoch().count() * 24 + at.time.hour) * 60 + at.time.minute -
                                 (at.offset ? at.offset->minutes : 0);
    return minutes * 60 + at.time.second;
  }

  Array convert(const toml::array& from) const {
    Array array;
    array.reserve(from.size());
    for (const toml::node& node : from) array.push_back(convert(node));
    return array;
  }

  Location place(const toml::source_region& source) const {
    return {file_, source.begin.line, source.begin.column};
  }

  Location first(const toml::source_region& quotes) const {
    const Position opening{quotes.begin.line, quotes.begin.column};
    const auto found = long_texts_.find(opening);
    if (found != long_texts_.end()) return {file_, found->second.line, found->second.column};
    return {file_, opening.line, opening.column + 1};
  }

  const std::string& file_;
  LongTexts long_texts_;
};

/// Rewords an error of toml++: "Error while parsing string: encountered …" becomes "not valid TOML (string):
/// encountered …".
std::string explain(std::string_view description) {
  constexpr std::string_view kPrefix = "Error while parsing ";
  const std::size_t colon = description.find(": ");
  if (description.substr(0, kPrefix.size()) != kPrefix || colon == std::string_view::npos) {
    return fmt::format("not valid TOML: {}", description);
  }
  const std::string_view what = description.substr(kPrefix.size(), colon - kPrefix.size());
  return fmt::format("not valid TOML ({}): {}", what, description.substr(colon + 2));
}

/// Returns line `number` of `text`, counted from 1, trimmed and without its comment.
std::string_view line_of(std::string_view text, std::size_t number) {
  for (; number > 1; --number) text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  return trimmed(text.substr(0, text.find_first_of("#\n")));
}

/// Returns a suggestion for a line with a common syntax error, or an empty string for other errors.
std::string advice_for(std::string_view line) {
  if (line == "[fault]" || line == "[expect]") return fmt::format("; write [{}] each time", line);
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return "";
  const std::string_view value = trimmed(line.substr(equals + 1));
  const bool is_bare_text = value.find_first_of("\"'[]{},") == std::string_view::npos &&
                            value.find_first_not_of("0123456789+-_") != std::string_view::npos;
  if (!is_bare_text || line.contains('{')) return "";
  try {
    static_cast<void>(toml::parse(fmt::format("value = {}", value)));
    return "";  // The value is valid, so the error is in the key.
  } catch (const toml::parse_error&) {
    return "; texts and units need quotes: " + quote(value);
  }
}

void place_all(Node& node, const Location& where) {
  node.where = where;
  if (auto* text = std::get_if<Text>(&node.value)) text->first = where;
  if (auto* array = std::get_if<Array>(&node.value)) {
    for (Node& element : *array) place_all(element, where);
  }
  if (auto* table = std::get_if<Table>(&node.value)) {
    for (Member& member : table->members) {
      member.where = where;
      place_all(member.node, where);
    }
  }
}

/// Parses `text` as exactly one TOML value, or returns nothing.
std::optional<Node> single_value(const std::string& text) {
  try {
    Table table = parse_toml("value = " + text, "");
    if (table.members.size() != 1) return {};
    return std::move(table.members.front().node);
  } catch (const InputError&) {
    return {};
  }
}

}  // namespace

Table parse_toml(std::string_view text, const std::string& file) {
  ScanResult scanned = scan(text, file);
  try {
    return Converter(file, std::move(scanned.long_texts)).convert(toml::parse(scanned.text));
  } catch (const toml::parse_error& error) {
    const toml::source_position at = error.source().begin;
    fail({file, at.line, at.column},
         explain(error.description()) + advice_for(line_of(scanned.text, at.line)));
  }
}

std::optional<Node> parse_value(std::string_view text, const Location& where) {
  std::optional<Node> node = single_value(std::string(text));
  const bool fits_quotes = !text.contains("'''");
  if (!node && fits_quotes) node = single_value(fmt::format("'''\n{}'''", text));
  if (node) place_all(*node, where);
  return node;
}

}  // namespace hearsay::scenario
