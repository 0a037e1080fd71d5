// Handlers for real kernel sockets, which may be used only within one node. The outside world runs in real
// time, so contacting it throws `NotVirtual`. On a virtual network, the connection is refused instead.

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>
#include <utility>

#include "host/errors.hpp"
#include "host/filter.hpp"
#include "host/net/stack.hpp"
#include "host/syscalls/files.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// Creates the socket for the process. A netlink socket is the exception: it takes its address from the id of
/// its process, so the process must create it.
SyscallResult on_socket(Syscall& call) {
  if (call.integer(0) == AF_NETLINK) return SyscallResult::go_on();
  const int type = call.integer(1);
  return give_file(call, KernelSocket{},
                   Descriptor(socket(call.integer(0), type | SOCK_CLOEXEC, call.integer(2))), type);
}

SyscallResult on_socketpair(Syscall& call) {
  std::array<int, 2> pair = {};
  if (socketpair(call.integer(0), call.integer(1) | SOCK_CLOEXEC, call.integer(2), pair.data()) != 0)
    return SyscallResult::give(-errno);
  return give_pair<KernelSocket>(call, pair, call.integer(1), 3);
}

/// Returns a canonical form of `path`, which does not depend on the working directory of the process.
std::string resolved(const Syscall& call, const std::string& path) {
  std::error_code error;
  const std::filesystem::path found = std::filesystem::weakly_canonical(call.reachable(path), error);
  return error ? path : found.string();
}

/// Returns a string that identifies the file at `path` under any of its names, or an empty string if there is
/// no such file.
std::string identity_of(const std::string& path) {
  struct statx is = {};
  if (statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &is) != 0) return "";
  return fmt::format("{}:{} {} {}.{}", is.stx_dev_major, is.stx_dev_minor, is.stx_ino, is.stx_btime.tv_sec,
                     is.stx_btime.tv_nsec);
}

/// Whether any socket on the real machine is bound to the abstract name `local`.
bool is_taken(const std::string& local) {
  std::string ending = ' ' + local;
  std::ranges::replace(ending, '\0', '@');
  std::ifstream all("/proc/net/unix");
  for (std::string line; std::getline(all, line);)
    if (line.ends_with(ending)) return true;
  return false;
}

/// Returns the path or the abstract name in the `sockaddr` at `at`, or an empty string if its family is not
/// AF_UNIX.
std::string local_address(const Syscall& call, std::uint64_t at, std::uint64_t given) {
  constexpr std::uint64_t kFamily = offsetof(sockaddr_un, sun_path);
  sockaddr_un address = {};
  const std::uint64_t size =
      std::clamp<std::uint64_t>(static_cast<socklen_t>(given), kFamily, sizeof address);
  call.process.read(at, &address, size);
  if (address.sun_family != AF_UNIX) return "";
  const bool is_abstract = address.sun_path[0] == 0;
  if (is_abstract) return {address.sun_path, size - kFamily};
  return {address.sun_path, strnlen(address.sun_path, size - kFamily)};
}

std::set<std::string>& own_sockets(Machine& machine) {
  return machine.network != nullptr ? machine.network->own_sockets() : machine.own_sockets;
}

/// Binds an IP socket to any free port, so that parallel runs do not conflict. The caller's address is const,
/// so Hearsay binds its own descriptor of the socket with a copy.
SyscallResult bind_free_port(const Syscall& call) {
  static_assert(offsetof(sockaddr_in, sin_port) == offsetof(sockaddr_in6, sin6_port));
  const std::shared_ptr<File> file = call.file(call.integer(0));
  sockaddr_in6 address = {};
  const auto size = std::min<socklen_t>(static_cast<socklen_t>(call.argument(2)), sizeof address);
  if (!file || !file->is<KernelSocket>() || !call.process.read(call.argument(1), &address, size))
    return SyscallResult::go_on();
  address.sin6_port = 0;
  return syscall_result_of(bind(file->ours.number(), reinterpret_cast<sockaddr*>(&address), size));
}

/// Handles `bind`. Records the name of a Unix socket as the node's own, so that `reach` lets the node connect
/// to it. A name that is already in use is not recorded, since the `bind` will fail and the name still
/// belongs to another program.
SyscallResult on_bind(Syscall& call) {
  const std::string local = local_address(call, call.argument(1), call.argument(2));
  if (local.starts_with('\0')) {
    if (!is_taken(local)) own_sockets(call.machine).insert(local);
  } else if (!local.empty()) {
    if (identity_of(call.reachable(local)).empty()) call.machine.bound = call.reachable(local);
    if (const auto refusal = before_change(call, {AT_FDCWD, local, false}, Change::creates)) return *refusal;
  }
  const auto family = call.get<sa_family_t>(1);
  return family == AF_INET || family == AF_INET6 ? bind_free_port(call) : SyscallResult::go_on();
}

