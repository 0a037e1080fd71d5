#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// Returns the traits that follow from keys with the same meaning in several kinds: `nodes`, `probability`,
/// `delay`, and the keys of a takedown. A kind with further traits adds them to this result.
scenario::FaultTraits usual_traits(const scenario::Fault& rule);

}  // namespace hearsay::faults
