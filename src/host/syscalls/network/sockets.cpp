// Handlers for the calls that create, bind, connect and accept virtual sockets.

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <utility>

#include "host/disk.hpp"
#include "host/net/stack.hpp"
#include "host/syscalls/network/netlink.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {
namespace {

SyscallResult give_socket(Syscall& call, std::shared_ptr<net::Socket> made, int flags,
                          VirtualSocket::Options options = {}) {
  if (!made) {
    call.machine.network->note_unsupported(
        fmt::format("room for more than {} sockets", net::Stack::kMaxSockets));
    return SyscallResult::give(-ENFILE);
  }
  made->report_to(call.machine.has_news);
  Descriptor ours(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | (flags & SOCK_NONBLOCK), 0));
  const auto file =
      std::make_shared<File>(File{VirtualSocket{std::move(made), std::move(options)}, std::move(ours)});
  return SyscallResult::give(call.add_file(file, flags));
}

/// Handles `socket`. Only UDP, TCP, Unix and netlink sockets are allowed, since other families and raw
/// sockets could reach the real network.
SyscallResult on_new_socket(Syscall& call) {
  const int family = call.integer(0);
  const auto note_unsupported = [&](std::string what, int error) {
    call.machine.network->note_unsupported(std::move(what));
    return SyscallResult::give(-error);
  };
  if (family == AF_UNIX) return handle_without_network(call);
  if (family == AF_NETLINK) return open_netlink(call);
  if (family != AF_INET && family != AF_INET6)
    return note_unsupported(
        family == AF_PACKET ? "raw sockets" : fmt::format("sockets of the family {}", family), EAFNOSUPPORT);
  const int type = call.integer(1) & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (type != SOCK_STREAM && type != SOCK_DGRAM)
    return type == SOCK_RAW ? note_unsupported("raw sockets", EPERM)
                            : note_unsupported("SCTP or DCCP", ESOCKTNOSUPPORT);
  const bool is_tcp = type == SOCK_STREAM;
  if (call.integer(2) != 0 && call.integer(2) != (is_tcp ? IPPROTO_TCP : IPPROTO_UDP))
    return call.integer(2) == IPPROTO_MPTCP
               ? SyscallResult::give(-EPROTONOSUPPORT)
               : note_unsupported("protocols other than UDP and TCP", EPROTONOSUPPORT);
  const std::shared_ptr<net::Socket> socket = call.machine.network->open(
      is_tcp ? net::Protocol::tcp : net::Protocol::udp, family == AF_INET6, call.machine.is_client);
  if (socket && call.machine.is_exposed_writer) socket->expose_as_writer();
  return give_socket(call, socket, call.integer(1));
}

SyscallResult bind_socket(Syscall& call, File& file) {
  if (call.machine.disk != nullptr && notes_all_files())
    note_server(call.machine.disk->directory(), call.process.id());
  net::Address address;
  const int error = read_address(call, socket_of(file), call.argument(1), call.argument(2), address);
  return SyscallResult::give(error != 0 ? error : socket_of(file).bind(address));
}

SyscallResult listen_on_socket(Syscall& call, File& file) {
  return SyscallResult::give(socket_of(file).listen(call.integer(1)));
}

std::optional<SyscallResult> end_connect(Syscall&, File& file) {
  if (socket_of(file).is_connecting()) return {};
  return SyscallResult::give(socket_of(file).connect({}));
}

SyscallResult connect_socket(Syscall& call, File& file) {
  if (call.get<sa_family_t>(1) == AF_UNSPEC) {
    socket_of(file).disconnect();
    return SyscallResult::give(0);
  }
  net::Address address;
  int result = read_address(call, socket_of(file), call.argument(1), call.argument(2), address);
  if (result == 0) result = socket_of(file).connect(address);
  if ((result != -EINPROGRESS && result != -EALREADY) || is_non_blocking(call, file))
    return SyscallResult::give(result);
  SyscallResult answer = wait_on_socket(call, file, SO_SNDTIMEO, attempt_on_socket<end_connect>);
  answer.waits.on_timeout = [](Syscall&) { return SyscallResult::give(-EINPROGRESS); };
  return answer;
}

/// Tries to complete an `accept`. As in Linux, the connection stays in the backlog if the process has no free
/// descriptor.
std::optional<SyscallResult> take_connection(Syscall& call, File& listener) {
  if (!socket_of(listener).is_listening())
    return SyscallResult::give(socket_of(listener).protocol() == net::Protocol::tcp ? -EINVAL : -EOPNOTSUPP);
  if (!socket_of(listener).has_waiting()) return {};
  const auto socket = call.machine.network->open(net::Protocol::tcp, socket_of(listener).is_v6());
  const SyscallResult answer = give_socket(call, socket, call.number() == SYS_accept4 ? call.integer(3) : 0,
                                           listener.as<VirtualSocket>().options);
  if (answer.result < 0) return answer;
  socket_of(listener).accept_into(*socket);
  write_address(call, *socket, socket->remote(), call.argument(1), call.argument(2));
  return answer;
}

SyscallResult accept_on_socket(Syscall& call, File& file) {
  return wait_on_socket(call, file, SO_RCVTIMEO, attempt_on_socket<take_connection>);
}

