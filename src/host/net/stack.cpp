#include "host/net/stack.hpp"

#include <fmt/format.h>

#include <cerrno>

#include "host/net/connection.hpp"

namespace hearsay::host::net {
namespace {

constexpr std::uint16_t kPortOfDns = 53;
// The TCP timestamp option takes 12 of the usual 1,460 bytes.
constexpr std::size_t kSegmentOfEthernet = 1'448;
constexpr std::size_t kSegmentOfLoopback = 65'483;

/// The source of stray connections. The address is reserved for documentation (RFC 5737).
Address address_outside() { return Address::v4({198, 51, 100, 1}); }

std::string on_localhost(std::uint16_t port) { return fmt::format("localhost:{}", port); }

}  // namespace

Stack::Stack(std::size_t machine, const Directory& address_book, bool loops_out)
    : machine_(machine), address_book_(address_book), loops_out_(loops_out) {}

/// Resets `name_port_` first, so that closing its sockets does not call back into the half-destroyed port.
Stack::~Stack() { name_port_.reset(); }

void Stack::run(Tick now) {
  now_ = std::max(now_, now);
  if (name_port_ && name_port_->next() <= now_) loop_back();
  while (next_of_tcp() <= now_) {
    const std::shared_ptr<Connection> connection = connections_.at(timers_.begin()->second);
    if (connection->pieces.next() <= now_) connection->pieces.release_one(now_);
    connection->tcp.expire(now_);
    settle(connection);
  }
}

// ---- Sockets and ports.

std::shared_ptr<Socket> Stack::open(Protocol protocol, bool is_v6, bool is_of_client) {
  return sockets_ < kMaxSockets ? std::make_shared<Socket>(*this, protocol, is_v6, is_of_client) : nullptr;
}

std::shared_ptr<Socket> Stack::connect_from_outside(std::uint16_t port) {
  const Address to = address_book_.address(machine_, port);
  std::shared_ptr<Socket> socket = accepts_at(to) ? open(Protocol::tcp, false, true) : nullptr;
  if (!socket) return nullptr;
  socket->local_ = address_outside();
  socket->connect(to);
  return socket;
}

std::optional<Address> Stack::listener_at(std::uint16_t port) const {
  for (const Address& usual : {Address::localhost(port), address_book_.address(machine_, port)})
    if (find(Protocol::tcp, usual, {}) != nullptr) return usual;
  for (auto [each, end] = bound_.equal_range(port); each != end; ++each) {
    Address address = each->second->local();
    // A wildcard socket that accepts only IPv6 is reached at ::1.
    if (address.is_any()) address.ip.back() = 1;
    if (each->second->is_listening()) return address;
  }
  return {};
}

bool Stack::serves_only_localhost() const {
  bool serves = false;
  for (const auto& [port, socket] : bound_) {
    if (!(socket->protocol() == Protocol::tcp ? socket->is_listening() : socket->chose_port_)) continue;
    if (socket->local().ip != Address::localhost().ip) return false;
    serves = true;
  }
  return serves;
}

std::vector<std::uint16_t> Stack::ports(Protocol protocol) const {
  std::vector<std::uint16_t> ports;
  for (const auto& [port, socket] : bound_) {
    const bool serves = protocol == Protocol::tcp ? socket->is_listening() : socket->chose_port_;
    if (socket->protocol() == protocol && serves && (ports.empty() || ports.back() != port))
      ports.push_back(port);
  }
  return ports;
}

/// Looks for connections that wait for `accept`, and for unread datagrams. A connection from one of Hearsay's
/// own clients does not count, since it may have arrived in this instant, before the node could run.
bool Stack::has_unread_input() const {
  return std::ranges::any_of(bound_, [](const auto& each) {
    return !std::ranges::all_of(each.second->waiting_, &Connection::is_of_client) ||
           (each.second->chose_port_ && !each.second->datagrams_.empty());
  });
}

std::vector<Stack::OpenConnection> Stack::open_connections() const {
  std::vector<OpenConnection> all;
  for (const auto& [ends, each] : connections_) {
    if (each->socket == nullptr || each->is_of_client || each->tcp.state() != Tcp::State::open ||
        each->tcp.peer_has_finished())
      continue;
    const bool has_dialled = !had_listener_.contains(ends.first.port);
    const bool has_asked = has_dialled && each->has_sent_last && each->tcp.unread().empty();
    all.push_back({ends.first, ends.second, each->tcp.last_received(), has_dialled,
                   has_asked ? each->waits_since : kNever});
  }
  return all;
}

std::uint64_t Stack::received_of(const Packet& packet) const {
  const auto known = connections_.find({packet.to, packet.from});
  return known == connections_.end() ? 0 : known->second->tcp.expected();
}

void Stack::note_outside(std::string what) {
  if (outside_.size() < kMaxOutside && !what.empty()) outside_.insert(std::move(what));
}

/// Records a listener on `port`. This shows that earlier refused connections to that port were not meant for
/// a server outside the cluster.
void Stack::note_listener(std::uint16_t port) {
  had_listener_.insert(port);
  outside_.erase(on_localhost(port));
}

bool Stack::is_own(const Address& address) const {
  return address_book_.is_for_machines(address) ? address.ip == address_book_.address(machine_).ip
                                                : address.is_loopback();
}

bool Stack::can_reach(const Address& to) {
  if (is_own(to) || address_book_.machine_at(to)) return true;
  note_outside(to.text());
  return false;
}

bool Stack::has_no_route(const Address& to) const {
  const std::optional<std::size_t> machine = has_route ? address_book_.machine_at(to) : std::nullopt;
  return machine && *machine != machine_ && !has_route(*machine);
}

Address Stack::source_for(const Address& to) const {
  if (!to.is_v4()) return to.is_loopback() ? to.with_port(0) : Address{};
  return to.is_loopback() && !address_book_.is_for_machines(to) ? Address::localhost()
                                                                : address_book_.address(machine_);
}

std::uint16_t Stack::free_port_of(std::size_t machine, std::uint32_t number) {
  constexpr std::size_t kApart = 1'031;
  constexpr std::uint32_t kFirst = 32'768;
  return static_cast<std::uint16_t>(kFirst + (machine * kApart + number) % kFreePorts);
}

std::uint16_t Stack::free_port() {
  static_assert(kFreePorts > kMaxSockets);
  std::uint32_t& given = host_ != nullptr ? host_->ports_given : ports_given_;
  const auto has = [](std::uint16_t port) {
    return [port](const Stack* stack) { return stack->bound_.contains(port); };
  };
  for (std::uint32_t tries = 0;; ++tries)
    if (const std::uint16_t port = free_port_of(host_ != nullptr ? 0 : machine_, given++);
        !bound_.contains(port) &&
        (host_ == nullptr || tries > kFreePorts || std::ranges::none_of(host_->machines, has(port))))
      return port;
}

Address Stack::shown(const Address& address) const {
  return host_ != nullptr && address_book_.machine_at(address) ? Address::localhost(address.port) : address;
}

/// Translates a destination that a program gave into the one to route to. The subnet's broadcast address
/// becomes 255.255.255.255. If the machines share one localhost (`OneHost`), a port on localhost becomes the
/// address of the machine that owns the port.
Address Stack::meant(Protocol protocol, const Address& to) const {
  if (address_book_.is_broadcast(to)) return Address::v4({255, 255, 255, 255}, to.port);
  if (host_ == nullptr || !is_own(to) || to.is_group_address() || find(protocol, to, {}) != nullptr)
    return to;
  const auto owner = host_->owners.find({protocol, to.port});
  return owner == host_->owners.end() || owner->second == machine_
             ? to
             : address_book_.address(owner->second, to.port);
}

bool Stack::is_taken(const Socket& by, const Address& address) const {
  if (host_ == nullptr) return is_taken_here(by, address);
  return std::ranges::any_of(host_->machines,
                             [&](const Stack* stack) { return stack->is_taken_here(by, address); });
}

/// Whether a connection keeps the socket `by` from binding `port`. They can share the port only if both have
/// SO_REUSEADDR, or both have SO_REUSEPORT.
bool Stack::is_claimed(const Socket& by, std::uint16_t port) const {
  const auto conflicts = [&](const PortClaim& claim) {
    return claim.port == port && by.takes(claim.local) &&
           !(by.options().reuses_address && claim.reuses_address) &&
           !(by.options().reuses_port && claim.reuses_port);
  };
  for (auto each = time_waits_.lower_bound({port}); each != time_waits_.end() && each->first.port == port;
       ++each)
    if (now_ < each->second && conflicts(each->first)) return true;
  return std::ranges::any_of(connections_, [&](const auto& each) {
    const Connection& connection = *each.second;
    return connection.claim && conflicts(*connection.claim) && connection.tcp.holds_port();
  });
}

/// Whether `address` is in use on this machine. Connections conflict only with an explicitly chosen port, so
/// ephemeral ports never run out.
bool Stack::is_taken_here(const Socket& by, const Address& address) const {
  if (by.protocol() == Protocol::tcp && by.chose_port_ && is_claimed(by, address.port)) return true;
  const auto [first, end] = bound_.equal_range(address.port);
  return std::any_of(first, end, [&](const auto& each) {
    const Socket& other = *each.second;
    const bool is_shared =
        (by.options().reuses_port && other.options().reuses_port) ||
        (by.options().reuses_address && other.options().reuses_address && !other.is_listening());
    return &other != &by && other.protocol() == by.protocol() && !is_shared &&
           (other.takes(address) || by.takes(other.local()));
  });
}

/// Returns the socket that receives a packet from `from` to `to`, or null. The most specific match wins:
/// first a connected socket, and then one that is not bound to a wildcard address.
Socket* Stack::find(Protocol protocol, const Address& to, const Address& from) const {
  if (name_port_ && protocol == Protocol::tcp && to == NameServer::address()) return name_port_->listener();
  const auto rank = [](const Socket* socket) {
    return std::pair(socket->peer_.has_value(), !socket->local().is_any());
  };
  Socket* best = nullptr;
  for (auto [each, end] = bound_.equal_range(to.port); each != end; ++each) {
    Socket* socket = each->second;
    const bool is_open =
        protocol == Protocol::tcp ? socket->is_listening() : socket->peer_.value_or(from) == from;
    if (socket->protocol() == protocol && is_open && socket->takes(to) &&
        (best == nullptr || rank(socket) > rank(best)))
      best = socket;
  }
  return best;
}

// ---- Connections.

/// Creates a connection. It replaces an old one with the same addresses, which is in TIME_WAIT.
std::shared_ptr<Connection> Stack::add_connection(const Ends& ends, bool is_of_client, WriterRole writer) {
  if (const auto known = connections_.find(ends); known != connections_.end()) {
    const std::shared_ptr<Connection> old = known->second;
    old->tcp.end();
    settle(old);
  }
  const Packet blank = {.protocol = Protocol::tcp,
                        .from = ends.first,
                        .to = ends.second,
                        .is_of_client = is_of_client,
                        .writer = writer};
  Tcp tcp(blank, ++connections_made_ * Tcp::kApart, leaves(blank) ? kSegmentOfEthernet : kSegmentOfLoopback,
          is_of_client || !leaves(blank));
  tcp.recall(round_trips_[ends.second.with_port(0)]);
  return connections_[ends] = std::make_shared<Connection>(
             Connection{std::move(tcp), ends.first, ends.second, is_of_client, writer});
}

void Stack::intercept(const Packet& request, std::string response, bool awaits_program) {
  const auto known = connections_.find({request.to, request.from});
  if (!is_on_ || known == connections_.end() || known->second->proxy_response) return;
  const std::shared_ptr<Connection> connection = known->second;
  connection->proxy_response = std::move(response);
  if (!awaits_program) send_proxy_response(connection);
}

void Stack::send_proxy_response(const std::shared_ptr<Connection>& connection) {
  if (connection->tcp.is_finished()) return;
  connection->tcp.write(connection->proxy_response.value_or(""), false, now_);
  connection->tcp.finish(now_);
  settle(connection);
}

/// Wakes the connection's socket, updates its timer, and sends its packets. Call this after each change of a
/// connection.
void Stack::settle(const std::shared_ptr<Connection>& connection) {
  Tcp& tcp = connection->tcp;
  const Ends ends = {connection->local, connection->remote};
  if (connection->seeks_listener && tcp.has_opened()) {
    connection->seeks_listener = false;
    if (Socket* listener = find(Protocol::tcp, ends.first, {}))
      listener->take_connection(connection);
    else
      tcp.abort();
  }
  if (tcp.state() == Tcp::State::closed) connection->pieces.release_all();
  const Connection::Seen before = std::exchange(
      connection->seen,
      {connection->readable().size(), connection->is_writable(), connection->is_at_end(), tcp.state()});
  const bool has_changed = before.state != tcp.state() || before.is_at_end != connection->is_at_end();
  // Remember the round-trip time. The stored value rises immediately, and decays slowly.
  if (has_changed && tcp.state() == Tcp::State::time_wait) {
    Duration& kept = round_trips_[ends.second.with_port(0)];
    kept = std::max(tcp.round_trip(), kept - (kept - tcp.round_trip()) / 8);
  }
  if (has_changed && tcp.error() == ECONNREFUSED && !connection->is_of_client && !is_own(ends.second) &&
      refusals_.size() < kMaxSockets)
    refusals_[ends.second] = {now_};
  if (connection->socket != nullptr)
    connection->socket->wake(has_changed || before.unread < connection->readable().size(),
                             has_changed || (!before.is_writable && connection->is_writable()));

  if (const auto known = connections_.find(ends);
      known != connections_.end() && known->second == connection) {
    // A connection within this machine loses no packets, so its TIME_WAIT only has to hold the port. That
    // needs no timer, and the connection is removed early.
    const bool loses_packets =
        leaves({.to = ends.second, .is_of_client = connection->is_of_client, .writer = connection->writer});
    const bool is_gone = loses_packets ? tcp.state() == Tcp::State::closed : connection->is_over();
    if (const Tick timer = is_gone ? kNever : std::min(tcp.next(), connection->pieces.next());
        timer != connection->timer) {
      timers_.erase({std::exchange(connection->timer, timer), ends});
      if (timer != kNever) timers_.emplace(timer, ends);
    }
    if (is_gone && connection->claim && tcp.holds_port())
      time_waits_[*connection->claim] = now_ + Tcp::kTimeWait;
    if (is_gone) connections_.erase(known);
  }
  for (Packet& packet : tcp.take_packets()) send(std::move(packet));
  loop_back();
}

void Stack::release_ports() {
  time_waits_.clear();
  for (const auto& [ends, connection] : connections_) connection->claim.reset();
}

void Stack::forget_connections() {
  release_ports();
  round_trips_.clear();
  while (!connections_.empty()) {
    const std::shared_ptr<Connection> connection = connections_.begin()->second;
    connection->tcp.end();
    connection->seeks_listener = false;
    settle(connection);
  }
}

// ---- Packets.

/// Whether `packet` goes out through `take_packets`, rather than being delivered within this machine.
bool Stack::leaves(const Packet& packet) const {
  const bool is_of_dns = packet.to.port == kPortOfDns || packet.from.port == kPortOfDns;
  if (!is_own(packet.to)) return !packet.is_of_client || packet.to.ip != address_outside().ip;
  return !is_of_dns && (packet.writer != WriterRole::none || (loops_out_ && !packet.is_of_client));
}

void Stack::send(Packet packet) {
  if (!is_on_) return;
  if (has_writers_ && packet.protocol == Protocol::udp && is_own(packet.to))
    if (const Socket* const to = find(Protocol::udp, packet.to, packet.from);
        to != nullptr && to->writer_ != WriterRole::none)
      packet.writer = WriterRole::receiver;
  if (!leaves(packet)) return looping_.push_back(std::move(packet));
  if (packet.protocol == Protocol::udp) leaving_bytes_ += packet.bytes.size();
  note_contact(packet);
  leaving_.push_back(std::move(packet));
}

/// Updates `refusals_` for an outgoing packet. A refusal is forgotten once a program connects to that address
/// again.
void Stack::note_contact(const Packet& packet) {
  if (refusals_.empty() || packet.is_of_client || packet.rst || packet.is_refusal) return;
  if (packet.syn) refusals_.erase(packet.to);
  for (auto& [address, refusal] : refusals_) refusal.has_sent_since |= !packet.syn;
}

/// Sends a broadcast or a multicast. The network has no switch that filters groups, so each machine gets a
/// copy: this one if `loops`, and the others if `leaves_machine`.
void Stack::send_to_all(Packet packet, bool loops, bool leaves_machine) {
  packet.group = packet.to;
  for (std::size_t machine = 0; machine < address_book_.size(); ++machine) {
    packet.to = address_book_.address(machine, packet.to.port);
    if (machine == machine_ ? loops : leaves_machine) send(packet);
  }
}

/// Delivers the queued packets that stay within this machine. A nested call returns immediately.
void Stack::loop_back() {
  if (std::exchange(is_looping_, true)) return;
  do {
    for (; !looping_.empty(); looping_.pop_front()) take_in(looping_.front());
    if (name_port_)
      for (Packet& answer : name_port_->work(now_)) send(std::move(answer));
  } while (!looping_.empty());
  is_looping_ = false;
}

void Stack::receive(const Packet& packet, Slicing slicing) {
  if (!is_on_ || address_book_.is_old(packet.to)) return;
  take_in(packet, slicing);
  loop_back();
}

/// Whether `packet` is addressed to the name server. Creates `name_port_` on first use.
bool Stack::is_for_name_server(const Packet& packet) {
  if (packet.to.port != kPortOfDns || packet.to != NameServer::address() || name_server == nullptr)
    return false;
  if (!name_port_) name_port_ = std::make_unique<NamePort>(*this, *name_server);
  return true;
}

void Stack::take_in(const Packet& packet, Slicing slicing) {
  if (is_for_name_server(packet) && packet.protocol == Protocol::udp)
    return name_port_->take_datagram(packet, now_);
  const bool is_first = packet.syn && packet.acknowledged == 0;
  if ((is_first || packet.protocol == Protocol::udp) && !packet.is_of_client && !packet.is_refusal &&
      packet.from != NameServer::address() && !address_book_.is_for_machines(packet.to))
    Remarks::add(remarks.called, packet.to.port);
  if (packet.protocol == Protocol::udp) return take_datagram(packet);
  if (const auto known = connections_.find({packet.to, packet.from}); known != connections_.end()) {
    const std::shared_ptr<Connection> connection = known->second;
    if (!is_first || !connection->is_over() || connection->tcp.began_with(packet)) {
      const std::size_t before = connection->tcp.unread().size();
      connection->tcp.receive(packet, now_);
      connection->pieces.add(connection->tcp.unread().size() - before, slicing, now_);
      return settle(connection);
    }
  }
  if (is_first)
    take_syn(packet);
  else if (!packet.rst)
    send(reset_in_response_to(packet));
}

/// Delivers a datagram, or replies with an ICMP refusal. As on Linux, all sockets on the port receive a
/// multicast once any socket has joined its group on that interface.
void Stack::take_datagram(const Packet& packet) {
  if (const std::optional<Address>& group = packet.group) {
    const Membership membership = {group->with_port(0), packet.is_on_loopback};
    const bool is_for_all = group->is_broadcast() || membership.group == Address::v4({224, 0, 0, 1});
    if (!is_for_all && !groups_.contains(membership)) return;
    for (auto [each, end] = bound_.equal_range(packet.to.port); each != end; ++each)
      if (Socket& socket = *each->second; socket.protocol() == Protocol::udp &&
                                          socket.peer_.value_or(packet.from) == packet.from &&
                                          socket.takes(*group) &&
                                          (group->is_broadcast() || socket.options().receives_all_groups ||
                                           socket.groups_.contains(membership)))
        socket.take_datagram(packet);
    return;
  }
  if (Socket* socket = find(Protocol::udp, packet.to, packet.from)) return socket->take_datagram(packet);
  if (packet.is_refusal) return;
  if (!packet.is_of_client && packet.from != NameServer::address() &&
      !address_book_.is_for_machines(packet.to))
    Remarks::add(remarks.refused_ports, packet.to.port);
  send({.from = packet.to, .to = packet.from, .is_refusal = true, .is_of_client = packet.is_of_client});
}

/// Handles a new connection. A listener with a full backlog ignores the SYN, so the sender retransmits it.
void Stack::take_syn(const Packet& packet) {
  const Socket* listener = find(Protocol::tcp, packet.to, packet.from);
  if (listener == nullptr) {
    if (!packet.is_of_client && !address_book_.is_for_machines(packet.to) &&
        !had_listener_.contains(packet.to.port)) {
      note_outside(on_localhost(packet.to.port));
      Remarks::add(remarks.refused_ports, packet.to.port);
    }
    return send(reset_in_response_to(packet));
  }
  if (listener->waiting_.size() > listener->max_waiting_) return;
  const std::shared_ptr<Connection> connection =
      add_connection({packet.to, packet.from}, packet.is_of_client, opposite(packet.writer));
  connection->seeks_listener = true;
  connection->tcp.set(listener->options().tcp);
  connection->tcp.answer(packet, now_);
  settle(connection);
}

}  // namespace hearsay::host::net
