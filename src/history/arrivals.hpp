#pragma once

// Tracks which nodes have received the new writes. Clients make these writes after the final read, to test
// that the cluster still replicates data. They do not count among the versions of the run. Clients send them
// in one or more "waits" (`ArrivalWait`): each sends writes to a set of nodes, and waits for them to arrive.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "history/history_event.hpp"
#include "scenario/groups.hpp"

namespace hearsay::history {

/// The (writer, reader) pairs in which the reader is missing some of the writer's new writes.
using MissedWrites = std::set<std::pair<NodeId, NodeId>>;

class Arrivals {
 public:
  /// The number of writes that clients send to a node in each wait if some of its writes do not arrive. With
  /// fewer writes, the fraction that arrives cannot be estimated.
  static constexpr std::uint32_t kSample = 20;

  /// `node_requirements` must outlive this object.
  Arrivals(NodeId nodes, const std::vector<scenario::NodeRequirements>& node_requirements)
      : node_requirements_(node_requirements), writers_(nodes) {}

  void observe(const HistoryEvent& record);

  bool has(Version version) const { return writes_.contains(version); }
  NodeId writer_of(Version version) const { return writes_.at(version).writer; }
  /// The current wait, without the nodes that have gone down since it began. Empty before the first wait.
  const std::optional<ArrivalWait>& wait() const { return wait_; }

  /// Returns how many new writes clients have sent to `writer`. `taken` returns how many it has acknowledged.
  std::uint32_t sent(NodeId writer) const {
    return static_cast<std::uint32_t>(writers_[writer].writes.size());
  }
  std::uint32_t taken(NodeId writer) const { return writers_[writer].taken; }

  /// Returns how many acknowledged new writes of `writer` the reads of `reader` have shown. In a map, a
  /// visible write also counts for the earlier writes of the same node, since it has overwritten them.
  std::uint32_t shown(NodeId writer, NodeId reader) const;

  /// Returns the pairs of nodes in the current wait between which new writes are missing. Each writer in the
  /// result has acknowledged at least one write.
  const MissedWrites& misses() const { return misses_; }
  bool misses_from(NodeId writer) const;
  bool misses_at(NodeId reader) const;

  /// Returns how many new writes `writer` should have acknowledged by the end of the current wait.
  std::uint32_t wanted(NodeId writer) const;

  /// Whether `writer` has acknowledged enough new writes to evaluate the fraction that arrives.
  bool has_share(NodeId writer) const {
    return taken(writer) >= (misses_from(writer) ? std::min(kSample, wanted(writer)) : 1);
  }
  ArrivedShares shares() const;

  /// The latest time at which a node showed a new write that it had not shown before.
  Tick last_arrival() const { return last_arrival_; }

  /// Whether a client may have missed a new write because its subscription to a node was interrupted.
  bool has_observation_gap() const { return has_observation_gap_; }

  /// The interval from the first new write that `writer` acknowledged until `reader` first showed any of its
  /// new writes.
  struct Delay {
    NodeId writer = 0;
    NodeId reader = 0;
    Tick from = 0;
    Tick until = 0;

    Duration length() const { return until - from; }
    bool is_far_longer_than(Duration usual) const {
      return length() >= kMinute && usual <= (length() - kMinute) / 3;
    }
  };

  /// Returns the longest `Delay` among the nodes of the wait.
  const Delay& longest_delay() const { return longest_delay_; }

 private:
  struct Writer {
    Tick first_taken = kNever;
    std::uint32_t taken = 0;
    std::vector<Version> writes = {};
  };

  struct Write {
    NodeId writer;
    bool has_key;
    bool is_taken = false;
    std::set<NodeId> readers = {};
  };

  void take(const Operation& write);
  void take(const Arrival& arrival);
  std::vector<NodeId> readers_of(NodeId writer) const;
  void update_misses_of(NodeId writer);

  const std::vector<scenario::NodeRequirements>& node_requirements_;
  std::vector<Writer> writers_;
  std::map<Version, Write> writes_;
  std::optional<ArrivalWait> wait_;
  MissedWrites misses_;
  Delay longest_delay_;
  std::uint32_t waits_ = 0;
  Tick last_arrival_ = 0;
  bool has_observation_gap_ = false;
};

}  // namespace hearsay::history
