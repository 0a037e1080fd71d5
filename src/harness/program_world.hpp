#pragma once

// Everything that takes part in one run of the user's programs. `ProgramWorld` connects the cluster, the
// transport, the workload, the faults, the history and the checks, and advances them one instant at a time.
// The phases in execution.cpp decide how far.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checks/checks.hpp"
#include "checks/error_lines.hpp"
#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/evaluation/deadlock.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "faults/cuts.hpp"
#include "gossip/engine/observer.hpp"
#include "harness/control.hpp"
#include "harness/fault_triggers.hpp"
#include "harness/log_visibility.hpp"
#include "harness/timeline.hpp"
#include "harness/transport.hpp"
#include "harness/usage_meter.hpp"
#include "history/json_lines.hpp"
#include "workload/last_writes.hpp"

namespace hearsay::harness {

class ProgramWorld final : private Cluster::Listener, private history::Observer {
 public:
  /// A non-null `transcript` selects virtual time, and receives what the nodes write. In virtual time, any
  /// function that runs nodes may throw `host::NotVirtual`. All arguments must outlive this object.
  ProgramWorld(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript);

  /// In virtual time, `start_all` starts each program after a random delay of less than this.
  static constexpr Duration kStartsWithin = kSecond;
  void start_all() { control_.start_all(kStartsWithin); }
  /// Makes the current instant time 0. Call this when the cluster has formed. Until then, times count from
  /// construction.
  void begin();
  Tick now() const { return cluster_.run_time(); }

  /// Advances to the next instant at which something is due, but not beyond `until`, and processes that
  /// instant.
  void step(Tick until);

  /// Stops the workload and ends all faults. Nodes that are down stay down.
  void heal();

  // ---- Rounds.

  /// Kills all nodes at the same instant, and restarts them with their disks intact.
  void restart_all() {
    for (NodeId node = 0; node < cluster_.nodes(); ++node) control_.kill(node, false);
    for (NodeId node = 0; node < cluster_.nodes(); ++node) control_.restart(node);
  }

  /// Whether the current round is over, which the scenario marks with a step of the kind `settle`. If so,
  /// call `end_round`, which ends the active faults and pauses the clients.
  bool is_settling() const { return control_.is_settling(); }
  void end_round();

  /// Tells the checks the current time during the wait between two rounds, so that they evaluate the cluster
  /// as if the run ended now.
  void note_wait_of_round() { history_.add(history::Round{now(), true, round_ended_}); }

  /// Records the failures that remain when the recovery period of a round has run out. They count even if a
  /// later round recovers from them.
  void give_up_round();

  /// Whether so many nodes have crashed that the rest of the run could check nothing.
  bool too_many_nodes_crashed() const { return too_many_crashed_at_.has_value(); }
  bool has_lost_a_node() const { return has_lost_a_node_; }

  /// Starts the next round: resumes the clients, and schedules the remaining faults. Returns the length of
  /// the wait since the last round ended, by which all of these are postponed.
  Duration begin_round();

  /// Whether no fault will act on a node between now and `end`.
  bool is_fault_free_until(Tick end) const {
    return network_.faults().next_action() > end && !has_departures() && !triggers_.may_open(now(), end);
  }

  /// Returns the time by which all faults are over that a log line or a role query has triggered so far (see
  /// `FaultTriggers`). Returns 0 if there are none.
  Tick triggered_until() const { return triggers_.busy_until(); }

  Tick last_acted() const { return last_acted_; }

  /// Whether a fault has ordered some node to be stopped or killed, and the node is still running.
  bool has_departures() const { return control_.next() != kNever; }

  /// Whether the run must continue, whatever the checks say: clients are still working, Hearsay is measuring
  /// whether an action or a check meets its time bound, or some node is starting, leaving or unresponsive.
  bool is_busy() const {
    return !generator_.is_idle() || misses_a_node() || transport_->client().is_timing() ||
           checks_.are_timing();
  }

  /// The time from which the checks let the run end, unless something changes. kNever if the cluster is busy
  /// or not correct.
  Tick settles() const { return is_busy() ? kNever : checks_.settles(); }

  /// Starts sampling the checks at every instant that `step` processes, to measure how long the cluster stays
  /// correct.
  void begin_stability_window();
  /// Since when all checks have been satisfied and all nodes available; kNever if a check is not satisfied
  /// now.
  Tick correct_since() const { return std::max(checks_.correct_since(), last_absence_); }
  const checks::Checks& checks() const { return checks_; }
  checks::Logged take_logged() { return error_lines_.take(now()); }

  history::History& history() { return history_; }
  Transport& transport() { return *transport_; }
  workload::Client& client() { return transport_->client(); }
  const Cluster& cluster() const { return cluster_; }
  const workload::Generator& generator() const { return generator_; }
  const metrics::CommitCounter& commit_counter() const { return commit_counter_; }
  metrics::ProgramResult& run_result() { return run_result_; }

  /// Adds a finding at the current time to the metric `crashes`.
  void add_crash(const std::string& text, const metrics::FindingKind& kind, NodeId node,
                 std::vector<metrics::Symptom> symptoms);

  // ---- The result: see evaluation.cpp.

  /// Returns the status of each finding, with the tolerances that may apply to it.
  checks::EvaluatedFindings evaluate_so_far() const;

  /// Computes the metrics of the run. Only if `is_complete` do the final checks run, such as the one for
  /// missing writes. `fault_free_since` is when the last fault window closed.
  metrics::Outcome conclude(bool interrupted, bool is_complete, Tick fault_free_since);

