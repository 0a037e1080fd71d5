#pragma once

// The options that a command sets for one run of programs, in addition to the scenario file. No file sets
// these values, and none of them is stored.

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
  /// If not 0, the run stops when the message with this number is delivered, dropped or fails, and not at
  /// `at`.
  std::uint64_t message = 0;
};

/// The traffic at which a run is stopped: more than `messages` in the first `within`. For a longer run, the
/// limit grows in proportion to the time.
struct TrafficLimit {
  std::uint64_t messages = 0;
  Duration within = kSecond;
  std::optional<std::uint64_t> while_idle = {};  ///< The limit for the idle period before time 0.

  bool is_exceeded(std::uint64_t sent, Tick now) const {
    return sent > messages && static_cast<double>(sent) / static_cast<double>(messages) >
                                  static_cast<double>(now) / static_cast<double>(within);
  }
};

/// Shortens the wait for findings from which an earlier run did not recover. A run that has only these
/// findings ends after waiting for `length`.
struct ShortWait {
  /// The signatures of the findings, without the parts that follow-up runs add; see `checks::stem_of`.
  std::set<std::string> stems;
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
  std::vector<TracedExit> traced = {};  ///< The exits to trace. The run ends after the last one.

  // ---- How a follow-up run differs from the main run.

  /// The schedule of the main run. No write or round starts earlier than it did there.
  std::optional<Schedule> follows = {};

  /// Clients skip the version numbers up to this one. If a read then shows such a number, the program has
  /// generated it itself, and it is no client's write.
  std::uint64_t unused_numbers = 0;

  // ---- Set by `check`.

  std::optional<TrafficLimit> traffic_limit = {};
  std::optional<ShortWait> short_wait = {};
  /// Whether a baseline shows that the description works. A failure is then not attributed to the
  /// description.
  bool has_baseline = false;
  bool is_checked = false;  ///< Whether the run also takes the measurements that explain a regression.

  /// Returns the CPU time after which `node` counts as hung. `hangs_after` is the value in the description.
  Duration bound_of_hang(NodeId node, Duration hangs_after) const {
    return limits.has_short_hangs && limits.confirms_hang_of != node
               ? std::min(hangs_after, std::max(hangs_after / 20, kSecond))
               : hangs_after;
  }
};

}  // namespace hearsay::scenario
