// Handles writes to pipes and Unix sockets. In the kernel, a write to a full buffer would block in real time.
// So if a write may block, Hearsay performs it on behalf of the process, piece by piece.

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <string>
#include <utility>
#include <vector>

#include "host/syscalls/files.hpp"

namespace hearsay::host {
namespace {

/// Returns the next piece of the bytes that the call has not yet written. Returns an empty string if they
/// cannot be read.
std::string next_piece(const Syscall& call, const std::vector<Buffer>& buffers) {
  constexpr std::uint64_t kMax = 1 << 18;  // Larger than the default limit for a datagram, so none is split.
  std::string bytes;
  std::uint64_t from = call.thread.moved;
  for (const Buffer& buffer : buffers) {
    const std::uint64_t skipped = std::min(from, buffer.size);
    const std::size_t before = bytes.size();
    bytes.resize(before + std::min(buffer.size - skipped, kMax - before));
    if (!call.process.read(buffer.address + skipped, bytes.data() + before, bytes.size() - before)) return "";
    from -= skipped;
  }
  return bytes;
}

/// Writes `bytes` without blocking. Returns the byte count or a negative errno.
long write_in_one_call(const File& file, const std::string& bytes) {
  const int number = file.ours.number();
  const int flags = fcntl(number, F_GETFL);
  fcntl(number, F_SETFL, flags | O_NONBLOCK);
  const long count = file.is<KernelSocket>() ? send(number, bytes.data(), bytes.size(), MSG_NOSIGNAL)
                                             : write(number, bytes.data(), bytes.size());
  const int error = errno;
  fcntl(number, F_SETFL, flags);
  return count < 0 ? -error : count;
}

std::optional<SyscallResult> give_written(Syscall& call) {
  if (call.thread.moved == 0) return SyscallResult::go_on();
  return SyscallResult::give(static_cast<std::int64_t>(call.thread.moved));
}

/// Writes as much as fits, and returns nothing if the call must keep waiting. The call is left to the kernel
/// if it fails, so that the process also gets any SIGPIPE, and if it passes descriptors.
std::optional<SyscallResult> write_what_fits(Syscall& call) {
  const std::shared_ptr<File> file = call.file(call.integer(0));
  if (!file) return give_written(call);
  const std::vector<Buffer> buffers = buffers_of(call);
  std::uint64_t size = 0;
  for (const Buffer& buffer : buffers) size += std::min<std::uint64_t>(buffer.size, INT_MAX);
  const bool has_control = call.number() == SYS_sendmsg && call.get<msghdr>(1).msg_controllen > 0;
  if ((size <= PIPE_BUF || has_control) && call.thread.moved == 0 && events_of(call, *file, POLLOUT) != 0)
    return SyscallResult::go_on();
  if (has_control) return {};
  if ((events_of(call, *file, 0) & POLLERR) != 0) return give_written(call);
  for (bool has_drained = false; call.thread.moved < size;) {
    const std::string piece = next_piece(call, buffers);
    const long count = piece.empty() ? -EFAULT : write_in_one_call(*file, piece);
    if (count == -EAGAIN && std::exchange(has_drained, true)) return {};
    if (count == -EAGAIN) {
      call.machine.standard.drain();  // The pipe may be the node's standard output, opened as /dev/stdout.
      continue;
    }
    if (count < 0) break;
    call.thread.moved += static_cast<std::uint64_t>(count);
    call.machine.has_written = true;
    has_drained = false;
  }
  return give_written(call);
}

}  // namespace

SyscallResult wait_to_write(Syscall& asked) {
  const bool sends = asked.number() == SYS_sendto || asked.number() == SYS_sendmsg;
  const std::shared_ptr<File> file =
      sends ? asked.process.files.known(asked.integer(0)) : asked.file(asked.integer(0));
  if (!file || !file->is<PollableFile, EpollFile, KernelSocket>() ||
      (flags_of_transfer(asked) & MSG_DONTWAIT) != 0 || is_non_blocking(asked, *file))
    return SyscallResult::go_on();
  asked.thread.moved = 0;
  return asked.wait_for({.attempt = write_what_fits,
                         .on_timeout =
                             [](Syscall& call) {
                               return call.thread.moved == 0 ? SyscallResult::give(-EAGAIN)
                                                             : *give_written(call);
                             },
                         .on_signal = give_written},
                        timeout_of_real(*file, SO_SNDTIMEO));
}

}  // namespace hearsay::host
