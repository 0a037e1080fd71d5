#pragma once

// Tracks one recovery period, either between two rounds or at the end of a run. It follows which failures
// remain, and decides when the run may stop waiting, or must wait longer than planned.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "checks/checks.hpp"
#include "checks/wait_extension.hpp"
#include "scenario/run_limits.hpp"

namespace hearsay::checks {

/// Whether a run that should end at a failure (`RunLimits::ends_at_failure`) has found one: the failure with
/// the signature `RunLimits::wanted` or, if that is empty, any new failure that earlier runs have not shown.
bool has_what_it_wants(const scenario::RunLimits& limits, const EvaluatedFindings& evaluated_findings);

class RecoveryWait {
 public:
  /// How long the cluster must have been correct before a run may end early (`RunEnding::brief`). A round
  /// ends after the same time, unless the key `recheck` in [clients] sets another.
  static constexpr Duration kShortStabilityWindow = 3 * kSecond;

  /// `busy` is how long the round lasted before this wait. `scenario` must outlive this object.
  RecoveryWait(const scenario::Scenario& scenario, Duration recovery_period, Duration busy)
      : limits_(scenario.plan.limits),
        longest_extension_(longest_extension_for(scenario.faults)),
        recovery_period_(recovery_period),
        busy_(busy) {}

  /// The maximum length of the wait. A sample taken at that time may extend it.
  Duration recovery_period() const { return recovery_period_; }

  /// Whether another sample is worth its cost after `waited`. Samples get rarer as the wait continues.
  bool is_due(Duration waited) const;

  /// Records the problems that are open after `waited`. `is_busy` says that nodes are starting or leaving, or
  /// that clients are still active. `work` is the work done since the round began, in the units of the run's
  /// budget.
  void take_sample(Duration waited, const OpenProblems& open, bool is_busy, std::uint64_t work);

  /// Whether all samples in the `stability_window` up to the latest one have shown no failure.
  bool is_correct_for(Duration stability_window) const {
    return correct_since_ <= waited_ - stability_window;
  }

  /// Whether the run may stop waiting, because it has reproduced failures of earlier runs. `RunLimits::seen`
  /// says how long each such failure must last to count as reproduced. Either the failure that the run looks
  /// for (`RunLimits::wanted`) or all remaining failures must have lasted that long.
  bool repeats() const { return repeats_wanted_ || repeats_all_; }
  bool repeats_wanted() const { return repeats_wanted_; }

  /// The work that the run may do beyond its budget. It is 0 until the wait is extended.
  std::uint64_t extra_budget() const { return extension_ ? extension_->budget() : 0; }

  /// Adds the recovery times and any extension of this wait to `waits`.
  void report(metrics::RecoveryWaits& waits) const;

 private:
  void follow(const std::vector<EvaluatedFinding>& failures);
  void extend(const OpenProblems& open, std::uint64_t work);

  const scenario::RunLimits& limits_;
  Duration longest_extension_;
  Duration recovery_period_;
  Duration busy_;
  Duration waited_ = 0;    // The time waited at the latest sample.
  Duration wrong_at_ = 0;  // The time waited at the latest incorrect sample.
  Duration correct_since_ = kNever;

  // When each remaining failure was first seen, by the part of its signature that needs no follow-up run
  // (`stem_of`).
  std::map<std::string, Duration> open_since_;
  std::map<std::string, Duration> recovered_after_;
  std::optional<WaitExtension> extension_;

  bool repeats_wanted_ = false;
  bool repeats_all_ = false;
  bool is_outlasted_ = false;  // Whether a new failure has outlasted even the extended wait.
};

}  // namespace hearsay::checks
