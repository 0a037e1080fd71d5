#pragma once

// Presets once had the protocol `swim`, with the same fanout, interval, retransmit and exchange as today.
// Baselines and stores of that time are compared and continued with `swim`. Newer ones name their protocol.

#include <string>
#include <vector>

#include "scenario/scenario.hpp"

namespace hearsay::compare {

/// Whether nodes run a model that `gossip.like` names.
bool uses_preset(const scenario::Scenario& scenario);

/// Gives a scenario that uses a preset the earlier model. Returns the settings that do the same. Throws
/// InputError if the scenario sets a key that the earlier model does not have.
std::vector<std::string> use_earlier_preset(scenario::Scenario& scenario);

}  // namespace hearsay::compare
