#pragma once

// The scenarios with which `hearsay try` begins. Each shows one thing that goes wrong in networks.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "questions/try/attempt.hpp"

namespace hearsay::questions {

inline constexpr std::string_view kMixed = "mixed faults";  ///< its faults depend on the seed

/// All rungs, from the easiest to the hardest. The first has no fault.
std::vector<Attempt> ladder(const Subject& subject, std::uint64_t seed);

/// The names of all rungs, and that of the search.
std::vector<std::string> attempt_names();

/// The rung of this name, or the run of the search with this seed. Throws InputError if the subject has no
/// such rung.
Attempt attempt_named(std::string_view name, Subject subject, std::uint64_t seed);

}  // namespace hearsay::questions
