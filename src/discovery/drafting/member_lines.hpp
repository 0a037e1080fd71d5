#pragma once

// Finds patterns for `members` in logs that tell of each node that comes and goes.

#include <optional>
#include <string>
#include <vector>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

struct MemberPatterns {
  std::string alive;
  std::string gone;
};

/// With the patterns, each node sees the others before the kill, and both survivors see the victim go. They
/// do not take the end of its earlier incarnation for a death. Returns nothing if no lines show that.
std::optional<MemberPatterns> member_patterns_in(const std::vector<NodeOutput>& lines,
                                                 const NodeNaming& naming);

}  // namespace hearsay::drafting
