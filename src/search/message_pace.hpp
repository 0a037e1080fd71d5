#pragma once

// Adapts tests to a program that generates its own writes, instead of taking them from clients. Such a
// program sets the pace, so a test must track as many writes as it generates while the faults are active.

#include <cstdint>

#include "metrics/outcome.hpp"
#include "testgen/test_case.hpp"

namespace hearsay::search {

class MessagePace {
 public:
  /// Creates an object that changes no test.
  MessagePace() = default;

  /// Measures the pace in a fault-free run, if the program generates its own writes.
  MessagePace(const scenario::Scenario& scenario, const metrics::Outcome& fault_free);

  /// Makes each partition and drop outlast the longest pause between two writes. Returns `test`.
  testgen::TestCase& lengthen_faults(testgen::TestCase& test) const;

  /// Sets the number of writes so that, at the program's pace, they span the time that the test has planned
  /// for them.
  void fit(testgen::TestCase& test) const;

  /// Returns the minimum length of a fault that is sure to overlap a write.
  Duration shortest_fault(const testgen::TestCase& test) const;

 private:
  Duration period_ = 0;
  Duration longest_pause_ = 0;
  std::uint64_t max_ = 5'000;
};

}  // namespace hearsay::search
