#pragma once

// Learns the identity of each node after each start, and when a running node takes a new one.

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

  /// Forgets what an earlier life of the node has answered.
  void started(NodeId node) { nodes_[node] = {}; }

  /// Takes a line of the node's log.
  void on_output(NodeId node, std::string_view line);

  /// Asks a node that has not told its identity, unless it was asked only just now.
  void ask(NodeId node);

  /// Some node lists a member by this name, which no node is known to have. A running node may have taken it.
  void look_up(const std::string& name);

  /// Asks each node that is up for its identity again, unless its log tells that.
  void ask_again();
  bool is_asking_again() const;

  /// Returns when `ask` would next ask a node again.
  Tick next() const;

  /// Returns the end of a sentence which says why the identity of a node is not known.
  std::string why_unknown(NodeId node) const;

 private:
  struct Asked {
    Tick again = 0;  // It is kNever while a request is open.
    std::string failure = {};
    scenario::LineWindow window = {};
    std::set<std::string> logged = {};  // The pattern has also found these in the log, after the identity.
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
