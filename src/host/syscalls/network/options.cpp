// Handlers for the options of virtual sockets. Every option reads back as it was set, but only some have an
// effect.

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <map>
#include <string>
#include <utility>

#include "host/syscalls/network/interfaces.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/terminal.hpp"

namespace hearsay::host {
namespace {

using Option = std::pair<int, int>;  // The level and the name of an option.

constexpr int kUsualBuffer = 212'992;
constexpr int kMaxBuffer = 4 << 20;    // Linux's rmem_max and wmem_max.
constexpr socklen_t kMaxOption = 256;  // The maximum size of a value, in bytes.
constexpr std::size_t kMaxOptions = 100;

const VirtualSocket::Options& options_of(const File& file) { return file.as<VirtualSocket>().options; }

template <class T>
T option_of(const File& file, Option option, T usual = {}) {
  const auto found = options_of(file).find(option);
  if (found == options_of(file).end()) return usual;
  T value = {};
  std::memcpy(&value, found->second.data(), std::min(sizeof value, found->second.size()));
  return value;
}

/// Returns the effective SO_SNDBUF or SO_RCVBUF. As on Linux, it is twice what the program asked for.
int buffer_of(const File& file, int name) {
  const int min = name == SO_SNDBUF ? 2'304 : 1'152;
  const int asked = option_of(file, {SOL_SOCKET, name}, kUsualBuffer / 2);
  return 2 * (asked < 0 ? kMaxBuffer : std::clamp(asked, min, kMaxBuffer));
}

/// Returns the buffer size that the program has set, or 0 if it lets TCP tune the size.
std::size_t fixed_buffer_of(const File& file, int name) {
  return options_of(file).contains({SOL_SOCKET, name}) ? static_cast<std::size_t>(buffer_of(file, name)) : 0;
}

/// Returns the index of the interface that `index` names, or `address` if `index` is 0. Returns 0 if both are
/// 0, and -1 if there is no such interface.
int interface_named(const net::Stack& stack, int index, in_addr address) {
  const net::Address named = net::Address::of_number(ntohl(address.s_addr));
  if (index != 0) return index == kLoopback || index == kEthernet ? index : -1;
  if (address.s_addr == 0) return 0;
  if (named.ip == stack.address_book().address(stack.machine()).ip) return kEthernet;
  return named.is_loopback() && !stack.address_book().is_for_machines(named) ? kLoopback : -1;
}

/// Like `interface_named`, for a value of IP_MULTICAST_IF, which is an `in_addr`, an `ip_mreq` or an
/// `ip_mreqn`.
int interface_to_send(const net::Stack& stack, const std::string& value) {
  ip_mreqn request = {};
  std::memcpy(value.size() < sizeof(ip_mreq) ? static_cast<void*>(&request.imr_address) : &request,
              value.data(),
              std::min(value.size(), value.size() < sizeof(ip_mreq) ? sizeof(in_addr) : sizeof request));
  return interface_named(stack, request.imr_ifindex, request.imr_address);
}

net::Socket::Options effects_of(const net::Stack& stack, const File& file) {
  const auto chosen = options_of(file).find({SOL_IP, IP_MULTICAST_IF});
  const int interface = chosen == options_of(file).end() ? 0 : interface_to_send(stack, chosen->second);
  const auto is_set = [&](int level, int name) { return option_of<int>(file, {level, name}) != 0; };
  const auto seconds = [&](int name, Duration usual) {
    return std::max(option_of(file, {SOL_TCP, name}, static_cast<int>(usual / kSecond)), 1) * kSecond;
  };
  const net::Tcp::Options usual;
  const int discovery = option_of<int>(file, {SOL_IP, IP_MTU_DISCOVER});
  const auto lingers = option_of<linger>(file, {SOL_SOCKET, SO_LINGER});
  return {.is_v6_only = is_set(SOL_IPV6, IPV6_V6ONLY),
          .reuses_address = is_set(SOL_SOCKET, SO_REUSEADDR),
          .reuses_port = is_set(SOL_SOCKET, SO_REUSEPORT),
          .resets_at_close = lingers.l_onoff != 0 && lingers.l_linger == 0,
          .datagram_buffer = static_cast<std::size_t>(buffer_of(file, SO_RCVBUF)),
          .tcp = {.keeps_alive = is_set(SOL_SOCKET, SO_KEEPALIVE),
                  .idle = seconds(TCP_KEEPIDLE, usual.idle),
                  .interval = seconds(TCP_KEEPINTVL, usual.interval),
                  .probes = option_of(file, {SOL_TCP, TCP_KEEPCNT}, usual.probes),
                  .user_timeout = option_of<int>(file, {SOL_TCP, TCP_USER_TIMEOUT}) * kMillisecond,
                  .send_buffer = fixed_buffer_of(file, SO_SNDBUF),
                  .receive_buffer = fixed_buffer_of(file, SO_RCVBUF),
                  .has_no_delay = is_set(SOL_TCP, TCP_NODELAY),
                  .is_corked = is_set(SOL_TCP, TCP_CORK)},
          .may_broadcast = is_set(SOL_SOCKET, SO_BROADCAST),
          .loops_multicast = option_of<char>(file, {SOL_IP, IP_MULTICAST_LOOP}, 1) != 0,
          .multicasts_on_loopback = interface == 0 ? std::nullopt : std::optional(interface == kLoopback),
          .receives_all_groups = option_of<char>(file, {SOL_IP, IP_MULTICAST_ALL}, 1) != 0,
          .time_to_live = option_of<std::uint8_t>(file, {SOL_IP, IP_TTL}, 64),
          .multicast_time_to_live = option_of<std::uint8_t>(file, {SOL_IP, IP_MULTICAST_TTL}, 1),

          .is_corked = is_set(SOL_UDP, UDP_CORK),
          .may_fragment = discovery != IP_PMTUDISC_DO && discovery != IP_PMTUDISC_PROBE &&
                          discovery != IP_PMTUDISC_INTERFACE};
}

/// Whether the option should fail with ENOPROTOOPT. Programs have fallbacks for those in `kUnknown`, since
/// older kernels do not support them either.
bool is_unknown(const File& file, Option option) {
  constexpr Option kUnknown[] = {{SOL_SOCKET, SO_ZEROCOPY},
                                 {SOL_TCP, TCP_FASTOPEN_CONNECT},
                                 {SOL_TCP, TCP_ULP},
                                 {SOL_UDP, UDP_SEGMENT},
                                 {SOL_UDP, UDP_GRO}};
  constexpr Option kLast[] = {// The highest option of each level in Linux 6.1.
                              {SOL_SOCKET, 75},
                              {SOL_IP, 50},
                              {SOL_IPV6, 78},
                              {SOL_TCP, 37},
                              {SOL_UDP, 104}};
  const Option* const last = std::ranges::find(kLast, option.first, &Option::first);
  return last == std::end(kLast) || option.second < 0 || option > *last ||
         std::ranges::contains(kUnknown, option) || (option.first == SOL_IPV6 && !socket_of(file).is_v6()) ||
         (option.first == SOL_TCP && socket_of(file).protocol() != net::Protocol::tcp);
}

/// Returns the multicast group in `value`, which is an `ip_mreq`, an `ipv6_mreq` or a `group_req`. Returns
/// nothing if `option` does not join or leave a group.
std::optional<net::Address> group_in(Option option, std::string value) {
  value.resize(sizeof(group_req));
  const bool is_request = (option.first == SOL_IP || option.first == SOL_IPV6) &&
                          (option.second == MCAST_JOIN_GROUP || option.second == MCAST_LEAVE_GROUP);
  const std::size_t at = is_request ? offsetof(group_req, gr_group) : 0;
  net::Address group = net::Address::v4({});
  if (option == Option{SOL_IP, IP_ADD_MEMBERSHIP} || option == Option{SOL_IP, IP_DROP_MEMBERSHIP} ||
      (is_request && value[at] == AF_INET))
    std::memcpy(&group.ip[12], &value[is_request ? at + offsetof(sockaddr_in, sin_addr) : 0], 4);
  else if (option == Option{SOL_IPV6, IPV6_JOIN_GROUP} || option == Option{SOL_IPV6, IPV6_LEAVE_GROUP} ||
           is_request)
    std::memcpy(group.ip.data(), &value[is_request ? at + offsetof(sockaddr_in6, sin6_addr) : 0],
                group.ip.size());
  else
    return {};
  return group;
}

/// Like `interface_named`, for the value of an option that joins or leaves a multicast group.
int interface_to_join(const net::Stack& stack, Option option, std::string value) {
  value.resize(sizeof(group_req));
  ip_mreqn request = {};
  if (option.second == MCAST_JOIN_GROUP || option.second == MCAST_LEAVE_GROUP)
    std::memcpy(&request.imr_ifindex, &value[offsetof(group_req, gr_interface)], sizeof(int));
  else if (option.first == SOL_IPV6)
    std::memcpy(&request.imr_ifindex, &value[offsetof(ipv6_mreq, ipv6mr_interface)], sizeof(int));
  else
    std::memcpy(&request, value.data(), sizeof request);
  return interface_named(stack, request.imr_ifindex, request.imr_address);
}

/// Records the use of an option that the host accepts but does not implement.
void note_unsupported_option(const Syscall& call, const File& file, Option option) {
  const std::map<Option, const char*> unsupported = {
      {{SOL_SOCKET, SO_RCVLOWAT}, "SO_RCVLOWAT"},
      {{SOL_SOCKET, SO_TIMESTAMPING}, "SO_TIMESTAMPING"},
      {{SOL_SOCKET, SO_ATTACH_FILTER}, "filters on sockets"},
      {{SOL_IP, IP_RECVTOS}, "IP_RECVTOS"},
      {{SOL_IP, IP_RECVORIGDSTADDR}, "IP_RECVORIGDSTADDR"},
      {{SOL_IP, IP_BLOCK_SOURCE}, "multicast from chosen sources"},
      {{SOL_IP, MCAST_BLOCK_SOURCE}, "multicast from chosen sources"},
      {{SOL_IP, IP_ADD_SOURCE_MEMBERSHIP}, "multicast from chosen sources"},
      {{SOL_IP, MCAST_JOIN_SOURCE_GROUP}, "multicast from chosen sources"}};
  const auto found = unsupported.find(option);
  if (found != unsupported.end() &&
      (option != Option{SOL_SOCKET, SO_RCVLOWAT} || option_of<int>(file, option) > 1))
    call.machine.network->note_unsupported(found->second);
}

SyscallResult set_option(Syscall& call, File& file) {
  const Option option = {call.integer(1), call.integer(2)};
  if (is_unknown(file, option)) return SyscallResult::give(-ENOPROTOOPT);
  if (options_of(file).size() >= kMaxOptions) return SyscallResult::give(-ENOMEM);
  std::string value(std::min(static_cast<socklen_t>(call.argument(4)), kMaxOption), '\0');
  if (!call.process.read(call.argument(3), value.data(), value.size())) return SyscallResult::give(-EFAULT);
  const net::Stack& stack = *call.machine.network;
  if (const std::optional<net::Address> group = group_in(option, value)) {
    const bool joins = option.second == IP_ADD_MEMBERSHIP || option.second == IPV6_JOIN_GROUP ||
                       option.second == MCAST_JOIN_GROUP;
    const int interface = interface_to_join(stack, option, value);
    if (interface < 0) return SyscallResult::give(joins ? -ENODEV : -EADDRNOTAVAIL);
    return SyscallResult::give(socket_of(file).set_member({*group, interface == kLoopback}, joins));
  }
  if (option == Option{SOL_IP, IP_MULTICAST_IF} && interface_to_send(stack, value) < 0)
    return SyscallResult::give(-EADDRNOTAVAIL);

  file.as<VirtualSocket>().options[option] = std::move(value);
  note_unsupported_option(call, file, option);
  socket_of(file).set(effects_of(stack, file));
  const bool is_on = option_of<int>(file, option) != 0;
  if (option == Option{SOL_TCP, is_on ? TCP_NODELAY : TCP_CORK}) socket_of(file).flush();
  if (option == Option{SOL_TCP, TCP_QUICKACK}) socket_of(file).set_quick_acknowledgements(is_on);
  return SyscallResult::give(0);
}

/// Returns the value of an integer option that is computed from the socket's state, or has a nonzero default.
/// Returns nothing for other options.
std::optional<int> number_of_option(File& file, Option option) {
  constexpr int kSegment = 1'448;
  constexpr int kBufferBeforeConnect = 16'384;
  net::Socket& socket = socket_of(file);
  const bool is_tcp = socket.protocol() == net::Protocol::tcp;
  const net::Tcp::Options& tcp = socket.options().tcp;
  const auto [level, name] = option;
  if (level == SOL_SOCKET && name == SO_ERROR) return socket.take_error();
  if (level == SOL_SOCKET && name == SO_TYPE) return is_tcp ? SOCK_STREAM : SOCK_DGRAM;
  if (level == SOL_SOCKET && name == SO_DOMAIN) return socket.is_v6() ? AF_INET6 : AF_INET;
  if (level == SOL_SOCKET && name == SO_PROTOCOL) return is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
  if (level == SOL_SOCKET && name == SO_ACCEPTCONN) return socket.is_listening() ? 1 : 0;
  if (is_tcp && option == Option{SOL_SOCKET, SO_SNDBUF} && !options_of(file).contains(option))
    return socket.tcp() == nullptr ? kBufferBeforeConnect : static_cast<int>(socket.tcp()->send_buffer());
  if (is_tcp && option == Option{SOL_SOCKET, SO_RCVBUF} && !options_of(file).contains(option))
    return static_cast<int>(socket.tcp() == nullptr ? net::ReceiveBuffer::kFirst
                                                    : socket.tcp()->receive_buffer());
  if (level == SOL_SOCKET && (name == SO_RCVBUF || name == SO_SNDBUF)) return buffer_of(file, name);
  if (level == SOL_TCP && name == TCP_KEEPIDLE) return static_cast<int>(tcp.idle / kSecond);
  if (level == SOL_TCP && name == TCP_KEEPINTVL) return static_cast<int>(tcp.interval / kSecond);
  if (level == SOL_TCP && name == TCP_KEEPCNT) return tcp.probes;
  if (level == SOL_TCP && name == TCP_NODELAY) return tcp.has_no_delay ? 1 : 0;
  if (level == SOL_TCP && name == TCP_CORK) return tcp.is_corked ? 1 : 0;
  if (level == SOL_TCP && name == TCP_QUICKACK)
    return socket.tcp() == nullptr || socket.tcp()->has_quick_acknowledgements() ? 1 : 0;
  if (level == SOL_TCP && name == TCP_MAXSEG) return kSegment;
  if (option == Option{SOL_IP, IP_MTU} || option == Option{SOL_IPV6, IPV6_MTU}) return kMtuOfEthernet;
  return {};
}

tcp_info info_of(const net::Socket& socket) {
  using State = net::Tcp::State;
  const net::Tcp* const tcp = socket.tcp();
  tcp_info info = {};
  info.tcpi_state = socket.is_listening() ? TCP_LISTEN : TCP_CLOSE;
  if (tcp == nullptr || tcp->state() == State::closed || tcp->state() == State::time_wait) return info;
  const bool is_acknowledged = tcp->unacknowledged() == 0;
  info.tcpi_state = tcp->state() != State::open ? TCP_SYN_SENT
                    : tcp->peer_has_finished()  ? (tcp->is_finished() ? TCP_LAST_ACK : TCP_CLOSE_WAIT)
                    : tcp->is_finished()        ? (is_acknowledged ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1)
                                                : TCP_ESTABLISHED;
  info.tcpi_snd_mss = info.tcpi_rcv_mss = info.tcpi_advmss = static_cast<std::uint32_t>(tcp->segment());
  info.tcpi_pmtu = kMtuOfEthernet;
  info.tcpi_rtt = static_cast<std::uint32_t>(std::max<Duration>(tcp->round_trip(), 1));
  info.tcpi_snd_cwnd = static_cast<std::uint32_t>(tcp->congestion_window());
  return info;
}

std::string value_of_option(File& file, Option option) {
  constexpr std::pair<Option, int> kAtFirst[] = {{{SOL_SOCKET, SO_RCVLOWAT}, 1},
                                                 {{SOL_SOCKET, SO_SNDLOWAT}, 1},
                                                 {{SOL_IP, IP_TTL}, 64},
                                                 {{SOL_IP, IP_MULTICAST_TTL}, 1},
                                                 {{SOL_IP, IP_MULTICAST_LOOP}, 1},
                                                 {{SOL_IP, IP_MULTICAST_ALL}, 1},
                                                 {{SOL_IPV6, IPV6_UNICAST_HOPS}, 64},
                                                 {{SOL_IPV6, IPV6_MULTICAST_HOPS}, 1},
                                                 {{SOL_IPV6, IPV6_MULTICAST_LOOP}, 1}};
  if (const std::optional<int> number = number_of_option(file, option)) return bytes_of_value(*number);
  if (const auto found = options_of(file).find(option); found != options_of(file).end()) return found->second;
  for (const auto& [each, value] : kAtFirst)
    if (each == option) return bytes_of_value(value);
  if (option == Option{SOL_SOCKET, SO_LINGER}) return bytes_of_value(linger{});
  if (option == Option{SOL_SOCKET, SO_RCVTIMEO} || option == Option{SOL_SOCKET, SO_SNDTIMEO})
    return bytes_of_value(timeval{});
  if (option == Option{SOL_IP, IP_OPTIONS}) return "";
  return option == Option{SOL_TCP, TCP_INFO} ? bytes_of_value(info_of(socket_of(file))) : bytes_of_value(0);
}

SyscallResult get_option(Syscall& call, File& file) {
  const Option option = {call.integer(1), call.integer(2)};
  if (is_unknown(file, option)) return SyscallResult::give(-ENOPROTOOPT);
  const std::string value = value_of_option(file, option).substr(0, call.get<socklen_t>(4));
  if (!call.process.write(call.argument(3), value.data(), value.size())) return SyscallResult::give(-EFAULT);
  call.put(4, static_cast<socklen_t>(value.size()));
  return SyscallResult::give(0);
}

SyscallResult count_bytes(Syscall& call, File& file) {
  const bool is_input = call.integer(1) == FIONREAD;
  if (socket_of(file).is_listening()) return SyscallResult::give(-EINVAL);
  call.put(2, static_cast<int>(is_input ? socket_of(file).unread() : socket_of(file).unacknowledged()));
  return SyscallResult::give(0);
}

SyscallResult on_ioctl(Syscall& call) {
  if (is_terminal_query(call.integer(1))) return on_terminal(call);
  return call.integer(1) == FIONREAD || call.integer(1) == SIOCOUTQ ? for_socket<count_bytes>(call)
                                                                    : handle_interface_ioctl(call);
}

}  // namespace

std::string control_messages(const Syscall& call, const File& file, const net::Socket::Received& datagram) {
  const net::Address& to = datagram.to;
  std::string all;
  const auto add = [&](Option asked, int type, const auto& value) {
    if (option_of<int>(file, asked) == 0) return;
    all += bytes_of_value(cmsghdr{CMSG_LEN(sizeof value), asked.first, type}) + bytes_of_value(value);
    all.resize(CMSG_ALIGN(all.size()));
  };
  const net::Stack& stack = *call.machine.network;
  const net::Address seen = stack.shown(to);
  const net::Address own =
      to.is_group_address() ? stack.shown(stack.address_book().address(stack.machine())) : seen;
  in_pktinfo four = {
      (to.is_group_address() && !datagram.is_on_loopback) || stack.address_book().is_for_machines(seen)
          ? kEthernet
          : kLoopback,
      {},
      {}};
  in6_pktinfo six = {{}, static_cast<unsigned>(four.ipi_ifindex)};
  std::memcpy(&four.ipi_spec_dst, &own.ip[12], sizeof four.ipi_spec_dst);
  std::memcpy(&four.ipi_addr, &seen.ip[12], sizeof four.ipi_addr);
  std::memcpy(&six.ipi6_addr, seen.ip.data(), sizeof six.ipi6_addr);
  add({SOL_SOCKET, SO_TIMESTAMP}, SCM_TIMESTAMP, timeval_of(call.machine.date_of_boot + call.machine.now));
  add({SOL_SOCKET, SO_TIMESTAMPNS}, SCM_TIMESTAMPNS,
      timespec_of(call.machine.date_of_boot + call.machine.now));
  add({SOL_IPV6, IPV6_RECVPKTINFO}, IPV6_PKTINFO, six);
  if (to.is_v4()) add({SOL_IP, IP_PKTINFO}, IP_PKTINFO, four);
  if (to.is_v4()) add({SOL_IP, IP_RECVTTL}, IP_TTL, int{datagram.time_to_live});
  return all;
}

Nanos timeout_of(const File& file, int option) {
  const Nanos timeout = nanos(option_of<timeval>(file, {SOL_SOCKET, option}));
  return timeout <= 0 ? kForever : timeout;
}

SyscallFamily network_option_calls() {
  std::vector<std::uint32_t> requests = {FIONREAD, SIOCOUTQ};
  requests.append_range(kTerminalQueries);
  return {{HEARSAY_CALL(setsockopt), for_socket<set_option>},
          {HEARSAY_CALL(getsockopt), for_socket<get_option>},
          {HEARSAY_CALL(ioctl), on_ioctl, {1, requests, false, SIOCADDRT & ~0xFFU}}};
}

}  // namespace hearsay::host
