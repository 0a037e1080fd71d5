#pragma once

// Finds patterns for `members` in logs that have a line for each peer that joins or fails.

#include <optional>
#include <string>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// The patterns for log lines that report a peer as alive, and as gone. Each captures the peer's name.
struct MemberPatterns {
  std::string alive;
  std::string gone;
};

/// Derives the patterns from the logs of three nodes, of which one, the *victim*, was killed and restarted,
/// and then killed again and restarted within a second. By the patterns, each node must see the others alive
/// before the first kill, and both survivors must see the victim fail. After the second restart, they must
/// not mistake the end of the victim's previous incarnation for a new death. Returns nothing if the logs
/// allow no such patterns.
std::optional<MemberPatterns> member_patterns_in(const std::vector<NodeOutput>& lines,
                                                 const NodeNaming& naming);

}  // namespace hearsay::drafting
