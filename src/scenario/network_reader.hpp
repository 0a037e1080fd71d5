#pragma once

// From the table [network] to the latencies of links.

#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Reads the table [network]. `members` may be unknown. Adds what is wrong to `problems`.
NetworkConfig read_network(Fields fields, const ClusterNames& members, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
