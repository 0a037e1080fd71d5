#pragma once

// Finds a request for `identity`.

#include <optional>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

struct OwnNames {
  scenario::RequestSpec request;
  NodeNaming naming;  ///< It knows only the identities.
};

/// An identity is a word that each node gives for itself, and that other nodes use. `plain` knows the names
/// and addresses, which are no identities.
std::optional<OwnNames> own_names_in(const ServerObservations& observed, const NodeNaming& plain);

}  // namespace hearsay::drafting