bool is_elsewhere(const Syscall& call, std::uint64_t address) {
  const auto family = address == 0 ? sa_family_t{AF_UNSPEC} : call.process.at<sa_family_t>(address);
  return family != AF_NETLINK && family != AF_UNSPEC;
}

/// Checks the destination of a connect or a send. The node's own sockets are allowed. So is a path that does
/// not exist, since the C library connects to such paths to find out whether a system service runs. Any other
/// destination is refused on a virtual network, and otherwise throws `NotVirtual` with the reason `what`.
SyscallResult reach(const Syscall& call, std::uint64_t address, std::uint64_t size, const char* what) {
  if (!is_elsewhere(call, address)) return SyscallResult::go_on();
  const std::string path = local_address(call, address, size);
  net::Stack* const network = call.machine.network;
  const bool is_file = !path.empty() && path[0] != 0;
  const std::string identity = is_file ? identity_of(call.reachable(path)) : path;
  if (own_sockets(call.machine).contains(identity)) {
    if (network != nullptr) network->unix_socket_activity = network->unix_socket_activity.value_or(0);
    return SyscallResult::go_on();
  }
  if (is_file && identity.empty()) return SyscallResult::go_on();
  if (network == nullptr) throw NotVirtual(what);
  if (!path.empty() && !path.ends_with("/nscd/socket"))
    network->note_outside(is_file ? resolved(call, path) : '@' + path.substr(1));
  return SyscallResult::give(-ECONNREFUSED);
}

int socket_option(const File& file, int option) {
  int value = 0;
  socklen_t size = sizeof value;
  getsockopt(file.ours.number(), SOL_SOCKET, option, &value, &size);
  return value;
}

/// Connects Hearsay's socket `probe` to a path or an abstract name that the process uses. Returns 0 or an
/// errno.
int connect_probe(const Syscall& call, const Descriptor& probe, std::string name) {
  if (probe.number() < 0) return EBADF;
  Descriptor place;  // The path through /proc may be too long for a `sockaddr`, so a descriptor is used.
  if (!name.starts_with('\0')) {
    place = Descriptor(open(call.reachable(name).c_str(), O_PATH | O_CLOEXEC));
    if (!place) return ENOENT;
    name = place.path();
  }
  sockaddr_un address = {AF_UNIX, {}};
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) +
                                           name.copy(address.sun_path, sizeof address.sun_path));
  return connect(probe.number(), reinterpret_cast<sockaddr*>(&address), size) == 0 ? 0 : errno;
}

/// Whether the listener that a `connect` names has a full backlog. The test connects a socket that is already
/// connected. That has no effect, and Linux reports EAGAIN for a full backlog before it reports EISCONN.
bool finds_full_queue(const Syscall& call, const File& file) {
  const std::string name = local_address(call, call.argument(1), call.argument(2));
  const int type = socket_option(file, SO_TYPE);
  if (name.empty() || (type != SOCK_STREAM && type != SOCK_SEQPACKET)) return false;
  std::array<int, 2> pair = {};
  if (socketpair(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair.data()) != 0) return false;
  const std::array ends = {Descriptor(pair[0]), Descriptor(pair[1])};
  return connect_probe(call, ends[0], name) == EAGAIN;
}

