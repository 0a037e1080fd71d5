#include "harness/servers/packet_network.hpp"

#include <xxhash.h>

#include <array>
#include <string>

#include "faults/traffic_filter.hpp"

namespace hearsay::harness {
namespace {

constexpr std::size_t kSeriesOfLink = 6;

Streams::Options stream_options(const scenario::Scenario& scenario, bool keeps_bodies) {
  const scenario::Server& server = *scenario.programs.server;
  const auto uses_http = [&](const std::optional<scenario::RequestSpec>& request) {
    return request && request->form == scenario::RequestSpec::Form::http &&
           (request->port == 0 || request->port == server.port);
  };
  return {
      .keeps_bodies = keeps_bodies,
      .port = server.port,
      .ports = static_cast<std::uint16_t>(server.one_process || server.one_host ? scenario.cluster.nodes : 1),
      .expects_http = uses_http(server.write) || uses_http(server.read) || uses_http(server.members)};
}

std::uint64_t hash_of_packet(const host::net::Packet& packet) {
  const std::array<std::uint64_t, 6> head = {
      XXH3_64bits_withSeed(packet.from.ip.data(), packet.from.ip.size(), packet.from.port),
      XXH3_64bits_withSeed(packet.to.ip.data(), packet.to.ip.size(), packet.to.port),
      packet.sequence,
      packet.acknowledged,
      (packet.syn ? 1U : 0U) | (packet.fin ? 2U : 0U) | (packet.rst ? 4U : 0U) |
          (packet.is_refusal ? 8U : 0U),
      XXH3_64bits(packet.bytes.data(), packet.bytes.size())};
  return XXH3_64bits(head.data(), sizeof head);
}

/// Returns the size of the packet on Ethernet, with the headers of IPv4, and of UDP or of TCP with
/// timestamps.
std::uint32_t size_on_wire(const host::net::Packet& packet) {
  constexpr std::size_t kMtu = 1'500;
  const std::size_t headers = packet.protocol == host::net::Protocol::udp ? 28 : 52;
  return static_cast<std::uint32_t>(std::min(headers + packet.bytes.size(), kMtu));
}

}  // namespace

PacketNetwork::PacketNetwork(const scenario::Scenario& scenario, std::vector<host::net::Stack*> machines,
                             engine::Network& network, metrics::CommitCounter& commit_counter,
                             EventLog& events, Hooks hooks)
    : scenario_(scenario),
      machines_(std::move(machines)),
      network_(network),
      commit_counter_(commit_counter),
      events_(events),
      hooks_(std::move(hooks)),
      connections_(stream_options(scenario, hooks_.payload != nullptr)),
      run_log_(hooks_.inspector),
      slow_(scenario.cluster.nodes),
      inbox_(slow_),
      sent_((std::size_t{scenario.cluster.nodes} + 1) * scenario.cluster.nodes * kSeriesOfLink),
      sent_by_(scenario.cluster.nodes),
      senders_(scenario.cluster.nodes) {}

/// Returns the earliest cluster time at which something is due: a packet arrives, a fault releases a packet
/// that it has held back, a slow node takes a packet from `inbox_`, or a timer of a network stack fires. Held
/// packets and `inbox_` use run time, so `began_` is added to convert their times.
Tick PacketNetwork::next() const {
  Tick next = std::min(network_.faults().holds().next(), inbox_.next());
  if (next != kNever) next += began_;
  if (!in_flight_.empty()) next = std::min(next, in_flight_.begin()->first);
  for (const host::net::Stack* machine : machines_) next = std::min(next, machine->next());
  return next;
}

void PacketNetwork::advance(Tick now) {
  for (host::net::Stack* machine : machines_) machine->run(now);
}

void PacketNetwork::set_slow(NodeId node, faults::Slowdown& by, bool is_slow, Tick now) {
  is_slow ? slow_.slow(node, by) : slow_.unslow(node, by);
  inbox_.attention_changed(node, now - began_);
}

/// Returns the number of packets that no fault could drop, which the measured loss rate leaves out. If every
/// fault that drops traffic drops whole HTTP requests, these are the packets of HTTP connections. Otherwise
/// there are none.
std::uint64_t PacketNetwork::spared_packets() const {
  std::uint64_t spared = 0;
  for (const scenario::Fault& fault : scenario_.faults) {
    if (!fault.may_drop()) continue;
    if (!faults::TrafficFilter(fault).takes_requests()) return 0;
    spared = http_packets_;
  }
  return spared;
}

// ---- Packets leave.

void PacketNetwork::collect(Tick now) {
  for (host::net::Stack* machine : machines_)
    for (Packet& packet : machine->take_packets()) send(std::move(packet), *machine, now);
}

/// Returns the nodes between which a packet travels. If one process hosts all nodes (`one_process`), a packet
/// in either direction belongs to the node that owns one of its ports. If no node does, the packet is not
/// between nodes, and the result is empty.
std::optional<PacketNetwork::Link> PacketNetwork::link_of(const Packet& packet,
                                                          const host::net::Stack& sender) const {
  const scenario::Server& server = *scenario_.programs.server;
  const bool is_local = packet.writer != host::net::WriterRole::none && sender.is_own(packet.to);
  const auto machine = static_cast<NodeId>(sender.machine());
  if (server.one_process) {
    for (const std::uint16_t port : {packet.to.port, packet.from.port})
      if (const auto node = static_cast<NodeId>(port - server.port); node < scenario_.cluster.nodes)
        return is_local ? Link{node, node, true} : Link{kInitiator, node};
    if (!is_local) return {};
  }
  if (is_local) return Link{machine, machine, true};
  const std::optional<std::size_t> from = sender.address_book().machine_at(packet.from);
  const std::optional<std::size_t> to = sender.address_book().machine_at(packet.to);
  HEARSAY_CHECK(from && to, "a packet is not between machines");
  return Link{static_cast<NodeId>(*from), static_cast<NodeId>(*to)};
}

/// Local connections are kept by machine, since all machines use the same addresses for them.
PacketNetwork::Connections& PacketNetwork::connections_of(const Link& link) {
  if (!link.is_local) return connections_;
  return local_connections_.try_emplace(link.to, stream_options(scenario_, false)).first->second;
}

void PacketNetwork::send(Packet packet, const host::net::Stack& sender, Tick now) {
  digest_.add(hash_of_packet(packet), static_cast<std::uint64_t>(now));
  const std::optional<Link> between = link_of(packet, sender);
  const Link link = between.value_or(Link{kInitiator, 0});
  if (!link.is_local) {
    ++sent_by_[link.from == kInitiator ? link.to : link.from];
    senders_[link.to].insert(link.from);
  }
  if (is_logged(link)) run_log_.capture(packet, hooks_.date + now);

  Traffic traffic = {.unit = Traffic::Unit::datagram,
                     .from_port = packet.from.port,
                     .to_port = packet.to.port,
                     .is_local = link.is_local,
                     .packet_size = size_on_wire(packet)};
  if (packet.writer == host::net::WriterRole::sender) traffic.client_link = {kInitiator, link.to};
  if (packet.writer == host::net::WriterRole::receiver) traffic.client_link = {link.from, kInitiator};

  const bool is_evaluated = between && now >= began_;
  Outgoing outgoing = {std::move(packet), link, traffic};
  if (outgoing.packet.protocol == host::net::Protocol::tcp && !read_stream(outgoing, is_evaluated, now))
    return cut(outgoing.packet, link, now);
  if (is_evaluated)
    send_through_faults(std::move(outgoing), now);
  else
    send_without_faults(std::move(outgoing.packet), link, now, outgoing.connection);
}

/// Prepares `batch_` for one packet. The random draws for the packet's latency and for the decisions of
/// faults are keyed by its link, its class of traffic `series`, and its sequence number within both.
void PacketNetwork::prepare_batch(ContentId what, const Link& link, Series series, Tick now) {
  const std::size_t nodes = scenario_.cluster.nodes;
  const std::size_t from = link.from == kInitiator ? nodes : link.from;
  const auto number = static_cast<std::size_t>(link.is_local ? Series::local : series);
  const Round round = ++sent_[(from * nodes + link.to) * kSeriesOfLink + number];
  batch_.start(what, 0, round, 1, link.from, 0, std::max<Tick>(now - began_, 0));
  batch_.set_cause(static_cast<std::uint32_t>(hash_of(link.to, number).low) | 1);
  batch_.to()[0] = link.to;
}

void PacketNetwork::send_without_faults(Packet packet, const Link& link, Tick now,
                                        const metrics::Connection& connection) {
  const ContentId what = carried_.keep({std::move(packet), link});
  prepare_batch(what, link, Series::exempt, now);
  if (!link.is_local) network_.add_latency(batch_);
  const std::uint64_t number = is_logged(link)
                                   ? run_log_.add(carried_[what].packet, {link.from, link.to, run_time(now)},
                                                  false, kNoFault, connection)
                                   : 0;
  enqueue({.what = what, .is_counted = false, .garbled_by = kNoFault, .number = number},
          now + batch_.delay()[0]);
}

void PacketNetwork::note_sent(const MessageBatch& batch, const metrics::Connection& connection) {
  if (batch.traffic().is_local) return;
  commit_counter_.record_sent(batch, {});
  const FaultId dropped_by = batch.dropped_by()[0];
  if (scenario_.plan.is_checked)
    outline_.add(batch.from()[0], batch.to()[0], batch.bytes(), dropped_by, batch.at()[0]);
  if (hooks_.sent)
    hooks_.sent(batch.from()[0], batch.to()[0], batch.bytes(),
                connection.what == metrics::Connection::Type::opens, batch.traffic());
  if (dropped_by != kNoFault && hooks_.lost)
    hooks_.lost(batch.from()[0], batch.to()[0], dropped_by - std::size_t{1});
  const Traffic::Unit unit = batch.traffic().unit;
  http_packets_ += unit == Traffic::Unit::http_packet ? 1 : 0;
  events_.add({.at = batch.at()[0],
               .kind = metrics::Event::Kind::send,
               .from = batch.from()[0],
               .round = batch.round(),
               .to = batch.to()[0],
               .fault = dropped_by,
               .duration = dropped_by == kNoFault ? batch.delay()[0] : 0,
               .copy = batch.copy(),
               .marks = batch.marks(0),
               .type = unit == Traffic::Unit::datagram  ? "udp"
                       : unit == Traffic::Unit::request ? "http"
                                                        : "tcp",
               .is_of_machine = batch.from()[0] != kInitiator && !is_up(batch.from()[0]),
               .is_packet = true,
               .connection = connection});
}

void PacketNetwork::leave(const MessageBatch& batch, Tick now) {
  if (batch.dropped_by()[0] != kNoFault) return;
  carried_.use(batch.content());
  if ((batch.marks(0) & kHeldBack) != 0) return;
  const auto number = numbers_.extract({batch.content(), batch.copy()});
  enqueue({.what = batch.content(),
           .is_counted = !carried_[batch.content()].link.is_local,
           .garbled_by = batch.corrupted_by(0),
           .number = number ? number.mapped() : 0,
           .slicing = batch.edits().slicing},
          now + batch.delay()[0]);
}

void PacketNetwork::leave_late(const MessageBatch& held, Tick now) {
  leave(held, now);
  carried_.drop(held.content());
}

/// Schedules an arrival for the time `at`, or later if needed, since a TCP packet never overtakes another in
/// the same direction of its connection.
void PacketNetwork::enqueue(const Arrival& arrival, Tick at) {
  const Packet& packet = carried_[arrival.what].packet;
  if (packet.protocol == host::net::Protocol::tcp) {
    Tick& last = last_arrival_[{packet.from, packet.to}];
    at = last = std::max(last, at);
  }
  bytes_in_flight_ += packet.bytes.size();
  in_flight_.emplace(at, arrival);
}

// ---- Packets arrive.

void PacketNetwork::deliver(Tick now) {
  const auto serve = [&] {
    if (!inbox_.empty())
      inbox_.serve(now - began_, [&](NodeId, Tick, const Arrival& arrival) { take_in(arrival, now); });
  };
  if (now >= began_) {
    network_.faults().holds().pass(now - began_);
    network_.release([&](const MessageBatch& held) { leave_late(held, now); });
  }
  serve();
  for (collect(now); !in_flight_.empty() && in_flight_.begin()->first <= now; collect(now)) {
    const auto [at, arrival] = *in_flight_.begin();
    in_flight_.erase(in_flight_.begin());
    const auto& [packet, link] = carried_[arrival.what];
    bytes_in_flight_ -= packet.bytes.size();
    if (const auto last = last_arrival_.find({packet.from, packet.to});
        last != last_arrival_.end() && last->second <= at)
      last_arrival_.erase(last);
    if (link.is_local || slow_.handles_immediately(link.to))
      take_in(arrival, now);
    else
      inbox_.put(link.to, now - began_, arrival);
    serve();
  }
}

void PacketNetwork::take_in(const Arrival& arrival, Tick now) {
  const auto& [packet, link] = carried_[arrival.what];
  host::net::Stack& machine = *machines_[scenario_.programs.server->one_process ? 0 : link.to];
  if (arrival.garbled_by != kNoFault && !packet.bytes.empty())
    machine.receive(garbled(packet, now));
  else
    machine.receive(packet, arrival.slicing);
  connections_of(link).proxy.note_arrival(packet, machine);
  const bool fails = !is_up(link.to) || machine.address_book().is_old(packet.to);
  const bool is_for_node =
      link.from != kInitiator || packet.to.port == scenario_.programs.server->port + link.to;
  if (hooks_.payload && !link.is_local && packet.protocol == host::net::Protocol::tcp &&
      !packet.bytes.empty())
    for (const std::string& body : connections_.streams.arrived(packet, machine.received_of(packet)))
      if (now >= began_ && !fails && is_for_node) hooks_.payload(link.to, body);
  if (arrival.number != 0) run_log_.arrived(arrival.number, run_time(now), fails, arrival.garbled_by);
  if (arrival.is_counted) {
    commit_counter_.record_arrival({now - began_, link.from, link.to, fails, false}, {});
    const auto kind = fails ? metrics::Event::Kind::fail : metrics::Event::Kind::deliver;
    events_.add({.at = now - began_, .kind = kind, .from = link.from, .to = link.to});
    if (!fails && hooks_.arrived)
      hooks_.arrived(link.from, link.to, packet.bytes.empty() ? kNoFault : arrival.garbled_by);
    const bool is_datagram = packet.protocol == host::net::Protocol::udp && !packet.is_refusal;
    if (!fails && is_datagram && is_for_node && arrival.garbled_by == kNoFault && hooks_.payload)
      hooks_.payload(link.to, packet.bytes);
  }
  carried_.drop(arrival.what);
}

/// Returns the packet with one random bit flipped. The program receives it as if the checksum had missed the
/// error.
host::net::Packet PacketNetwork::garbled(Packet packet, Tick now) const {
  const RandomKey key = RandomKey(scenario_.seed, "garbled").with(static_cast<std::uint64_t>(now));
  const std::size_t bit = scaled(packet.bytes.size() * 8, key.block(packet.to.port, 0, 0, 0)[0]);
  packet.bytes[bit / 8] = static_cast<char>(packet.bytes[bit / 8] ^ (1 << bit % 8));
  return packet;
}

}  // namespace hearsay::harness
