// Lengthens, or *stretches*, the faults in some runs of a regression test. A shrunk failure lies just past
// the threshold of a timeout, so a slightly longer timeout in the program would otherwise hide the bug.
//
// The starts and ends of the faults divide a run into spans. Stretching lengthens each span of at least a
// second, and the longest span within each fault. So the order of all steps is preserved, and a short gap
// between two steps stays short.
#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Stretches the times of a scenario that sets `run.stretch`. The run with the seed `run.exact_seed` is not
/// stretched, and the following seeds cycle through a fixed list of factors. `undo_stretch` restores the
/// original times.
void apply_stretch(Scenario& scenario);
void undo_stretch(Scenario& scenario);

/// Whether every fault lasts at least `run.stretch` in the run with `seed`.
bool is_fully_stretched(const RunConfig& run, std::uint64_t seed);

/// Returns the greatest length of the fault named `fault` in the stretched runs among the `runs` seeds from
/// `seed` on. Returns 0 if none of them is stretched.
Duration longest_stretch(const std::string& fault, const Scenario& scenario, std::uint64_t seed,
                         std::uint32_t runs);

}  // namespace hearsay::scenario
