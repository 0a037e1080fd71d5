#pragma once

// Membership: whom each server believes alive, held against the truth.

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
/// The same, but a pause that ends unnoticed within 30 s counts as 0.
inline constexpr std::string_view kUnnoticedLongPause = "unnoticed_long_pause";
/// This statistic counts the false positives that come more than a minute after the last fault.
inline constexpr std::string_view kLateFalseDeaths = "late_false_deaths";

class MembershipViews {
 public:
  /// A node may be declared dead this long after it came back or was cut off: the suspicion may be older.
  static constexpr Duration kGrace = 30 * kSecond;

  /// All nodes are starting, and believe nobody alive. `sees_only_news`: a read does not show what a
  /// restarted node remembers, so that is unknown until the node tells it. `are_partial`: a node knows only
  /// some others, and may drop any of them; the views need only connect all.
  explicit MembershipViews(NodeId nodes, bool sees_only_news = false, bool are_partial = false)
      : nodes_(nodes),
        pairs_(std::size_t{nodes} * nodes),
        sees_only_news_(sees_only_news),
        are_partial_(are_partial),
        is_apart_(nodes),
        is_silent_(nodes) {}

  std::int64_t false_deaths() const { return false_deaths_; }

  /// Hearsay sees a belief up to so long after it has changed.
  void set_poll_period(Duration period) { poll_period_ = period; }

  /// Time 0 has come. What nodes believed before does not count.
  void begin() { has_begun_ = has_changed_ = true; }

  // ---- The truth.

  /// The node is no part of the cluster yet. Its first start is then a join.
  void set_absent(NodeId node) { nodes_[node] = {.runs = false, .is_absent = true}; }

  /// Others must see the node, but nobody asks what it believes.
  void set_silent(NodeId node) { is_silent_[node] = true; }
  void restarted(NodeId node, Tick now);
  void ready(NodeId node, Tick now);
  void leaves(NodeId node, Tick now);
  void went_down(NodeId node, Tick now);

  /// No fault has caused that end, so it may come too late for the others to notice.
  void ended_by_itself(NodeId node, Tick now) { ended_[node] = now; }
  /// The wall clock of the node has jumped. A false death within kAfterStep gives a warning that blames this.
  static constexpr Duration kAfterStep = 10 * kSecond;
  void stepped(NodeId node, Tick now) { nodes_[node].stepped = now; }
  void set_paused(NodeId node, bool is_paused, Tick now);

  /// Whether a partition separates two nodes, in either direction.
  void set_cut(NodeId one, NodeId other, bool is_cut, Tick now);

  /// A packet of one node reached another.
  void passed(NodeId from, NodeId to, Tick now) { pair(from, to).passed = pair(to, from).passed = now; }

  // ---- What nodes believe.

  void update_view(NodeId node, NodeId about, bool is_alive, Tick now);

  /// The node believes an earlier life of the other alive, and does not know the new one. That is no death.
  void misses_new_incarnation(NodeId node, NodeId about, Tick now);
  void update_self_view(NodeId node, bool is_alive, Tick now);

  /// Call this when all changes of an instant are told.
  void take_sample(Tick now);

  /// From when on the run may end, unless something changes: all beliefs have been right for a while, so no
  /// old suspicion or rumor can still come true. kNever: some belief is wrong.
  Tick settles() const;

  /// Adds the metrics, and what is still wrong at `end`. The beliefs of nodes that are `unresponsive_nodes`
  /// are not known. No fault has acted since `fault_free_since`.
  void conclude(const history::Outages& outages, const std::vector<NodeId>& unresponsive_nodes, Tick end,
                metrics::ProgramResult& run_result, Tick fault_free_since = 0) const;

 private:
  static constexpr Tick kLongAgo = -kGrace;

