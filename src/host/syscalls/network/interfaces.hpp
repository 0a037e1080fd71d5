#pragma once

// The interfaces of a virtual machine: lo, and eth0 with its address. Programs cannot change them.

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

inline constexpr int kLoopback = 1;  // their indices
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
  std::uint8_t prefix;  ///< its bits

  Ip mask() const { return ip_of(~(~0U >> prefix)); }
  Ip broadcast() const { return ip_of(net::Address::v4(address).number() | ~0U >> prefix); }

  static Ip ip_of(std::uint32_t number) {
    const net::Address whole = net::Address::of_number(number);
    return {whole.ip[12], whole.ip[13], whole.ip[14], whole.ip[15]};
  }
};

std::array<Interface, 2> interfaces_of(const net::Stack& stack);

/// Handles an ioctl of the family SIOC. None reaches the real kernel.
SyscallResult handle_interface_ioctl(Syscall& call);

/// The text of a file in /proc/net or /sys/class/net that describes them; nothing: it is none.
std::optional<std::string> text_of_interfaces(const net::Stack& stack, const std::string& path);

}  // namespace hearsay::host
