#pragma once

// The world of one run of servers. It joins the machines, the wires, the clients, the faults and the ledger,
// and moves them through time. servers.cpp decides how long.

#include <optional>
#include <string>
#include <string_view>

#include "faults/node_control.hpp"
#include "measure/ledger.hpp"
#include "programs/event_log.hpp"
#include "programs/inspector.hpp"
#include "programs/servers/calls.hpp"
#include "programs/servers/cuts.hpp"
#include "programs/servers/machines.hpp"
#include "programs/servers/members.hpp"
#include "programs/servers/start.hpp"
#include "programs/servers/versions.hpp"
#include "programs/servers/wires.hpp"
#include "run/network.hpp"
#include "run/observer.hpp"
#include "workload/troubles.hpp"

namespace hearsay::programs {

class ServerWorld final : private faults::NodeControl {
 public:
  /// Both arguments must outlive the world. Each function that lets nodes run may throw what Machines throws.
  ServerWorld(const scenario::Scenario& scenario, run::Observer& observer);

  /// Starts each server at a moment within kStartsWithin that the seed draws. When the cluster has formed,
  /// call `begin`: that instant is time 0. Until then, times count from the start.
  static constexpr Duration kStartsWithin = kSecond;
  void start_all();
  void begin();
  Tick now() const { return machines_.run_time(); }

  /// Goes to the next instant at which something is due, but not beyond `until`, and lets it happen.
  void step(Tick until);

  /// Removes all faults. Nodes that are down stay down.
  void end_faults();

  /// Whether no fault will act on a node any more, until `end`.
  bool is_calm_until(Tick end) const { return network_.faults().next_action() > end; }

  Machines& machines() { return machines_; }
  const Start& start() const { return start_; }
  const measure::Ledger& ledger() const { return ledger_; }
  measure::Programs& found() { return found_; }

  /// Each is null if the scenario does not have it.
  VersionClients* versions() { return versions_ ? &*versions_ : nullptr; }
  Members* members() { return members_ ? &*members_ : nullptr; }

  /// What programs tried to reach outside of the cluster, as a sentence. Empty: nothing.
  std::string outside() const;

  /// Ends the run. Unless `judge`, it adds no findings. Faults have acted until `calm_since`. Throws
  /// CannotRun if the log of a server turns out to be buffered.
  measure::Outcome finish(bool interrupted, bool judge, Tick calm_since);

 private:
  Wires::Hooks hooks();
  void hear(NodeId node, std::string_view line);
  void came_up(NodeId node);
  void ended(NodeId node, const std::string& how);
  void note_down(NodeId node, workload::Troubles::Absence::Why why);
  void note_cuts();
  void publish(Version version);
  void conclude(Tick calm_since);
  void stop_servers();

  // What faults may do.
  bool is_up(NodeId node) const override { return start_.is_ready(node); }
  bool kill(NodeId node, bool wipe) override;
  bool restart(NodeId node) override;
  void set_command(NodeId node, const std::string& command) override { machines_.set_command(node, command); }
  void pause(NodeId node) override;
  void resume(NodeId node) override;
  void slow(NodeId node, faults::Slowness& by) override { wires_.slow(node, by, machines_.now()); }
  void unslow(NodeId node, faults::Slowness& by) override { wires_.unslow(node, by, machines_.now()); }
  void skew(NodeId node, double factor) override { machines_.faults().skew(node, factor, machines_.now()); }
  void unskew(NodeId node, double factor) override {
    machines_.faults().unskew(node, factor, machines_.now());
  }

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  EventLog events_;
  run::Network network_;
  measure::Ledger ledger_;
  Machines machines_;
  Inspector inspector_;
  Calls calls_;
  Start start_;
  std::optional<VersionClients> versions_;
  std::optional<Members> members_;
  Cuts cuts_;
  workload::Troubles troubles_;
  Wires wires_;
  Tick next_cuts_ = kNever;  // when partitions may next change
  Tick last_acted_ = 0;      // a fault on nodes
  bool has_faults_ = true;
  measure::Programs found_;
};

}  // namespace hearsay::programs
