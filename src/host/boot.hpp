#pragma once

#include "base/random.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// What the programs of a machine share until it loses power.
struct Boot {
  RandomBlock machine_id = {};  ///< The next boot has it, too.
  RandomBlock id = {};
  Nanos up_at_zero = kUpAtZero;  ///< What the monotonic clock would have shown at time 0. It may be negative.

  /// The date at which the monotonic clock showed 0, unless the wall clock was stepped.
  Nanos date() const { return kDateOfBoot + kUpAtZero - up_at_zero; }
};

/// The machine has been up for so long when it starts its program after a loss of power.
inline constexpr Nanos kToBoot = 10 * kNanosInSecond;

}  // namespace hearsay::host
