// Fits the shipped description of a known server to the containers that may run it.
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

/// One known server that the containers may be.
struct ServerCandidate {
  std::string program;
  scenario::Table shipped;
  std::map<NodeId, scenario::Table> request_tables =
      {};                     ///< It has the nodes that can show their members or their data.
  bool is_as_shipped = true;  ///< All nodes answer on the usual port, and without credentials.
  bool has_refused_checks = false;
  std::optional<Duration> recovery_period = {};  ///< Its timeouts need so long a recovery period.
  std::set<std::string> caveats = {};
};

/// Probes these nodes. Throws CannotRun.
ServerCandidate probed(runner::Runner& runner, const scenario::Table& tree, const scenario::Scenario& read,
                       const KnownServer& known, const std::vector<NodeId>& nodes, const Services& services);

}  // namespace hearsay::discovery
