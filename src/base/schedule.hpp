#pragma once

// When the clients of one run wrote. Another run can follow it, so that the two differ only in their faults.

#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay {

struct Schedule {
  struct Write {
    Tick at;
    NodeId node;
  };

  std::vector<Write> writes = {};  ///< These are in the order of their versions.
  std::vector<Tick> rounds = {};   ///< Each round after the first began at one of these times.
  bool is_aimed = false;           ///< A fault may have aimed at a write, so the writes had no jitter.
};

}  // namespace hearsay
