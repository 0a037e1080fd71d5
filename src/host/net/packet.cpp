#include "host/net/packet.hpp"

namespace hearsay::host::net {

Packet reset_in_response_to(const Packet& packet) {
  return {.protocol = Protocol::tcp,
          .from = packet.to,
          .to = packet.from,
          .rst = true,
          .sequence = packet.acknowledged,
          .acknowledged = packet.sequence + packet.bytes.size() + (packet.syn ? 1 : 0),
          .is_of_client = packet.is_of_client,
          .writer = opposite(packet.writer)};
}

Packet reset_in_place_of(const Packet& packet) {
  return {.protocol = Protocol::tcp,
          .from = packet.from,
          .to = packet.to,
          .rst = true,
          .sequence = packet.sequence,
          .acknowledged = packet.acknowledged,
          .is_of_client = packet.is_of_client,
          .writer = packet.writer};
}

}  // namespace hearsay::host::net
