#pragma once

#include "base/ids.hpp"

namespace hearsay::http_nodes {

/// Raises the limit on open files as far as the system allows. If that is too low for so many nodes, throws
/// CannotRun, which says how many files they need and how to allow them.
void raise_descriptor_limit(NodeId nodes);

}  // namespace hearsay::http_nodes
