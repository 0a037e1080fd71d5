#include "cli/input/vary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/text.hpp"
#include "base/units.hpp"
#include "report/compare/cells.hpp"

namespace hearsay::cli {
namespace {

constexpr std::size_t kMaxRows = 10'000;
constexpr std::string_view kForm =
    "write KEY=VALUE,VALUE,… or KEY=FROM..TO:STEP, such as gossip.fanout=2,3,4 or "
    "'fault.bad wifi.probability=0..70%:10%'";
constexpr std::string_view kRangeForm =
    "write a range as FROM..TO:STEP, such as 0..70%:10%, with one unit, FROM not above TO, and STEP above 0";

/// An exact decimal number with its unit. Its value is `digits` / 10^`places`.
struct Written {
  std::int64_t digits = 0;
  int places = 0;
  std::string_view unit;
};

std::optional<Written> read_number(std::string_view text) {
  constexpr std::size_t kMaxDigits = 12;
  text = trimmed(text);
  Written number;
  bool point = false;
  std::size_t count = 0;
  while (!text.empty()) {
    const char letter = text.front();
    if (letter == '.' && !point && count > 0) {
      point = true;
    } else if (letter >= '0' && letter <= '9') {
      number.digits = number.digits * 10 + (letter - '0');
      number.places += point ? 1 : 0;
      if (++count > kMaxDigits) return {};
    } else {
      break;
    }
    text.remove_prefix(1);
  }
  text = trimmed(text);
  number.unit = text;
  const bool unit_like = text.find_first_of("0123456789.,:=\"[]{} ") == std::string_view::npos;
  return count > 0 && unit_like ? std::optional(number) : std::nullopt;
}

std::int64_t scaled(const Written& number, int places) {
  std::int64_t digits = number.digits;
  for (int i = number.places; i < places; ++i) digits *= 10;
  return digits;
}

std::string in_decimal(std::int64_t digits, int places) {
  std::string text = fmt::format("{:0{}}", digits, places + 1);
  if (places == 0) return text;
  text.insert(text.size() - static_cast<std::size_t>(places), ".");
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text;
}

struct Range {
  Written from;
  Written to;
  std::optional<Written> step;
  bool has_units = false;  ///< Whether the parts are durations that `unify` has converted to microseconds.
};

/// Converts a range of durations to microseconds if its units differ, as in "100ms..2s". A range without a
/// step, such as "0.5ms..2ms", is always converted, since the generated values must be whole microseconds.
void unify(Range& range, std::string_view from, std::string_view to, std::string_view step) {
  if (range.step && range.from.unit == range.to.unit && range.step->unit == range.to.unit) return;
  const std::string_view texts[] = {from, to, step};
  std::vector<Duration> spans;
  for (int i = 0; i < (range.step ? 3 : 2); ++i) {
    const auto span = parse_duration(trimmed(texts[i]));
    if (!span) return;
    spans.push_back(*span);
  }
  range.from = {spans[0], 0, "us"};
  range.to = {spans[1], 0, "us"};
  if (range.step) range.step = {spans[2], 0, "us"};
  range.has_units = true;
}

/// Parses FROM..TO with an optional :STEP. Returns nothing if the text is not a range.
std::optional<Range> read_range(std::string_view text) {
  const std::size_t dots = text.find("..");
  const std::size_t colon = std::min(text.rfind(':'), text.size());
  if (dots == std::string_view::npos || colon < dots) return {};
  const auto from = read_number(text.substr(0, dots));
  const auto to = read_number(text.substr(dots + 2, colon - dots - 2));
  if (!from || !to) return {};
  const std::string_view step_text = colon == text.size() ? "" : text.substr(colon + 1);
  const auto step = read_number(step_text);
  if (!step && colon != text.size()) return {};
  Range range{*from, *to, step};
  unify(range, text.substr(0, dots), text.substr(dots + 2, colon - dots - 2), step_text);
  return range;
}

Written thousandth(const Range& range) {
  const int places = std::max(range.from.places, range.to.places);
  return {scaled(range.to, places) - scaled(range.from, places), places + 3, {}};
}

bool whole(const Range& range) {
  return range.from.places == 0 && range.to.places == 0 && range.from.unit.empty() && range.to.unit.empty();
}

/// Returns the step for a range of integers: 1, or more if there would be more than 1,000 steps.
Written whole_step(const Range& range) {
  constexpr std::int64_t kMaxSteps = 1'000;
  return {(range.to.digits - range.from.digits + kMaxSteps - 1) / kMaxSteps, 0, {}};
}

/// Returns the unit shared by those of FROM, TO and STEP that have one. Returns nothing if their units
/// differ.
std::optional<std::string_view> common_unit(const Range& range, const Written& step) {
  std::string_view unit;
  for (const Written* part : {&range.from, &range.to, &step}) {
    if (part->unit.empty() || part->unit == unit) continue;
    if (!unit.empty()) return {};
    unit = part->unit;
  }
  return unit;
}

std::vector<std::string> values_of(const Range& range, const Written& by, const Location& where) {
  const auto unit = common_unit(range, by);
  const int places = std::max({range.from.places, range.to.places, by.places});
  const std::int64_t to = scaled(range.to, places);
  const std::int64_t step = scaled(by, places);
  const std::int64_t from = scaled(range.from, places);
  if (!unit || step == 0 || from > to) fail(where, std::string(kRangeForm));
  if (static_cast<std::size_t>((to - from) / step) >= kMaxRows)
    fail(where, fmt::format("a range has at most {} values", kMaxRows));
  std::vector<std::string> values;
  for (std::int64_t value = from; value <= to; value += step)
    values.push_back(range.has_units
                         ? format_duration(std::llround(static_cast<double>(value) / std::pow(10, places)))
                         : in_decimal(value, places) + std::string(*unit));
  // Rounding to microseconds can produce duplicates.
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return values;
}

/// Returns the axis for a range without a step: 1,000 steps, or integer steps if the key rejects fractions.
Axis search_axis_of(const std::string& key, const Range& range, const Location& where,
                    const TakesValue& taken) {
  Axis axis{key, values_of(range, thousandth(range), where)};
  if (whole(range) && axis.values.size() > 1 && !taken({key, axis.values[1]}))
    axis.values = values_of(range, whole_step(range), where);
  return axis;
}

/// Returns the length of the first token of `text`: a quoted string, an escaped quote, or else one character.
/// A quote that is never closed is an ordinary character.
std::size_t length_of_first(std::string_view text) {
  if (text.starts_with("\\\"")) return 2;
  const char quote = text.front();
  if (quote != '"' && quote != '\'') return 1;
  for (std::size_t at = 1; at < text.size(); at += quote == '"' && text[at] == '\\' ? 2 : 1)
    if (text[at] == quote) return at + 1;
  return 1;
}

/// Splits at commas that are not in brackets or quotes.
std::vector<std::string> split(std::string_view text) {
  std::vector<std::string> parts(1);
  int depth = 0;
  while (!text.empty()) {
    const std::string_view first = text.substr(0, length_of_first(text));
    text.remove_prefix(first.size());
    if (first == "[" || first == "{") ++depth;
    if (first == "]" || first == "}") --depth;
    if (first == "," && depth == 0)
      parts.emplace_back();
    else
      parts.back() += first;
  }
  for (std::string& part : parts) part = std::string(trimmed(part));
  return parts;
}

}  // namespace

std::vector<std::string> parse_values(const std::string& text, const std::string& what) {
  const Location where{what};
  std::vector<std::string> values = split(text);
  if (values.size() == 1 && text.contains("..") && text.front() != '"') {
    const std::optional<Range> range = read_range(text);
    if (!range || !range->step) fail(where, std::string(kRangeForm));
    return values_of(*range, *range->step, where);
  }
  if (std::ranges::contains(values, "")) fail(where, "a value is missing before or after a comma");
  return values;
}

Axis parse_axis(const std::string& text) {
  const std::string what = "--vary " + shortened(text);
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos) fail({what}, std::string(kForm));
  return {std::string(trimmed(text.substr(0, equals))), parse_values(text.substr(equals + 1), what)};
}

