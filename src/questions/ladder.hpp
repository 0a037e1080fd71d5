#pragma once

// The scenarios in which `hearsay try` tests a program.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::questions {

inline constexpr Duration kPatience = 10 * kSecond;
inline constexpr std::string_view kMixed = "mixed faults";  ///< its faults depend on the seed

struct Rung {
  std::string_view name;
  std::string_view about;              ///< a comment for the scenario file
  std::string toml;                    ///< its network and faults
  std::string_view interval = "20ms";  ///< between the writes of clients
};

/// All rungs, from the easiest to the hardest. If `crash`, some of them kill and restart nodes.
std::vector<Rung> ladder(bool crash, std::uint64_t seed);

/// A rung as a scenario file, for a program and its workload. `patience`: how long a version may take.
std::string scenario_of(const Rung& rung, const std::string& command, const std::string& workload,
                        std::uint64_t seed, Duration patience = kPatience);

}  // namespace hearsay::questions
