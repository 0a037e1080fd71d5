#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// Reads the keys that mean the same in several kinds: "nodes", "probability", "delay", and those with which
/// a fault takes nodes down. A kind with further traits adds them to these.
scenario::FaultTraits usual_traits(const scenario::Fault& rule);

}  // namespace hearsay::faults
