#pragma once

// Types and constants for the clocks that programs see.

#include <sys/time.h>
#include <time.h>

#include <cstdint>
#include <limits>

namespace hearsay::host {

/// A time in nanoseconds since the simulated machine booted, or a duration in nanoseconds.
using Nanos = std::int64_t;
inline constexpr Nanos kForever = std::numeric_limits<Nanos>::max();
inline constexpr Nanos kNanosInMillisecond = 1'000'000;
inline constexpr Nanos kNanosInSecond = 1'000'000'000;

/// At virtual time 0, the monotonic clock of every program shows `kUpAtZero`, and its wall clock shows
/// 2026-01-01. `kDateOfBoot` is the offset between the two.
inline constexpr Nanos kUpAtZero = 1'000 * kNanosInSecond;
inline constexpr Nanos kDateOfBoot = 1'767'225'600 * kNanosInSecond - kUpAtZero;

/// The virtual time that a read of the clock takes, and that a yield or an unsuccessful poll takes.
inline constexpr Nanos kClockReadTime = 100;
inline constexpr Nanos kYieldTime = 1'000;

/// Returns `time + span`. On overflow, it saturates at `kForever`, as Linux does.
constexpr Nanos later(Nanos time, Nanos span) { return span >= kForever - time ? kForever : time + span; }
constexpr Nanos nanos(const timespec& time) {
  return time.tv_sec >= kForever / kNanosInSecond ? kForever : time.tv_sec * kNanosInSecond + time.tv_nsec;
}
constexpr Nanos nanos(const timeval& time) { return nanos(timespec{time.tv_sec, time.tv_usec * 1000}); }
constexpr timespec timespec_of(Nanos time) { return {time / kNanosInSecond, time % kNanosInSecond}; }
constexpr timeval timeval_of(Nanos time) { return {time / kNanosInSecond, time % kNanosInSecond / 1000}; }

constexpr bool is_valid(const timespec& time) {
  return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < kNanosInSecond;
}

/// Whether `clock` measures CPU time. Such clocks are not virtualized.
constexpr bool is_cpu_clock(clockid_t clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || clock < 0;
}

constexpr bool shows_date(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

}  // namespace hearsay::host
