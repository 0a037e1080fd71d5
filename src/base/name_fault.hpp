#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace hearsay {

/// What a fault does to the lookups of a machine.
struct NameFault {
  enum class Mode : std::uint8_t {
    slow,  ///< the answer is right
    missing,
    timeout,
    stale,  ///< the answer is that from before the fault
  };

  std::string id;
  Mode how;
  std::vector<std::string> names;  ///< in small letters; empty: all
  Duration delay;
  bool lingers;  ///< after its end, it still hits a name while all machines of that name are down
};

}  // namespace hearsay
