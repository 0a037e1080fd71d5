// Adapts the shipped description of a known server to the containers that may be running that server.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "discovery/services.hpp"
#include "discovery/shipped.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// A known server that the containers may be running, with the results of probing them for it.
struct ServerCandidate {
  std::string program;
  /// The description of the server that ships with Hearsay, with its changes for container images
  /// (`description_in_image`).
  scenario::Table shipped;
  /// For each node that responds to the request `members` or `write`: the [nodes] table of `shipped`, with
  /// that node's ports and credentials, and without the requests that fail there. Other nodes have no entry.
  std::map<NodeId, scenario::Table> request_tables = {};
  bool is_as_shipped = true;  ///< Whether all nodes respond on the default port, without credentials.
  /// Whether some node failed a test request that a check depends on, so that the check was removed there.
  bool has_refused_checks = false;
  /// The recovery period that the server's configured timeouts need; empty if unknown.
  std::optional<Duration> recovery_period = {};
  std::set<std::string> caveats = {};
};

/// Sends test requests ("probes") of the server `known` to `nodes`, and adapts that server's requests to each
/// node. `tree` is the user's description, and `read` is the scenario parsed from it. `services` has what an
/// earlier fault-free run observed of each container, such as its ports. Throws `CannotRun`.
ServerCandidate probed(runner::Runner& runner, const scenario::Table& tree, const scenario::Scenario& read,
                       const KnownServer& known, const std::vector<NodeId>& nodes, const Services& services);

}  // namespace hearsay::discovery
