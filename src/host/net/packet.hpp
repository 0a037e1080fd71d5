#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "host/net/address.hpp"

namespace hearsay::host::net {

enum class Protocol : std::uint8_t { udp, tcp };

/// A datagram of UDP, or a segment of TCP.
struct Packet {
  Protocol protocol = Protocol::udp;
  Address from = {};
  Address to = {};
  std::string bytes = {};

  /// For UDP, this is no datagram, but ICMP's answer: nobody listens at `from`.
  bool is_refusal = false;

  // ---- Only for TCP. Sequence numbers have 64 bits, so they never wrap.
  bool syn = false;
  bool fin = false;
  bool rst = false;
  bool is_resent = false;  ///< without it, the packets of a sender carry its stream in order, each byte once
  std::uint64_t sequence = 0;
  std::uint64_t acknowledged = 0;  ///< 0: it acknowledges nothing, like the first SYN
  std::uint32_t window = 0;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> selected = {};  ///< SACK: [first, end) of early bytes
  bool reports_duplicate = false;  ///< D-SACK: some bytes have just come for the second time
  Tick timestamp = 0;
  Tick echo = 0;  ///< the timestamp of the packet that it answers

  /// Whoever carries the packet may move bytes from the end of `bytes` to this count. The receiver
  /// acknowledges them, but its program never reads them. So a request can vanish.
  std::uint32_t vanished = 0;

  /// It belongs to a client of Hearsay. It leaves its machine only if it is for another one.
  bool is_of_client = false;

  /// The address of a broadcast or a multicast. `to` is then one of the machines, each of which gets its own
  /// packet.
  std::optional<Address> group = {};
  bool is_on_loopback = false;  ///< a multicast on that interface
  std::uint8_t time_to_live = 64;
};

/// The sequence number after the bytes and the FIN of a TCP packet.
inline std::uint64_t end_of(const Packet& packet) {
  return packet.sequence + packet.bytes.size() + packet.vanished + (packet.fin ? 1 : 0);
}

/// The RST that the receiver of a TCP packet answers if it has no such connection. Give the sender's machine
/// this, and the receiver's machine `reset_in_place_of`, to cut a connection.
Packet reset_in_response_to(const Packet& packet);
Packet reset_in_place_of(const Packet& packet);

}  // namespace hearsay::host::net
