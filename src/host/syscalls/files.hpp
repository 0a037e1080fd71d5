#pragma once

// Helpers that the handlers for files, streams, polls and sockets share.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// A buffer in the memory of the process, with the layout of an `iovec`.
struct Buffer {
  std::uint64_t address;
  std::uint64_t size;
};

/// `buffers_of` returns the buffers of a call that reads, writes, sends or receives one message. `buffers_at`
/// reads an array of `iovec` from the process.
std::vector<Buffer> buffers_of(const Syscall& call);
std::vector<Buffer> buffers_at(const Syscall& call, std::uint64_t address, std::uint64_t count);

/// Returns the MSG_ flags of a send or a receive, or 0 for a plain read or write.
int flags_of_transfer(const Syscall& call);

/// Completes a call that returns a new descriptor, by installing `ours` in the process. If `ours` is not
/// open, the call fails with the current `errno`.
SyscallResult give_file(Syscall& call, File::Kind kind, Descriptor ours, int flags);

/// Like `give_file`, for a pair of descriptors, of which it takes ownership. Writes their numbers in the
/// process to the array that argument number `argument` points to.
template <typename Kind>
SyscallResult give_pair(Syscall& call, const std::array<int, 2>& ours, int flags, int argument) {
  std::array<Descriptor, 2> files = {Descriptor(ours[0]), Descriptor(ours[1])};
  std::array<int, 2> numbers = {};
  for (std::size_t i = 0; i < 2; ++i) {
    const SyscallResult answer = give_file(call, Kind{}, std::move(files[i]), flags);
    if (answer.result < 0) return answer;
    numbers[i] = static_cast<int>(answer.result);
  }
  call.put(argument, numbers);
  return SyscallResult::give(0);
}

/// Returns which of the `poll` events in `events` the file has now.
short events_of(const Syscall& call, const File& file, short events);

/// Blocks a read from the descriptor in the first argument until `attempt` completes it. If `may_wait` is
/// false or the file is non-blocking, the call fails with EAGAIN instead of blocking.
SyscallResult wait_to_read(Syscall& call, const File& file, std::optional<SyscallResult> (*attempt)(Syscall&),
                           bool may_wait = true);

/// Handles a write to the descriptor in the first argument. It blocks in virtual time while a pipe or a Unix
/// socket is full.
SyscallResult wait_to_write(Syscall& call);

/// Whether `file`, the descriptor in the call's first argument, has O_NONBLOCK.
bool is_non_blocking(const Syscall& call, const File& file);

/// Returns the timeout `option`, SO_RCVTIMEO or SO_SNDTIMEO, of a kernel socket. Returns `kForever` if it is
/// not set, or for any other file.
Nanos timeout_of_real(const File& file, int option);

/// The arguments of a call that opens a file. `opening_of` returns nothing for any other call.
struct OpenRequest {
  int directory;  ///< A descriptor, or AT_FDCWD.
  std::uint64_t path;
  int flags;
};
std::optional<OpenRequest> opening_of(const Syscall& call);

/// If the node's previous system call has bound a Unix socket to a path, records that socket as the node's
/// own, so that the node may connect to it. Call this before handling each system call.
void note_bound_socket(Machine& machine);

/// The default callback that retries a blocked read (`SyscallWait::attempt`). It passes the call to the
/// kernel once its file is readable, and returns nothing until then.
std::optional<SyscallResult> go_on_if_readable(Syscall& call);

/// For a Go program on a virtual network, reserves the high descriptor number `kEpollOfGo` for its epoll
/// instance (see go_runtime.hpp). Call this at a program's first intercepted call: once a process has
/// threads, the kernel takes about 10 ms whenever its descriptor table grows.
void reserve_epoll_descriptor(const Syscall& call);

}  // namespace hearsay::host
