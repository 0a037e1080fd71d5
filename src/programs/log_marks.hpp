#pragma once

// Remembers how long the log of each node was at each moment. So a finding can quote what a node logged when
// something went wrong: many programs log every message, and the end of such a log says nothing.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "programs/processes.hpp"

namespace hearsay::programs {

class LogMarks {
 public:
  /// `processes` must outlive it.
  explicit LogMarks(const Processes& processes) : processes_(processes), marks_(processes.count()) {}

  /// Call this when the node has worked. `only_read`: it got nothing but reads for that.
  void mark(NodeId node, Tick now, bool only_read);

  /// The last line that the node logged from `from` to `to`, unless it is indented as in a stack trace. Empty
  /// if there is none. What it logged about reads counts only if it logged nothing else.
  std::string line(NodeId node, Tick from, Tick to) const;

  /// Calls `each` with every line of the node's log, and its time. What has no mark was logged at `end`.
  void for_each_line(NodeId node, Tick end, const std::function<void(Tick, std::string)>& each) const;

  /// Time 0 is now. So far, times counted from the start.
  void begin(Tick now);

 private:
  struct Mark {
    Tick at;
    std::int64_t size;
    bool only_read;
  };

  std::string last_line(NodeId node, std::int64_t begin, std::int64_t end) const;

  const Processes& processes_;
  std::vector<std::vector<Mark>> marks_;  // by node; only where the size changed
};

}  // namespace hearsay::programs