SyscallResult name_socket(Syscall& call, File& file) {
  const std::optional<net::Address> address =
      call.number() == SYS_getsockname ? socket_of(file).local() : socket_of(file).peer();
  if (address) write_address(call, socket_of(file), *address, call.argument(1), call.argument(2));
  return SyscallResult::give(address ? 0 : -ENOTCONN);
}

SyscallResult shut_socket(Syscall& call, File& file) {
  const int how = call.integer(1);
  if (how != SHUT_RD && how != SHUT_WR && how != SHUT_RDWR) return SyscallResult::give(-EINVAL);
  return SyscallResult::give(socket_of(file).shutdown(how != SHUT_WR, how != SHUT_RD));
}

SyscallResult end_early(const Syscall& call, int error) {
  return SyscallResult::give(call.thread.moved > 0 ? static_cast<std::int64_t>(call.thread.moved) : -error);
}

}  // namespace

std::shared_ptr<File> virtual_socket(const Syscall& call, int descriptor) {
  std::shared_ptr<File> file = call.process.files.known(descriptor);
  return file && file->is<VirtualSocket>() ? file : nullptr;
}

/// Makes a virtual socket appear not ready to the kernel's own `poll`. In its place, the process holds an
/// unconnected Unix socket, which always polls as ready. This turns that socket into a listener without
/// connections, which never does.
void appear_idle(const File& socket) {
  const sockaddr any_name = {AF_UNIX, {}};
  if (bind(socket.ours.number(), &any_name, sizeof any_name.sa_family) == 0) listen(socket.ours.number(), 0);
}

/// Returns the errno for a blocked socket call that a signal interrupts. A call with a timeout gets EINTR.
/// One without gets ERESTARTSYS: the kernel then restarts it or returns EINTR, depending on the signal
/// handler's SA_RESTART.
int error_at_signal(const Syscall& call) {
  constexpr int kRestart = 512;
  return call.thread.wait.until == kForever ? kRestart : EINTR;
}

SyscallResult wait_on_socket(Syscall& call, const File& file, int timeout,
                             std::optional<SyscallResult> (*attempt)(Syscall&), bool may_wait) {
  if (const std::optional<SyscallResult> answer = attempt(call)) return *answer;
  may_wait = may_wait && !is_non_blocking(call, file);
  if (!may_wait && call.thread.moved > 0) return end_early(call, EAGAIN);
  return call.wait_for({.attempt = attempt,
                        .on_timeout = [](Syscall& late) { return end_early(late, EAGAIN); },
                        .on_signal = [](Syscall& woken) -> std::optional<SyscallResult> {
                          return end_early(woken, error_at_signal(woken));
                        }},
                       may_wait ? timeout_of(file, timeout) : 0);
}

int read_address(const Syscall& call, const net::Socket& socket, std::uint64_t at, std::uint64_t size,
                 net::Address& address) {
  sockaddr_in6 six = {};
  sockaddr_in four = {};
  size = static_cast<socklen_t>(size);
  if (!call.process.read(at, &six, std::min<std::uint64_t>(size, sizeof six))) return -EFAULT;
  std::memcpy(&four, &six, sizeof four);
  if (size < (six.sin6_family == AF_INET6 ? offsetof(sockaddr_in6, sin6_scope_id) : sizeof four))
    return -EINVAL;
  if (six.sin6_family != AF_INET && (six.sin6_family != AF_INET6 || !socket.is_v6())) return -EAFNOSUPPORT;
  address = net::Address::v4({}, ntohs(four.sin_port));
  if (six.sin6_family == AF_INET6)
    std::memcpy(address.ip.data(), &six.sin6_addr, sizeof six.sin6_addr);
  else
    std::memcpy(&address.ip[12], &four.sin_addr, sizeof four.sin_addr);
  return 0;
}

void write_address(const Syscall& call, const net::Socket& socket, const net::Address& meant,
                   std::uint64_t at, std::uint64_t size_at) {
  if (at == 0) return;
  const net::Address address = call.machine.network->shown(meant);
  sockaddr_in6 six = {AF_INET6, htons(address.port), 0, {}, 0};
  sockaddr_in four = {AF_INET, htons(address.port), {}, {}};
  std::memcpy(&six.sin6_addr, address.ip.data(), sizeof six.sin6_addr);
  std::memcpy(&four.sin_addr, &address.ip[12], sizeof four.sin_addr);
  const socklen_t size = socket.is_v6() ? sizeof six : sizeof four;
  const auto space = call.process.at<socklen_t>(size_at);
  call.process.write(at, socket.is_v6() ? static_cast<const void*>(&six) : &four, std::min(size, space));
  if (space != size) call.process.put(size_at, size);
}

SyscallFamily network_socket_calls() {
  return {{HEARSAY_CALL(socket), on_new_socket},
          {HEARSAY_CALL(bind), for_socket<bind_socket>},
          {HEARSAY_CALL(listen), for_socket<listen_on_socket>},
          {HEARSAY_CALL(connect), for_socket<connect_socket>},
          {HEARSAY_CALL(accept), for_socket<accept_on_socket>},
          {HEARSAY_CALL(accept4), for_socket<accept_on_socket>},
          {HEARSAY_CALL(getsockname), for_socket<name_socket>},
          {HEARSAY_CALL(getpeername), for_socket<name_socket>},
          {HEARSAY_CALL(shutdown), for_socket<shut_socket>}};
}

}  // namespace hearsay::host
