#pragma once

// The architecture-specific parts of the host. Each architecture implements them in one file of this
// directory.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::host {

/// The architecture for which Hearsay was built.
struct Processor {
  std::string_view name;     ///< As `uname --machine` prints it.
  std::uint32_t audit_arch;  ///< The AUDIT_ARCH value that seccomp reports.
  unsigned stack_pointer;    ///< The DWARF register number of the stack pointer.
};
const Processor& processor();

/// Parameters of the code that replaces the vDSO's clock functions, stored right after that code. A process's
/// virtual clock is the 64-bit word at `address` in its memory, and each read of the clock adds
/// `nanos_per_read` to that word.
struct ClockData {
  std::uint64_t address;
  std::uint64_t nanos_per_read;
  std::int64_t date_of_boot;
};

/// Returns the replacement code for a vDSO function whose original code has `size` bytes. Returns an empty
/// string if the function needs no patch.
std::string code_for_vdso(std::string_view function, std::uint64_t size, const ClockData& data);

/// Returns the offset in `code`, the text section of a Go program, at which Go before 1.22 computes the value
/// of the CPU's cycle counter. Returns nothing if there is no such place.
std::optional<std::size_t> find_go_cycle_counter(std::string_view code);

/// Returns the machine code to write at the offset from `find_go_cycle_counter`, so that Go gets `number`
/// instead of the cycle counter.
std::string cycle_counter_patch(std::uint32_t number);

struct Registers {
  std::vector<std::uint64_t> numbered;  ///< Indexed by DWARF register number.
  std::uint64_t program_counter;
};

/// If the given stack frame is the signal trampoline, returns the registers that the kernel saved when it
/// delivered the signal. Returns nothing for other frames, and on architectures whose unwind tables describe
/// the trampoline. `word_at` reads the thread's memory.
std::optional<Registers> saved_for_signal(std::uint64_t program_counter, std::uint64_t stack_pointer,
                                          const std::function<std::uint64_t(std::uint64_t)>& word_at);

}  // namespace hearsay::host
