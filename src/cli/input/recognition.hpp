#pragma once

// Recognises a known server in an image, and asks it as its shipped description does.

#include <vector>

#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::cli {

/// Adds those requests that work in a run without faults, and tells the user what is judged. `services` is
/// what such a run has shown of each node.
void add_requests_of_known_server(scenario::Table& tree, const scenario::Scenario& read,
                                  const std::vector<measure::Programs::Service>& services);

}  // namespace hearsay::cli
