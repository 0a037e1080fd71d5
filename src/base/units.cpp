#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/unicode.hpp"

namespace hearsay {
namespace {

struct TimeUnit {
  std::string_view name;
  Duration length;
  std::string_view words;  ///< All accepted spellings, each surrounded by spaces.
};

constexpr std::array<TimeUnit, 5> kTimeUnits = {
    {{"h", kHour, " h hr hrs hour hours "},
     {"m", kMinute, " m min mins minute minutes "},
     {"s", kSecond, " s sec secs second seconds "},
     {"ms", kMillisecond, " ms msec msecs millis millisecond milliseconds "},
     {"us", kMicrosecond, " us \u00B5s \u03BCs usec microsecond microseconds "}}};

/// Returns the length of the time unit that `word` names, ignoring case.
std::optional<Duration> unit_named(std::string_view word) {
  const std::string wanted = ' ' + lower_case(word) + ' ';
  for (const TimeUnit& unit : kTimeUnits)
    if (!word.contains(' ') && unit.words.contains(wanted)) return unit.length;
  return {};
}

constexpr std::string_view kDigits = "0123456789";

/// The digits of an unsigned decimal number before and after its point, without trailing zeros: "12" and "5"
/// for "12.50".
struct Decimal {
  std::string_view whole;
  std::string_view fraction;
};

std::optional<Decimal> parse_decimal(std::string_view text) {
  const std::size_t point = text.find('.');
  Decimal decimal{text.substr(0, point), {}};
  if (point != std::string_view::npos) {
    decimal.fraction = text.substr(point + 1);
    if (decimal.fraction.empty()) return {};
  }
  const bool digits = decimal.whole.find_first_not_of(kDigits) == std::string_view::npos &&
                      decimal.fraction.find_first_not_of(kDigits) == std::string_view::npos;
  if (text.empty() || !digits) return {};
  if (decimal.whole.empty()) decimal.whole = "0";
  decimal.fraction = decimal.fraction.substr(0, decimal.fraction.find_last_not_of('0') + 1);
  return decimal;
}

/// Returns `unit` times 0.`fraction`, or nothing if that is not a whole number of microseconds.
std::optional<Duration> fraction_of(Duration unit, std::string_view fraction) {
  constexpr std::size_t kMaxDigits = 15;  // More digits cannot be exact, and would overflow.
  if (fraction.empty()) return 0;
  if (fraction.size() > kMaxDigits) return {};
  Duration divisor = 1;
  for (std::size_t digit = 0; digit < fraction.size(); ++digit) {
    if (unit % 10 == 0) {
      unit /= 10;
    } else {
      divisor *= 10;
    }
  }
  const std::optional<Duration> numerator = parse_number<Duration>(fraction);
  const bool exact = numerator && *numerator * unit % divisor == 0;
  return exact ? std::optional(*numerator * unit / divisor) : std::nullopt;
}

/// Formats `value` with at most `places` decimals, and without trailing zeros.
std::string decimal_text(double value, int places) {
  std::string text = fmt::format("{:.{}f}", value, places);
  if (places > 0) text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text;
}

std::string percent_text(double share, int significant_digits) {
  const double percent = share * 100;
  const int magnitude = percent > 0 ? static_cast<int>(std::floor(std::log10(percent))) : 0;
  return decimal_text(percent, std::max(0, significant_digits - 1 - magnitude)) + "%";
}

/// Returns `span / unit` as an exact decimal, such as "1.5" for 1500 / 1000.
std::string quotient_text(Duration span, Duration unit) {
  std::string text = fmt::to_string(span / unit);
  Duration rest = span % unit;
  if (rest != 0) text += '.';
  for (; rest != 0; rest = rest * 10 % unit) text += static_cast<char>('0' + rest * 10 / unit);
  return text;
}

/// Removes the leading number and any whitespace after it from `text`, and returns the number.
std::string_view take_number(std::string_view& text) {
  const std::string_view number = text.substr(0, text.find_first_not_of("0123456789."));
  text = after_space(text.substr(number.size()));
  return number;
}

/// Returns the decimal `digits` times `unit`. Returns nothing if the result is not a whole number of
/// microseconds, or if its integer part exceeds `kLongest`.
std::optional<Duration> span_of_units(std::string_view digits, Duration unit) {
  const std::optional<Decimal> number = parse_decimal(digits);
  if (!number) return {};
  const std::optional<Duration> whole = parse_number<Duration>(number->whole);
  const std::optional<Duration> rest = fraction_of(unit, number->fraction);
  if (!whole || !rest || *whole > kLongest / unit) return {};
  return *whole * unit + *rest;
}

}  // namespace

std::optional<Duration> parse_duration(std::string_view text) {
  Duration span = 0;
  Duration last_unit = kNever;
  do {
    const std::string_view digits = take_number(text);
    const std::string_view word = text.substr(0, text.find_first_of("0123456789 "));
    const std::optional<Duration> unit = unit_named(word);
    const std::optional<Duration> part =
        unit && *unit < last_unit ? span_of_units(digits, *unit) : std::nullopt;
    if (!part) return {};
    span += *part;
    last_unit = *unit;
    text = after_space(text.substr(word.size()));
  } while (!text.empty());
  return span <= kLongest ? std::optional(span) : std::nullopt;
}

std::optional<double> parse_share(std::string_view text) {
  const std::string_view digits = take_number(text);
  if (!parse_decimal(digits) || (!text.empty() && text != "%")) return {};
  // Appending an exponent, instead of dividing by 100, makes "0.1%" exactly the same double as "0.001".
  const std::optional<double> share = parse_number<double>(std::string(digits) + (text.empty() ? "" : "e-2"));
  return share && *share <= 1 ? share : std::nullopt;
}

std::optional<double> parse_rate(std::string_view text) {
  const std::string_view digits = take_number(text);
  if (!parse_decimal(digits) || !text.starts_with('/')) return {};
  const std::optional<Duration> unit = unit_named(after_space(text.substr(1)));
  const std::optional<double> number = parse_number<double>(std::string(digits));
  if (!unit || !number) return {};
  return *number / (static_cast<double>(*unit) / kSecond);
}

std::string format_duration(Duration span) {
  for (const TimeUnit& unit : kTimeUnits) {
    const bool whole_only = unit.length >= kMinute;
    if (span >= unit.length && (!whole_only || span % unit.length == 0)) {
      return quotient_text(span, unit.length) + std::string(unit.name);
    }
  }
  return "0s";
}

std::string format_share(double share) { return percent_text(share, 6); }

std::string short_share(double share) { return percent_text(share < 1 ? std::min(share, 0.9999) : share, 4); }

std::string rounded_share(double share) {
  constexpr double kSteps = 10'000;
  const double rounded = std::round(share * kSteps);
  if (rounded == kSteps && share < 1) return "99.99%";
  if (rounded == 0 && share > 0) return "0.01%";
  return format_share(rounded / kSteps);
}

}  // namespace hearsay
