// The part of `PacketNetwork` that presents packets, fragments and HTTP requests to the faults, and carries
// out their decisions.

#include <algorithm>
#include <string>
#include <utility>

#include "faults/traffic_filter.hpp"
#include "harness/servers/packet_network.hpp"

namespace hearsay::harness {

/// Fills in what is known about the connection of a TCP packet. If `is_evaluated`, also applies the faults to
/// the HTTP requests in the packet. Returns false if one of them resets the connection.
bool PacketNetwork::read_stream(Outgoing& outgoing, bool is_evaluated, Tick now) {
  auto& [packet, link, traffic, connection, request_delay] = outgoing;
  has_tcp_data_ |= !link.is_local && !packet.bytes.empty();
  const std::string whole = is_logged(link) ? packet.bytes : "";
  const Streams::Reading reading = connections_of(link).streams.read(
      packet,
      [&] { return is_evaluated ? apply_faults_to_request(outgoing, now) : Streams::Verdict::forward; }, now);
  if (is_logged(link) && (reading.is_cut || packet.vanished > 0))
    run_log_.add_taken(packet, whole.substr(reading.is_cut ? 0 : packet.bytes.size()),
                       {link.from, link.to, run_time(now)});

  connection = reading.connection;
  traffic.unit = reading.is_http ? Traffic::Unit::http_packet : Traffic::Unit::packet;
  traffic.sequence = packet.sequence;
  traffic.idle_time = reading.idle_time;
  if (const std::optional<bool> is_of_opener = reading.is_of_opener) {
    traffic.opener = *is_of_opener ? link.from : link.to;
    const std::uint64_t table = link.is_local ? link.to + std::uint64_t{1} : 0;
    traffic.stream = table << 33 | std::uint64_t{connection.number} << 1 | (*is_of_opener ? 1 : 0);
  }
  return !reading.is_cut;
}

void PacketNetwork::send_through_faults(Outgoing outgoing, Tick now) {
  auto& [packet, link, traffic, connection, request_delay] = outgoing;
  const bool is_datagram = traffic.unit == Traffic::Unit::datagram;
  const FaultId lost_by =
      is_datagram ? apply_faults_to_fragments(packet.bytes.size(), traffic, link, now) : kNoFault;
  if (request_delay > 0) {  // A retransmission of the request must wait, too.
    Tick& last = last_arrival_[{packet.from, packet.to}];
    last = std::max(last, now + request_delay);
  }
  const ContentId what = carried_.keep({std::move(packet), link});
  prepare_batch(what, link, is_datagram ? Series::datagrams : Series::packets, now);
  batch_.set_traffic(traffic);
  batch_.dropped_by()[0] = lost_by;
  batch_.delay()[0] = static_cast<std::uint32_t>(request_delay);
  batch_.set_bytes(carried_[what].packet.bytes.size());
  Firewall& firewall = connections_of(link).firewall;
  firewall.filter(carried_[what].packet, batch_);

  const auto sent = [&](MessageBatch& batch) {
    // A copy has the ends that the copying fault saw, which may be the initiator.
    batch.from()[0] = link.from;
    batch.to()[0] = link.to;
    if (request_delay > 0 && batch.delayed() == 0 && batch.dropped_by()[0] == kNoFault)
      batch.count_delayed(1);
    note_sent(batch, connection);
    if (is_logged(link)) {
      const std::uint64_t number = run_log_.add(carried_[what].packet, {link.from, link.to, run_time(now)},
                                                batch.copy() != 0, batch.dropped_by()[0], connection);
      if (batch.dropped_by()[0] == kNoFault) numbers_.emplace(std::pair(what, batch.copy()), number);
    }
    leave(batch, now);
  };
  network_.send(batch_, sent, [&](const MessageBatch& held) { leave_late(held, now); });
  firewall.note_faults(carried_[what].packet, batch_);
  if ((batch_.marks(0) & (kCut | kRejected)) != 0) break_connection(Packet(carried_[what].packet), link, now);
  carried_.drop(what);
}

/// Sends the resets for a packet that a fault has dropped and has marked, in `batch_`, with `kCut` or
/// `kRejected`.
void PacketNetwork::break_connection(const Packet& packet, const Link& link, Tick now) {
  if ((batch_.marks(0) & kRejected) != 0) {
    if (!packet.rst) send_without_faults(host::net::reset_in_response_to(packet), link.back(), now);
    return;
  }
  if (const std::size_t bytes = batch_.edits().bytes_before_cut; bytes > 0) {
    Packet head = packet;
    head.bytes.resize(bytes);
    head.vanished = 0;
    head.fin = false;
    send_without_faults(std::move(head), link, now);
  }
  cut(packet, link, now);
}

/// Applies random loss to the IP fragments of a large datagram. As in Linux, losing any fragment loses the
/// datagram. Returns the fault that dropped a fragment, or kNoFault. If all fragments but the last pass, this
/// function does not decide on the last one: the caller then applies the faults to the whole datagram, which
/// stands for that fragment.
FaultId PacketNetwork::apply_faults_to_fragments(std::size_t bytes, Traffic traffic, const Link& link,
                                                 Tick now) {
  constexpr std::size_t kHeaderOfUdp = 8;
  constexpr std::size_t kPayloadOfIp = 1'480;
  const std::size_t further = (bytes + kHeaderOfUdp - 1) / kPayloadOfIp;
  const auto is_random_loss = [](const scenario::Fault& each) {
    return each.effect == scenario::Effect::drops && faults::TrafficFilter(each).takes_fragments();
  };
  if (further == 0 || link.is_local || std::ranges::none_of(scenario_.faults, is_random_loss))
    return kNoFault;
  traffic.unit = Traffic::Unit::fragment;
  FaultId lost_by = kNoFault;
  for (std::size_t i = 0; i < further + (lost_by == kNoFault ? 0 : 1); ++i) {
    prepare_batch(0, link, Series::fragments, now);
    batch_.set_traffic(traffic);
    network_.faults().apply(batch_);
    if (const FaultId dropped_by = batch_.dropped_by()[0]; lost_by == kNoFault)
      lost_by = dropped_by;
    else if (dropped_by != kNoFault)
      ++fragments_.dropped;
  }
  fragments_.sent = fragments_.sent.value() + further;
  return lost_by;
}

/// Decides the fate of one HTTP request. A request that is forwarded is not counted as a message, since its
/// packets are.
Streams::Verdict PacketNetwork::apply_faults_to_request(Outgoing& outgoing, Tick now) {
  auto& [packet, link, traffic, connection, request_delay] = outgoing;
  requests_ += link.is_local ? 0 : 1;
  prepare_batch(0, link, Series::requests, now);
  Traffic of_request = traffic;
  of_request.unit = Traffic::Unit::request;
  of_request.opener = link.from;
  batch_.set_traffic(of_request);
  batch_.set_bytes(0);
  network_.apply_faults_separately(batch_);

  const bool is_dropped = batch_.dropped_by()[0] != kNoFault;
  const std::uint16_t status = batch_.error_status(0);
  if (status != 0) connections_of(link).proxy.plan(packet, status, !is_dropped);
  if (is_dropped) {
    lost_requests_ += link.is_local ? 0 : 1;
    note_sent(batch_);
    if (is_logged(link)) run_log_.takes(packet, batch_.dropped_by()[0]);
    return (batch_.marks(0) & kCut) != 0 && status == 0 ? Streams::Verdict::is_cut
                                                        : Streams::Verdict::vanishes;
  }
  request_delay = std::max<Duration>(request_delay, batch_.delay()[0]);
  if ((batch_.marks(0) & kUnanswered) == 0) return Streams::Verdict::forward;
  const Link back = link.back();
  if (is_logged(link)) run_log_.takes(packet, static_cast<FaultId>(network_.faults().last_to_hit() + 1));
  if (hooks_.lost && !link.is_local) hooks_.lost(back.from, back.to, network_.faults().last_to_hit());
  return status == 0 ? Streams::Verdict::is_unanswered : Streams::Verdict::forward;
}

/// Resets the packet's connection: the packet is discarded, and both ends get a RST.
void PacketNetwork::cut(const Packet& packet, const Link& link, Tick now) {
  Packet onward = host::net::reset_in_place_of(packet);
  metrics::Connection connection = connections_of(link).streams.read(onward, {}, now).connection;
  if (connection.is_event()) connection.what = metrics::Connection::Type::loses;
  send_without_faults(std::move(onward), link, now, connection);
  send_without_faults(host::net::reset_in_response_to(packet), link.back(), now);
}

}  // namespace hearsay::harness
