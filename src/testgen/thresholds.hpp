#pragma once

// The minimizer's passes that reduce one quantity each, and record how large it must be for the failure to
// occur.

#include <cstdint>
#include <functional>
#include <vector>

#include "testgen/candidates.hpp"

namespace hearsay::testgen {

class Thresholds {
 public:
  /// `candidates` and `limits` must outlive this object.
  Thresholds(Candidates& candidates, const MinimizerLimits& limits)
      : candidates_(candidates), limits_(limits) {}

  void find_nodes();
  void shorten_steps();
  void write_less();
  void find_recovery_period();

  /// Tries the default value of each knob, and low network latency.
  void try_defaults();
  void make_deltas_distinct();

  /// Measures the thresholds (the smallest failing value of each quantity) again after the test case has
  /// changed, and discards those that no longer match it.
  void find_again();

  const std::vector<Threshold>& found() const { return found_; }

 private:
  using Change = std::function<void(TestCase& test, std::int64_t value)>;

  void narrow(Threshold& bounds, std::vector<std::int64_t> values, const Change& change);
  void find(Threshold bounds, const std::vector<std::int64_t>& values, std::int64_t unit,
            const Change& change);

  Candidates& candidates_;
  const TestCase& test_ = candidates_.test();
  const MinimizerLimits& limits_;
  std::vector<Threshold> found_;
};

}  // namespace hearsay::testgen
