#pragma once

// Measured metrics as people read them. JSON, CSV and scenarios keep all digits.

#include <string>

#include "base/time.hpp"

namespace hearsay {

/// Three significant digits, but all digits before the point: "0.125", "14.1", "303", "15154".
std::string rounded_number(double number);

/// The span that `rounded_duration` shows.
Duration rounded_span(Duration span);

/// The same for a span, which is not negative: "120us", "353ms", "2s", "3.11s", "1235s".
std::string rounded_duration(Duration span);

/// The same, but with all digits if the rounded span would reach, leave or cross `bound`.
std::string rounded_beside(Duration bound, Duration span);

}  // namespace hearsay
