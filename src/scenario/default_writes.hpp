#pragma once

// Chooses the default number of writes for a program: clients keep writing until the last fault has ended.

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns `scenario.publish` with enough writes to last until all faults have ended. In a long scenario, the
/// interval between writes grows to keep their number low. If the user has set the interval (`has_interval`),
/// it is kept, and the number of writes may then exceed `kMaxVersions`.
PublishConfig writes_for_faults(const Scenario& scenario, bool has_interval);

}  // namespace hearsay::scenario
