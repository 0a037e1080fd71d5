#pragma once

#include "base/time.hpp"

namespace hearsay {

/// The parameters of a fault that stalls the threads of a program by delaying some of their system calls.
struct Stall {
  double probability;  ///< The probability of a delay for each call that transfers bytes or connects.
  Duration longest;    ///< The maximum delay. Each actual delay is this value, halved 0 to 11 times.

  friend bool operator==(const Stall&, const Stall&) = default;
};

}  // namespace hearsay
