#pragma once

// What virtual time must know of the processor. Each architecture has one file in this folder.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay::host {

struct Processor {
  std::string_view name;     ///< as `uname --machine` prints it
  std::uint32_t audit_arch;  ///< as seccomp names it
};
const Processor& processor();

/// What the code of the clock finds right after itself. Each read adds `look` to the word at `address`.
struct ClockData {
  std::uint64_t address;
  std::uint64_t look;
  std::int64_t date_of_boot;
};

/// The new code for a function of the vDSO, whose old code has `size` bytes. Empty: the function stays.
std::string code_for_vdso(std::string_view function, std::uint64_t size, const ClockData& data);

/// Where Go before 1.22 returns the processor's cycle counter, in the code of its runtime. Nothing: it does
/// not.
std::optional<std::size_t> find_cycles_of_go(std::string_view code);

/// The code for that place that returns this number instead.
std::string code_in_place_of_cycles(std::uint32_t number);

}  // namespace hearsay::host
