#pragma once

// The lines that Maelstrom nodes wrote during a run, with their times. Comparing the transcripts of two runs
// shows whether a seed reproduces.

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
