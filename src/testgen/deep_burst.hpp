#pragma once

// Generates bursts: sequences of closely timed steps, for bugs that need several events, each at the right
// moment.

#include <cstdint>

#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {

/// The parameters of one burst.
struct DeepBurst {
  /// Chooses the kinds of step. Bursts with the same source use the same few kinds.
  faults::RandomSource kinds;
  /// The number of steps to generate.
  std::uint64_t steps;
  std::uint64_t variety;  ///< The number of kinds of step to choose.
  Duration longest;       ///< The maximum duration of a step.
  Tick until;             ///< The burst is cut short once a step begins at or after this time.
  NodeId focus;           ///< The node that most steps target.
  NodeId peer;            ///< The second most frequent target.
};

/// Adds a burst that starts at `begin`. Each step is timed relative to an earlier one: it races that step,
/// overlaps it, follows it closely, or is triggered by a log line that such a step has caused in earlier
/// runs. The burst often ends with ordinary operator actions, which reveal what the steps broke.
void draw_deep_burst(TestCaseBuilder& builder, const DeepBurst& burst, const faults::RandomSource& random,
                     Duration begin);

}  // namespace hearsay::testgen