  /// The generator of the new writes after `conclude`. `step` sends them once the phase is `Phase::after`.
  const workload::LastWrites& last_writes() const { return last_writes_; }

  /// Ends the run: makes the findings final, corrects the writes in `outcome` (the result of `conclude`), and
  /// stops the programs. `why_broken_off` is set if the run did not complete its phases. `run_without`
  /// supplies the control runs that verify tolerances.
  void finish(metrics::Outcome& outcome, const std::optional<std::string>& why_broken_off,
              const checks::RunWithout& run_without);

 private:
  void note(const history::NodeChange& change);
  void run_checker(bool& interrupted);
  void note_cuts();
  void note_windows();
  void note_done();
  void count_exposed_traffic();
  void replace_faults(const std::vector<scenario::Fault>& faults);
  void add_windows();
  void open_triggered();
  bool misses_a_node() const;
  bool is_correct() const;
  void note_build(NodeId node);
  void note_tolerated_exit(NodeId node, const ProcessExit& exit, FaultId fault, std::string_view who);
  void verify_tolerated_exits(const checks::RunWithout& run_without);
  void note_silent_nodes();
  void take_stacks(NodeId node);
  void note_cut_log(NodeId node);
  void count_writes(metrics::Outcome& outcome);

  void take_sample();

  // Forwards history events to the commit counter, `events_`, `triggers_` and `inspector_`.
  void observe(const history::HistoryEvent& record) override;

  // The callbacks of `Cluster::Listener`.
  void wrote(NodeId node, std::string&& line) override { transport_->wrote(node, std::move(line)); }
  void logged(NodeId node, std::string_view line, bool is_about_reads) override;
  void printed(NodeId node, const host::TraceLine& line) override {
    history_.add(history::PrintedLine{now(), node, line.text, line.thread, line.is_relayed});
  }
  void asserted(NodeId node, std::string_view line) override {
    history_.add(history::Assertion{now(), node, line});
  }
  void assertion_unobserved(NodeId node, const std::string& limit) override;
  void woke(NodeId node) override { transport_->woke(node); }
  void looped(NodeId node, const host::BusyLoop& loop) override;
  void ended(NodeId node, const ProcessExit& exit) override;
  void crashed_inside(NodeId node, const ProcessExit& exit) override;
  bool is_panic(NodeId node, const ProcessExit& exit, bool is_inside) const override;

  const scenario::Scenario& scenario_;
  engine::Observer& observer_;
  EventLog events_;
  engine::Network network_;
  metrics::CommitCounter commit_counter_;
  Cluster cluster_;
  Inspector inspector_;
  history::History history_;
  metrics::ProgramResult run_result_;
  checks::Checks checks_;
  checks::ErrorLines error_lines_{history_};
  workload::Generator generator_;
  workload::LastWrites last_writes_;
  Timeline timeline_;
  UsageMeter usage_;
  LogVisibility log_visibility_{scenario_.programs, cluster_};
  // The history as JSON lines, if the user's external checker or `inspector_` needs it.
  std::optional<history::JsonLines> lines_;
  Control control_;
  std::unique_ptr<Transport> transport_;
  faults::Cuts cuts_;
  FaultTriggers triggers_{scenario_};
  std::set<std::pair<NodeId, NodeId>> cut_;
  Tick next_cuts_ = kNever;  // When the partitions may next change.
  // The faults with a duration that were active when a fault window last opened or closed.
  std::set<FaultId> open_;
  Tick next_window_ = kNever;
  Tick last_acted_ = 0;  // When a fault last acted on a node.
  // The faults of the current and later rounds, with their windows in run time.
  std::vector<scenario::Fault> remaining_faults_ = scenario_.faults;
  Tick round_ended_ = 0;
  struct ToleratedExit {
    metrics::Finding finding;
    std::string last_words;
    FaultId fault;
  };
  std::map<std::string, ToleratedExit> tolerated_exits_;  // The first one of each `checks::stem_of`.

  struct Sent {
    std::uint64_t messages;
    std::uint64_t requests;
    metrics::Loss fragments;
  };
  // The traffic counters at the start of the current round. Unset during a recovery period.
  std::optional<Sent> sent_before_round_ = Sent{0, 0, {}};
  Tick deadline_ = scenario::last_deadline(scenario_);
  Tick last_absence_ = 0;  // When a node was last starting, leaving or unresponsive.
  bool is_in_stability_window_ = false;
  bool has_busy_loop_ = false;
  bool is_complete_ = false;
  std::vector<bool> is_unobserved_;         // See `VersionHistory::is_unobserved`.
  std::map<NodeId, int> crashes_inside_;    // Per node, the crashes of processes other than the main one.
  std::set<std::string> inner_signatures_;  // The signatures of the crashes in `crashes_inside_`.
  std::set<std::string> programs_;          // Paths of the executables that `note_build` has inspected.
  bool has_lost_a_node_ = false;            // Whether a node has crashed or hung.
  /// When too many nodes had crashed for the run to continue. Unset if that has not happened.
  std::optional<Tick> too_many_crashed_at_;
  std::size_t stacks_in_report_ = 0;
  bool has_waited_ = false;  // Whether the run got to the end of its recovery period.
  // Unresponsive nodes. Their stacks are captured when they go down, or at the end of the run.
  std::map<NodeId, checks::SilentNode> suspects_;
  // The nodes that have been moved here from `suspects_`, with their captured stacks.
  std::vector<checks::SilentNode> silent_;
};

}  // namespace hearsay::harness