/// Whether a datagram to `name` would block, because the sender's buffer or the receiver's queue is full. A
/// probe socket that is connected to the receiver is writable only while that queue has room.
bool would_block_datagram(const Syscall& call, const File& file, const std::string& name) {
  if (name.empty() || socket_option(file, SO_TYPE) != SOCK_DGRAM) return false;
  if (int queued = 0;
      ioctl(file.ours.number(), TIOCOUTQ, &queued) == 0 && queued >= socket_option(file, SO_SNDBUF))
    return true;
  const Descriptor probe(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  pollfd room = {probe.number(), POLLOUT, 0};
  return connect_probe(call, probe, name) == 0 && poll(&room, 1, 0) == 0;
}

/// Passes a `connect` to the kernel once the listener's backlog has room. The process must make the call
/// itself, so that the listener sees its credentials.
std::optional<SyscallResult> connect_if_space(Syscall& call) {
  const SyscallResult answer = reach(call, call.argument(1), call.argument(2), "it connects to a server");
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (answer.kind == SyscallResult::Kind::go_on && file && finds_full_queue(call, *file)) return {};
  return answer;
}

SyscallResult on_connect(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  return file ? wait_for_queue(call, *file, connect_if_space)
              : connect_if_space(call).value_or(SyscallResult::go_on());
}

/// Returns the address and the size of the `sockaddr` for the call's first message. The address is 0 if there
/// is none.
Buffer destination_of_send(const Syscall& call) {
  if (call.number() == SYS_sendto) return {call.argument(4), call.argument(5)};
  const auto header = call.get<msghdr>(1);
  return {reinterpret_cast<std::uint64_t>(header.msg_name), header.msg_namelen};
}

/// Passes a send to the kernel once it would not block. The process must make the call itself, so that the
/// receiver sees its credentials.
std::optional<SyscallResult> send_if_space(Syscall& call) {
  const auto [name, size] = destination_of_send(call);
  const SyscallResult answer = reach(call, name, size, "it sends network packets");
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (answer.kind != SyscallResult::Kind::go_on || !file || !file->is<KernelSocket>() ||
      (flags_of_transfer(call) & MSG_DONTWAIT) != 0 || is_non_blocking(call, *file))
    return answer;
  const bool is_full = name == 0 ? events_of(call, *file, POLLOUT) == 0
                                 : would_block_datagram(call, *file, local_address(call, name, size));
  return is_full ? std::nullopt : std::optional(answer);
}

SyscallResult on_send(Syscall& call) {
  if (destination_of_send(call).address == 0 && call.number() != SYS_sendmmsg) return wait_to_write(call);
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  return file ? wait_for_queue(call, *file, send_if_space)
              : send_if_space(call).value_or(SyscallResult::go_on());
}

std::optional<SyscallResult> accept_connection(Syscall& call) {
  const std::shared_ptr<File> listener = call.file(call.integer(0));
  if (!listener) return SyscallResult::give(-EBADF);
  if (events_of(call, *listener, POLLIN) == 0) return {};
  const int flags = call.number() == SYS_accept4 ? call.integer(3) : 0;
  sockaddr_storage peer = {};
  socklen_t size = sizeof peer;
  Descriptor ours(
      accept4(listener->ours.number(), reinterpret_cast<sockaddr*>(&peer), &size, flags | SOCK_CLOEXEC));
  if (ours && call.argument(1) != 0) {
    show_abstract_name(call, peer, size);
    call.process.write(call.argument(1), &peer, std::min(size, call.get<socklen_t>(2)));
    call.put(2, size);
  }
  return give_file(call, KernelSocket{}, std::move(ours), flags);
}

/// Handles `accept` and receives. A socket that the host did not create is passed to the kernel: it is a
/// netlink socket, which the kernel answers immediately.
SyscallResult on_receive(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file || !file->is<KernelSocket>()) return SyscallResult::go_on();
  if (call.number() == SYS_accept || call.number() == SYS_accept4)
    return wait_to_read(call, *file, accept_connection);
  return wait_to_read(call, *file, receive_from_abstract_name, (flags_of_transfer(call) & MSG_DONTWAIT) == 0);
}

}  // namespace

SyscallResult wait_for_queue(Syscall& call, const File& file,
                             std::optional<SyscallResult> (*attempt)(Syscall&)) {
  return call.wait_for(
      {.attempt = attempt,
       .on_timeout = [](Syscall&) { return SyscallResult::give(-EAGAIN); },
       .on_signal =
           [](Syscall& woken) { return std::optional(SyscallResult::give(-error_at_signal(woken))); }},
      (flags_of_transfer(call) & MSG_DONTWAIT) != 0 || is_non_blocking(call, file)
          ? 0
          : timeout_of_real(file, SO_SNDTIMEO));
}

void note_bound_socket(Machine& machine) {
  if (machine.bound.empty()) return;
  if (const std::string identity = identity_of(std::exchange(machine.bound, {})); !identity.empty())
    own_sockets(machine).insert(identity);
}

SyscallFamily socket_calls() {
  return {{HEARSAY_CALL(socket), on_socket},   {HEARSAY_CALL(socketpair), on_socketpair},
          {HEARSAY_CALL(bind), on_bind},       {HEARSAY_CALL(connect), on_connect},
          {HEARSAY_CALL(sendto), on_send},     {HEARSAY_CALL(sendmsg), on_send, {5, {kLaunchMark}, true}},
          {HEARSAY_CALL(sendmmsg), on_send},   {HEARSAY_CALL(accept), on_receive},
          {HEARSAY_CALL(accept4), on_receive}, {HEARSAY_CALL(recvfrom), on_receive},
          {HEARSAY_CALL(recvmsg), on_receive}};
}

}  // namespace hearsay::host
