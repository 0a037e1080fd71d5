#pragma once

// Finds a request for `identity`.

#include <optional>

#include "discovery/drafting/observed.hpp"

namespace hearsay::drafting {

struct OwnNames {
  scenario::Ask ask;
  Naming naming;  ///< It knows only the identities.
};

/// An identity is a word that each node gives for itself, and that other nodes use. `plain` knows the names
/// and addresses, which are no identities.
std::optional<OwnNames> own_names_in(const Observed& observed, const Naming& plain);

}  // namespace hearsay::drafting
