#pragma once

// The runs of `hearsay try` for servers. Their timers count in seconds, and each virtual second costs far
// more than that of a small program. So faults last longer, and there are fewer runs.

#include <cstdint>
#include <vector>

#include "questions/try/attempt.hpp"

namespace hearsay::questions {

inline constexpr NodeId kLeastServers = 3;  ///< many refuse to form a smaller cluster
inline constexpr std::uint64_t kLeastRoundsOfServers = 2;

/// Only the rungs that suit the description. The first has no fault.
std::vector<Attempt> ladder_of_servers(const Subject& subject, std::uint64_t seed);

/// The run of the search with this seed: see `seed_of_round`.
Attempt drawn_for_servers(const Subject& subject, std::uint64_t seed);

}  // namespace hearsay::questions
