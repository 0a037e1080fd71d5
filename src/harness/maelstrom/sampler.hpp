#pragma once

// Schedules the extra reads that measure when a node gets each version, for nodes that are still missing
// some. It also bounds how precise each measurement is.
//
// A node's state mostly changes on activity: a message arrives, or the node wakes up. So the node is read
// right after activity, which gives an exact delivery time. Reads that show nothing new back off. A node
// without activity is still read occasionally, since it may fetch its state from others on demand.

#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class Sampler {
 public:
  Sampler(const scenario::Scenario& scenario, bool is_virtual);

  /// Records that a client has written a version.
  void wrote(Tick now) { last_write_ = now; }

  void saw_activity(NodeId node, Tick now);

  /// Forgets the open read of a node that has restarted, since it will get no reply.
  void reset(NodeId node, Tick now);

  /// Records that the read with operation number `number` was sent to the node, for any purpose.
  void asked(NodeId node, std::uint64_t number, Tick now);

  /// For a read that was sent at `asked` and answered at `now`, returns the earliest time at which the node
  /// can have got the versions that the reply shows for the first time.
  Tick unchanged_until(NodeId node, Tick asked, Tick now) const;

  /// Records a valid reply to a read. `is_news`: the reply shows something that earlier ones did not.
  void answered(NodeId node, std::uint64_t number, Tick asked, bool is_news);
  /// Records that a read got an error or an invalid reply.
  void refused(NodeId node, std::uint64_t number);

  /// When the node should be read next.
  Tick due(NodeId node) const;

 private:
  struct Node {
    std::optional<std::uint64_t> open = {};  // Number of the latest read, until it is answered.
    Tick asked = 0;                          // When the latest read was sent.
    Tick saw_activity = kNever;              // First activity since `asked`; kNever if none.
    Tick known = 0;                          // When the last answered read was sent.
    Tick first_activity_since_known = kNever;
    bool was_news = true;
  };

  bool is_virtual_;
  std::optional<Duration> precision_;
  Duration min_gap_;
  Tick last_write_ = 0;
  std::vector<Node> nodes_;
};

}  // namespace hearsay::harness
