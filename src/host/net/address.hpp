#pragma once

#include <endian.h>

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>

namespace hearsay::host::net {

/// An IP address and a port.
struct Address {
  std::array<std::uint8_t, 16> ip = {};  ///< In IPv6 form. The IPv4 address a.b.c.d is ::ffff:a.b.c.d.
  std::uint16_t port = 0;

  static Address v4(std::array<std::uint8_t, 4> bytes, std::uint16_t port = 0);
  static Address localhost(std::uint16_t port = 0) { return v4({127, 0, 0, 1}, port); }

  /// Converts between an IPv4 address and a 32-bit number in host byte order.
  static Address of_number(std::uint32_t number, std::uint16_t port = 0);
  std::uint32_t number() const;

  bool is_v4() const;
  bool is_any() const;  ///< 0.0.0.0 or ::.
  bool is_loopback() const;
  bool is_broadcast() const;  ///< 255.255.255.255, or 127.x.y.255.
  bool is_multicast() const;
  bool is_group_address() const { return is_broadcast() || is_multicast(); }

  Address with_port(std::uint16_t other) const { return {ip, other}; }

  /// `ip_text` returns "127.0.1.1" or "::1", and `text` returns "127.0.1.1:80" or "[::1]:80".
  std::string ip_text() const;
  std::string text() const;

  friend bool operator==(const Address&, const Address&) = default;

  /// Orders by the bytes of `ip`, and then by the port. It compares eight bytes at a time, since each packet
  /// needs dozens of comparisons.
  friend std::strong_ordering operator<=>(const Address& one, const Address& other) {
    for (const std::size_t at : {std::size_t{0}, sizeof(std::uint64_t)}) {
      std::uint64_t ours = 0;
      std::uint64_t theirs = 0;
      std::memcpy(&ours, &one.ip[at], sizeof ours);
      std::memcpy(&theirs, &other.ip[at], sizeof theirs);
      if (ours != theirs) return be64toh(ours) <=> be64toh(theirs);
    }
    return one.port <=> other.port;
  }
};

}  // namespace hearsay::host::net
