#pragma once

// Carries out what faults do to the nodes of programs, and tells the history.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "faults/fault_layer.hpp"
#include "faults/node_control.hpp"
#include "harness/cluster.hpp"
#include "harness/orchestrator.hpp"
#include "harness/transport.hpp"
#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class Control final : public faults::NodeControl {
 public:
  /// All must outlive it. `transport` may be made later.
  Control(const scenario::Scenario& scenario, Cluster& cluster, history::History& history,
          const faults::FaultLayer& faults, const std::unique_ptr<Transport>& transport);

  /// Starts all nodes but the late ones, each at a moment within `within` that the seed draws.
  void start_all(Duration within);

  /// When a node that is about to go down does so at the latest; kNever: none is.
  Tick next() const;

  /// Call this after nodes have worked. Takes down those whose moment has come.
  void take_down_due();

  /// The program of a node has ended by itself. Returns true if it was asked to, so that this is no crash.
  bool has_left(NodeId node, const ProcessExit& exit);

  /// The same if a restart policy covers that end.
  bool has_exited(NodeId node, const ProcessExit& exit);

  /// Call this when it is known which nodes are ready. Starts those that have waited for them, and those that
  /// their policy starts again.
  void start_due();
  const Orchestrator& orchestrator() const { return orchestrator_; }

  /// The faults are over. Nodes that are down stay down, except those that gave up a join under faults.
  void end();

  /// Whether a step has ended the round. Until `begin_round`, each node that is to come back does so at once.
  bool is_settling() const { return is_settling_; }
  void begin_round() { is_settling_ = false; }

  void settle() override { is_settling_ = true; }
  bool is_up(NodeId node) const override { return history_.is_up(node); }
  bool kill(NodeId node, bool wipe) override { return take_down(node, {.wipe = wipe}); }
  bool take_down(NodeId node, const faults::Takedown& takedown) override;
  bool is_leaving(NodeId node) const override { return departures_.contains(node); }
  bool restart(NodeId node) override;
  bool join(NodeId node) override;
  bool request(NodeId node, const std::string& action, std::optional<NodeId> target) override;
  void set_command(NodeId node, const std::string& command) override;
  void pause(NodeId node) override;
  void resume(NodeId node) override;
  void slow(NodeId node, faults::Slowness& by) override;
  void unslow(NodeId node, faults::Slowness& by) override;
  void skew(NodeId node, double factor) override { cluster_.faults().skew(node, factor, cluster_.now()); }
  void unskew(NodeId node, double factor) override { cluster_.faults().unskew(node, factor, cluster_.now()); }
  void step_clock(NodeId node, Duration step) override;
  void mislead(NodeId node, const NameFault& fault, bool begins) override;
  void stall(NodeId node, const Stall& stall, bool begins) override { cluster_.stall(node, stall, begins); }

 private:
  /// A node that is about to go down. Computing takes no virtual time, so a kill at a given instant always
  /// finds a node at rest. A real one may fall between an answer and the write to disk that should have come
  /// first. So a busy kill waits for the node to write.
  struct Departure {
    faults::Takedown takedown;
    FaultId by;
    Tick until = 0;
    bool is_hindered = false;  // it was starting or paused, so it may not have seen that it should leave
  };

  Tick now() const { return cluster_.run_time(); }
  void start(NodeId node, Duration after, std::string words = "");
  bool is_replaced_by_setup(NodeId node) const;
  void leave_out(NodeId job);
  bool is_stopping(NodeId node) const;
  void go_down(NodeId node, const Departure& departure, bool has_exited = false);
  void record_change(NodeId node, history::NodeChange::Type what, std::string words,
                     std::optional<NodeId> removes = {});

  const scenario::Scenario& scenario_;
  Cluster& cluster_;
  history::History& history_;
  const faults::FaultLayer& faults_;
  const std::unique_ptr<Transport>& transport_;
  Orchestrator orchestrator_{scenario_.programs, cluster_, history_};
  RandomKey busy_key_;
  std::uint32_t busy_draws_ = 0;
  std::map<NodeId, Departure> departures_;
  std::map<NodeId, faults::Takedown> down_;  // how faults took them down
  bool has_ended_ = false;
  bool is_settling_ = false;
};

}  // namespace hearsay::harness
