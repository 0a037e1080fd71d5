#pragma once

// The history of a run of programs. Clients, transports and faults add records, and checks observe them. It
// does not keep the records, but only what several observers need to know.

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "history/arrivals.hpp"
#include "history/disturbances.hpp"
#include "history/entries.hpp"
#include "history/filter_errors.hpp"
#include "history/history_event.hpp"
#include "history/last_lines.hpp"
#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"
#include "history/outages.hpp"
#include "history/required_writes.hpp"
#include "history/tolerances.hpp"
#include "scenario/groups.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::history {

class History {
 public:
  /// In virtual time, computing takes no time.
  History(const scenario::Scenario& scenario, bool is_virtual);

  /// Each observer hears all later records, in the order in which the observers came. It must outlive them.
  void add_observer(Observer& observer) { observers_.push_back(&observer); }

  /// Takes a record in, and then tells it. An observer may add a record while it hears one.
  void add(const HistoryEvent& record);

  bool is_virtual() const { return is_virtual_; }

  /// The latest change of the phase. While a round settles, its times are those of the latest look.
  const PhaseChange& phase() const { return phase_; }
  bool has_begun() const { return phase_.phase >= Phase::load; }
  bool has_formed() const { return phase_.phase != Phase::start; }

  /// Whether the faults have ended, for this round or for good.
  bool is_waiting() const { return is_settling_ || phase_.phase >= Phase::wait; }

  /// Returns the text of the first Ambiguity, or "".
  const std::string& ambiguity() const { return ambiguity_; }

  bool awaits_earlier_writes() const { return awaits_earlier_writes_; }

  /// Whether some step has an action with "calm", and no fault acts now.
  bool watches_fault_free() const {
    return has_fault_free_actions_ && disturbances_.fault_free_since() != kNever;
  }

  /// Whether something depends on the cluster being right now. Nodes are then asked for all their state.
  bool needs_state() const { return is_waiting() || tolerances_.may_end() || watches_fault_free(); }

  /// Whether nodes are asked for "agree" and the invariants. Their times count from the end of the faults.
  bool queries_state() const {
    return phase_.phase < Phase::end && (needs_state() || disturbances_.fault_free_since() != kNever);
  }

  /// How many operations have been invoked.
  std::uint64_t operations() const { return operations_; }

  // ---- Nodes.

  NodeId nodes() const { return static_cast<NodeId>(states_.size()); }

  const scenario::NodeRequirements& node_requirements(NodeId node) const { return node_requirements_[node]; }

  /// Whether a node is ready, and takes requests.
  bool is_up(NodeId node) const { return states_[node] == State::up; }
  bool serves_versions(NodeId node) const { return is_up(node) && node_requirements_[node].holds_versions; }
  bool takes_writes(NodeId node) const {
    return is_up(node) && !lifecycles_.of(node).is_leaving && !lifecycles_.of(node).is_joining;
  }
  bool is_starting(NodeId node) const { return states_[node] == State::starting; }
  /// Whether a node has gone down, and has not started again.
  bool is_any_down() const;
  bool has_any_gone_down() const;
  bool is_any_starting() const { return std::ranges::contains(states_, State::starting); }

  /// The nodes that are up, and whose versions are known.
  std::vector<NodeId> readable_nodes() const;

  bool sees_alive(NodeId node, NodeId about) const { return views_[std::size_t{node} * nodes() + about]; }

  /// Before time 0: whether all members that have joined are believed alive by all that tell.
  bool do_all_see_all() const { return alive_entries_ == reporting_nodes_ * (members_ - 1); }

  /// Returns the members that are up, and that no chain of delivered packets has connected with most nodes
  /// since this time.
  std::vector<NodeId> islands_since(Tick since) const;

  const Arrivals& arrivals() const { return arrivals_; }
  const Disturbances& disturbances() const { return disturbances_; }
  const FilterErrors& filter_errors() const { return filter_errors_; }
  const ObservedVersions& observed_versions() const { return observed_; }
  const Entries& entries() const { return entries_; }
  const Outages& outages() const { return outages_; }
  const NodeLifecycles& lifecycles() const { return lifecycles_; }
  const Tolerances& tolerances() const { return tolerances_; }
  RequiredWrites required_writes() const { return {observed_, lifecycles_}; }

  const LastLines& last_lines(NodeId node) const { return last_lines_[node]; }

  /// How long a node may take to crash after the cause: computing takes time only in real time.
  Duration crash_within() const { return is_virtual_ ? 1 : 500 * kMillisecond; }

  // ---- For the sentences of findings.

  /// Null if there is none.
  const Hint* hint(NodeId node, Hint::About about) const;

 private:
  enum class State : std::uint8_t { down, starting, up };

  void take(const NodeChange& change);
  void set_view(NodeId node, NodeId about, bool is_alive);

  bool is_virtual_;
  std::vector<Observer*> observers_;
  PhaseChange phase_ = {0, Phase::start};
  bool is_settling_ = false;
  bool awaits_earlier_writes_ = false;
  std::string ambiguity_;
  std::uint64_t operations_ = 0;
  std::vector<State> states_;
  std::vector<scenario::NodeRequirements> node_requirements_;
  std::vector<bool> views_;
  std::size_t alive_entries_ = 0;
  std::size_t members_ = 0;
  std::size_t reporting_nodes_ = 0;
  ObservedVersions observed_;
  Entries entries_{observed_};
  Arrivals arrivals_{nodes(), node_requirements_};
  Outages outages_;
  NodeLifecycles lifecycles_;
  Tolerances tolerances_;
  std::vector<LastLines> last_lines_{states_.size()};
  std::vector<Hint> hints_;
  Disturbances disturbances_;
  FilterErrors filter_errors_;
  bool has_fault_free_actions_ = false;
  std::vector<Tick> delivered_ =
      std::vector<Tick>(views_.size(), kEver);  // It has the last packet of each link.
};

}  // namespace hearsay::history
