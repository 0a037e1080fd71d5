#pragma once

// The interface through which operations reach the nodes, and through which Hearsay learns their state. Each
// transport (servers, or Maelstrom programs) has an implementation.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "history/history_event.hpp"

namespace hearsay::workload {

/// A client observes all events of the history, so it knows when nodes start and go down. It also adds
/// events: that a node is ready, the operations, and what the nodes showed. All times are on the clock of the
/// run.
class Client : public history::Observer {
 public:
  /// Returns the time from which the cluster counts as formed if nothing changes, or `kNever` if it has not
  /// formed. Throws `CannotRun` if it never can.
  virtual Tick forms() const = 0;

  /// Returns the error message for a cluster that did not form in time.
  virtual std::string why_not_formed() const = 0;

  /// Returns the text of the finding for a restarted node that did not become ready in time.
  virtual std::string why_not_back(NodeId node) const = 0;

  /// Returns when the client's next timer is due. The client also runs whenever a node has done some work.
  virtual Tick next() const = 0;

  /// Each time that the run advances, it calls `prepare`, then `invoke` for each operation that is due, and
  /// then `work`. `work` returns the work done, in the units of the run's budget.
  virtual void prepare() = 0;
  virtual void invoke(const history::Operation& operation) = 0;
  virtual std::uint64_t work() { return 0; }

  /// Reads the responses to writes that a node has already sent. Call this before the history records that
  /// the node goes down, since that event cancels all of the node's requests.
  virtual void read_sent_responses(NodeId /*node*/) {}

  /// Operator actions. `ask_to_leave` returns false if the program has no request for leaving, so that only
  /// SIGTERM remains.
  virtual bool ask_to_leave(NodeId /*node*/) { return false; }
  virtual void act(NodeId /*node*/, const std::string& /*action*/, std::optional<NodeId> /*target*/) {}

  /// The nodes that hold a role, such as leader or replica. Each maps to the node that its response names for
  /// that role, if any, such as the primary of a replica.
  using Holders = std::map<NodeId, std::optional<NodeId>>;

  /// Asks each node that can respond whether it holds a role. `holders` returns null until all have
  /// responded.
  virtual void ask_for(const std::string& /*role*/) {}
  virtual const Holders* holders(const std::string& /*role*/) const { return nullptr; }

  /// Whether some node is up but cannot be queried now. The run must not end while that is so.
  virtual bool misses_a_node() const { return false; }

  /// Whether the client is still measuring if an operator's action meets its time bound. The run must not end
  /// while that is so.
  virtual bool is_timing() const { return false; }

  /// Queries the current state of each node. Called when a round has ended.
  virtual void ask_all() = 0;

  /// Sends the periodic requests immediately, without waiting for their period.
  virtual void ask_again() {}

  /// The final read: queries the state of each node that has not yet reported its final state. The run may
  /// call this a few times, until `has_last_responses` is true. `end_last_read` then records which nodes did
  /// not respond.
  virtual void ask_last() = 0;
  virtual bool has_last_responses() const = 0;
  virtual void end_last_read() = 0;

  /// Whether no read has ever shown a write, which suggests that the description is wrong. If a run without
  /// faults ends that way, `why_nothing_observed` gives its error message, if there is one.
  virtual bool has_observed_nothing() const { return false; }
  virtual std::optional<std::string> why_nothing_observed() const { return std::nullopt; }

  /// Whether writes are HTTP requests, none was acknowledged, and none was refused for missing credentials. A
  /// fault-free run then throws `WritesFail` instead of a plain `CannotRun`.
  virtual bool do_writes_fail() const { return false; }
};

}  // namespace hearsay::workload
