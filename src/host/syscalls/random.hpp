#pragma once

#include <cstdint>

#include "host/process.hpp"

namespace hearsay::host {

/// Writes up to `max` random bytes from the seed into the memory of a process. Returns how many.
std::uint64_t draw_into(Process& process, std::uint64_t address, std::uint64_t max);

}  // namespace hearsay::host
