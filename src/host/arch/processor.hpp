#pragma once

// What virtual time must know of the processor. Each architecture has one file in this folder.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::host {

struct Processor {
  std::string_view name;     ///< as `uname --machine` prints it
  std::uint32_t audit_arch;  ///< as seccomp names it
  unsigned stack_pointer;    ///< as DWARF numbers that register
};
const Processor& processor();

/// What the code of the clock finds right after itself. Each read adds `nanos_per_read` to the word at
/// `address`.
struct ClockData {
  std::uint64_t address;
  std::uint64_t nanos_per_read;
  std::int64_t date_of_boot;
};

/// The new code for a function of the vDSO, whose old code has `size` bytes. Empty: the function stays.
std::string code_for_vdso(std::string_view function, std::uint64_t size, const ClockData& data);

/// Where Go before 1.22 returns the processor's cycle counter, in the code of its runtime. Nothing: it does
/// not.
std::optional<std::size_t> find_cycles_of_go(std::string_view code);

/// The code for that place that returns this number instead.
std::string code_in_place_of_cycles(std::uint32_t number);

struct Registers {
  std::vector<std::uint64_t> numbered;  ///< in the order of DWARF
  std::uint64_t program_counter;
};

/// The registers that the kernel has saved for a signal, if this frame is the one that its handler returns
/// to. Nothing for other frames, and where the tables for unwinding describe that frame.
std::optional<Registers> saved_for_signal(std::uint64_t program_counter, std::uint64_t stack_pointer,
                                          const std::function<std::uint64_t(std::uint64_t)>& word_at);

}  // namespace hearsay::host