namespace {

/// Whether all values are numbers, but are in neither ascending nor descending order.
bool are_unsorted(const std::vector<std::string>& values) {
  std::vector<double> numbers;
  for (const std::string& value : values) {
    const std::optional<double> number = report::number_of(value);
    if (!number) return false;
    numbers.push_back(*number);
  }
  return !std::ranges::is_sorted(numbers) && !std::ranges::is_sorted(numbers, std::greater());
}

}  // namespace

Axis parse_search_axis(const std::string& text, const TakesValue& taken) {
  const std::string what = "--vary " + shortened(text);
  const std::size_t equals = text.find('=');
  const auto range =
      equals == std::string::npos ? std::nullopt : read_range(std::string_view(text).substr(equals + 1));
  Axis axis = range && !range->step
                  ? search_axis_of(std::string(trimmed(text.substr(0, equals))), *range, {what}, taken)
                  : parse_axis(text);
  if (axis.values.size() < 2)
    fail({what},
         "a search needs at least two values, such as fault.loss.probability=0..70% or gossip.fanout=1..10");
  if (are_unsorted(axis.values))
    fail({what}, "the values must rise or fall: the search looks for the limit between two of them");
  return axis;
}

std::vector<Settings> grid(const std::vector<Axis>& axes) {
  std::vector<Settings> rows(1);
  for (const Axis& axis : axes) {
    for (const Setting& other : rows.front())
      if (other.key == axis.key) throw InputError(fmt::format("{} is varied twice", quote(axis.key)));
    if (rows.size() * axis.values.size() > kMaxRows)
      throw InputError(fmt::format("these values make more than {} rows", kMaxRows));
    std::vector<Settings> longer;
    for (const auto& row : rows) {
      for (const std::string& value : axis.values) {
        longer.push_back(row);
        longer.back().push_back({axis.key, value});
      }
    }
    rows = std::move(longer);
  }
  return rows;
}

}  // namespace hearsay::cli
