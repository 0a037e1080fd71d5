#pragma once

// The table of the system calls that the seccomp filter traps, so that Hearsay handles them. Each file in
// this directory has the handlers for one family of calls, and their rows of the table.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// Restricts trapping by the lower 32 bits of one argument. The call is trapped only if that argument has one
/// of the `values`, or, with `unless`, only if it has none of them. Without `values` and `bits`, it is always
/// trapped.
struct TrapCondition {
  std::size_t argument = 0;
  std::vector<std::uint32_t> values = {};
  bool unless = false;
  /// If not 0, all values that differ from this one only in the lowest byte match, too.
  std::uint32_t family = 0;
  std::uint32_t bits = 0;  ///< If not 0, the call is trapped only if the argument has one of these bits.
};

/// How a call on files is scheduled.
///
/// The disk model must see these calls, but they never block. So most are *immediate*: they are completed
/// without a chance of preemption, and do not count as work of the node. `Machine::traps_files` turns that
/// off for some of them, so that a node can be preempted or frozen there. The values are:
///
///  - `none`: not a call on files.
///  - `immediate`: always immediate.
///  - `inspects`: immediate, except with `traps_files` on a virtual network.
///  - `changes`: immediate, except with `traps_files`.
///  - `names`: a rename or a link. Like `changes`, but never immediate on a virtual network, since the new
///    name may be a socket's.
enum class OnFiles : std::uint8_t { none, immediate, inspects, changes, names };

/// One row of the table: a system call, when it is trapped, and its handler.
struct TrappedCall {
  int number;
  std::string_view name;
  /// The handler. If null, the filter makes the call return 0 without any effect or trap.
  SyscallResult (*handle)(Syscall& call);
  TrapCondition when = {};
  /// Whether the call writes. Without a virtual network, a write to standard output or error is trapped only
  /// if the filter was asked to (`SeccompFilter::Traps::output`).
  bool is_write = false;

  /// Pairs of an argument's index and a value. If all of them match, the call returns 0 without being
  /// trapped.
  std::vector<std::pair<std::size_t, std::uint32_t>> is_skipped_if = {};

  OnFiles files = OnFiles::none;
  bool is_of_containers = false;  ///< Whether the call is trapped only for programs in an image.
};

/// Expands to the number and the name of a system call, the first two fields of its `TrappedCall`.
#define HEARSAY_CALL(name) SYS_##name, #name

inline SyscallResult go_on(Syscall&) { return SyscallResult::go_on(); }
inline TrappedCall about_files(int number, std::string_view name, OnFiles files,
                               SyscallResult (*handle)(Syscall&) = go_on) {
  return {.number = number, .name = name, .handle = handle, .files = files};
}

using SyscallFamily = std::vector<TrappedCall>;

/// Returns the table, sorted by number. With a virtual network, the rows from syscalls/network are added, and
/// replace those with the same number.
const std::vector<TrappedCall>& trapped_calls(bool has_network);
const TrappedCall& trapped_call(int number, bool has_network);

/// Whether the call can be completed without scheduling. See `OnFiles`.
bool is_immediate(const Machine& machine, const TrappedCall& row, const seccomp_data& call);

/// Runs the handler that the call has on a node without a virtual network.
SyscallResult handle_without_network(Syscall& call);

/// Count the trapped calls of all nodes in this Hearsay process, by system call number. tools/bench reports
/// these counts.
void count_call(int number);
std::uint64_t count_of_call(int number);

}  // namespace hearsay::host
