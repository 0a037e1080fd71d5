#pragma once

// Bursts for bugs that need several events, each at the right moment.

#include <cstdint>

#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {

struct DeepBurst {
  faults::RandomSource kinds;  ///< bursts that share it have the same few kinds of step, so those repeat
  std::uint64_t steps;
  std::uint64_t variety;  ///< how many kinds
  Duration longest;       ///< step
  Tick until;             ///< it has fewer steps if they would begin later
  NodeId focus;           ///< most steps are about this node
  NodeId peer;            ///< or about this one
};

/// Adds a burst from `begin` on. Each step is aimed at an earlier one: it competes with that step,
/// falls into it, follows it closely, or waits for a rare line that it causes in a log. Then the cluster
/// often gets ordinary work, which shows what the steps broke.
void draw_deep_burst(TestCaseBuilder& builder, const DeepBurst& burst, const faults::RandomSource& random,
                     Duration begin);

}  // namespace hearsay::testgen
