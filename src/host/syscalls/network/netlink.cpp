#include "host/syscalls/network/netlink.hpp"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "host/syscalls/files.hpp"
#include "host/syscalls/network/interfaces.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

// The port id of every socket. It need not be unique, since the sockets cannot send to each other.
constexpr std::uint32_t kNetlinkPort = 1'000;

/// Builds the reply to one netlink request.
class NetlinkReply {
 public:
  explicit NetlinkReply(const nlmsghdr& request) : request_(request) {}

  static std::string attribute(unsigned short type, const std::string& value) {
    std::string bytes =
        bytes_of_value(rtattr{static_cast<unsigned short>(RTA_LENGTH(value.size())), type}) + value;
    bytes.resize(RTA_ALIGN(bytes.size()));
    return bytes;
  }

  bool is_dump() const { return (request_.nlmsg_flags & NLM_F_DUMP) != 0 && request_.nlmsg_type % 4 == 2; }

  void add(std::uint16_t type, const std::string& body) {
    const auto flags = static_cast<std::uint16_t>(is_dump() ? NLM_F_MULTI : 0);
    bytes_ += bytes_of_value(nlmsghdr{static_cast<std::uint32_t>(NLMSG_LENGTH(body.size())), type, flags,
                                      request_.nlmsg_seq, kNetlinkPort}) +
              body;
  }

  /// Finishes the reply, and returns its bytes. A dump always ends with NLMSG_DONE. Any other request fails
  /// with `error` if no message was added.
  std::string end(int error) {
    if (is_dump())
      add(NLMSG_DONE, bytes_of_value(0));
    else if (bytes_.empty() || (request_.nlmsg_flags & NLM_F_ACK) != 0)
      add(NLMSG_ERROR, bytes_of_value(nlmsgerr{bytes_.empty() ? -error : 0, request_}));
    return std::move(bytes_);
  }

 private:
  nlmsghdr request_;
  std::string bytes_;
};

