#pragma once

// Rounds measured values for human readers. JSON, CSV and scenario files keep all digits.

#include <string>

#include "base/time.hpp"

namespace hearsay {

/// Rounds to three significant digits, but keeps all digits before the point: "0.125", "14.1", "303",
/// "15154".
std::string rounded_number(double number);

/// Returns the rounded value that `rounded_duration` prints.
Duration rounded_span(Duration span);

/// Rounds a non-negative duration as `rounded_number` does: "120us", "353ms", "2s", "3.11s", "1235s".
std::string rounded_duration(Duration span);

/// Like `rounded_duration`, but keeps all digits if rounding would change how `span` compares to `bound`.
std::string rounded_beside(Duration bound, Duration span);

}  // namespace hearsay
