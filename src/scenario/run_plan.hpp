#pragma once

// What a command asks of one run of programs, in addition to the scenario file. No file sets these values,
// and none of them is stored.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/schedule.hpp"
#include "base/time.hpp"
#include "scenario/run_limits.hpp"

namespace hearsay::scenario {

/// Where a run of programs stops for a debugger.
struct DebugStop {
  Tick at = 0;
  std::uint64_t message = 0;  ///< if not 0: when the message with this number ends, instead
};

/// A run ends when its nodes have sent more. A longer run may send more, in proportion.
struct TrafficLimit {
  std::uint64_t messages = 0;
  Duration within = kSecond;
  std::optional<std::uint64_t> while_idle = {};  ///< The limit for the wait before time 0.

  bool is_exceeded(std::uint64_t sent, Tick now) const {
    return sent > messages && static_cast<double>(sent) / static_cast<double>(messages) >
                                  static_cast<double>(now) / static_cast<double>(within);
  }
};

/// An earlier run has waited in vain for these findings to mend. A run that has only those ends sooner.
struct ShortWait {
  std::set<std::string> stems;  ///< They are the stems of signatures.
  Duration length = 0;
};

/// A crash or hang whose stack a run must capture.
struct TracedExit {
  NodeId node;
  Tick at;
};

struct RunPlan {
  RunLimits limits = {};

  // ---- What the run records. None of these changes a verdict.

  std::optional<DebugStop> stop = {};
  bool keeps_run_log = false;
  bool meters_usage = false;
  std::vector<TracedExit> traced = {};  ///< The run ends after the last of these.

  // ---- How a follow-up run differs from the main run.

  std::optional<Schedule> follows = {};  ///< No write and no round begins sooner than in this schedule.

  /// Clients do not write the numbers up to this one, so a node that shows one has generated it itself.
  std::uint64_t unused_numbers = 0;

  // ---- Set by `check`.

  std::optional<TrafficLimit> traffic_limit = {};
  std::optional<ShortWait> short_wait = {};
  bool has_baseline = false;  ///< The description has worked before, so a failure is not attributed to it.
  bool is_checked = false;    ///< The run also measures what explains a regression.

  /// Returns the processor time after which a node hangs, given `hangs_after` of the description.
  Duration bound_of_hang(NodeId node, Duration hangs_after) const {
    return limits.has_short_hangs && limits.confirms_hang_of != node
               ? std::min(hangs_after, std::max(hangs_after / 20, kSecond))
               : hangs_after;
  }
};

}  // namespace hearsay::scenario
