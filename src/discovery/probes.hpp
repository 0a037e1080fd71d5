// Finds out how the containers of a known server can be asked: on which ports, and with which password.
//
// A description in scenarios/servers/images has two lists for that:
//
// [[probe]]        `request` must succeed on the port that stands for the usual `port`. Else the node gets no
//                  request to that port, or with `for`, none of those keys. `value` names what its pattern
//                  finds. `selects` names the nodes on which it succeeds, for `needs_all` and its like.
//                  A probe with `caveat` or `refusal` looks for a bad setting. If it succeeds, that sentence
//                  becomes a warning or an error.
// [[credentials]]  `find` has a pattern for each value, such as a password. The other keys belong to [nodes].
//
// It may also have these keys:
//
// quiet            A recovery period that follows the values.
// premises         For an invariant of the usual description, what takes the place of its `needs_all`.
// formed_by        The cluster has not formed unless this invariant holds without faults.
//
// A probe says nothing about the state of the cluster. So a check whose probes succeed is always kept.
// Hearsay asks a node over its own loopback interface, so only a probe shows that it refuses other clients.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// How one node can be asked.
struct NodeAccess {
  std::map<std::int64_t, std::int64_t> ports =
      {};                                  ///< It has the node's own port for each usual one that answers.
  std::set<std::string> refused = {};      ///< These keys of [nodes] do not work on it.
  scenario::Table keys = {};               ///< It needs these keys of [nodes], such as "login" and "values".
  std::set<std::string> selected_by = {};  ///< See `selects`.
  bool needs_credentials = false;
  std::set<std::string> caveats = {};
  std::string refusal = {};
};

/// Probes these nodes, in one short run for each guess of the credentials. Throws CannotRun.
std::map<NodeId, NodeAccess> probe(runner::Runner& runner, const scenario::Table& tree,
                                   const scenario::Scenario& read, const scenario::Table& shipped,
                                   const std::vector<NodeId>& nodes, const Services& services);

/// If a password of this node comes from a mounted file, saved scenarios get a reference to that file
/// instead.
void refer_to_mounted_passwords(scenario::Table& tree, const scenario::Scenario& read,
                                const scenario::Table& shipped, NodeId node);

}  // namespace hearsay::discovery
