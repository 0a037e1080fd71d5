#pragma once

// The interfaces of a virtual machine: lo, and eth0 with its address. Programs cannot change them.

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "host/calls/call.hpp"
#include "host/net/stack.hpp"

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
  std::uint8_t prefix;  ///< its bits, a multiple of 8

  /// The address, with `rest` in the bytes after the prefix.
  Ip filled(std::uint8_t rest) const {
    Ip ip = address;
    std::fill(ip.begin() + prefix / 8, ip.end(), rest);
    return ip;
  }
};

std::array<Interface, 2> interfaces_of(const net::Stack& stack);

/// Handles an ioctl of the family SIOC. None reaches the real kernel.
Answer ask_about_interfaces(Call& call);

/// The text of a file in /proc/net or /sys/class/net that describes them; nothing: it is none.
std::optional<std::string> text_of_interfaces(const net::Stack& stack, const std::string& path);

}  // namespace hearsay::host
