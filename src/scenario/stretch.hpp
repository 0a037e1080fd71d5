// Longer faults for the runs of a regression test. A shrunk failure sits on the threshold of a timeout, so a
// slightly longer timeout would hide its bug.
//
// The starts and ends of the faults cut a run into spans. A stretch makes the long spans longer, and the
// longest span of each fault. So the order of all steps stays, and a short gap between two of them stays
// short.
#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Stretches the times of a scenario with `run.stretch`. The distance of its seed from `run.exact_seed` says
/// how.
void apply_stretch(Scenario& scenario);
void undo_stretch(Scenario& scenario);

/// Whether each fault lasts at least as long as `run.stretch` says in the run with this seed.
bool is_fully_stretched(const RunConfig& run, std::uint64_t seed);

/// Returns the longest length of a fault in those of these runs that are stretched. It is 0 if there is none.
Duration longest_stretch(const std::string& fault, const Scenario& scenario, std::uint64_t seed,
                         std::uint32_t runs);

}  // namespace hearsay::scenario
