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
  /// The server's description, from `description_in_image`.
  scenario::Table shipped;
  /// The adapted [nodes] table of each node that supports `members` or `write`. Other nodes have no entry.
  std::map<NodeId, scenario::Table> request_tables = {};
  bool is_as_shipped = true;  ///< Whether all nodes respond on the default port, without credentials.
  /// Whether a probe has disabled a request on some node.
  bool has_refused_checks = false;
  /// The recovery period that the server's configured timeouts need; empty if unknown.
  std::optional<Duration> recovery_period = {};
  std::set<std::string> caveats = {};
};

/// Probes `nodes` for the server `known`, and adapts its requests to each of them. `read` is the scenario
/// parsed from `tree`, and `services` comes from the first run. Throws `CannotRun`.
ServerCandidate probed(runner::Runner& runner, const scenario::Table& tree, const scenario::Scenario& read,
                       const KnownServer& known, const std::vector<NodeId>& nodes, const Services& services);

}  // namespace hearsay::discovery
