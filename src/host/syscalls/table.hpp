#pragma once

// All trapped calls. Each file of this folder has the handlers of one family, and their rows.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// A call is trapped only if the lower half of an argument has one of these values, or `unless` it has.
/// Without values and bits, it is always trapped.
struct TrapCondition {
  std::size_t argument = 0;
  std::vector<std::uint32_t> values = {};
  bool unless = false;
  std::uint32_t family = 0;  ///< if not 0: also all values that differ from this one only in their last byte
  std::uint32_t bits = 0;    ///< If this is not 0, the call is trapped if the argument has one of these bits.
};

/// The disk must see the calls on files. But they never wait, so most are *quiet*: they are answered at once,
/// no thread loses its turn there, and they are no work of the node. With Machine::traps_files, those that
/// change files are calls like any other, and on a network also those that look. There `names` always is,
/// since the file may be a new socket.
enum class OnFiles : std::uint8_t { none, immediate, inspects, changes, names };

struct TrappedCall {
  int number;
  std::string_view name;
  SyscallResult (*handle)(
      Syscall& call);  ///< null: the call does nothing, and returns 0 without being trapped
  TrapCondition when = {};
  bool is_write = false;  ///< without a network, one to the output is trapped only if the node asks

  /// If each of these arguments has its value, the call returns 0 without being trapped.
  std::vector<std::pair<std::size_t, std::uint32_t>> is_skipped_if = {};

  OnFiles files = OnFiles::none;
  bool is_of_containers = false;  ///< Only programs in an image have this row.
};

/// The number and the name of a call, for its row.
#define HEARSAY_CALL(name) SYS_##name, #name

inline SyscallResult go_on(Syscall&) { return SyscallResult::go_on(); }
inline TrappedCall about_files(int number, std::string_view name, OnFiles files,
                               SyscallResult (*handle)(Syscall&) = go_on) {
  return {.number = number, .name = name, .handle = handle, .files = files};
}

using SyscallFamily = std::vector<TrappedCall>;

/// Sorted by number. With a virtual network, the rows of syscalls/network come in, and replace others.
const std::vector<TrappedCall>& trapped_calls(bool has_network);
const TrappedCall& trapped_call(int number, bool has_network);

/// See OnFiles.
bool is_immediate(const Machine& machine, const TrappedCall& row, const seccomp_data& call);

/// Handles a call as in a node without a virtual network.
SyscallResult handle_without_network(Syscall& call);

/// Counts the trapped calls of all nodes of this process, for the benchmark.
void count_call(int number);
std::uint64_t count_of_call(int number);

}  // namespace hearsay::host
