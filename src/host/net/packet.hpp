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

/// Whether a packet comes from, or goes to, a client whose write faults may hit.
enum class WriterRole : std::uint8_t { none, sender, receiver };

/// Returns the role for the packets in the opposite direction.
inline WriterRole opposite(WriterRole role) {
  return role == WriterRole::none     ? role
         : role == WriterRole::sender ? WriterRole::receiver
                                      : WriterRole::sender;
}

/// A UDP datagram or a TCP segment.
struct Packet {
  Protocol protocol = Protocol::udp;
  Address from = {};
  Address to = {};
  std::string bytes = {};

  /// For UDP: if true, the packet is an ICMP "port unreachable" error, which says that no socket is bound to
  /// `from`.
  bool is_refusal = false;

  // ---- Fields for TCP. Sequence numbers have 64 bits, so they never wrap.
  bool syn = false;
  bool fin = false;
  bool rst = false;
  /// Whether this is a retransmission. The other packets of a sender carry each byte of its stream once, in
  /// order.
  bool is_resent = false;
  std::uint64_t sequence = 0;
  /// The acknowledgement number. It is 0 in a packet without one, such as the first SYN.
  std::uint64_t acknowledged = 0;
  std::uint32_t window = 0;
  /// SACK blocks: the ranges [first, end) that have arrived out of order.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> selected = {};
  bool reports_duplicate = false;  ///< D-SACK: some bytes have just arrived for the second time.
  Tick timestamp = 0;
  Tick echo = 0;  ///< The `timestamp` of the packet that this one acknowledges.

  /// The number of bytes that the network has removed from the end of `bytes`. The receiver acknowledges
  /// them, but its program never reads them. This lets a fault drop one message from a TCP stream.
  std::uint32_t vanished = 0;

  /// Whether the packet belongs to one of the clients with which Hearsay queries the servers. If it is
  /// addressed to its own machine, it passes through the faults only if `writer` is set.
  bool is_of_client = false;
  WriterRole writer = WriterRole::none;

  /// The broadcast or multicast address to which the packet was sent. Each machine then gets its own copy,
  /// with its address in `to`.
  std::optional<Address> group = {};
  bool is_on_loopback = false;  ///< Whether a multicast was sent on the loopback interface.
  std::uint8_t time_to_live = 64;
};

/// Returns the sequence number that follows the payload and the FIN of a TCP packet.
inline std::uint64_t end_of(const Packet& packet) {
  return packet.sequence + packet.bytes.size() + packet.vanished + (packet.fin ? 1 : 0);
}

/// `reset_in_response_to` returns the RST that the receiver of `packet` sends if it has no such connection.
/// `reset_in_place_of` returns an RST from the sender of `packet`. To cut a connection, deliver the first to
/// the sender and the second to the receiver.
Packet reset_in_response_to(const Packet& packet);
Packet reset_in_place_of(const Packet& packet);

}  // namespace hearsay::host::net
