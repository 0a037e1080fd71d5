#pragma once

// A run of programs depends only on its scenario and on these plain values. No file sets them.
//
// The rules of waiting
//
// Slow is not wrong, so a failure that time may mend counts only after a wait.
//
// 1. The quiet time. After its faults, and between two rounds, a run waits until the cluster has been right
//    for a stretch of time, but at most for its quiet time (harness/recovery.cpp). If the cluster was right,
//    and is wrong at the last look, it gets one more quiet time.
// 2. Patience. In a search, a new failure that outlasts the quiet time gets five minutes. It gets more
//    while the cluster makes progress, while that is cheap, or if the program was slow before
//    (checks/wait_extension.hpp). A server waits on in the same run. A read may repair a Maelstrom program,
//    so that runs again with a longer quiet time. A saved scenario gets the longest quiet time that its run
//    or a control run has needed.
// 3. Early ends. A run may end after a short stretch, or once a failure that was seen before has lasted long
//    enough (checks/wait.hpp). That changes no event before the end. Nothing new is reported from such a
//    run: one without these limits confirms it first.
// 4. After the last read, a check that is in doubt may watch the cluster for five more minutes, and new
//    writes get their own wait (harness/new_writes_phase.cpp).

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "base/time.hpp"

namespace hearsay::scenario {

/// Which open questions of a run get an answer: see harness/follow_ups.hpp. A level includes those before it.
enum class FollowUpLevel : std::uint8_t {
  least,       ///< The run is itself an answer, so further runs do not nest.
  signatures,  ///< It asks what decides its verdict and its signatures. It names no cause of a lost version.
  causes,      ///< It tests and names that cause if the loss fails.
  all,         ///< It does so for a warning, too, and tests whether a failure repeats.
};

enum class RunEnding : std::uint8_t {
  full,

  /// As soon as the cluster has settled, as after a round, the clients make their last writes, and the run
  /// ends. It misses what only comes later, and it neither warns of what nodes still lack, nor counts that.
  brief,
  brief_unless_news,  ///< The run waits on for any finding that `concluded` lacks.
};

/// A yardstick has no faults, and only takes one of these measurements.
enum class ReferenceKind : std::uint8_t { none, traffic, writers, writes, own_numbers, disks };

struct RunLimits {
  std::string_view name = "plain";  ///< The work of the run counts under this name, which decides nothing.
  FollowUpLevel follow_up_level = FollowUpLevel::all;
  ReferenceKind reference_kind = ReferenceKind::none;

  // ---- How long the run waits.

  bool may_extend_wait = false;
  Duration longest_wait = 0;  ///< An earlier run has needed this quiet time.
  Tick open_until = kNever;   ///< Faults without an end stay until then, unless the run can end sooner.

  bool has_short_hangs = false;  ///< A twentieth of `hangs_after` stands in for it, but at least a second.
  std::optional<NodeId> confirms_hang_of = {};  ///< This node still gets all of `hangs_after`.

  // ---- Where it ends.

  RunEnding ending = RunEnding::full;
  std::set<std::string> concluded = {};  ///< Full endings have had these findings.

  /// The run ends at the failure `wanted`. If that is empty, it ends at any that is neither known nor seen.
  bool ends_at_failure = false;
  std::string wanted = {};

  /// A failure with one of these signatures counts again once it has lasted for so long.
  std::map<std::string, Duration> seen = {};

  /// The run makes fewer new writes after its last read, if its workload has shown that they arrive.
  bool trusts_workload = false;
  bool writes_after_loss = true;  ///< Lost versions do not keep the run from its new writes.

  // ---- What it takes as given.

  /// Earlier control runs have upheld these excuses and causes, so this run does not ask again.
  std::set<std::string> confirmed_causes = {};

  bool checks_overlapping_actions =
      false;  ///< An action that ends in time keeps its bound, also beside another one.

  std::optional<Duration> time_to_count(const std::string& signature) const {
    const auto found = seen.find(signature);
    return found == seen.end() ? std::nullopt : std::optional(found->second);
  }

  friend bool operator==(const RunLimits&, const RunLimits&) = default;
};

}  // namespace hearsay::scenario
