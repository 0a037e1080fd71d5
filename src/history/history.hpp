#pragma once

// The history of one run of the user's programs. Clients, transports and faults add events, and checks
// observe them. `History` does not store the events. It keeps only the derived state that several observers
// need.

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
  /// `is_virtual` says whether the run uses virtual time, in which computing takes no time.
  History(const scenario::Scenario& scenario, bool is_virtual);

  /// Registers an observer for all later events. Observers are notified in the order of their registration,
  /// and must stay alive as long as events are added.
  void add_observer(Observer& observer) { observers_.push_back(&observer); }

  /// Updates the derived state with an event, and then notifies the observers. An observer may add another
  /// event while it is being notified.
  void add(const HistoryEvent& record);

  bool is_virtual() const { return is_virtual_; }

  /// The latest phase change. During the recovery period after a round, its times are those of the latest
  /// poll of the cluster.
  const PhaseChange& phase() const { return phase_; }
  /// Whether the load has begun. That moment is time 0 of the run.
  bool has_begun() const { return phase_.phase >= Phase::load; }
  bool has_formed() const { return phase_.phase != Phase::start; }

  /// Whether the faults have ended, either for the current round or for the whole run.
  bool is_waiting() const { return is_settling_ || phase_.phase >= Phase::wait; }

  /// Returns why the description may hide a lost write, from the first `Ambiguity` event, or "" if there was
  /// none.
  const std::string& ambiguity() const { return ambiguity_; }

  bool awaits_earlier_writes() const { return awaits_earlier_writes_; }

  /// Whether no fault is active now, and the scenario has an action with the key `calm`. Such an action is
  /// timed only if the cluster has been fault-free and correct for a while, so the cluster must be watched.
  bool watches_fault_free() const {
    return has_fault_free_actions_ && disturbances_.fault_free_since() != kNever;
  }

  /// Whether something depends on knowing if the cluster is correct now: the recovery period, a tolerance
  /// that may expire, or an action with `calm`. If so, clients poll the complete state of the nodes.
  bool needs_state() const { return is_waiting() || tolerances_.may_end() || watches_fault_free(); }

  /// Whether clients send the `agree` request and the invariant requests now. They also do so whenever no
  /// fault is active any more, since recovery times are measured from the end of the faults.
  bool queries_state() const {
    return phase_.phase < Phase::end && (needs_state() || disturbances_.fault_free_since() != kNever);
  }

  /// The number of client operations invoked so far.
  std::uint64_t operations() const { return operations_; }

  // ---- Nodes.

  NodeId nodes() const { return static_cast<NodeId>(states_.size()); }

  const scenario::NodeRequirements& node_requirements(NodeId node) const { return node_requirements_[node]; }

  /// Whether `node` is ready, and accepts requests.
  bool is_up(NodeId node) const { return states_[node] == State::up; }
  bool serves_versions(NodeId node) const { return is_up(node) && node_requirements_[node].holds_versions; }
  bool takes_writes(NodeId node) const {
    return is_up(node) && !lifecycles_.of(node).is_leaving && !lifecycles_.of(node).is_joining;
  }
  bool is_starting(NodeId node) const { return states_[node] == State::starting; }
  /// Whether some node has gone down, and has not started again. A node that has finished its job does not
  /// count.
  bool is_any_down() const;
  bool has_any_gone_down() const;
  bool is_any_starting() const { return std::ranges::contains(states_, State::starting); }

  /// Returns the nodes that are up, store versions, and can currently be read.
  std::vector<NodeId> readable_nodes() const;

  /// Whether the membership view of `node` has `about` as alive.
  bool sees_alive(NodeId node, NodeId about) const { return views_[std::size_t{node} * nodes() + about]; }

  /// Whether every node that reports its members sees all other members alive. Counts only nodes that have
  /// started, and is valid only before the load begins.
  bool do_all_see_all() const { return alive_entries_ == reporting_nodes_ * (members_ - 1); }

  /// Returns the running members outside the largest connected group of nodes. Two nodes are connected if a
  /// packet was delivered between them at `since` or later.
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

  /// The longest delay between a crash and its cause, such as a message. It is one tick in virtual time,
  /// where computing takes no time.
  Duration crash_within() const { return is_virtual_ ? 1 : 500 * kMillisecond; }

  // ---- For the text of findings.

  /// Returns the first `Hint` event (an observation that may explain a failure) about this node and topic, or
  /// null.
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
  // By link (`from * nodes() + to`): when a packet was last delivered, or `kBeforeAllTime`.
  std::vector<Tick> delivered_ = std::vector<Tick>(views_.size(), kBeforeAllTime);
};

}  // namespace hearsay::history
