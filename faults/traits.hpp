#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::faults {

/// Returns the traits of a rule: the facts about it that other modules can read without knowing its kind.
/// This function fills in those that follow from keys with the same meaning in several kinds: `nodes`,
/// `probability`, `delay`, `state`, `address`, `restart_after` and `grace`. A kind with further traits adds
/// them to this result.
scenario::FaultTraits usual_traits(const scenario::Fault& rule);

}  // namespace hearsay::faults
