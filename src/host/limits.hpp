#pragma once

// What the real machine can give to nodes.

#include <cstdint>
#include <string>

#include <sys/types.h>

namespace hearsay::host {

/// Why a folder has no room for another small file; empty: it has.
std::string why_no_room(const std::string& folder);

/// The bytes of memory that one node may use: half of what this machine, its container or `ulimit -m` gives.
std::uint64_t most_memory_of_node();

/// The bytes of a process that are in memory, without those that it shares with files.
std::uint64_t memory_of(pid_t process);

}  // namespace hearsay::host
