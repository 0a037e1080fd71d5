#pragma once

// Compares the membership view of each server (which peers it sees as alive) with the truth. It measures
// three kinds of wait: until all nodes have detected a death, until all know a new node, and until all see
// each other again after a fault (a merge). A false death is a live, reachable node that a peer declares
// dead.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "history/outages.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::checks {

inline constexpr std::string_view kDetection = "detection";
inline constexpr std::string_view kJoining = "joining";
inline constexpr std::string_view kMerge = "merge";
inline constexpr std::string_view kFalseDeaths = "false_deaths";
inline constexpr std::string_view kMembershipErrors = "mistaken";
inline constexpr std::string_view kReturns = "returns";
inline constexpr std::string_view kDeaths = "declared_deaths";
inline constexpr std::string_view kUnnoticedPause = "unnoticed_pause";
/// Like `kUnnoticedPause`, but a pause that ends unnoticed within 30 s counts as 0.
inline constexpr std::string_view kUnnoticedLongPause = "unnoticed_long_pause";
/// The statistic that counts the false deaths which occur more than a minute after the last fault.
inline constexpr std::string_view kLateFalseDeaths = "late_false_deaths";

class MembershipViews {
 public:
  /// For this long after a node came back or a link healed, declaring the node dead is no false death, since
  /// the suspicion may be older.
  static constexpr Duration kGrace = 30 * kSecond;

  /// Initially all nodes are starting, and see no peer alive.
  ///
  /// With `has_incremental_reads`, reads show only changes of a view, so the view of a restarted node is
  /// unknown until the node reports it. With `are_partial`, a node knows only some peers and may drop any of
  /// them, so the views need only connect all nodes.
  explicit MembershipViews(NodeId nodes, bool has_incremental_reads = false, bool are_partial = false)
      : nodes_(nodes),
        pairs_(std::size_t{nodes} * nodes),
        has_incremental_reads_(has_incremental_reads),
        are_partial_(are_partial),
        is_apart_(nodes),
        is_silent_(nodes) {}

  std::int64_t false_deaths() const { return false_deaths_; }

  /// Sets the interval at which views are polled. Hearsay sees a change of a view up to that much later.
  void set_poll_period(Duration period) { poll_period_ = period; }

  /// Starts the measurements when the load begins. Earlier view changes do not count.
  void begin() { has_begun_ = has_changed_ = true; }

  // ---- The true state of the cluster.

  /// Marks `node` as not yet a part of the cluster. Its first start then counts as a join.
  void set_absent(NodeId node) { nodes_[node] = {.runs = false, .is_absent = true}; }

  /// Marks `node` as one whose view is never queried. The other nodes must still see it.
  void set_silent(NodeId node) { is_silent_[node] = true; }
  void restarted(NodeId node, Tick now);
  void ready(NodeId node, Tick now);
  void leaves(NodeId node, Tick now);
  void went_down(NodeId node, Tick now);

  /// Records that `node` went down without a fault. That may happen too late in the run for its peers to
  /// notice.
  void ended_by_itself(NodeId node, Tick now) { ended_[node] = now; }
  /// A false death within this time after a jump of a wall clock (see `stepped`) gives a warning that names
  /// the jump as its cause.
  static constexpr Duration kAfterStep = 10 * kSecond;
  void stepped(NodeId node, Tick now) { nodes_[node].stepped = now; }
  void set_paused(NodeId node, bool is_paused, Tick now);

  /// Records whether a partition separates two nodes, in either direction.
  void set_cut(NodeId one, NodeId other, bool is_cut, Tick now);

  /// Records that a packet from one node has reached another.
  void passed(NodeId from, NodeId to, Tick now) { pair(from, to).passed = pair(to, from).passed = now; }

  // ---- The views that the nodes report.

  void update_view(NodeId node, NodeId about, bool is_alive, Tick now);

  /// Records that `node` sees an earlier incarnation of `about` as alive, and does not know the new one. This
  /// does not count as declaring `about` dead.
  void misses_new_incarnation(NodeId node, NodeId about, Tick now);
  void update_self_view(NodeId node, bool is_alive, Tick now);

  /// Compares the views with the truth. Call this after all changes of an instant have been recorded.
  void take_sample(Tick now);

  /// Returns the time from which the run may end if nothing changes, or `kNever` if some view is wrong. All
  /// views must have been correct for a while, so that no old suspicion or rumor can still take effect.
  Tick settles() const;

  /// Adds the metrics, and a finding for each error that remains at `end`. The views of `unresponsive_nodes`
  /// are unknown. No fault has been active since `fault_free_since`.
  void conclude(const history::Outages& outages, const std::vector<NodeId>& unresponsive_nodes, Tick end,
                metrics::ProgramResult& run_result, Tick fault_free_since = 0) const;

 private:
  static constexpr Tick kLongAgo = -kGrace;

  /// One measured wait (a detection, a join or a merge), or one false death. `node` is the observer, and
  /// `about` is the observed node.
  struct Case {
    NodeId node = kInitiator;
    NodeId about = kInitiator;
    Tick from = 0;
    Tick until = kNever;
    std::string cause = {};  // For a merge: the event that began it.
    Duration paused = 0;     // The part of the wait in which `node` was paused, and could see nothing.

    Duration time() const { return until == kNever ? kNever : until - from - paused; }
  };

