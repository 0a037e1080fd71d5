#pragma once

// Finds a request for `identity`, which returns the id that a node has generated for itself.

#include <optional>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

/// A request for `identity`, and the identities that it returned.
struct IdentityRequest {
  scenario::RequestSpec request;
  NodeNaming naming;  ///< Resolves only the identities, not names or addresses.
};

/// Looks for a request that returns each node's identity: a word that the node reports for itself, and that
/// other nodes also use. `plain` resolves the ordinary names and addresses, which do not count as identities.
std::optional<IdentityRequest> find_identity_request(const ServerObservations& observed,
                                                     const NodeNaming& plain);

}  // namespace hearsay::drafting
