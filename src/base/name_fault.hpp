#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace hearsay {

/// The effect of a DNS fault on the name lookups of one machine.
struct NameFault {
  enum class Mode : std::uint8_t {
    slow,  ///< The response is correct, but late.
    missing,
    timeout,
    stale,  ///< The response has the addresses from before the fault.
  };

  std::string id;
  Mode how;
  std::vector<std::string> names;  ///< The affected names, in lower case. Empty means all.
  Duration delay;
  /// Whether the fault, after its end, still affects a name while all machines with that name are down.
  bool lingers;
};

}  // namespace hearsay
