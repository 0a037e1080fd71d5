#pragma once

// Tells where the last writes have arrived. Those come after the last read, and are no versions of the run.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "history/history_event.hpp"
#include "scenario/groups.hpp"

namespace hearsay::history {

/// Each pair has a writer, and a node that lacks some of its last writes.
using MissedWrites = std::set<std::pair<NodeId, NodeId>>;

class Arrivals {
 public:
  /// A node whose writes do not all arrive gets so many in each wait. Its share is unknown with fewer.
  static constexpr std::uint32_t kSample = 20;

  /// `node_requirements` must outlive this object.
  Arrivals(NodeId nodes, const std::vector<scenario::NodeRequirements>& node_requirements)
      : node_requirements_(node_requirements), writers_(nodes) {}

  void observe(const HistoryEvent& record);

  bool has(Version version) const { return writes_.contains(version); }
  NodeId writer_of(Version version) const { return writes_.at(version).writer; }
  const std::optional<ArrivalWait>& wait() const { return wait_; }

  /// Returns how many last writes a node was sent, and how many it acknowledged.
  std::uint32_t sent(NodeId writer) const {
    return static_cast<std::uint32_t>(writers_[writer].writes.size());
  }
  std::uint32_t taken(NodeId writer) const { return writers_[writer].taken; }

  /// Returns how many acknowledged writes a reader has shown. In a map, a write stands for the earlier ones
  /// of its node.
  std::uint32_t shown(NodeId writer, NodeId reader) const;

  /// Returns the misses among the nodes of the wait. Each of their writers has acknowledged a write.
  const MissedWrites& misses() const { return misses_; }
  bool misses_from(NodeId writer) const;
  bool misses_at(NodeId reader) const;

  /// Returns how many writes a node should have taken by the end of this wait.
  std::uint32_t wanted(NodeId writer) const;

  /// Whether a node has taken enough writes to be judged.
  bool has_share(NodeId writer) const {
    return taken(writer) >= (misses_from(writer) ? std::min(kSample, wanted(writer)) : 1);
  }
  ArrivedShares shares() const;

  /// When a node has last shown a write for the first time.
  Tick last_arrival() const { return last_arrival_; }

  /// Whether a client may have missed a write, because its subscription was broken off.
  bool has_observation_gap() const { return has_observation_gap_; }

  /// A reader showed none of the last writes of a writer in this time, and then showed one.
  struct Delay {
    NodeId writer = 0;
    NodeId reader = 0;
    Tick from = 0;
    Tick until = 0;

    Duration length() const { return until - from; }
    bool is_long_beside(Duration usual) const {
      return length() >= kMinute && usual <= (length() - kMinute) / 3;
    }
  };

  /// Returns the longest delay among the nodes of the wait.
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
