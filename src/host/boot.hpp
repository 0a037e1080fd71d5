#pragma once

#include "base/random.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// The identity and uptime of one boot of a simulated machine. All its programs share them until it loses
/// power.
struct Boot {
  RandomBlock machine_id = {};  ///< The content of /etc/machine-id. It stays the same across boots.
  RandomBlock id = {};
  /// What the monotonic clock would have shown at virtual time 0. It may be negative.
  Nanos up_at_zero = kUpAtZero;

  /// Returns the wall-clock time at which the monotonic clock showed 0, ignoring any clock steps.
  Nanos date() const { return kDateOfBoot + kUpAtZero - up_at_zero; }
};

/// The uptime of a machine when it restarts its program after a power failure.
inline constexpr Nanos kBootDuration = 10 * kNanosInSecond;

}  // namespace hearsay::host
