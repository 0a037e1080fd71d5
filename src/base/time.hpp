#pragma once

// All times and durations are integer microseconds, so there is no rounding and only one unit.

#include <cstdint>
#include <limits>

namespace hearsay {

/// An instant, in microseconds since time 0 of the run, which is when all nodes are ready.
using Tick = std::int64_t;

/// A span of time in microseconds.
using Duration = std::int64_t;

/// Later than any real instant. It also stands for an infinite duration.
inline constexpr Tick kNever = std::numeric_limits<Tick>::max();
inline constexpr Tick kBeforeAllTime = std::numeric_limits<Tick>::min();  ///< Earlier than any real instant.

inline constexpr Duration kMicrosecond = 1;
inline constexpr Duration kMillisecond = 1'000;
inline constexpr Duration kSecond = 1'000'000;
inline constexpr Duration kMinute = 60 * kSecond;
inline constexpr Duration kHour = 60 * kMinute;

/// The longest duration that a scenario may specify, so that sums of times cannot overflow.
inline constexpr Duration kLongest = 1'000 * kHour;

/// Converts a duration to milliseconds, for reports and JSON.
constexpr double milliseconds(Duration span) { return static_cast<double>(span) / kMillisecond; }

}  // namespace hearsay
