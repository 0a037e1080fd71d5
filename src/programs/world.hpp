#pragma once

// The world of one run of programs. It joins the cluster, the transport, the workload, the faults and the
// history, and moves them through time. phases.cpp decides how long.

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "checks/kinds.hpp"
#include "faults/cuts.hpp"
#include "history/json_lines.hpp"
#include "programs/control.hpp"
#include "programs/timeline.hpp"
#include "programs/transport.hpp"
#include "programs/usage_meter.hpp"
#include "run/observer.hpp"
#include "workload/last_writes.hpp"

namespace hearsay::programs {

class World final : private Cluster::Listener, private history::Observer {
 public:
  /// If `transcript` is not null, time is virtual, and `transcript` gets what nodes write. Then every
  /// function that lets nodes run may throw host::NotVirtual. All arguments must outlive the world.
  World(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript);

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

  /// Whether no fault will act on a node any more, until `end`.
  bool is_calm_until(Tick end) const { return network_.faults().next_action() > end && !has_departures(); }

  /// Whether some node is about to go down.
  bool has_departures() const { return control_.next() != kNever; }

  /// From when on all is well, unless something changes; kNever: it is not.
  Tick settles() const;

  history::History& history() { return history_; }
  Transport& transport() { return *transport_; }
  workload::Client& client() { return transport_->client(); }
  const Cluster& cluster() const { return cluster_; }
  const workload::Generator& generator() const { return generator_; }
  const measure::Ledger& ledger() const { return ledger_; }
  measure::Programs& found() { return found_; }

  /// Takes the figures and the findings of the run. Unless it `is_whole`, nobody judges what nodes lack. The
  /// windows of faults have been closed since `calm_since`.
  measure::Outcome conclude(bool interrupted, bool is_whole, Tick calm_since);

  /// After that: whether some check needs a run without faults, or wants to watch on.
  bool is_in_doubt() const { return checks_.are_in_doubt(); }

  /// Steps after `conclude` make the last writes, once the phase says so.
  const workload::LastWrites& last_writes() const { return last_writes_; }

  /// Ends the run, and completes what it found.
  void finish(bool is_whole, measure::Programs& found);

 private:
  void note(const history::NodeChange& change);
  void ask_checker(bool& interrupted);
  void note_cuts();
  void note_done();

  // Keeps the ledger, the events and the journal.
  void observe(const history::Record& record) override;

  // What programs do.
  void wrote(NodeId node, std::string&& line) override { transport_->wrote(node, std::move(line)); }
  void logged(NodeId node, std::string_view line, bool is_about_reads) override;
  void asserted(NodeId node, std::string_view line) override {
    history_.add(history::Assertion{now(), node, line});
  }
  void asserted_too_much(NodeId node, const std::string& limit) override;
  void woke(NodeId node) override { transport_->woke(node); }
  void ended(NodeId node, const std::string& how, bool hangs) override;

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  EventLog events_;
  run::Network network_;
  measure::Ledger ledger_;
  Cluster cluster_;
  Inspector inspector_;
  history::History history_;
  checks::Checks checks_;
  workload::Generator generator_;
  workload::LastWrites last_writes_;
  Timeline timeline_;
  UsageMeter usage_;
  std::optional<history::JsonLines> lines_;  // if a checker or the journal needs them
  Control control_;
  std::unique_ptr<Transport> transport_;
  faults::Cuts cuts_;
  std::set<std::pair<NodeId, NodeId>> cut_;
  Tick next_cuts_ = kNever;  // when partitions may next change
  Tick last_acted_ = 0;      // a fault on nodes
  bool has_unread_assertions_ = false;
  measure::Programs found_;
};

}  // namespace hearsay::programs
