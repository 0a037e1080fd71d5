#pragma once

// What the real machine can give to nodes.

#include <string>

namespace hearsay::host {

/// Why a folder has no room for another small file; empty: it has.
std::string why_no_room(const std::string& folder);

/// The bytes of memory that one node may use: half of what this machine, its container or `ulimit -m` gives.
double most_memory_of_node();

}  // namespace hearsay::host
