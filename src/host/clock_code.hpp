#pragma once

// Programs read the clock without a system call: they call code that the kernel maps into each process (the
// vDSO). In virtual time we replace that code.

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::host {

/// New code for the function at `offset` in the vDSO.
struct VdsoPatch {
  std::uint64_t offset;
  std::string code;
};

/// The replacements for a program whose clock is at `address` in its memory. Each read moves the clock
/// forward by `to_read` nanoseconds. The time is in the lower `kClockBits`. The bits above count the reads,
/// so that a thread which reads the clock in a loop yields to others. `time` becomes a system call, and so
/// does a function whose old code is too short.
std::vector<VdsoPatch> clock_code(std::uint64_t address, std::int64_t date_of_boot, std::int64_t to_read);
inline constexpr int kClockBits = 54;
inline constexpr int kReadsToYield = 1 << (64 - kClockBits);

}  // namespace hearsay::host
