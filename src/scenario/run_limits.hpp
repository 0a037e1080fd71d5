#pragma once

// Options that control how long a run of programs waits, and when it ends. Commands set them, never a file. A
// run depends only on its scenario and on these plain values.
//
// A slow cluster is not a wrong one, so a failure that may resolve with time counts only after a wait:
//
// 1. Recovery period. After its faults, and between two rounds, a run waits until the cluster has stayed
//    correct for a stability window, but at most for the recovery period (harness/recovery.cpp). If the
//    cluster was correct, but is wrong at the last sample, it gets one more recovery period.
// 2. Extended wait. In a search, a new failure that outlasts the recovery period gets five minutes. It gets
//    more while the cluster makes progress, while waiting is cheap, or if the program was slow in earlier
//    runs (checks/wait_extension.hpp). Servers keep waiting in the same run. A Maelstrom program is run again
//    with a longer recovery period instead, because a read may repair its state. A saved scenario gets the
//    longest recovery period that its run or a control run needed.
// 3. Early end. A run may end after a short stability window, or once a previously seen failure has lasted
//    long enough (checks/wait.hpp). This changes no event before the end. A new failure from such a run is
//    reported only after a run without these limits has confirmed it.
// 4. After the last read, an undecided check may observe the cluster for five more minutes, and new writes
//    get their own wait (harness/new_writes_phase.cpp).

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::scenario {

/// Which follow-up runs a run may start; see harness/follow_ups.hpp. Each level includes the previous ones.
enum class FollowUpLevel : std::uint8_t {
  /// Only those that the run cannot do without. A follow-up run itself has this level, so that follow-up runs
  /// do not nest.
  least,
  signatures,  ///< Those that decide the verdict and the signatures, but not the cause of a lost version.
  causes,      ///< Also those that find the cause of a lost version, if the loss fails the run.
  all,         ///< Also those that find the cause of a warning, and test whether a failure reproduces.
};

/// How long a run continues after its faults.
enum class RunEnding : std::uint8_t {
  full,

  /// As soon as the cluster has converged, as at the end of a round, the clients make their last writes, and
  /// the run ends. Later failures go unnoticed, and data that nodes are still missing is neither counted nor
  /// warned of.
  brief,
  /// Like `brief`, but the run continues to its full length if it has a finding that no earlier full-length
  /// run has had (see `RunLimits::concluded`).
  brief_unless_new_finding,
};

/// What a reference run measures. A reference run has no faults, and exists only for that measurement. An
/// ordinary run has `none`.
enum class ReferenceKind : std::uint8_t { none, traffic, writers, writes, own_numbers, disks };

struct RunLimits {
  std::string_view name = "plain";  ///< The label for this run in work statistics. It has no other effect.
  FollowUpLevel follow_up_level = FollowUpLevel::all;
  ReferenceKind reference_kind = ReferenceKind::none;

  // ---- How long the run waits.

  /// Whether a new failure gets the extended wait of rule 2 above.
  bool may_extend_wait = false;
  Duration longest_wait = 0;  ///< The longest recovery period that an earlier run has needed.
  /// The run time until which a fault that has no end of its own stays active, unless the run can end sooner.
  Tick open_until = kNever;

  /// Whether the CPU time after which a node counts as hung (`hangs_after`) is cut to a twentieth, but not
  /// below a second.
  bool has_short_hangs = false;
  /// A node that gets the full `hangs_after` despite `has_short_hangs`, to confirm that it hangs and is not
  /// only slow.
  std::optional<NodeId> confirms_hang_of = {};

  // ---- When the run ends.

  RunEnding ending = RunEnding::full;
  /// The findings of earlier runs that did not end early. Each is identified by the string from
  /// `checks::control_key_for`.
  std::set<std::string> concluded = {};

  /// Whether the run ends at the failure whose signature is `wanted`. If `wanted` is empty, the run ends at
  /// any failure that is neither in [[known]] nor in `seen`.
  bool ends_at_failure = false;
  std::string wanted = {};

  /// The signatures of failures from earlier runs. Each maps to how long that failure must persist in this
  /// run before it is reported, which shortens the wait for it.
  std::map<std::string, Duration> seen = {};

  /// Whether the run makes fewer new writes after its final read, provided that the writes of its load have
  /// already shown that writes are delivered.
  bool trusts_workload = false;
  bool writes_after_loss = true;  ///< Whether the run still makes its new writes after it has lost versions.

  // ---- What the run assumes.

  /// The findings for which a control run in an earlier run has already confirmed that a fault explains them.
  /// This run starts no control run for them.
  std::set<std::string> confirmed_causes = {};

  /// Whether an operator's action that succeeds within its time limit counts as passed even if another action
  /// ran at the same time. Otherwise its limit counts as not evaluated.
  bool checks_overlapping_actions = false;

  /// Returns the entry of `seen` for `signature`, if there is one.
  std::optional<Duration> time_to_count(const std::string& signature) const {
    const auto found = seen.find(signature);
    return found == seen.end() ? std::nullopt : std::optional(found->second);
  }

  friend bool operator==(const RunLimits&, const RunLimits&) = default;
};

}  // namespace hearsay::scenario
