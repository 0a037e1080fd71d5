#include "host/net/address.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>

namespace hearsay::host::net {

Address Address::v4(std::array<std::uint8_t, 4> bytes, std::uint16_t port) {
  return {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, bytes[0], bytes[1], bytes[2], bytes[3]}, port};
}

Address Address::of_number(std::uint32_t number, std::uint16_t port) {
  const auto byte = [number](int shift) { return static_cast<std::uint8_t>(number >> shift); };
  return v4({byte(24), byte(16), byte(8), byte(0)}, port);
}

std::uint32_t Address::number() const { return ((ip[12] * 256U + ip[13]) * 256U + ip[14]) * 256U + ip[15]; }

bool Address::is_v4() const { return std::equal(ip.begin(), ip.begin() + 12, localhost().ip.begin()); }

bool Address::is_any() const { return ip == Address{}.ip || ip == v4({}).ip; }

bool Address::is_loopback() const {
  constexpr std::array<std::uint8_t, 16> kOfV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
  return is_v4() ? ip[12] == 127 : ip == kOfV6;
}

bool Address::is_broadcast() const {
  return ip == v4({255, 255, 255, 255}).ip || (is_v4() && is_loopback() && ip[15] == 255);
}

bool Address::is_multicast() const { return is_v4() ? ip[12] >> 4 == 14 : ip[0] == 255; }

std::string Address::ip_text() const {
  if (is_v4()) return fmt::format("{}.{}.{}.{}", ip[12], ip[13], ip[14], ip[15]);
  std::array<char, INET6_ADDRSTRLEN> text = {};
  inet_ntop(AF_INET6, ip.data(), text.data(), text.size());
  return text.data();
}

std::string Address::text() const {
  return is_v4() ? fmt::format("{}:{}", ip_text(), port) : fmt::format("[{}]:{}", ip_text(), port);
}

}  // namespace hearsay::host::net
