#pragma once

// Stops a computation of a library that would never end.

#include <ctime>
#include <functional>
#include <optional>

#include "base/time.hpp"

namespace hearsay::scenario {

/// While it lives, another thread watches the processor time of this one. It costs no system call.
class TimeLimit {
 public:
  /// The other thread calls `stop` once if this one computes for much longer than `most`.
  TimeLimit(Duration most, std::function<void()> stop);
  ~TimeLimit() { end(); }
  TimeLimit(const TimeLimit&) = delete;
  TimeLimit& operator=(const TimeLimit&) = delete;

  /// Ends the watch, and returns whether `stop` was called.
  bool end();

 private:
  class Watchman;

  Duration most_;
  std::function<void()> stop_;
  clockid_t clock_ = {};
  std::optional<Duration> first_seen_;  // The clock showed this when the other thread first looked.
  bool has_stopped_ = false;
};

}  // namespace hearsay::scenario
