// Diagnoses liveness failures from the state of the sockets. A stale link is a link to a peer that a node has
// not repaired: a half-open connection, a request without a response, or a refused connection that was never
// retried.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "metrics/finding.hpp"

namespace hearsay::harness {

struct StaleLink {
  /// In order of decreasing diagnostic value.
  enum class Kind : std::uint8_t {
    unanswered,
    lost_by_listener,
    given_up,  ///< Refused, and the node has sent nothing to any other machine since.
    refused,
    lost_by_caller,
    to_dead_machine,
  };

  Kind kind;
  NodeId node;
  NodeId peer;
  std::string text;  ///< A sentence for the report, without its capital letter and full stop.
};

/// Returns the stale links of all running servers, sorted by kind and then by node.
std::vector<StaleLink> stale_links_in(const Cluster& cluster);

/// Appends the relevant `links` to the text of each finding about a liveness failure, a deadlock or an
/// unresponsive node.
void name_stale_links(const std::vector<StaleLink>& links, std::vector<metrics::Finding>& findings);

}  // namespace hearsay::harness
