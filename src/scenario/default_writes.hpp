#pragma once

// If a scenario of a program names no number of writes, clients write until its last fault has ended.

#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Returns `scenario.publish` with enough writes for its faults. They come less often in a long scenario,
/// unless it `has_interval`. Their number may then exceed kMaxVersions.
PublishConfig writes_for_faults(const Scenario& scenario, bool has_interval);

}  // namespace hearsay::scenario
