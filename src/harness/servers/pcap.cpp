#include "harness/servers/pcap.hpp"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <utility>

#include "base/secret_mask.hpp"

namespace hearsay::harness {
namespace {

/// Serializes (value, size in bytes) pairs in big-endian order.
std::string in_network_order(std::initializer_list<std::pair<std::uint64_t, int>> numbers) {
  std::string bytes;
  for (const auto& [number, size] : numbers)
    for (int i = size; i-- > 0;) bytes += static_cast<char>(number >> (8 * i));
  return bytes;
}

std::string transport_header(const host::net::Packet& packet) {
  constexpr int kScale = 7;  // The TCP window scale.
  const std::string ports = in_network_order({{packet.from.port, 2}, {packet.to.port, 2}});
  if (packet.protocol == host::net::Protocol::udp)
    return ports + in_network_order({{8 + packet.bytes.size(), 2}, {0, 2}});
  const std::string options = packet.syn ? in_network_order({{0x01'03'03'00 + kScale, 4}}) : "";
  const unsigned flags = (packet.fin ? 1U : 0U) | (packet.syn ? 2U : 0U) | (packet.rst ? 4U : 0U) |
                         (packet.bytes.empty() ? 0U : 8U) | (packet.acknowledged != 0 ? 16U : 0U);
  const std::uint32_t window =
      packet.syn ? std::min<std::uint32_t>(packet.window, 0xFFFF) : packet.window >> kScale;
  return ports +
         in_network_order({{packet.sequence, 4},
                           {packet.acknowledged, 4},
                           {(20 + options.size()) << 2, 1},
                           {flags, 1},
                           {window, 2},
                           {0, 4}}) +
         options;
}

std::string ip_header(const host::net::Packet& packet, std::size_t payload) {
  constexpr std::uint64_t kHops = 64;
  const std::uint64_t protocol = packet.protocol == host::net::Protocol::udp ? 17 : 6;
  const int skipped = packet.to.is_v4() ? 12 : 0;
  std::string addresses;
  for (const host::net::Address* address : {&packet.from, &packet.to})
    addresses.append(address->ip.begin() + skipped, address->ip.end());
  if (!packet.to.is_v4())
    return in_network_order({{0x6000'0000, 4}, {payload, 2}, {protocol, 1}, {kHops, 1}}) + addresses;
  std::string header =
      in_network_order({{0x4500, 2}, {20 + payload, 2}, {0x4000, 4}, {kHops, 1}, {protocol, 1}, {0, 2}}) +
      addresses;
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < header.size(); ++i)
    sum += std::uint64_t{static_cast<unsigned char>(header[i])} << (i % 2 == 0 ? 8 : 0);
  while (sum > 0xFFFF) sum = (sum & 0xFFFF) + (sum >> 16);
  return header.replace(10, 2, in_network_order({{~sum, 2}}));
}

}  // namespace

std::string pcap_header() {
  constexpr std::uint64_t kRawIp = 101;
  return in_network_order({{0xA1B2C3D4, 4}, {2, 2}, {4, 2}, {0, 8}, {1 << 18, 4}, {kRawIp, 4}});
}

std::string pcap_record(const host::net::Packet& packet, Tick at) {
  std::string bytes = transport_header(packet) + secret_mask().bytes(packet.bytes);
  bytes.insert(0, ip_header(packet, bytes.size()));
  const auto date = static_cast<std::uint64_t>(at);
  return in_network_order({{date / kSecond, 4}, {date % kSecond, 4}, {bytes.size(), 4}, {bytes.size(), 4}}) +
         bytes;
}

}  // namespace hearsay::harness
