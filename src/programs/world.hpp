#pragma once

// The world of one run of programs. It joins the processes, the workload, the faults and the ledger, and
// moves them through time. one_run.cpp decides how long.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "faults/node_control.hpp"
#include "measure/ledger.hpp"
#include "programs/busy_kills.hpp"
#include "programs/event_log.hpp"
#include "programs/inspector.hpp"
#include "programs/links.hpp"
#include "programs/log_marks.hpp"
#include "programs/processes.hpp"
#include "programs/service_links.hpp"
#include "programs/transcript.hpp"
#include "run/network.hpp"
#include "run/observer.hpp"
#include "scenario/scenario.hpp"
#include "workload/clients.hpp"
#include "workload/retries.hpp"
#include "workload/workload.hpp"

namespace hearsay::programs {

class ProgramWorld final : private faults::NodeControl, private workload::Cluster {
 public:
  /// If `transcript` is not null, time is virtual, and `transcript` gets what nodes write. Then every
  /// function that lets nodes run may throw host::NotVirtual. All arguments must outlive the world.
  ProgramWorld(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript);

  /// Starts the programs. In virtual time, each starts at a moment within kStartsWithin that the seed draws.
  /// When all are up, call `begin`: that instant is time 0.
  static constexpr Duration kStartsWithin = kSecond;
  void start_all();
  void begin();

  Tick now() const override { return processes_.now() - began_; }

  /// Goes to the next instant at which something is due, but not beyond `until`, and lets it happen. `step`
  /// does all. With `flow`, only messages and nodes move: faults and clients do nothing new.
  void step(Tick until);
  void flow(Tick until);

  /// Removes all faults. Nodes that are down stay down.
  void end_faults();

  /// Whether no fault will act on a node any more, until `end`.
  bool is_calm_until(Tick end) const { return network_.faults().next_action() > end && !busy_kills_.next(); }

  /// When all messages have arrived that are under way between nodes now; kNever: faults still hold some.
  Tick last_arrival() const { return links_.last_arrival(); }
  std::uint64_t in_flight() const { return ledger_.messages().in_flight + service_links_.in_flight(); }

  /// Clients are done. Maelstrom counts messages for so long after that.
  static constexpr Duration kMaelstromWaits = 10 * kSecond;
  void clients_are_done() { counts_until_ = std::min(counts_until_, now() + kMaelstromWaits); }

  /// Looks for retries that never end, from `watch_retries` to `stop_watching_retries`.
  void watch_retries() { retries_.emplace(); }
  void stop_watching_retries(Duration quiet);

  /// Whether a node wrote something since `forget_who_spoke`.
  bool spoke(NodeId node) const { return spoke_[node]; }
  void forget_who_spoke() { spoke_.assign(spoke_.size(), false); }

  /// Describes an answer of the node that fits no request, as the end of a sentence.
  std::string stray(NodeId node) const override { return clients_.stray(node); }

  /// The request that a node which is starting has yet to answer.
  std::string_view owed(NodeId node) const { return clients_.owed(node); }

  Processes& processes() { return processes_; }
  workload::Workload& workload() { return *workload_; }
  const measure::Ledger& ledger() const { return ledger_; }
  measure::Programs& found() { return found_; }

  /// Ends the run. Unless `judge`, the workload adds no findings.
  measure::Outcome finish(bool interrupted, bool judge);

 private:
  void start(NodeId node, Duration after);
  void wait(Tick until);
  void let_nodes_work();
  void hear(NodeId node, std::string line);
  void hear_answer(NodeId node, const std::string& client, workload::Json body);
  void worked(NodeId node, std::size_t lines);
  void give(const std::string& from, NodeId node, const workload::Json& body);
  void add_to_journal(const std::string& from, const std::string& to, const workload::Json& body,
                      Duration takes = 0);
  void crashed(NodeId node, const std::string& how);
  void note_down(NodeId node);

  // What the workload may do.
  bool is_up(NodeId node) const override { return processes_.is_up(node); }
  void ask(const workload::Request& request) override;
  void publish(Version version) override;
  void blame(NodeId node, const std::string& what, const measure::Flaw& flaw) override;
  std::string logged(NodeId node, Tick from, Tick to) const override;

  // What faults may do.
  bool kill(NodeId node, bool wipe) override;
  bool kill_busy(NodeId node, bool wipe) override;
  bool restart(NodeId node) override;
  void set_command(NodeId node, const std::string& command) override;
  void pause(NodeId node) override;
  void resume(NodeId node) override;
  void slow(NodeId node, faults::Slowness& by) override;
  void unslow(NodeId node, faults::Slowness& by) override;
  void skew(NodeId node, double factor) override { processes_.skew(node, factor); }
  void unskew(NodeId node, double factor) override { processes_.unskew(node, factor); }

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  Transcript* transcript_;
  EventLog events_;
  run::Network network_;
  measure::Ledger ledger_;
  Processes processes_;
  Inspector inspector_;
  BusyKills busy_kills_;
  workload::Services services_;
  std::unique_ptr<workload::Workload> workload_;
  workload::Clients clients_;
  Links links_;
  ServiceLinks service_links_;  // on the clock of the processes: nodes may ask before time 0
  LogMarks log_marks_;
  std::optional<workload::Retries> retries_;
  std::optional<measure::Finding> endless_retries_;
  std::uint64_t next_id_ = 0;  // of a message that a node gets
  Tick counts_until_ = kNever;
  std::uint64_t counted_ = 0;  // messages, for Maelstrom's figures
  Tick began_ = 0;
  bool has_begun_ = false;
  std::vector<workload::Message> early_;  // that nodes sent before time 0
  std::vector<std::uint32_t> mistakes_;   // how many each node made
  std::vector<bool> spoke_;
  std::vector<std::size_t> reads_;  // that each node got since it last worked
  measure::Programs found_;
};

}  // namespace hearsay::programs