  /// A wait, or a false death.
  struct Case {
    NodeId node = kInitiator;
    NodeId about = kInitiator;
    Tick from = 0;
    Tick until = kNever;
    std::string cause = {};  // of a merge
    Duration paused = 0;     // for so long of that time, `node` could see nothing

    Duration time() const { return until == kNever ? kNever : until - from - paused; }
  };

  struct Node {
    bool runs = true;
    bool is_ready = false;
    bool is_paused = false;
    Tick back = kLongAgo;     // when it last was ready again, or went on after a pause
    Tick killed = kNever;     // when it last went down
    bool is_awaited = false;  // not all have seen that yet
    NodeId last_to_see = kInitiator;
    Tick left = kNever;            // when it was asked to leave, or else went down
    bool is_absent = false;        // it has not joined yet
    Tick joined = kNever;          // when it started, if it came late and has not gone down since
    bool is_new = false;           // not all have seen that yet
    bool is_stale = true;          // A belief about it has changed since the last look.
    bool is_seen_correct = false;  // at the last look
    Tick stepped = kLongAgo;
    Tick evicted = kNever;              // since when it no longer lists itself
    Tick paused = kLongAgo;             // when its last pause began
    std::optional<Case> of_awake = {};  // the wait until all had seen it but paused nodes
    bool is_unnoticed = false;          // It is paused, and no node has marked it as dead yet.

    bool is_leaving() const { return runs && left != kNever; }
    bool watches() const { return is_ready && !is_paused && !is_leaving(); }
  };

  /// What one node believes about another, and what lies between them.
  struct Pair {
    bool is_alive = false;
    bool is_cut = false;
    Tick declared = kNever;  // dead; kNever: not since the node started
    Tick healed = kLongAgo;
    Tick passed = kLongAgo;
    bool is_known = true;
    bool misses_new_incarnation = false;  // If so, `declared` is the time at which that began.
    std::vector<Tick> returns = {};       // when it took the dead node for alive again
    bool was_early = false;  // It had marked that node as dead before it died, and then as alive.
  };

  /// The metrics, and the longest case of each wait.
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

  /// Whether a restarted node has not yet told if it sees some node that is up. No merge is seen to end then.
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
  std::string how_it_went(NodeId about, NodeId node, const history::Outages& outages) const;
  std::optional<metrics::Finding> never_seen_error(NodeId about, NodeId node, const history::Outages& outages,
                                                   Tick end) const;
  void add_deaths(const history::Outages& outages, metrics::ProgramResult& run_result) const;
  std::optional<metrics::Finding> returns_of(NodeId about, Tick since, std::size_t min,
                                             const history::Outages& outages) const;
  void add_cases(const Waits& waits, const history::Outages& outages,
                 metrics::ProgramResult& run_result) const;

  std::vector<Node> nodes_;
  std::vector<Pair> pairs_;
  bool sees_only_news_;
  bool are_partial_;
  Duration poll_period_ = 0;
  std::vector<bool> is_apart_;  // from the largest part that partial views connect
  std::vector<bool> is_silent_;
  std::map<NodeId, Tick> ended_;  // when each last ended by itself
  std::size_t hindrances_ = 0;    // how many pairs are cut, and nodes paused
  bool has_begun_ = false;
  bool has_changed_ = true;
  bool has_view_change_ = false;  // This changes only the view of one node.
  Tick correct_since_ = kNever;   // all beliefs
  std::optional<Case> merge_;     // since the last healing
  Waits waits_;
  std::int64_t deaths_ = 0;
  metrics::MetricStats unnoticed_pauses_;
  metrics::MetricStats unnoticed_long_pauses_;
  std::string longest_pause_;  // It is empty if some node has noticed that pause in the end.
  std::int64_t returns_ = 0;
  bool could_return_ = false;  // Some node has seen another one dead while that was down.
  std::int64_t false_deaths_ = 0;
  std::optional<Case> first_false_death_;
  std::optional<Case> death_after_step_;  // from the step until the death
};

}  // namespace hearsay::checks
