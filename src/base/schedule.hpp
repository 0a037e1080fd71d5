#pragma once

// The times of the client writes and rounds of one run. Another run can follow this schedule, so that the two
// runs differ only in their faults.

#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay {

struct Schedule {
  struct Write {
    Tick at;
    NodeId node;
  };

  std::vector<Write> writes = {};  ///< The writes, in the order of their versions.
  std::vector<Tick> rounds = {};   ///< The start time of each round after the first.
  /// Whether the writes were made exactly at their nominal times, without a random offset. That is the case
  /// if a fault may have been timed to hit a particular write.
  bool is_aimed = false;
};

}  // namespace hearsay
