#pragma once

// What only warns in a cluster that changes. Other checks find it, and these functions tell it.

#include "checks/check.hpp"

namespace hearsay::checks {

/// Tells a failure as what follows from the life of a node: it stays outside, or a loss of power took its
/// data.
void warn_of_outsider(const Context& context, NodeId node, measure::Finding finding,
                      measure::Programs& found);
void warn_of_power(const Context& context, NodeId node, measure::Finding finding, measure::Programs& found);

/// Does one of these if the life of some node may explain a failure that names no cause. Returns whether it
/// did.
bool warn_if_excused(const Context& context, const measure::Finding& finding, measure::Programs& found);

}  // namespace hearsay::checks
