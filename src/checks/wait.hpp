#pragma once

// One wait of a run for its cluster: between two rounds, or in the end. It follows what is still wrong, and
// says when the run need not wait any more, or must wait longer than its quiet time.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "checks/checks.hpp"
#include "checks/wait_extension.hpp"
#include "scenario/run_limits.hpp"

namespace hearsay::checks {

/// Whether a run with `ends_at_failure` has shown the failure that it was made for.
bool has_what_it_wants(const scenario::RunLimits& limits, const EvaluatedFindings& evaluated_findings);

class RecoveryWait {
 public:
  /// A short ending needs a cluster that has been right for so long. So does a round, unless the scenario has
  /// "recheck".
  static constexpr Duration kShortStabilityWindow = 3 * kSecond;

  /// `busy`: how long the round has lasted. `limits` must outlive this object.
  RecoveryWait(const scenario::RunLimits& limits, Duration recovery_period, Duration busy)
      : limits_(limits), recovery_period_(recovery_period), busy_(busy) {}

  /// How long the wait lasts at most. A look at that time may extend it.
  Duration recovery_period() const { return recovery_period_; }

  /// Whether a look is worth its cost after this time. Looks get rarer as the wait goes on.
  bool is_due(Duration waited) const;

  /// Takes in what is wrong after this time. `is_busy`: nodes are starting or leaving, or clients still work.
  /// `work`: the steps since the round began.
  void take_sample(Duration waited, const OpenProblems& open, bool is_busy, std::uint64_t work);

  /// Whether the looks of so long a time have shown no failure, up to the last one.
  bool is_correct_for(Duration stability_window) const {
    return correct_since_ <= waited_ - stability_window;
  }

  /// Whether failures of earlier runs have lasted long enough to count again: the wanted one, or all that are
  /// left.
  bool repeats() const { return repeats_wanted_ || repeats_all_; }
  bool repeats_wanted() const { return repeats_wanted_; }

  /// The work that the run may do beyond its budget. 0 until the wait is extended.
  std::uint64_t extra_budget() const { return extension_ ? extension_->budget() : 0; }

  /// Adds what the wait has shown.
  void report(metrics::RecoveryWaits& waits) const;

 private:
  void follow(const std::vector<EvaluatedFinding>& failures);
  void extend(const OpenProblems& open, std::uint64_t work);

  const scenario::RunLimits& limits_;
  Duration recovery_period_;
  Duration busy_;
  Duration waited_ = 0;    // at the last look
  Duration wrong_at_ = 0;  // the last look that was not right
  Duration correct_since_ = kNever;

  std::map<std::string, Duration> open_since_;  // by the stems of the failures that are left
  std::map<std::string, Duration> recovered_after_;
  std::optional<WaitExtension> extension_;

  bool repeats_wanted_ = false;
  bool repeats_all_ = false;
  bool is_outlasted_ = false;  // by a new failure, in spite of patience
};

}  // namespace hearsay::checks
