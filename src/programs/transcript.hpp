#pragma once

// What nodes wrote in a run, and when. It serves to compare two runs.

#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::programs {

struct Written {
  Tick at;
  NodeId node;
  std::string line;

  friend bool operator==(const Written&, const Written&) = default;
};

using Transcript = std::vector<Written>;

/// Says whether a second run of the same seed was the same. The text is a part of a sentence.
std::string how_it_repeats(const Transcript& first, const Transcript& second);
inline constexpr std::string_view kRepeats = "repeats exactly under this seed";

}  // namespace hearsay::programs
