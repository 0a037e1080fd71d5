#pragma once

// Partial views, as in HyParView and Cyclon: a node knows only some others.

#include <functional>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::history {

/// Of the nodes that `is_in` accepts, those that views do not connect with the largest part. One node that
/// has another in its view connects the two.
std::vector<bool> apart_from_most(NodeId count, const std::function<bool(NodeId node)>& is_in,
                                  const std::function<bool(NodeId node, NodeId about)>& has_in_view);

}  // namespace hearsay::history
