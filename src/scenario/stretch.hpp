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

}  // namespace hearsay::scenario
