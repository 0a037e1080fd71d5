#pragma once

// What nodes wrote in a run, and when. It serves to compare two runs.

#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::harness {

struct TranscriptLine {
  Tick at;
  NodeId node;
  std::string line;

  friend bool operator==(const TranscriptLine&, const TranscriptLine&) = default;
};

using Transcript = std::vector<TranscriptLine>;

}  // namespace hearsay::harness
