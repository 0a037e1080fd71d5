#pragma once

// Parses and formats durations, shares (fractions from 0 to 1) and rates. The scenario reader, the
// expectation parser and the command line all use this syntax.

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace hearsay {

/// Parses all of `text` with `std::from_chars`. Returns nothing on an error or if characters remain.
template <typename Number>
std::optional<Number> parse_number(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

/// Parses a decimal number with the unit us, ms, s, m or h, such as "250us" or "1.5s". Also accepts forms
/// such as "1.5 sec", "2 Minutes" and "1m30s". Returns nothing unless the result is a whole number of
/// microseconds from 0 to `kLongest`.
std::optional<Duration> parse_duration(std::string_view text);

/// Parses a fraction from 0 to 1, such as "30%", "30 %" or "0.3". Returns nothing for any other text.
std::optional<double> parse_share(std::string_view text);

/// Parses a rate such as "2/s", "30/m" or "5 / hour", and returns it per second. Returns nothing for any
/// other text.
std::optional<double> parse_rate(std::string_view text);

/// Formats a non-negative duration exactly, in the largest unit that fits: "1.5s", "250us", "90s", "2m",
/// "0s". Minutes and hours are used only for whole numbers.
std::string format_duration(Duration span);

/// Formats a percentage with at most six significant digits: "30%", "0.1%".
std::string format_share(double share);

/// Formats a percentage with at most four significant digits: "29.94%", "0.00005%". Only exactly 1 gives
/// "100%".
std::string short_share(double share);

/// Formats a percentage with at most two decimals: "99.93%". Only exactly 1 gives "100%", and only exactly 0
/// gives "0%".
std::string rounded_share(double share);

}  // namespace hearsay
