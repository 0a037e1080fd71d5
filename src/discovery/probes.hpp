// Finds out how to query the containers of a known server: on which ports, and with which credentials. It
// does so with test requests, called *probes*.
//
// The server's description in scenarios/servers/images has two lists for this purpose.
//
// Each [[probe]] has a `request` and a default `port`. The request is sent to that port, or to all TCP ports
// of the node if that port is closed. The port on which it succeeds replaces the default one. If it succeeds
// on none, the node gets no request for that port. Optional keys:
//  - `for`: a failure disables only the listed keys of [nodes].
//  - `value`: the name under which to save the text that the request's pattern captures.
//  - `selects`: a label, such as "voters", for the nodes on which the probe succeeds. An invariant can use it
//    in `needs_all`, `needs_any` or `needs_quorum`, to apply only while all, one or most of those nodes are
//    up.
//  - `caveat`, `refusal`: the probe detects a bad setting. If it succeeds, this text becomes a warning or an
//    error, respectively.
//
// Each [[credentials]] entry has a table `find`, with one pattern for each value, such as a password. The
// patterns are matched against the node's configuration. The entry's other keys are added to [nodes].
//
// The description may also have these keys:
//  - `quiet`: the recovery period, as an expression over the probed values.
//  - `premises`: by invariant, the `needs_…` keys that apply in containers. They replace the invariant's
//    `needs_all` from the server's ordinary description in scenarios/servers.
//  - `formed_by`: an invariant that must hold without faults, or else the cluster counts as not formed.
//
// A probe tests only whether a request is possible, not whether the cluster is healthy. So a check whose
// probes succeed is always kept, even if it fails. Hearsay queries a node over that node's loopback
// interface, so only a probe can reveal that the node rejects remote clients.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// What the probes have found out about one node.
struct NodeAccess {
  /// Maps each default port whose probe succeeded to the node's actual port.
  std::map<std::int64_t, std::int64_t> ports = {};
  std::set<std::string> refused = {};  ///< The keys of [nodes] that do not work on this node.
  scenario::Table keys = {};  ///< The keys of [nodes] that this node needs, such as `login` and `values`.
  std::set<std::string> selected_by = {};  ///< The labels (`selects`) of the probes that succeeded.
  bool needs_credentials = false;
  std::set<std::string> caveats = {};
  /// Why the node's configuration cannot be tested; empty if it can.
  std::string refusal = {};
};

/// Probes `nodes` as the description `shipped` specifies, with one short run for each guess of the
/// credentials. Throws `CannotRun`.
std::map<NodeId, NodeAccess> probe(runner::Runner& runner, const scenario::Table& tree,
                                   const scenario::Scenario& read, const scenario::Table& shipped,
                                   const std::vector<NodeId>& nodes, const Services& services);

/// If a password of `node` was found in a mounted file, changes `tree` so that saved scenarios refer to that
/// file instead of containing the password.
void refer_to_mounted_passwords(scenario::Table& tree, const scenario::Scenario& read,
                                const scenario::Table& shipped, NodeId node);

}  // namespace hearsay::discovery
