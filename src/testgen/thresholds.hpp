#pragma once

// The passes of the minimizer that make one amount smaller, and note how much of it the failure needs.

#include <cstdint>
#include <functional>
#include <vector>

#include "testgen/candidates.hpp"

namespace hearsay::testgen {

class Thresholds {
 public:
  /// Both must outlive this object.
  Thresholds(Candidates& candidates, const MinimizerLimits& limits)
      : candidates_(candidates), limits_(limits) {}

  void find_nodes();
  void shorten_steps();
  void write_less();
  void find_recovery_period();

  /// Tries the default of each knob, and fast links.
  void try_defaults();
  void make_deltas_distinct();

  /// Finds the thresholds anew for a test case that has changed since. Those that it contradicts go.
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
