#pragma once

// Learns the identity of each node after each start.

#include <map>
#include <string>
#include <string_view>

#include "programs/history/history.hpp"
#include "programs/servers/requests.hpp"

namespace hearsay::programs {

class Identifier {
 public:
  /// All arguments must outlive this object.
  Identifier(Cluster& cluster, Requests& requests, history::History& history)
      : cluster_(cluster), requests_(requests), history_(history) {}

  /// Forgets what an earlier life of the node has answered.
  void started(NodeId node) { nodes_[node] = {}; }

  /// Takes a line of the node's log.
  void hear(NodeId node, std::string_view line);

  /// Asks a node that has not told its identity, unless it was asked only just now.
  void ask(NodeId node);

  /// Returns when `ask` would next ask a node again.
  Tick next() const;

  /// Returns the end of a sentence which says why the identity of a node is not known.
  std::string why_unknown(NodeId node) const;

 private:
  struct Asked {
    Tick again = 0;  // It is kNever while a request is open.
    std::string failure = {};
    scenario::LineWindow window = {};
  };

  void take(NodeId node, std::string_view line);

  Cluster& cluster_;
  Requests& requests_;
  history::History& history_;
  std::map<NodeId, Asked> nodes_;
  std::map<std::string, scenario::Pattern> patterns_;
};

}  // namespace hearsay::programs
