#include "harness/servers/middleboxes.hpp"

#include <fmt/format.h>
#include <http_parser.h>

#include <algorithm>

namespace hearsay::harness {

void Firewall::filter(const host::net::Packet& packet, MessageBatch& batch) {
  if (forgotten_.empty() || packet.protocol != host::net::Protocol::tcp) return;
  const auto known = forgotten_.find(std::minmax(packet.from, packet.to));
  if (known == forgotten_.end()) return;
  if (packet.syn) {  // A new connection has the same ports.
    forgotten_.erase(known);
    return;
  }
  batch.dropped_by()[0] = known->second.by;
  batch.mark(0, known->second.marks);
}

void Firewall::note_faults(const host::net::Packet& packet, const MessageBatch& batch) {
  if ((batch.marks(0) & kForgotten) != 0)
    forgotten_.try_emplace(std::minmax(packet.from, packet.to), batch.dropped_by()[0],
                           static_cast<MessageMarks>(batch.marks(0) & (kForgotten | kRejected)));
}

void ErrorProxy::plan(const host::net::Packet& packet, std::uint16_t status, bool is_delivered) {
  plans_.insert_or_assign({packet.from, packet.to}, Plan{packet.sequence, status, is_delivered});
}

/// The response closes the connection, since later responses of the server would be out of step.
void ErrorProxy::note_arrival(const host::net::Packet& packet, host::net::Stack& machine) {
  const auto found = plans_.find({packet.from, packet.to});
  if (found == plans_.end()) return;
  const auto [sequence, status, is_delivered] = found->second;
  if (sequence < packet.sequence || sequence >= host::net::end_of(packet)) return;
  plans_.erase(found);
  machine.intercept(packet,
                    fmt::format("HTTP/1.1 {} {}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n", status,
                                http_status_str(static_cast<http_status>(status))),
                    is_delivered);
}

}  // namespace hearsay::harness
