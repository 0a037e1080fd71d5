#pragma once

#include "base/time.hpp"

namespace hearsay {

/// What a fault does to the threads of a program: some of their system calls begin late.
struct Stall {
  double probability;  ///< for each call that moves bytes or connects
  Duration longest;    ///< the delay is this, halved 0 to 11 times

  friend bool operator==(const Stall&, const Stall&) = default;
};

}  // namespace hearsay
