#pragma once

#include <cstdint>

#include "host/process.hpp"

namespace hearsay::host {

/// Writes up to `max` random bytes, derived from the seed, to `address` in `process`. Returns how many it
/// wrote.
std::uint64_t draw_into(Process& process, std::uint64_t address, std::uint64_t max);

}  // namespace hearsay::host
