#pragma once

// The world of one run of programs. It joins the cluster, the transport, the workload, the faults and the
// history, and moves them through time. execution.cpp decides how long.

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
  /// If `transcript` is not null, time is virtual, and `transcript` gets what nodes write. Then every
  /// function that lets nodes run may throw host::NotVirtual. All arguments must outlive the world.
  ProgramWorld(const scenario::Scenario& scenario, engine::Observer& observer, Transcript* transcript);

  /// Starts the programs. In virtual time, each starts at a moment within kStartsWithin that the seed draws.
  /// When the cluster has formed, call `begin`: that instant is time 0. Until then, times count from the
  /// start.
  static constexpr Duration kStartsWithin = kSecond;
  void start_all() { control_.start_all(kStartsWithin); }
  void begin();
  Tick now() const { return cluster_.run_time(); }

  /// Goes to the next instant at which something is due, but not beyond `until`, and lets it happen.
  void step(Tick until);

  /// Clients send nothing more, and all faults end. Nodes that are down stay down.
  void heal();

  // ---- Rounds.

  /// Kills all nodes at once, and starts them again on their disks.
  void restart_all() {
    for (NodeId node = 0; node < cluster_.nodes(); ++node) control_.kill(node, false);
    for (NodeId node = 0; node < cluster_.nodes(); ++node) control_.restart(node);
  }

  /// Whether a step has ended the round. Then call `end_round`, which heals the faults and holds the clients.
  bool is_settling() const { return control_.is_settling(); }
  void end_round();

  /// Tells the checks the time while a round ends. They judge as if the run ended now.
  void note_wait_of_round() { history_.add(history::Round{now(), true, round_ended_}); }

  /// The quiet time is over, so the failures that are left count.
  void give_up_round();

  /// Whether so many nodes have crashed that the rest of the run would judge nothing.
  bool too_many_nodes_crashed() const { return fell_at_.has_value(); }
  bool has_lost_a_node() const { return has_lost_a_node_; }

  /// Lets the later faults and the clients go on. Returns by how much they are later than before.
  Duration begin_round();

  /// Whether no fault will act on a node any more, until `end`.
  bool is_fault_free_until(Tick end) const {
    return network_.faults().next_action() > end && !has_departures() && !triggers_.may_open(now(), end);
  }

  /// When the faults that waited for a cue are over, as far as they have had it.
  Tick triggered_until() const { return triggers_.busy_until(); }

  Tick last_acted() const { return last_acted_; }

  /// Whether some node is about to go down.
  bool has_departures() const { return control_.next() != kNever; }

  /// Whether clients still work, or some node is starting, leaving or silent.
  bool is_busy() const {
    return !generator_.is_idle() || misses_a_node() || transport_->client().is_timing() ||
           checks_.are_timing();
  }

  /// From when on all is well, unless something changes; kNever: it is not.
  Tick settles() const { return is_busy() ? kNever : checks_.settles(); }

  /// From now on, each step notes which checks are content.
  void begin_stability_window();
  /// Since when all has been well; kNever: it is not.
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

  /// Takes the metrics and the findings of the run. Unless it `is_complete`, nobody judges what nodes lack.
  /// The windows of faults have been closed since `fault_free_since`.
  metrics::Outcome conclude(bool interrupted, bool is_complete, Tick fault_free_since);

  /// Steps after `conclude` make the last writes, once the phase says so.
  const workload::LastWrites& last_writes() const { return last_writes_; }

  /// Ends the run, and completes what it found, and the writes of the outcome of `conclude`. `why_broken_off`
  /// is unset if it has done all that it should.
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
  void note_silent_nodes();
  void take_stacks(NodeId node);
  void note_cut_log(NodeId node);
  void count_writes(metrics::Outcome& outcome);

  void take_sample();

  // Keeps the commit counter, the events and the run log.
  void observe(const history::HistoryEvent& record) override;

  // What programs do.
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
  std::optional<history::JsonLines> lines_;  // if a checker or the run log needs them
  Control control_;
  std::unique_ptr<Transport> transport_;
  faults::Cuts cuts_;
  FaultTriggers triggers_{scenario_};
  std::set<std::pair<NodeId, NodeId>> cut_;
  Tick next_cuts_ = kNever;  // when partitions may next change
  std::set<FaultId> open_;   // These lasting faults were open when a window last changed.
  Tick next_window_ = kNever;
  Tick last_acted_ = 0;  // a fault on nodes
  std::vector<scenario::Fault> ahead_ =
      scenario_.faults;  // of this round and of later ones, with their times in the run
  Tick round_ended_ = 0;
  struct Sent {
    std::uint64_t messages;
    std::uint64_t requests;
    metrics::Loss fragments;
  };
  std::optional<Sent> sent_before_round_ = Sent{0, 0, {}};  // It is empty during a recovery period.
  Tick deadline_ = scenario::last_deadline(scenario_);
  Tick last_absence_ = 0;  // when a node was last starting, leaving or silent
  bool is_in_stability_window_ = false;
  bool has_busy_loop_ = false;
  bool is_complete_ = false;
  std::vector<bool> is_unobserved_;         // See VersionHistory.
  std::map<NodeId, int> crashes_inside_;    // how many each node has had
  std::set<std::string> inner_signatures_;  // of those crashes
  std::set<std::string> programs_;          // the paths of those that got ready
  bool has_lost_a_node_ = false;            // by a crash
  std::optional<Tick> fell_at_;
  std::size_t stacks_in_report_ = 0;
  bool has_waited_ = false;                        // The quiet time was over when the run ended.
  std::map<NodeId, checks::SilentNode> suspects_;  // Their stacks are taken when they go down, or in the end.
  std::vector<checks::SilentNode> silent_;         // These have their stacks.
};

}  // namespace hearsay::harness
