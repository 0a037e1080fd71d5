#pragma once

// Time as programs count it.

#include <sys/time.h>
#include <time.h>

#include <cstdint>
#include <limits>

namespace hearsay::host {

/// Nanoseconds since the virtual machine booted, or a span of nanoseconds.
using Nanos = std::int64_t;
inline constexpr Nanos kForever = std::numeric_limits<Nanos>::max();
inline constexpr Nanos kNanosInMillisecond = 1'000'000;
inline constexpr Nanos kNanosInSecond = 1'000'000'000;

/// What the clocks of all programs show at time 0: the machine has been up for some minutes, and the date is
/// 2026-01-01.
inline constexpr Nanos kUpAtZero = 1'000 * kNanosInSecond;
inline constexpr Nanos kDateOfBoot = 1'767'225'600 * kNanosInSecond - kUpAtZero;

/// How long a read of the clock takes, and a call that only gives way to other threads.
inline constexpr Nanos kToReadClock = 100;
inline constexpr Nanos kToYield = 1'000;

/// A time that does not fit is kForever, as in Linux.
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

/// Clocks of processor time stay real.
constexpr bool counts_computing(clockid_t clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || clock < 0;
}

constexpr bool shows_date(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

}  // namespace hearsay::host
