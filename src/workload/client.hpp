#pragma once

// How operations reach nodes, and how Hearsay learns what nodes hold. Each transport has its own client.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "history/history_event.hpp"

namespace hearsay::workload {

/// It hears all records, so it knows when nodes start and end. It adds its own: that a node is ready, the
/// operations, and what nodes showed. All times are those of the run.
class Client : public history::Observer {
 public:
  /// From when on the cluster has formed, unless something changes; kNever: it has not. Throws CannotRun if
  /// it never can.
  virtual Tick forms() const = 0;

  /// The error for a cluster that did not form in time.
  virtual std::string why_not_formed() const = 0;

  /// The finding for a node that was restarted, and did not get ready in time.
  virtual std::string why_not_back(NodeId node) const = 0;

  /// When it next has something to do, besides after each work of a node.
  virtual Tick next() const = 0;

  /// In each step, the run calls `prepare`, then `invoke` for each operation of the generator, then `work`.
  /// That returns the steps of work.
  virtual void prepare() = 0;
  virtual void invoke(const history::Operation& operation) = 0;
  virtual std::uint64_t work() { return 0; }

  /// Reads the answers to writes that a node has already sent. Call it before the history records that the
  /// node goes down, since that cancels all its requests.
  virtual void read_sent_responses(NodeId /*node*/) {}

  /// What an operator does. `ask_to_leave` returns false if the program has no way but SIGTERM.
  virtual bool ask_to_leave(NodeId /*node*/) { return false; }
  virtual void act(NodeId /*node*/, const std::string& /*action*/, std::optional<NodeId> /*target*/) {}

  /// The nodes that have a role, each with the node whose role it is, if it names one.
  using Holders = std::map<NodeId, std::optional<NodeId>>;

  /// Asks each node that can answer whether it has a role. `holders` is null until all have answered.
  virtual void ask_for(const std::string& /*role*/) {}
  virtual const Holders* holders(const std::string& /*role*/) const { return nullptr; }

  /// Whether some node that is up cannot be asked now, so that the run must not end.
  virtual bool misses_a_node() const { return false; }

  /// Whether it still times an action, so that the run must not end.
  virtual bool is_timing() const { return false; }

  /// A round has ended. Asks each node for its present state.
  virtual void ask_all() = 0;

  /// Repeats at once the requests that have a period.
  virtual void ask_again() {}

  /// Asks each node for its final state, unless it has given that. The run may ask a few times, until
  /// `has_last_responses`. Then `end_last_read` adds which nodes stayed silent.
  virtual void ask_last() = 0;
  virtual bool has_last_responses() const = 0;
  virtual void end_last_read() = 0;

  /// Whether no read has ever shown a version, so that the description of the program may be wrong. If a run
  /// without faults ends like that, `why_nothing_observed` is its error, if there is one.
  virtual bool has_observed_nothing() const { return false; }
  virtual std::optional<std::string> why_nothing_observed() const { return std::nullopt; }

  /// See WritesFail.
  virtual bool do_writes_fail() const { return false; }
};

}  // namespace hearsay::workload
