#pragma once

// Decides when a timed run reads a node that still lacks versions, and knows how exact such a read is.
//
// What a node serves mostly changes when something stirs it: a message arrives, or it wakes. So the node is
// read right after that, and the time is exact. Reads that show nothing new become rarer. A node that nothing
// stirs is also read now and then, since it may ask others for what it serves.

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

  /// A client wrote a version.
  void wrote(Tick now) { last_write_ = now; }

  void saw_activity(NodeId node, Tick now);

  /// The node went down, or came up. Its open reads get no answer.
  void reset(NodeId node, Tick now);

  /// Anybody sent a read to the node.
  void asked(NodeId node, std::uint64_t number, Tick now);

  /// What the answer to a read from `asked` shows for the first time, the node did not serve before this.
  Tick unchanged_until(NodeId node, Tick asked, Tick now) const;

  /// A read got an answer that says what the node serves, and whether any of that is new; or it got an error.
  void answered(NodeId node, std::uint64_t number, Tick asked, bool is_news);
  void refused(NodeId node, std::uint64_t number);

  /// When the node should be read next.
  Tick due(NodeId node) const;

 private:
  struct Node {
    std::optional<std::uint64_t> open = {};  // the latest read, until it is answered
    Tick asked = 0;                          // when that was sent
    Tick saw_activity = kNever;              // first since then
    Tick known = 0;                          // when the last read that got an answer was sent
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
