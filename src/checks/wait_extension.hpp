#pragma once

// Decides how much longer to wait if a failure outlasts the recovery period but may still go away. A slow
// program must not be reported as incorrect.

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Returns the longest wait that a run with these faults may get, unless the program was slow in earlier
/// runs.
///
/// Linux abandons a connection whose packets vanish after about 15 minutes. A program that recovers from a
/// forgotten connection only then has no timeout of its own, so such a run must end sooner.
Duration longest_extension_for(const std::vector<scenario::Fault>& faults);

/// Extends the wait to five minutes if the work budget allows, and further while the cluster makes progress
/// or waiting is cheap. A program that was slow in an earlier run gets three times the time that it needed
/// then, whatever that costs.
class WaitExtension {
 public:
  /// The state of a cluster after it has had `recovery_period` without faults.
  struct State {
    Duration recovery_period;
    std::uint64_t work;        ///< The work done during the faults and the recovery period.
    std::uint64_t violations;  ///< The number of violations that remain.
  };

  /// `busy` is how long the faults lasted. `first` is the state after the planned recovery period. `needed`
  /// is the longest recovery period that the program has needed in earlier runs. `longest` is the result of
  /// `longest_extension_for`.
  WaitExtension(Duration busy, const State& first, Duration needed, Duration longest);

  /// The limit on the work of the faults and the whole wait together.
  std::uint64_t budget() const { return budget_; }

  /// Returns the next, longer recovery period. Returns nothing if a longer wait is unnecessary or too
  /// expensive.
  std::optional<Duration> next() const;

  /// Records the state when the period that `next` returned is over.
  void note(const State& state);

  const metrics::ExtendedWait& overtime() const { return overtime_; }

 private:
  Duration affordable_period(std::uint64_t work) const;

  Duration busy_;
  Duration first_;  // The planned recovery period.
  Duration min_;    // The shortest recovery period after which a failure counts.
  Duration longest_;
  std::uint64_t budget_;
  State last_;
  metrics::ExtendedWait overtime_;
};

}  // namespace hearsay::checks
