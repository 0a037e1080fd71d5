#pragma once

// How durations, shares and rates are written. Shared by the scenario reader, the grammar of expectations and
// the command line.

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace hearsay {

/// The number that all of `text` is, as std::from_chars reads it. Nothing for any other text.
template <typename Number>
std::optional<Number> parse_number(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

/// "250us", "1.5s", "2m": a decimal number and a unit of us, ms, s, m, h; a whole number of microseconds
/// from 0 to kLongest. Also as people type it: "1.5 sec", "2 Minutes", "1m30s". Nothing for any other text.
std::optional<Duration> parse_duration(std::string_view text);

/// "30%", "30 %", "0.3": from 0 to 1. Nothing for any other text.
std::optional<double> parse_share(std::string_view text);

/// "2/s", "30/m", "5 / hour": a decimal number per unit of time. Returns the rate per second. Nothing
/// for any other text.
std::optional<double> parse_rate(std::string_view text);

/// The exact text, in the largest unit that fits. Minutes and hours are only used for whole numbers: "1.5s",
/// "250us", "90s", "2m", "0s". `span` is not negative.
std::string format_duration(Duration span);

/// "30%", "0.1%": at most six significant digits.
std::string format_share(double share);

/// "29.94%", "0.00005%": at most four significant digits. Only 1 gives 100%.
std::string short_share(double share);

/// "99.93%": to a hundredth of a point, for people. Only 1 gives 100%, and only 0 gives 0%.
std::string rounded_share(double share);

}  // namespace hearsay