  struct Node {
    bool runs = true;
    bool is_ready = false;
    bool is_paused = false;
    Tick back = kLongAgo;     // When the node last became ready again, or resumed after a pause.
    Tick killed = kNever;     // When it last went down.
    bool is_awaited = false;  // Whether some peer has not yet detected that it is down.
    NodeId last_to_see = kInitiator;
    Tick left = kNever;            // When it was asked to leave, or else when it went down.
    bool is_absent = false;        // Whether it has not joined yet.
    Tick joined = kNever;          // When it started, if it joined late and has not gone down since.
    bool is_new = false;           // Whether it joined late, and some peer does not know it yet.
    bool is_stale = true;          // Whether a peer's view of it has changed since the last sample.
    bool is_seen_correct = false;  // Whether all views of it were correct at the last sample.
    Tick stepped = kLongAgo;
    Tick evicted = kNever;   // Since when it no longer lists itself as a member.
    Tick paused = kLongAgo;  // When its latest pause began.
    // The wait for its death or join, measured until all unpaused nodes had noticed it. Kept while a paused
    // node has not.
    std::optional<Case> unpaused_wait = {};
    bool is_unnoticed = false;  // Whether it is paused, and no peer has marked it as dead yet.

    bool is_leaving() const { return runs && left != kNever; }
    bool watches() const { return is_ready && !is_paused && !is_leaving(); }
  };

  /// One node's view of another node, and the state of the link between them.
  struct Pair {
    bool is_alive = false;
    bool is_cut = false;
    // When the observer last declared the peer dead. `kNever` if it has not since it started.
    Tick declared = kNever;
    Tick healed = kLongAgo;
    Tick passed = kLongAgo;
    bool is_known = true;
    // Whether the observer knows only an earlier incarnation of the peer. If so, `declared` is the time at
    // which its view became outdated.
    bool misses_new_incarnation = false;
    std::vector<Tick> returns = {};  // The times at which the observer marked the dead peer as alive again.
    // Whether the observer had marked the peer as dead before it died, and as alive afterwards.
    bool was_early = false;
  };

  /// The statistics of each kind of wait, and its longest case.
  struct Waits {
    metrics::MetricStats detections = {};
    metrics::MetricStats merges = {};
    std::optional<Case> detection = {};
    std::optional<Case> merge = {};
    metrics::MetricStats joins = {};
    std::optional<Case> join = {};
  };

  NodeId count() const { return static_cast<NodeId>(nodes_.size()); }
  Pair& pair(NodeId node, NodeId about) { return pairs_[std::size_t{node} * count() + about]; }
  const Pair& pair(NodeId node, NodeId about) const { return pairs_[std::size_t{node} * count() + about]; }
  bool is_tolerated(NodeId node, NodeId about, Tick now) const;
  bool is_wrong(NodeId node, NodeId about) const;
  std::vector<NodeId> wrong_about(NodeId about) const;
  bool end_wait(NodeId about, Tick from, Tick now, metrics::MetricStats& times, std::optional<Case>& longest);
  void break_off(NodeId about, Tick from, Tick now, metrics::MetricStats& times,
                 std::optional<Case>& longest);
  bool has_evicted_itself(NodeId node) const {
    return nodes_[node].watches() && nodes_[node].evicted != kNever;
  }
  bool has_just_ended(NodeId node, Tick end, Tick fault_free_since) const;

  /// Whether a restarted node has not yet reported if it sees some running peer. The end of a merge cannot be
  /// observed then.
  bool has_unknown_view() const;
  bool is_dead_to_all(NodeId about) const;
  void find_parts();
  void healed(const std::string& cause, Tick now);
  void end_merge(Tick now);
  void end_unnoticed_pause(NodeId node, Tick now);
  static void add(Case wait, bool is_broken_off, metrics::MetricStats& times, std::optional<Case>& longest);
  metrics::Finding membership_error_about(NodeId about, const std::vector<NodeId>& nodes,
                                          const history::Outages& outages, Tick end,
                                          Tick fault_free_since) const;
  std::string mark_of_downtime(NodeId about, NodeId node, const history::Outages& outages) const;
  std::optional<metrics::Finding> never_seen_error(NodeId about, NodeId node, const history::Outages& outages,
                                                   Tick end) const;
  void add_deaths(const history::Outages& outages, metrics::ProgramResult& run_result) const;
  std::optional<metrics::Finding> returns_of(NodeId about, Tick since, std::size_t min,
                                             const history::Outages& outages) const;
  void add_cases(const Waits& waits, const history::Outages& outages,
                 metrics::ProgramResult& run_result) const;

  std::vector<Node> nodes_;
  std::vector<Pair> pairs_;
  bool has_incremental_reads_;
  bool are_partial_;
  Duration poll_period_ = 0;
  // By node: whether it is outside the largest group that the partial views connect.
  std::vector<bool> is_apart_;
  std::vector<bool> is_silent_;
  std::map<NodeId, Tick> ended_;     // By node: when it last went down without a fault.
  std::size_t cuts_and_pauses_ = 0;  // The number of cut links plus the number of paused nodes.
  bool has_begun_ = false;
  bool has_changed_ = true;
  // Whether a view has changed since the last sample. The next sample then re-evaluates only the nodes with
  // `is_stale`, while after `has_changed_` it re-evaluates all nodes.
  bool has_view_change_ = false;
  Tick correct_since_ = kNever;  // Since when all views have been correct.
  std::optional<Case> merge_;    // The merge that began when the last fault healed.
  Waits waits_;
  std::int64_t deaths_ = 0;
  metrics::MetricStats unnoticed_pauses_;
  metrics::MetricStats unnoticed_long_pauses_;
  // Describes the longest unnoticed pause. Empty if some node did notice that pause eventually.
  std::string longest_pause_;
  std::int64_t returns_ = 0;
  bool could_return_ = false;  // Whether some node has seen a peer as dead while that peer was down.
  std::int64_t false_deaths_ = 0;
  std::optional<Case> first_false_death_;
  // The first false death after a clock jump. It spans from the jump to the death.
  std::optional<Case> death_after_step_;
};

}  // namespace hearsay::checks
