#pragma once

// What nodes wrote in a run, and when. It serves to compare two runs.

#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::harness {

struct Written {
  Tick at;
  NodeId node;
  std::string line;

  friend bool operator==(const Written&, const Written&) = default;
};

using Transcript = std::vector<Written>;

}  // namespace hearsay::harness
