#pragma once

// Connectivity of partial membership views, as in HyParView and Cyclon, where each node knows only some
// peers.

#include <functional>
#include <vector>

#include "base/ids.hpp"

namespace hearsay::history {

/// Returns, for each node, whether `is_in` accepts it and it lies outside the largest connected component of
/// the accepted nodes. Two nodes are connected if either has the other in its view.
std::vector<bool> apart_from_most(NodeId count, const std::function<bool(NodeId node)>& is_in,
                                  const std::function<bool(NodeId node, NodeId about)>& has_in_view);

}  // namespace hearsay::history
