#pragma once

// Tells where the last writes have arrived. Those come after the last read, and are no versions of the run.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "programs/history/record.hpp"
#include "scenario/groups.hpp"

namespace hearsay::history {

class Arrivals {
 public:
  static constexpr std::uint32_t kLeastWrites = 20;
  static constexpr std::uint32_t kMostWrites = 200;

  /// `duties` must outlive this object.
  Arrivals(NodeId nodes, const std::vector<scenario::Duties>& duties) : duties_(duties), writers_(nodes) {}

  void observe(const Record& record);

  bool has(Version version) const { return writes_.contains(version); }
  const std::optional<ArrivalWait>& wait() const { return wait_; }

  /// Returns how many last writes a node was sent, and how many it acknowledged.
  std::uint32_t sent(NodeId writer) const { return writers_[writer].sent; }
  std::uint32_t taken(NodeId writer) const { return writers_[writer].taken; }

  /// Returns the other nodes that have shown a last write of this one.
  const std::set<NodeId>& reached(NodeId writer) const { return writers_[writer].reached; }

  /// Returns the misses among the nodes of the wait. Each of their writers has acknowledged a write.
  const Misses& misses() const { return misses_; }
  bool misses_from(NodeId writer) const;
  bool misses_at(NodeId reader) const;

  /// Returns how many lost writes show that a miss is no bad luck. The more writes other pairs of nodes have
  /// needed, the more it takes.
  std::uint32_t enough() const;

  /// Returns how many writes clients make before they give up.
  std::uint32_t wanted() const { return wait_ && wait_->insists ? kMostWrites : enough(); }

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
    std::uint32_t sent = 0;
    std::uint32_t taken = 0;
    std::set<NodeId> reached = {};
  };

  struct Write {
    NodeId writer;
    std::uint32_t earlier;  // Its node had acknowledged so many before.
  };

  void take(const Operation& write);
  void take(const Arrival& arrival);
  void add_misses_of(NodeId writer);

  const std::vector<scenario::Duties>& duties_;
  std::vector<Writer> writers_;
  std::map<Version, Write> writes_;
  std::optional<ArrivalWait> wait_;
  Misses misses_;
  Delay longest_delay_;
  std::uint32_t most_lost_ = 0;  // Some pair has lost so many writes before one arrived.
};

}  // namespace hearsay::history
