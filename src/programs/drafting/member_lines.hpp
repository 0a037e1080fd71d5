#pragma once

// Finds patterns for `members` in the logs of a short run, in which one node is killed and starts again.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::programs {

/// Three nodes run. The last one is the victim.
struct LineAroundKill {
  static constexpr NodeId kVictim = 2;
  enum class When : std::uint8_t { before, down, after };

  NodeId node;
  When when;
  std::string text;
};

struct MemberPatterns {
  std::string alive;
  std::string gone;
};

/// With the patterns, each node sees the others before the kill, and both survivors see the victim go.
/// Nothing if no lines show that. `named` gives the node that a word names.
std::optional<MemberPatterns> member_patterns_in(
    const std::vector<LineAroundKill>& lines,
    const std::function<std::optional<NodeId>(std::string_view)>& named);

}  // namespace hearsay::programs
