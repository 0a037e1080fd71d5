#pragma once

// Slow is not wrong. This decides how much longer to wait if a failure that time may mend outlasts the quiet
// time.

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::checks {

/// Waits five minutes where its budget allows, and longer while that shows progress or costs little. A
/// program that was slow before gets three times as long as it needed then, whatever that costs.
class WaitExtension {
 public:
  /// A cluster after some time without faults.
  struct State {
    Duration recovery_period;
    std::uint64_t work;        ///< of the faults and of that time
    std::uint64_t violations;  ///< that are left
  };

  /// `busy`: how long the faults lasted. `needed` is the longest wait that the program has needed before.
  WaitExtension(Duration busy, const State& first, Duration needed);

  /// The most work of the faults and the whole wait together.
  std::uint64_t budget() const { return budget_; }

  /// The next quiet time. Nothing if a longer wait is not needed, or too dear.
  std::optional<Duration> next() const;

  /// Call this when that time is over.
  void note(const State& state);

  const metrics::ExtendedWait& overtime() const { return overtime_; }

 private:
  Duration paid_by(std::uint64_t work) const;

  Duration busy_;
  Duration first_;  // quiet time
  Duration min_;    // No failure counts before this quiet time.
  std::uint64_t budget_;
  State last_;
  metrics::ExtendedWait overtime_;
};

}  // namespace hearsay::checks
