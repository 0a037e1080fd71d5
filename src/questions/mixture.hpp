#pragma once

#include <cstdint>
#include <string>

namespace hearsay::questions {

/// Two to four random faults on messages and nodes, as TOML. They depend only on the seed. All of them heal
/// within seconds, so a correct program gets every version to all nodes. If `crash`, one of them kills nodes.
std::string mixture(std::uint64_t seed, bool crash);

}  // namespace hearsay::questions