std::string link_message(const Interface& it) {
  constexpr unsigned kLowerUp = 1U << 16;
  constexpr std::uint8_t kOperational = 6;
  return bytes_of_value(ifinfomsg{AF_UNSPEC, 0, it.type, it.index, it.flags | kLowerUp, 0}) +
         NetlinkReply::attribute(IFLA_IFNAME, it.name + '\0') +
         NetlinkReply::attribute(IFLA_MTU, bytes_of_value(it.mtu)) +
         NetlinkReply::attribute(IFLA_TXQLEN, bytes_of_value(1'000)) +
         NetlinkReply::attribute(IFLA_OPERSTATE, bytes_of_value(kOperational)) +
         NetlinkReply::attribute(IFLA_ADDRESS, bytes_of_value(it.hardware));
}

std::string address_message(const Interface& it) {
  const bool is_host = it.index == kLoopback;
  return bytes_of_value(ifaddrmsg{AF_INET, it.prefix, IFA_F_PERMANENT,
                                  static_cast<std::uint8_t>(is_host ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE),
                                  static_cast<std::uint32_t>(it.index)}) +
         NetlinkReply::attribute(IFA_ADDRESS, bytes_of_value(it.address)) +
         NetlinkReply::attribute(IFA_LOCAL, bytes_of_value(it.address)) +
         (is_host ? "" : NetlinkReply::attribute(IFA_BROADCAST, bytes_of_value(it.broadcast()))) +
         NetlinkReply::attribute(IFA_LABEL, it.name + '\0');
}

/// Returns the machine's only route: a default route through the interface `it`.
std::string route_message(const Interface& it) {
  return bytes_of_value(rtmsg{AF_INET, 0, 0, 0, RT_TABLE_MAIN, RTPROT_BOOT, RT_SCOPE_LINK, RTN_UNICAST, 0}) +
         NetlinkReply::attribute(RTA_OIF, bytes_of_value(it.index)) +
         NetlinkReply::attribute(RTA_PREFSRC, bytes_of_value(it.address));
}

std::string netlink_response(net::Stack& stack, const nlmsghdr& request, const std::string& body) {
  NetlinkReply reply(request);
  const bool is_for_v4 = body.empty() || body[0] == AF_UNSPEC || body[0] == AF_INET;
  ifinfomsg link = {};
  std::memcpy(&link, body.data(), std::min(body.size(), sizeof link));
  for (const Interface& each : interfaces_of(stack)) {
    const bool is_named =
        link.ifi_index == each.index || body.find(each.name + '\0', sizeof link) != std::string::npos;
    if (request.nlmsg_type == RTM_GETLINK && (reply.is_dump() || is_named))
      reply.add(RTM_NEWLINK, link_message(each));
    if (request.nlmsg_type == RTM_GETADDR && reply.is_dump() && is_for_v4)
      reply.add(RTM_NEWADDR, address_message(each));
    if (request.nlmsg_type == RTM_GETROUTE && is_for_v4 && each.index == kEthernet)
      reply.add(RTM_NEWROUTE, route_message(each));
  }
  if (request.nlmsg_type % 4 == 2)
    return reply.end(request.nlmsg_type == RTM_GETLINK    ? ENODEV
                     : request.nlmsg_type == RTM_GETROUTE ? ENETUNREACH
                                                          : EOPNOTSUPP);
  stack.note_unsupported("changes of interfaces, addresses or routes");
  return reply.end(EPERM);
}

SyscallResult send_netlink(Syscall& call, const File& file) {
  constexpr std::uint64_t kMax = 1 << 16;
  std::string bytes;
  for (const Buffer& buffer : buffers_of(call)) {
    if (buffer.size > kMax - bytes.size()) return SyscallResult::give(-EMSGSIZE);
    bytes.resize(bytes.size() + buffer.size);
    if (!call.process.read(buffer.address, bytes.data() + bytes.size() - buffer.size, buffer.size))
      return SyscallResult::give(-EFAULT);
  }
  nlmsghdr request = {};
  for (std::size_t at = 0; at + sizeof request <= bytes.size(); at += NLMSG_ALIGN(request.nlmsg_len)) {
    std::memcpy(&request, &bytes[at], sizeof request);
    if (request.nlmsg_len < sizeof request || request.nlmsg_len > bytes.size() - at) break;
    const std::string reply =
        netlink_response(*call.machine.network, request,
                         bytes.substr(at + sizeof request, request.nlmsg_len - sizeof request));
    send(file.as<KernelSocket>().kernel.number(), reply.data(), reply.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  return SyscallResult::give(std::ssize(bytes));
}

void put_netlink_name(const Syscall& call, std::uint32_t port, std::uint64_t at, std::uint64_t size_at) {
  if (at == 0) return;
  const sockaddr_nl name = {AF_NETLINK, 0, port, 0};
  call.process.write(at, &name, std::min<std::size_t>(sizeof name, call.process.at<socklen_t>(size_at)));
  call.process.put(size_at, socklen_t{sizeof name});
}

std::optional<SyscallResult> receive_netlink(Syscall& call) {
  const std::shared_ptr<File> file = call.process.files.known(call.integer(0));
  if (!file) return SyscallResult::give(-EBADF);
  std::array<char, 4'096> bytes = {};
  const ssize_t size = recv(file->ours.number(), bytes.data(), bytes.size(),
                            MSG_DONTWAIT | (flags_of_transfer(call) & MSG_PEEK));
  if (size < 0) return {};
  std::string_view left(bytes.data(), static_cast<std::size_t>(size));
  for (const Buffer& buffer : buffers_of(call)) {
    const std::string_view part = left.substr(0, buffer.size);
    call.process.write(buffer.address, part.data(), part.size());
    left.remove_prefix(part.size());
  }
  if (call.number() == SYS_recvfrom) {
    put_netlink_name(call, 0, call.argument(4), call.argument(5));
  } else {
    put_netlink_name(call, 0, reinterpret_cast<std::uint64_t>(call.get<msghdr>(1).msg_name),
                     call.argument(1) + offsetof(msghdr, msg_namelen));
    call.process.put(call.argument(1) + offsetof(msghdr, msg_controllen), std::size_t{0});
    call.process.put(call.argument(1) + offsetof(msghdr, msg_flags), left.empty() ? 0 : int{MSG_TRUNC});
  }
  return SyscallResult::give((flags_of_transfer(call) & MSG_TRUNC) != 0 ? size : size - std::ssize(left));
}

}  // namespace

SyscallResult open_netlink(Syscall& call) {
  if (call.integer(2) != NETLINK_ROUTE) {
    // NETLINK_AUDIT is not worth reporting, since sudo routinely tries it.
    if (call.integer(2) != NETLINK_AUDIT)
      call.machine.network->note_unsupported("netlink for anything but routes");
    return SyscallResult::give(-EPROTONOSUPPORT);
  }
  std::array<int, 2> pair = {};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | (call.integer(1) & SOCK_NONBLOCK), 0,
                 pair.data()) != 0)
    return SyscallResult::give(-errno);
  return SyscallResult::give(
      call.add_file(std::make_shared<File>(File{.kind = KernelSocket{.kernel = Descriptor(pair[1])},
                                                .ours = Descriptor(pair[0])}),
                    call.integer(1)));
}

SyscallResult handle_netlink(Syscall& call, File& file) {
  switch (call.number()) {
    case SYS_write:
    case SYS_writev:
    case SYS_sendto:
    case SYS_sendmsg:
      return send_netlink(call, file);
    case SYS_recvfrom:
    case SYS_recvmsg:
      return wait_to_read(call, file, receive_netlink, (flags_of_transfer(call) & MSG_DONTWAIT) == 0);
    case SYS_getsockname:
      put_netlink_name(call, kNetlinkPort, call.argument(1), call.argument(2));
      return SyscallResult::give(0);
    case SYS_bind:
    case SYS_connect:
      return SyscallResult::give(0);
    case SYS_setsockopt:
      return call.integer(1) == SOL_SOCKET ? SyscallResult::go_on() : SyscallResult::give(0);
    default:
      return handle_without_network(call);
  }
}

}  // namespace hearsay::host
