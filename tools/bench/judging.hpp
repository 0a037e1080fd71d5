#pragma once

#include <cstdint>

namespace hearsay::bench {

/// Prints how long the checks take for a written history, and for one with ten times the operations.
void run_judging(std::uint32_t operations);

}  // namespace hearsay::bench
