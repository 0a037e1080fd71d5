#pragma once

#include <sys/time.h>
#include <time.h>

#include "host/thread.hpp"

namespace hearsay::host {

/// What the clocks of all programs show at time 0 of the run: the machine has been up for some minutes, and
/// the date is 2026-01-01.
inline constexpr Nanos kUpAtZero = 1'000'000'000'000;
inline constexpr Nanos kDateOfZero = 1'767'225'600'000'000'000 - kUpAtZero;

/// How long a read of the clock takes.
inline constexpr Nanos kToLook = 100;

inline constexpr Nanos kNanosInSecond = 1'000'000'000;

constexpr Nanos nanos(const timespec& time) { return time.tv_sec * kNanosInSecond + time.tv_nsec; }
constexpr Nanos nanos(const timeval& time) { return time.tv_sec * kNanosInSecond + time.tv_usec * 1000; }
constexpr timespec timespec_of(Nanos time) { return {time / kNanosInSecond, time % kNanosInSecond}; }
constexpr timeval timeval_of(Nanos time) { return {time / kNanosInSecond, time % kNanosInSecond / 1000}; }

}  // namespace hearsay::host
