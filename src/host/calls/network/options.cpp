// The options of virtual sockets. Every option reads back as it was set; only some have an effect.

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string>
#include <utility>

#include "host/calls/network/network.hpp"

namespace hearsay::host {
namespace {

using Option = std::pair<int, int>;  // its level and its name

constexpr int kUsualBuffer = 212'992;
constexpr socklen_t kMostOption = 256;  // bytes
constexpr std::size_t kMostOptions = 100;

template <class T>
std::string bytes_of_value(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

template <class T>
T option_of(const File& file, Option option, T usual = {}) {
  const auto found = file.options.find(option);
  if (found == file.options.end()) return usual;
  T value = {};
  std::memcpy(&value, found->second.data(), std::min(sizeof value, found->second.size()));
  return value;
}

/// Linux doubles what a program asks for.
int buffer_of(const File& file, int name) {
  constexpr int kLeast = 1'152;
  return 2 * std::clamp(option_of(file, {SOL_SOCKET, name}, kUsualBuffer / 2), kLeast, kUsualBuffer);
}

net::Socket::Options effects_of(const File& file) {
  const auto is_set = [&](int level, int name) { return option_of<int>(file, {level, name}) != 0; };
  const auto seconds = [&](int name, Duration usual) {
    return std::max(option_of(file, {SOL_TCP, name}, static_cast<int>(usual / kSecond)), 1) * kSecond;
  };
  const net::Tcp::Options usual;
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
                  .user_timeout = option_of<int>(file, {SOL_TCP, TCP_USER_TIMEOUT}) * kMillisecond}};
}

/// Programs do without these, since older kernels lack them, too.
bool is_unknown(const File& file, Option option) {
  constexpr Option kUnknown[] = {{SOL_SOCKET, SO_ZEROCOPY},
                                 {SOL_TCP, TCP_FASTOPEN_CONNECT},
                                 {SOL_TCP, TCP_ULP},
                                 {SOL_UDP, UDP_SEGMENT},
                                 {SOL_UDP, UDP_GRO}};
  return std::ranges::count(kUnknown, option) > 0 || (option.first == SOL_IPV6 && !file.socket->is_v6()) ||
         (option.first == SOL_TCP && file.socket->protocol() != net::Protocol::tcp);
}

Answer set_option(Call& call, File& file) {
  const Option option = {call.integer(1), call.integer(2)};
  if (is_unknown(file, option)) return Answer::give(-ENOPROTOOPT);
  if (file.options.size() >= kMostOptions) return Answer::give(-ENOMEM);
  std::string value(std::min(static_cast<socklen_t>(call.argument(4)), kMostOption), '\0');
  if (!call.process.read(call.argument(3), value.data(), value.size())) return Answer::give(-EFAULT);
  file.options[option] = std::move(value);
  file.socket->set(effects_of(file));
  return Answer::give(0);
}

/// The options that tell the state of the socket, or that are not 0 at first.
std::optional<int> number_of_option(File& file, Option option) {
  constexpr int kSegment = 1'460;
  net::Socket& socket = *file.socket;
  const bool is_tcp = socket.protocol() == net::Protocol::tcp;
  const net::Tcp::Options& tcp = socket.options().tcp;
  const auto [level, name] = option;
  if (level == SOL_SOCKET && name == SO_ERROR) return socket.take_error();
  if (level == SOL_SOCKET && name == SO_TYPE) return is_tcp ? SOCK_STREAM : SOCK_DGRAM;
  if (level == SOL_SOCKET && name == SO_DOMAIN) return socket.is_v6() ? AF_INET6 : AF_INET;
  if (level == SOL_SOCKET && name == SO_PROTOCOL) return is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
  if (level == SOL_SOCKET && name == SO_ACCEPTCONN) return socket.is_listening() ? 1 : 0;
  if (level == SOL_SOCKET && (name == SO_RCVBUF || name == SO_SNDBUF)) return buffer_of(file, name);
  if (level == SOL_TCP && name == TCP_KEEPIDLE) return static_cast<int>(tcp.idle / kSecond);
  if (level == SOL_TCP && name == TCP_KEEPINTVL) return static_cast<int>(tcp.interval / kSecond);
  if (level == SOL_TCP && name == TCP_KEEPCNT) return tcp.probes;
  if (level == SOL_TCP && name == TCP_MAXSEG) return kSegment;
  return {};
}

std::string value_of_option(File& file, Option option) {
  if (const std::optional<int> number = number_of_option(file, option)) return bytes_of_value(*number);
  if (const auto found = file.options.find(option); found != file.options.end()) return found->second;
  if (option == Option{SOL_SOCKET, SO_LINGER}) return bytes_of_value(linger{});
  if (option == Option{SOL_SOCKET, SO_RCVTIMEO} || option == Option{SOL_SOCKET, SO_SNDTIMEO})
    return bytes_of_value(timeval{});
  if (option == Option{SOL_IP, IP_OPTIONS}) return "";
  if (option != Option{SOL_TCP, TCP_INFO}) return bytes_of_value(0);
  std::string info(sizeof(tcp_info), '\0');  // its first byte is the state
  info[0] = file.socket->is_listening() ? TCP_LISTEN : file.socket->peer() ? TCP_ESTABLISHED : TCP_CLOSE;
  return info;
}

Answer get_option(Call& call, File& file) {
  const Option option = {call.integer(1), call.integer(2)};
  if (is_unknown(file, option)) return Answer::give(-ENOPROTOOPT);
  const std::string value = value_of_option(file, option).substr(0, call.get<socklen_t>(4));
  if (!call.process.write(call.argument(3), value.data(), value.size())) return Answer::give(-EFAULT);
  call.put(4, static_cast<socklen_t>(value.size()));
  return Answer::give(0);
}

Answer count_bytes(Call& call, File& file) {
  const bool is_input = call.integer(1) == FIONREAD;
  call.put(2, static_cast<int>(is_input ? file.socket->unread() : file.socket->unacknowledged()));
  return Answer::give(0);
}

}  // namespace

Nanos timeout_of(const File& file, int option) {
  const Nanos timeout = nanos(option_of<timeval>(file, {SOL_SOCKET, option}));
  return timeout <= 0 ? kForever : timeout;
}

Family network_option_calls() {
  return {{HEARSAY_CALL(setsockopt), for_socket<set_option>},
          {HEARSAY_CALL(getsockopt), for_socket<get_option>},
          {HEARSAY_CALL(ioctl), for_socket<count_bytes>, {1, {FIONREAD, SIOCOUTQ}}}};
}

}  // namespace hearsay::host
