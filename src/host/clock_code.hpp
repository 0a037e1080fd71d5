#pragma once

// Programs read the clock without a system call: they call code that the kernel maps into each process (the
// vDSO). In virtual time, Hearsay replaces that code.

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::host {

/// Replacement code for the function at `offset` in the vDSO.
struct VdsoPatch {
  std::uint64_t offset;
  std::string code;
};

/// Returns the vDSO patches for a process whose virtual clock is the 64-bit word at `address` in its memory.
///
/// Each read advances the clock by `to_read` nanoseconds. The lower `kClockBits` of the word hold the time.
/// The upper bits count the reads, and the code calls `sched_yield` when they overflow, so that a thread
/// which reads the clock in a loop lets others run. `time` is patched to make a system call, and so is any
/// function that is too short to hold the new code.
std::vector<VdsoPatch> clock_code(std::uint64_t address, std::int64_t date_of_boot, std::int64_t to_read);
inline constexpr int kClockBits = 54;
inline constexpr int kReadsToYield = 1 << (64 - kClockBits);

}  // namespace hearsay::host
