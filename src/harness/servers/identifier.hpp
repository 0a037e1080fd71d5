#pragma once

// Reads each node's identity, a name such as a public key that the node generates for itself. It uses the
// description's request `identity`: after each start, and again when a running node may have changed its
// identity.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "harness/servers/requests.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class IdentityReader {
 public:
  /// All arguments must outlive this object.
  IdentityReader(Cluster& cluster, Requests& requests, history::History& history)
      : cluster_(cluster), requests_(requests), history_(history) {}

  /// Forgets the responses of the node's previous incarnation.
  void started(NodeId node) { nodes_[node] = {}; }

  /// Scans a line of the node's log for its identity.
  void on_output(NodeId node, std::string_view line);

  /// Queries a node whose identity is unknown, unless a request is open or has only just completed.
  void ask(NodeId node);

  /// Tries to find the owner of `name`, which some node lists as a member, but which is not a known identity.
  /// A running node may have adopted it.
  void look_up(const std::string& name);

  /// Queries every node that is up for its identity again, except nodes whose identity comes from the log.
  void ask_again();
  bool is_asking_again() const;

  /// The cluster time at which `ask` would next retry a request, or kNever.
  Tick next() const;

  /// Returns a clause for an error message that says why the node's identity is unknown.
  std::string why_unknown(NodeId node) const;

 private:
  struct Asked {
    Tick again = 0;  // Earliest time of the next request; kNever while a request is open.
    std::string failure = {};
    scenario::LineWindow window = {};
    // Further names that the pattern of `identity` has matched in the node's log, after its identity was
    // known. One of them may turn out to be a new identity.
    std::set<std::string> logged = {};
  };

  void request(NodeId node);
  std::string find_in(NodeId node, std::string_view line);
  void take_logged(NodeId node, std::string_view line);
  void assign(NodeId node, const std::string& identity);

  Cluster& cluster_;
  Requests& requests_;
  history::History& history_;
  std::map<NodeId, Asked> nodes_;
  std::set<std::string> looked_up_;
  std::map<std::string, scenario::Pattern> patterns_;
};

}  // namespace hearsay::harness
