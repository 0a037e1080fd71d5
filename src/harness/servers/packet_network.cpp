#include "harness/servers/packet_network.hpp"

#include <xxhash.h>

#include <array>
#include <string>

#include "faults/traffic_filter.hpp"

namespace hearsay::harness {
namespace {

constexpr std::size_t kSeriesOfLink = 5;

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
      streams_(stream_options(scenario, hooks_.payload != nullptr)),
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
    for (Packet& packet : machine->take_packets()) send(std::move(packet), now);
}

/// Returns the nodes between which a packet travels. If one process hosts all nodes (`one_process`), a packet
/// in either direction belongs to the node that owns one of its ports. If no node does, the packet is not
/// between nodes, and the result is empty.
std::optional<PacketNetwork::Link> PacketNetwork::link_of(const Packet& packet) const {
  const scenario::Server& server = *scenario_.programs.server;
  if (!server.one_process) {
    const std::optional<std::size_t> from = machines_[0]->address_book().machine_at(packet.from);
    const std::optional<std::size_t> to = machines_[0]->address_book().machine_at(packet.to);
    HEARSAY_CHECK(from && to, "a packet is not between machines");
    return Link{static_cast<NodeId>(*from), static_cast<NodeId>(*to)};
  }
  for (const std::uint16_t port : {packet.to.port, packet.from.port})
    if (const auto node = static_cast<NodeId>(port - server.port); node < scenario_.cluster.nodes)
      return Link{kInitiator, node};
  return {};
}

void PacketNetwork::send(Packet packet, Tick now) {
  digest_.add(hash_of_packet(packet), static_cast<std::uint64_t>(now));
  const std::optional<Link> between = link_of(packet);
  const Link link = between.value_or(Link{kInitiator, 0});
  ++sent_by_[link.from == kInitiator ? link.to : link.from];
  senders_[link.to].insert(link.from);
  const bool is_evaluated = between && now >= began_;
  Traffic traffic = {Traffic::Unit::datagram, packet.from.port, packet.to.port};
  metrics::Connection connection;
  if (run_log_.is_on()) run_log_.capture(packet, hooks_.date + now);
  if (packet.protocol == host::net::Protocol::tcp) {
    const std::string whole = run_log_.is_on() ? packet.bytes : "";
    const Streams::Reading reading = streams_.read(
        packet,
        [&] { return is_evaluated ? apply_faults_to_request(packet, link, now) : Streams::Verdict::forward; },
        now);
    if (run_log_.is_on() && (reading.is_cut || packet.vanished > 0))
      run_log_.add_taken(packet, whole.substr(reading.is_cut ? 0 : packet.bytes.size()),
                         {link.from, link.to, run_time(now)});
    if (reading.is_cut) return cut(packet, link, now);
    connection = reading.connection;
    if (reading.is_of_opener) traffic.opener = *reading.is_of_opener ? link.from : link.to;
    traffic.unit = reading.is_http ? Traffic::Unit::http_packet : Traffic::Unit::packet;
  }
  if (!is_evaluated) return send_without_faults(std::move(packet), link, now, connection);
  const FaultId lost_by = traffic.unit == Traffic::Unit::datagram
                              ? apply_faults_to_fragments(packet.bytes.size(), traffic, link, now)
                              : kNoFault;

  const ContentId what = carried_.keep({std::move(packet), link});
  prepare_batch(what, link, traffic.unit == Traffic::Unit::datagram ? Series::datagrams : Series::packets,
                now);
  batch_.set_traffic(traffic);
  batch_.dropped_by()[0] = lost_by;
  batch_.set_bytes(carried_[what].packet.bytes.size());
  const auto sent = [&](const MessageBatch& batch) {
    note_sent(batch, connection);
    if (run_log_.is_on()) {
      const std::uint64_t number = run_log_.add(carried_[what].packet, {link.from, link.to, run_time(now)},
                                                batch.copy() != 0, batch.dropped_by()[0], connection);
      if (batch.dropped_by()[0] == kNoFault) numbers_.emplace(std::pair(what, batch.copy()), number);
    }
    leave(batch, now);
  };
  network_.send(batch_, sent, [&](const MessageBatch& held) { leave_late(held, now); });
  if ((batch_.marks(0) & kCut) != 0) cut(Packet(carried_[what].packet), link, now);
  carried_.drop(what);
}

/// Prepares `batch_` for one packet. The random draws for the packet's latency and for the decisions of
/// faults are keyed by its link, its class of traffic `series`, and its sequence number within both.
void PacketNetwork::prepare_batch(ContentId what, const Link& link, Series series, Tick now) {
  const std::size_t nodes = scenario_.cluster.nodes;
  const std::size_t from = link.from == kInitiator ? nodes : link.from;
  const auto number = static_cast<std::size_t>(series);
  const Round round = ++sent_[(from * nodes + link.to) * kSeriesOfLink + number];
  batch_.start(what, 0, round, 1, link.from, 0, std::max<Tick>(now - began_, 0));
  batch_.set_cause(static_cast<std::uint32_t>(hash_of(link.to, number).low) | 1);
  batch_.to()[0] = link.to;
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
  if (further == 0 || std::ranges::none_of(scenario_.faults, is_random_loss)) return kNoFault;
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
Streams::Verdict PacketNetwork::apply_faults_to_request(const Packet& packet, const Link& link, Tick now) {
  ++requests_;
  prepare_batch(0, link, Series::requests, now);
  batch_.set_traffic({Traffic::Unit::request, packet.from.port, packet.to.port, link.from});
  batch_.set_bytes(0);
  network_.apply_faults_separately(batch_);
  if (batch_.dropped_by()[0] != kNoFault) {
    note_sent(batch_);
    if (run_log_.is_on()) run_log_.takes(packet, batch_.dropped_by()[0]);
    return (batch_.marks(0) & kCut) != 0 ? Streams::Verdict::is_cut : Streams::Verdict::vanishes;
  }
  if ((batch_.marks(0) & kUnanswered) == 0) return Streams::Verdict::forward;
  const Link back = link.back();
  if (run_log_.is_on()) run_log_.takes(packet, static_cast<FaultId>(network_.faults().last_to_hit() + 1));
  if (hooks_.lost) hooks_.lost(back.from, back.to, network_.faults().last_to_hit());
  return Streams::Verdict::is_unanswered;
}

void PacketNetwork::send_without_faults(Packet packet, const Link& link, Tick now,
                                        const metrics::Connection& connection) {
  const ContentId what = carried_.keep({std::move(packet), link});
  prepare_batch(what, link, Series::exempt, now);
  network_.add_latency(batch_);
  const std::uint64_t number = run_log_.is_on()
                                   ? run_log_.add(carried_[what].packet, {link.from, link.to, run_time(now)},
                                                  false, kNoFault, connection)
                                   : 0;
  enqueue({.what = what, .is_counted = false, .garbled_by = kNoFault, .number = number},
          now + batch_.delay()[0]);
}

/// Resets the packet's connection: the packet is discarded, and both ends get a RST.
void PacketNetwork::cut(const Packet& packet, const Link& link, Tick now) {
  Packet onward = host::net::reset_in_place_of(packet);
  metrics::Connection connection = streams_.read(onward, {}, now).connection;
  if (connection.is_event()) connection.what = metrics::Connection::Type::loses;
  send_without_faults(std::move(onward), link, now, connection);
  send_without_faults(host::net::reset_in_response_to(packet), link.back(), now);
}

void PacketNetwork::note_sent(const MessageBatch& batch, const metrics::Connection& connection) {
  commit_counter_.record_sent(batch, {});
  const FaultId dropped_by = batch.dropped_by()[0];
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
           .is_counted = true,
           .garbled_by = batch.corrupted_by(0),
           .number = number ? number.mapped() : 0},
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
    if (slow_.handles_immediately(link.to))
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
    machine.receive(packet);
  const bool fails = !is_up(link.to) || machine.address_book().is_old(packet.to);
  const bool is_for_node =
      link.from != kInitiator || packet.to.port == scenario_.programs.server->port + link.to;
  if (hooks_.payload && packet.protocol == host::net::Protocol::tcp && !packet.bytes.empty())
    for (const std::string& body : streams_.arrived(packet, machine.received_of(packet)))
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
