// What the sockets show of links that a node has not mended: a connection that its peer has lost, a request
// that gets no answer, or a refusal after which it has not dialled again.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "metrics/finding.hpp"

namespace hearsay::harness {

struct StaleLink {
  /// The earlier ones say more.
  enum class Kind : std::uint8_t {
    unanswered,
    lost_by_listener,
    given_up,  ///< Since its refusal, the node has sent nothing to any other machine.
    refused,
    lost_by_caller,
    to_dead_machine,
  };

  Kind kind;
  NodeId node;
  NodeId peer;
  std::string text;  ///< a sentence without its capital and its full stop
};

/// Returns those of the running servers, by kind and then by node.
std::vector<StaleLink> stale_links_in(const Cluster& cluster);

/// Adds to each finding that time has not mended the stale links of its nodes.
void name_stale_links(const std::vector<StaleLink>& links, std::vector<metrics::Finding>& findings);

}  // namespace hearsay::harness
