#pragma once

// What the handlers of files, streams, polls and sockets share.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "host/syscalls/call.hpp"

namespace hearsay::host {

/// An iovec of the process.
struct Buffer {
  std::uint64_t address;
  std::uint64_t size;
};

/// The buffers of a call that reads, writes, sends or receives one message, and those in an array of iovec.
std::vector<Buffer> buffers_of(const Syscall& call);
std::vector<Buffer> buffers_at(const Syscall& call, std::uint64_t address, std::uint64_t count);

/// The flags of a call that sends or receives; 0 if it reads or writes.
int flags_of_transfer(const Syscall& call);

/// Ends a call that returns a new descriptor: `ours`, or the error in errno if that is not open.
SyscallResult give_file(Syscall& call, File::Kind kind, Descriptor ours, int flags);

/// The same for two descriptors, which it takes over. Writes their numbers to where `argument` points.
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

/// Which of the `events` of poll the file has now.
short events_of(const Syscall& call, const File& file, short events);

/// For a call that reads from the descriptor in its first argument. Lets `attempt` end the call, as soon as
/// it can. Unless `may_wait`, or if the file is non-blocking, the call fails instead of waiting.
SyscallResult wait_to_read(Syscall& call, const File& file, std::optional<SyscallResult> (*attempt)(Syscall&),
                           bool may_wait = true);

/// For a call that writes to the descriptor in its first argument. It waits for room in a pipe or a Unix
/// socket.
SyscallResult wait_to_write(Syscall& call);

/// Of the descriptor in the first argument.
bool is_non_blocking(const Syscall& call, const File& file);

/// The value of SO_RCVTIMEO or SO_SNDTIMEO; kForever if it is not set, or the file is no real socket.
Nanos timeout_of_real(const File& file, int option);

/// What a call that opens a file asks for; nothing: it is no such call.
struct OpenRequest {
  int directory;  ///< a descriptor, or AT_FDCWD
  std::uint64_t path;
  int flags;
};
std::optional<OpenRequest> opening_of(const Syscall& call);

/// Call this before each handler. Notes the file of a socket that the last call bound.
void note_bound_socket(Machine& machine);

/// The usual `attempt`: the kernel executes the call once its file is readable.
std::optional<SyscallResult> go_on_if_readable(Syscall& call);

/// Call this at the first call of a program. It occupies kEpollOfGo if the program will need it. Once a
/// process has threads, the kernel waits some 10 ms whenever its table of descriptors grows.
void keep_place_for_epoll(const Syscall& call);

}  // namespace hearsay::host
