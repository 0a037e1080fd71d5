#pragma once

// Guesses which versions a message between nodes carries. The guess may help to explain a failure, but never
// decides one.

#include <vector>

#include "harness/maelstrom/protocol.hpp"
#include "history/observed_versions.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {

struct MentionedVersions {
  std::vector<VersionIndex> versions = {};  ///< In ascending order.
  bool is_ambiguous = false;                ///< Whether the message also has numbers that are not versions.
};

/// Returns the versions that the message `body` seems to carry. Most programs send values under the same JSON
/// keys as clients do, so those keys are tried first. Otherwise any number counts that equals a value which
/// `sender` may know. For a counter workload, the result is always empty.
MentionedVersions versions_mentioned_by(const Json& body, NodeId sender, const workload::Kind& kind,
                                        const history::ObservedVersions& observed);

}  // namespace hearsay::harness
