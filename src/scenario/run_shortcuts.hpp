#pragma once

// How a run may save work. Only `harness::prepare` sets these.

#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.hpp"

namespace hearsay::scenario {

/// Why a run is made. harness/purpose.cpp has a row for each purpose, in this order.
enum class Purpose : std::uint8_t {
  plain,  ///< It runs as `hearsay run` would run it.
  row,    ///< `compare` only counts it, so a failure needs no story.

  // The runs of a search.
  calm_test,
  fixed_test,
  generated,
  full_ending,   ///< It repeats a generated run or a candidate without shortcuts.
  confirm_hang,  ///< One node gets the full bound of a hang.
  longer_wait,
  one_release,  ///< All nodes run the old release, or all run the new one.

  // The runs of the minimizer and of the report.
  original,  ///< It shows the failure to shrink.
  candidate,
  smallest,
  smallest_hang,
  nearest_pass,

  // Further runs of one seed, which may be reported in its place.
  untimed,  ///< It has no reads that measure latency.
  longer_quiet,
  replay,  ///< It repeats a run exactly, for its logs or for a debugger.

  // Control runs.
  calm_traffic,  ///< It has no faults, and measures the cluster at rest.
  calm_writers,  ///< It has no faults, and counts the nodes that take writes.
  calm_writes,   ///< It has no faults, and measures where new writes arrive.
  calm_reads,    ///< It has no faults, and shows whether clients see anything.
  calm_numbers,  ///< It has no faults and one write, and shows whether the program makes numbers itself.
  calm_files,    ///< It has no faults, and shows whether the nodes store their writes.
  without_excuse,
  without_blamed,
  stacks,
};

/// A run with shortcuts may end early, or wait longer. It never goes another way than the same run without
/// them.
struct RunShortcuts {
  bool is_in_search = false;   ///< The run watches how long failures last, and notes what a search can learn.
  bool trusts_causes = false;  ///< no second run tests the faults that a finding names
  bool has_short_hangs = false;  ///< a twentieth of `hangs_after` stands in for it, but at least a second
  std::optional<NodeId> confirms_hang_of = {};  ///< This node still gets all of `hangs_after`.

  /// Second runs only test what decides a signature or its entry of [[known]]. The smallest run will test the
  /// rest.
  bool defers_blame = false;

  /// The result only counts the versions that a program may lose. It names no cause, so none is tested.
  bool only_counts_losses = false;

  /// The answer of an earlier run's control run stands in for its own.
  bool reuses_answers = false;

  /// The run has a short ending: as soon as the cluster has settled, as after a round, the clients make their
  /// last writes, and it ends. It misses what only comes later, and it neither warns of what nodes still
  /// lack, nor counts that.
  bool ends_once_settled = false;
  bool waits_for_news = false;  ///< but it waits on for any finding that no full ending has had

  /// The run makes fewer new writes after its last read, if its workload has shown that they arrive.
  bool trusts_workload = false;

  /// The run ends at the failure `wanted`. If that is empty, it ends at any that is neither known nor seen.
  bool ends_at_failure = false;
  std::string wanted = {};

  /// If a new failure outlasts the quiet time of servers, the run waits longer. That may take so many steps
  /// of work.
  std::optional<std::uint64_t> patience = {};
};

}  // namespace hearsay::scenario
