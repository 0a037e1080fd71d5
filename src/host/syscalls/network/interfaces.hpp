#pragma once

// The network interfaces of a simulated machine: lo, and eth0 with the machine's address. Programs cannot
// change them.

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "host/net/stack.hpp"
#include "host/syscalls/call.hpp"

namespace hearsay::host {

template <class T>
std::string bytes_of_value(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

inline constexpr int kLoopback = 1;  // The interface indices of lo and eth0.
inline constexpr int kEthernet = 2;
inline constexpr int kMtuOfEthernet = 1'500;

struct Interface {
  using Ip = std::array<std::uint8_t, 4>;

  int index;
  std::string name;
  unsigned flags;
  int mtu;
  unsigned short type;
  std::array<std::uint8_t, 6> hardware;
  Ip address;
  std::uint8_t prefix;  ///< The length of the network prefix, in bits.

  Ip mask() const { return ip_of(~(~0U >> prefix)); }
  Ip broadcast() const { return ip_of(net::Address::v4(address).number() | ~0U >> prefix); }

  static Ip ip_of(std::uint32_t number) {
    const net::Address whole = net::Address::of_number(number);
    return {whole.ip[12], whole.ip[13], whole.ip[14], whole.ip[15]};
  }
};

std::array<Interface, 2> interfaces_of(const net::Stack& stack);

/// Handles an `ioctl` of the SIOC family. No request about interfaces or routes reaches the real kernel.
SyscallResult handle_interface_ioctl(Syscall& call);

/// Returns the emulated content of a file in /proc/net or /sys/class/net that describes the interfaces.
/// Returns nothing for any other path.
std::optional<std::string> text_of_interfaces(const net::Stack& stack, const std::string& path);

}  // namespace hearsay::host
