// Handlers for the calls that send and receive on virtual sockets. They copy the bytes directly from and to
// the memory of the process.

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "host/filter.hpp"
#include "host/net/stack.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/network/network.hpp"

namespace hearsay::host {
namespace {

/// The arguments for one message, in a common form for all variants of send and receive.
struct Transfer {
  std::vector<Buffer> buffers;
  std::uint64_t name = 0;  // The address of the `sockaddr`, or 0.
  // For a send, the size of the `sockaddr`. For a receive, the address of that size.
  std::uint64_t name_size = 0;
  std::uint64_t header = 0;  // The address of the `msghdr`, or 0 if the call has none.

  std::uint64_t size() const {
    std::uint64_t sum = 0;
    for (const Buffer& buffer : buffers) sum += std::min<std::uint64_t>(buffer.size, INT_MAX);
    return sum;
  }
};

bool is_mmsg_call(const Syscall& call) {
  return call.number() == SYS_sendmmsg || call.number() == SYS_recvmmsg;
}
bool has_header(const Syscall& call) { return call.number() == SYS_sendmsg || call.number() == SYS_recvmsg; }
bool has_name(const Syscall& call) { return call.number() == SYS_sendto || call.number() == SYS_recvfrom; }

Transfer transfer_of(const Syscall& call, std::uint64_t index, bool sends) {
  if (has_name(call)) return {{{call.argument(1), call.argument(2)}}, call.argument(4), call.argument(5)};
  if (!has_header(call) && !is_mmsg_call(call)) return {buffers_of(call)};
  const std::uint64_t at = call.argument(1) + index * sizeof(mmsghdr);
  const auto header = call.process.at<msghdr>(at);
  return {buffers_at(call, reinterpret_cast<std::uint64_t>(header.msg_iov), header.msg_iovlen),
          reinterpret_cast<std::uint64_t>(header.msg_name),
          sends ? header.msg_namelen : at + offsetof(msghdr, msg_namelen), at};
}

/// Calls `copy(address, done, count)` for each piece of memory that holds the `size` bytes at offset `from`
/// of the message. Returns false if a copy fails.
bool for_each_piece(const Transfer& transfer, std::uint64_t from, std::uint64_t size, auto copy) {
  std::uint64_t done = 0;
  for (const Buffer& buffer : transfer.buffers) {
    const std::uint64_t skipped = std::min(from, buffer.size);
    const std::uint64_t count = std::min(buffer.size - skipped, size - done);
    if (!copy(buffer.address + skipped, done, count)) return false;
    from -= skipped;
    done += count;
  }
  return true;
}

/// Sends as much of a message as fits, starting at offset `from`. Returns the byte count or a negative errno.
std::int64_t send_part(Syscall& call, File& file, const Transfer& transfer, std::uint64_t from) {
  net::Socket& socket = socket_of(file);
  if ((flags_of_transfer(call) & MSG_OOB) != 0) call.machine.network->note_unsupported("urgent data of TCP");
  const bool is_datagram = socket.protocol() == net::Protocol::udp;
  // After a partial send, the socket's error is left for the next call.
  if (from > 0 && socket.tcp() != nullptr && socket.tcp()->error() != 0) return 0;
  std::optional<net::Address> to;
  if (is_datagram && transfer.name != 0)
    if (const int error = read_address(call, socket, transfer.name, transfer.name_size, to.emplace()))
      return error;
  std::string bytes(std::min<std::uint64_t>(transfer.size() - from, socket.space() + (is_datagram ? 1 : 0)),
                    '\0');
  const auto copy = [&](std::uint64_t address, std::uint64_t done, std::uint64_t count) {
    return call.process.read(address, bytes.data() + done, count);
  };
  return for_each_piece(transfer, from, bytes.size(), copy)
             ? socket.send(bytes, to, (flags_of_transfer(call) & MSG_MORE) != 0)
             : -EFAULT;
}

/// Receives into the buffers of `transfer`, starting at offset `from`. Returns the byte count or a negative
/// errno.
std::int64_t receive_part(Syscall& call, File& file, const Transfer& transfer, std::uint64_t from) {
  net::Socket& socket = socket_of(file);
  const int flags = flags_of_transfer(call);
  const bool is_datagram = socket.protocol() == net::Protocol::udp;
  if ((flags & MSG_ERRQUEUE) != 0) call.machine.network->note_unsupported("the queue of a socket's errors");
  if ((flags & (MSG_ERRQUEUE | MSG_OOB)) != 0) return (flags & MSG_OOB) != 0 ? -EINVAL : -EAGAIN;
  const net::Socket::Received received = socket.receive(transfer.size() - from, (flags & MSG_PEEK) != 0);
  if (received.error == -EAGAIN && !is_datagram && (flags & MSG_DONTWAIT) == 0 &&
      timeout_of(file, SO_RCVTIMEO) == kForever)
    socket.note_wait();
  if (received.error != 0) return received.error;
  const auto copy = [&](std::uint64_t address, std::uint64_t done, std::uint64_t count) {
    return call.process.write(address, received.bytes.data() + done, count);
  };
  const bool discards = !is_datagram && (flags & MSG_TRUNC) != 0;
  if (!discards && !for_each_piece(transfer, from, received.bytes.size(), copy)) return -EFAULT;
  if (is_datagram)
    write_address(call, socket, received.from, transfer.name, transfer.name_size);
  else if (transfer.name != 0)
    call.process.put(transfer.name_size, socklen_t{0});
  if (transfer.header != 0) {
    std::string control = is_datagram ? control_messages(call, file, received) : "";
    const auto header = control.empty() ? msghdr{} : call.process.at<msghdr>(transfer.header);
    const bool is_cut = control.size() > header.msg_controllen;
    if (is_cut) control.clear();
    if (!control.empty())
      call.process.write(reinterpret_cast<std::uint64_t>(header.msg_control), control.data(), control.size());
    call.process.put(transfer.header + offsetof(msghdr, msg_controllen), control.size());
    call.process.put(
        transfer.header + offsetof(msghdr, msg_flags),
        (received.size > received.bytes.size() ? int{MSG_TRUNC} : 0) | (is_cut ? int{MSG_CTRUNC} : 0));
  }
  return static_cast<std::int64_t>((flags & MSG_TRUNC) != 0 ? received.size : received.bytes.size());
}

/// Makes progress on `sendmmsg` or `recvmmsg`. `Thread::moved` counts the messages transferred so far.
/// Returns nothing if the call must keep waiting.
std::optional<SyscallResult> move_many(Syscall& call, File& file, bool sends) {
  std::uint64_t& count = call.thread.moved;
  const bool waits_for_all =
      !sends && (flags_of_transfer(call) & MSG_WAITFORONE) == 0 && call.argument(4) == 0;
  while (count < std::min<std::uint64_t>(static_cast<unsigned>(call.integer(2)), IOV_MAX)) {
    const Transfer transfer = transfer_of(call, count, sends);
    const std::int64_t result = (sends ? send_part : receive_part)(call, file, transfer, 0);
    if (result == -EAGAIN && (count == 0 || waits_for_all)) return {};
    if (result < 0) return SyscallResult::give(count == 0 ? result : static_cast<std::int64_t>(count));
    call.process.put(transfer.header + offsetof(mmsghdr, msg_len), static_cast<unsigned>(result));
    ++count;
    if (sends && static_cast<std::uint64_t>(result) < transfer.size()) break;
  }
  return SyscallResult::give(static_cast<std::int64_t>(count));
}

/// Adds the `result` of one partial transfer to `Thread::moved`. Completes the call if the total reaches
/// `enough`, or on an error or the end of the stream. Otherwise returns nothing.
std::optional<SyscallResult> add_step(Syscall& call, std::int64_t result, std::uint64_t enough) {
  std::uint64_t& moved = call.thread.moved;
  if (result == -EAGAIN) return {};
  if (result < 0 && moved == 0) return SyscallResult::give(result);
  moved += static_cast<std::uint64_t>(std::max<std::int64_t>(result, 0));
  return result > 0 && moved < enough ? std::nullopt
                                      : std::optional(SyscallResult::give(static_cast<std::int64_t>(moved)));
}

void break_pipe(Syscall& call) {
  if ((flags_of_transfer(call) & MSG_NOSIGNAL) != 0 || call.process.is_go || !call.machine.defers_signals)
    return;
  tgkill(call.process.id(), call.thread.id, SIGPIPE);
  call.machine.signalled();
}

/// Repeats `step` while the socket accepts bytes. On a connection within one machine, the send buffer has
/// room again immediately.
std::optional<SyscallResult> send_all(Syscall& call, std::uint64_t size, auto step) {
  for (;;) {
    const std::int64_t result = step(call.thread.moved);
    if (result == -EPIPE && call.thread.moved == 0) break_pipe(call);
    std::optional<SyscallResult> answer = add_step(call, result, size);
    if (answer || result == -EAGAIN) return answer;
  }
}

std::optional<SyscallResult> send_bytes(Syscall& call, File& file) {
  if (is_mmsg_call(call)) return move_many(call, file, true);
  const Transfer transfer = transfer_of(call, 0, true);
  return send_all(call, transfer.size(),
                  [&](std::uint64_t from) { return send_part(call, file, transfer, from); });
}

std::optional<SyscallResult> receive_bytes(Syscall& call, File& file) {
  if (is_mmsg_call(call)) return move_many(call, file, false);
  const Transfer transfer = transfer_of(call, 0, false);
  const bool is_stream = socket_of(file).protocol() == net::Protocol::tcp;
  const bool wants_all = is_stream && (flags_of_transfer(call) & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
  if (is_stream && transfer.size() == 0) return SyscallResult::give(0);
  const bool peeks_all = is_stream && (flags_of_transfer(call) & (MSG_WAITALL | MSG_PEEK | MSG_DONTWAIT)) ==
                                          (MSG_WAITALL | MSG_PEEK);
  if (peeks_all && !is_non_blocking(call, file) && socket_of(file).unread() < transfer.size() &&
      (socket_of(file).events() & (POLLRDHUP | POLLHUP | POLLERR)) == 0)
    return {};
  for (;;) {
    const std::int64_t result = receive_part(call, file, transfer, call.thread.moved);
    std::optional<SyscallResult> answer = add_step(call, result, wants_all ? transfer.size() : 0);
    if (answer || result == -EAGAIN) return answer;
  }
}

SyscallResult on_send_bytes(Syscall& call, File& file) {
  if ((flags_of_transfer(call) & MSG_FASTOPEN) != 0) return SyscallResult::give(-EOPNOTSUPP);
  return wait_on_socket(call, file, SO_SNDTIMEO, attempt_on_socket<send_bytes>,
                        (flags_of_transfer(call) & MSG_DONTWAIT) == 0);
}

SyscallResult on_receive_bytes(Syscall& call, File& file) {
  return wait_on_socket(call, file, SO_RCVTIMEO, attempt_on_socket<receive_bytes>,
                        (flags_of_transfer(call) & (MSG_DONTWAIT | MSG_ERRQUEUE)) == 0);
}

/// Sets the offset of the source file of `sendfile`. If Hearsay may not duplicate the descriptor, it reopens
/// the file and replaces the process's descriptor, whose duplicates then keep the old offset. O_NOFOLLOW and
/// O_TMPFILE are cleared, since the link in /proc would not open with them.
void move_position(Syscall& call, const std::string& path, off_t position) {
  if (const Descriptor shared = duplicate_of(call.process.id(), call.integer(1))) {
    lseek(shared.number(), position, SEEK_SET);
    return;
  }
  const int flags = static_cast<int>(file_info(call.process.id(), call.integer(1), "flags:", 8));
  Descriptor anew(open(path.c_str(), (flags & ~(O_NOFOLLOW | O_TMPFILE)) | O_CLOEXEC));
  lseek(anew.number(), position, SEEK_SET);
  call.add_file(std::make_shared<File>(File{PlainFile{}, std::move(anew)}), flags, call.integer(1));
}

std::optional<SyscallResult> send_file(Syscall& call, File& file) {
  const std::string path = path_of_file(call.process.id(), call.integer(1));
  const Descriptor source(open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  const bool has_offset = call.argument(2) != 0;
  return send_all(call, call.argument(3), [&](std::uint64_t from) -> std::int64_t {
    const off_t offset =
        has_offset ? call.get<off_t>(2) : file_info(call.process.id(), call.integer(1), "pos:", 10);
    std::string bytes(
        std::min<std::uint64_t>(call.argument(3) - from, std::max<std::size_t>(socket_of(file).space(), 1)),
        '\0');
    const ssize_t count = pread(source.number(), bytes.data(), bytes.size(), offset);
    if (count <= 0) return count == 0 ? 0 : -EINVAL;
    const std::int64_t sent =
        socket_of(file).send(std::string_view(bytes).substr(0, static_cast<std::size_t>(count)));
    if (sent > 0) has_offset ? call.put(2, offset + sent) : move_position(call, path, offset + sent);
    return sent;
  });
}

SyscallResult on_sendfile(Syscall& call, File& file) {
  return wait_on_socket(call, file, SO_SNDTIMEO, attempt_on_socket<send_file>);
}

/// Fails `splice` on sockets with EINVAL, since Hearsay cannot fill the pipes of a process. Programs then
/// fall back on `read` and `write`, because Linux gives EINVAL for some files, too. Go falls back only at its
/// first `splice`, which may read from a Unix socket, so those are refused as well.
SyscallResult on_splice(Syscall& call) {
  const auto is_socket = [&](int descriptor) {
    const std::shared_ptr<File> file = call.process.files.known(descriptor);
    return file && file->is<VirtualSocket, KernelSocket>();
  };
  return is_socket(call.integer(0)) || is_socket(call.integer(2)) ? SyscallResult::give(-EINVAL)
                                                                  : SyscallResult::go_on();
}

}  // namespace

int flags_of_transfer(const Syscall& call) {
  return has_header(call) ? call.integer(2) : has_name(call) || is_mmsg_call(call) ? call.integer(3) : 0;
}

SyscallFamily network_byte_calls() {
  return {{HEARSAY_CALL(read), for_socket<on_receive_bytes>},
          {HEARSAY_CALL(readv), for_socket<on_receive_bytes>},
          {HEARSAY_CALL(recvfrom), for_socket<on_receive_bytes>},
          {HEARSAY_CALL(recvmsg), for_socket<on_receive_bytes>},
          {HEARSAY_CALL(recvmmsg), for_socket<on_receive_bytes>},
          {HEARSAY_CALL(write), for_socket<on_send_bytes>, {}, true},
          {HEARSAY_CALL(writev), for_socket<on_send_bytes>, {}, true},
          {HEARSAY_CALL(sendto), for_socket<on_send_bytes>, {}, true},
          {HEARSAY_CALL(sendmsg), for_socket<on_send_bytes>, {5, {kLaunchMark}, true}, true},
          {HEARSAY_CALL(sendmmsg), for_socket<on_send_bytes>, {}, true},
          {HEARSAY_CALL(sendfile), for_socket<on_sendfile>},
          {HEARSAY_CALL(splice), on_splice}};
}

}  // namespace hearsay::host
