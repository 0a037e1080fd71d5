#pragma once

// Applies node faults (kill, stop, pause, join and so on) to the user's programs, starts nodes, and records
// each change in the history. All times are run times.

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
  /// All arguments must outlive this object. `transport` may still be null during construction.
  Control(const scenario::Scenario& scenario, Cluster& cluster, history::History& history,
          const faults::FaultLayer& faults, const std::unique_ptr<Transport>& transport);

  /// Starts all nodes except those that join late, each after a random delay of less than `within`.
  void start_all(Duration within);

  /// Returns the earliest time at which a node must go down that a fault has chosen to stop or kill, but that
  /// is still running (see `Departure`). Returns kNever if there is no such node.
  Tick next() const;

  /// Completes the pending stops and kills (see `Departure`) whose deadline has passed, or whose program has
  /// reached the write that the kill was waiting for. Between rounds, also restarts the nodes that faults
  /// took down only temporarily. Call this after the programs have run.
  void take_down_due();

  /// Handles a program that has exited by itself. Returns true if a fault had asked it to stop, so that the
  /// exit is not a crash.
  bool has_left(NodeId node, const ProcessExit& exit);

  /// Handles a program that has exited by itself. Returns true if the exit is expected, and so is not a
  /// crash: a restart policy covers it, or the node is a one-off job that has finished. It then records the
  /// exit, and schedules any restart.
  bool has_exited(NodeId node, const ProcessExit& exit);

  /// Returns the fault whose disk errors allow a process of the node to end with `exit`, or `kNoFault`.
  ///
  /// A process may exit or panic, but not hang or crash with a memory error, once its program has had an
  /// error. It may need some time for that, so the tolerance outlasts the fault by 10 s.
  FaultId disk_fault_tolerating(NodeId node, const ProcessExit& exit) const;

  /// Records an exit of the node that `fault` tolerates, and restarts the node once its disk works.
  void restart_after_disk_errors(NodeId node, const ProcessExit& exit, FaultId fault);

  /// Starts the nodes whose dependencies are now ready, and those whose restart policy is due. Call this
  /// after the client has updated which nodes are ready.
  void start_due();
  const Orchestrator& orchestrator() const { return orchestrator_; }

  /// Ends the fault phase. Nodes that are down stay down, except those that exited because faults kept them
  /// from joining: they are started again.
  void end();

  /// Whether the current round has ended, which the scenario marks with a step of the kind `settle`. Until
  /// `begin_round`, every node that a fault took down only temporarily is restarted immediately.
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
  void slow(NodeId node, faults::Slowdown& by) override;
  void unslow(NodeId node, faults::Slowdown& by) override;
  void skew(NodeId node, double factor) override { cluster_.faults().skew(node, factor, cluster_.now()); }
  void unskew(NodeId node, double factor) override { cluster_.faults().unskew(node, factor, cluster_.now()); }
  void step_clock(NodeId node, Duration step) override;
  void set_dns_fault(NodeId node, const NameFault& fault, bool begins) override;
  void set_disk_fault(NodeId node, const DiskFault& fault, bool begins) override;
  void set_stray_client(NodeId node, const StrayClient& client, bool begins) override {
    transport_->set_stray_client(node, client, begins);
  }
  void stall(NodeId node, const Stall& stall, bool begins) override { cluster_.stall(node, stall, begins); }

 private:
  /// A stop or kill that a fault has ordered, but that has not happened yet: the node is shutting down
  /// gracefully, or a "busy" kill is waiting for it to make a write system call.
  ///
  /// Computing takes no virtual time, so a kill at a fixed instant always finds the node blocked. A real kill
  /// can strike between a reply and the disk write that should have preceded it. To cover that case, a busy
  /// kill waits until the node is at a write.
  struct Departure {
    faults::Takedown takedown;
    FaultId by;
    Tick until = 0;
    // Whether the node was starting or paused, or got no grace period, so that it cannot be expected to exit
    // in time.
    bool is_hindered = false;
  };

  Tick now() const { return cluster_.run_time(); }
  void start(NodeId node, Duration after, std::string words = "");
  bool is_replaced_by_setup(NodeId node) const;
  void leave_out(NodeId job);
  bool is_stopping(NodeId node) const;
  FaultId fault_named(const std::string& name) const;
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
  std::map<NodeId, faults::Takedown> down_;  // The nodes that faults have taken down, and how.
  std::map<NodeId, Tick> disk_errors_ended_;
  bool has_ended_ = false;
  bool is_settling_ = false;
};

}  // namespace hearsay::harness
