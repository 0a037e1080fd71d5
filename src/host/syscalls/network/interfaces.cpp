#include "host/syscalls/network/interfaces.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace hearsay::host {
namespace {

sockaddr sockaddr_of(const Interface::Ip& ip) {
  sockaddr address = {AF_INET, {}};
  std::memcpy(&address.sa_data[2], ip.data(), ip.size());
  return address;
}

SyscallResult list_interfaces(Syscall& call) {
  auto list = call.get<ifconf>(2);
  std::size_t size = 0;
  for (const Interface& each : interfaces_of(*call.machine.network)) {
    ifreq entry = {};
    each.name.copy(entry.ifr_name, each.name.size());
    entry.ifr_addr = sockaddr_of(each.address);
    if (list.ifc_buf != nullptr && size + sizeof entry > static_cast<std::size_t>(list.ifc_len)) break;
    if (list.ifc_buf != nullptr)
      call.process.put(reinterpret_cast<std::uint64_t>(list.ifc_buf) + size, entry);
    size += sizeof entry;
  }
  list.ifc_len = static_cast<int>(size);
  call.put(2, list);
  return SyscallResult::give(0);
}

/// Fills `entry` with the result of a SIOCGIF request. Returns false if the request is unknown.
bool describe_interface(const Interface& it, int request, ifreq& entry) {
  switch (request) {
    case SIOCGIFNAME:
      std::memcpy(entry.ifr_name, it.name.c_str(), it.name.size() + 1);
      return true;
    case SIOCGIFINDEX:
    case SIOCGIFMTU:
    case SIOCGIFMETRIC:
    case SIOCGIFTXQLEN:
      entry.ifr_mtu = request == SIOCGIFINDEX ? it.index : request == SIOCGIFMTU ? it.mtu : 0;
      return true;
    case SIOCGIFFLAGS:
      entry.ifr_flags = static_cast<short>(it.flags);
      return true;
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
    case SIOCGIFNETMASK:
    case SIOCGIFBRDADDR:
      entry.ifr_addr = sockaddr_of(request == SIOCGIFNETMASK   ? it.mask()
                                   : request != SIOCGIFBRDADDR ? it.address
                                   : it.index == kEthernet     ? it.broadcast()
                                                               : Interface::Ip{});
      return true;
    case SIOCGIFHWADDR:
      entry.ifr_hwaddr = {it.type, {}};
      std::memcpy(entry.ifr_hwaddr.sa_data, it.hardware.data(), it.hardware.size());
      return true;
    default:
      return false;
  }
}

}  // namespace

std::array<Interface, 2> interfaces_of(const net::Stack& stack) {
  const net::Address own = stack.address_book().address(stack.machine());
  return {
      {{kLoopback, "lo", IFF_UP | IFF_RUNNING | IFF_LOOPBACK, 65'536, ARPHRD_LOOPBACK, {}, {127, 0, 0, 1}, 8},
       {kEthernet,
        "eth0",
        IFF_UP | IFF_RUNNING | IFF_BROADCAST | IFF_MULTICAST,
        kMtuOfEthernet,
        ARPHRD_ETHER,
        {2, 0, 127, 0, 1, static_cast<std::uint8_t>(stack.machine() + 1)},
        Interface::ip_of(own.number()),
        static_cast<std::uint8_t>(stack.address_book().prefix())}}};
}

SyscallResult handle_interface_ioctl(Syscall& call) {
  constexpr int kFirstOfDevices = 0x890B;  // Lower request numbers concern the socket itself.
  const int request = call.integer(1);
  if (request < kFirstOfDevices) return SyscallResult::go_on();
  if (request == SIOCGIFCONF) return list_interfaces(call);
  auto entry = call.get<ifreq>(2);
  const std::array all = interfaces_of(*call.machine.network);
  const std::string name(entry.ifr_name, strnlen(entry.ifr_name, sizeof entry.ifr_name));
  const auto* const found = request == SIOCGIFNAME
                                ? std::ranges::find(all, entry.ifr_ifindex, &Interface::index)
                                : std::ranges::find(all, name, &Interface::name);
  if (!describe_interface(found == all.end() ? all.front() : *found, request, entry)) {
    constexpr std::array kChanges = {SIOCADDRT,      SIOCDELRT,  SIOCSIFFLAGS, SIOCSIFADDR,
                                     SIOCSIFNETMASK, SIOCSIFMTU, SIOCSIFHWADDR};
    if (!std::ranges::contains(kChanges, request)) return SyscallResult::give(-EOPNOTSUPP);
    call.machine.network->note_unsupported("changes of interfaces, addresses or routes");
    return SyscallResult::give(-EPERM);
  }
  if (found == all.end()) return SyscallResult::give(-ENODEV);
  call.put(2, entry);
  return SyscallResult::give(0);
}

std::optional<std::string> text_of_interfaces(const net::Stack& stack, const std::string& path) {
  if (!path.starts_with("/proc/net/") && !path.starts_with("/sys/class/net/")) return {};
  const std::array all = interfaces_of(stack);
  for (const Interface& each : all)
    if (path == fmt::format("/sys/class/net/{}/address", each.name))
      return fmt::format("{:02x}\n", fmt::join(each.hardware, ":"));
  if (path == "/proc/net/if_inet6") return "00000000000000000000000000000001 01 80 10 80       lo\n";
  if (path == "/proc/net/route")
    return "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
           "eth0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0\n";
  if (path != "/proc/net/dev") return {};
  return fmt::format(
      "Inter-|   Receive |  Transmit\n face |bytes    packets errs drop fifo frame compressed "
      "multicast|bytes    packets errs drop fifo colls carrier compressed\n"
      "    lo:{0}\n  eth0:{0}\n",
      " 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0");
}

}  // namespace hearsay::host
