#pragma once

// Recognises a known server in an image, and asks it as its shipped description does.

#include <vector>

#include "describing/services.hpp"
#include "measure/outcome.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"
#include "scenario/tree.hpp"

namespace hearsay::describing {

/// Adds those requests that work in a run without faults, and names the others. `services` is what such a run
/// has shown of each node. If it `is_silent`, the server's `setup` may form the cluster. Returns whether any
/// request was added.
bool add_requests_of_known_server(runner::Runner& runner, Notices& notices, scenario::Table& tree,
                                  const scenario::Scenario& read,
                                  const std::vector<measure::Programs::Service>& services, bool is_silent);

}  // namespace hearsay::describing
