#pragma once

// Which versions a message between nodes seems to tell. That may explain a failure, but never decides one.

#include <vector>

#include "harness/maelstrom/protocol.hpp"
#include "history/observed_versions.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {

struct MentionedVersions {
  std::vector<VersionIndex> versions = {};  ///< ascending
  bool is_ambiguous = false;                ///< the message has other numbers, too
};

/// Most programs send values under the keys that clients use. If not, any number may be a value that the
/// sender knows. The messages of a counter tell nothing.
MentionedVersions versions_mentioned_by(const Json& body, NodeId sender, const workload::Kind& kind,
                                        const history::ObservedVersions& observed);

}  // namespace hearsay::harness
