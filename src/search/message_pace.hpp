#pragma once

// A program that makes its own messages has its own pace. So a test must count as many of them as come while
// its faults act.

#include <cstdint>

#include "metrics/outcome.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::search {

class MessagePace {
 public:
  /// It changes no test.
  MessagePace() = default;

  /// Measures the pace in a run without faults, if the program makes its own messages.
  MessagePace(const scenario::Scenario& scenario, const metrics::Outcome& fault_free);

  /// Lets each partition and each drop outlast the longest pause between two messages. Returns the test.
  testgen::TestCase& lengthen_faults(testgen::TestCase& test) const;

  /// Sets the number of writes, so that they span the time for which the test has planned them.
  void fit(testgen::TestCase& test) const;

  /// Returns the least length of a fault that is sure to meet a write.
  Duration shortest_fault(const testgen::TestCase& test) const;

 private:
  Duration period_ = 0;
  Duration longest_pause_ = 0;
  std::uint64_t max_ = 5'000;
};

}  // namespace hearsay::search
