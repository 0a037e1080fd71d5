#pragma once

// Chooses the default number of writes for a program: clients keep writing until the last fault has ended.

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns `scenario.publish` with enough writes to cover all faults. In a long scenario the interval grows,
/// unless the user has set it (`has_interval`). In that case, the number of writes may exceed `kMaxVersions`.
PublishConfig writes_for_faults(const Scenario& scenario, bool has_interval);

}  // namespace hearsay::scenario
