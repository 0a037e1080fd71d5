#include "host/net/socket.hpp"

#include <poll.h>

#include <algorithm>
#include <cerrno>

#include "host/net/connection.hpp"
#include "host/net/stack.hpp"

namespace hearsay::host::net {
namespace {

constexpr std::size_t kCostOfDatagram = 768;

}  // namespace

Socket::Socket(Stack& stack, Protocol protocol, bool is_v6, bool is_of_client)
    : stack_(stack),
      protocol_(protocol),
      is_v6_(is_v6),
      is_of_client_(is_of_client),
      local_(is_v6 ? Address{} : Address::v4({})) {
  ++stack_.sockets_;
}

Socket::~Socket() {
  --stack_.sockets_;
  while (!groups_.empty()) set_member(*groups_.begin(), false);
  unbind();
  drop_backlog();
  if (!connection_) return;
  connection_->socket = nullptr;
  if (options_.resets_at_close)
    connection_->tcp.abort();
  else
    connection_->tcp.close(stack_.now_);
  stack_.settle(connection_);
}

void Socket::expose_as_writer() {
  writer_ = WriterRole::sender;
  stack_.has_writers_ = true;
}

void Socket::set(const Options& options) {
  const bool was_corked = std::exchange(options_, options).is_corked;
  if (was_corked && !options.is_corked && begun_) send("");
  if (!connection_) return;
  claim_port();
  connection_->tcp.set(options.tcp);
  stack_.settle(connection_);
}

void Socket::flush() {
  if (!connection_) return;
  connection_->tcp.flush(stack_.now_);
  stack_.settle(connection_);
}

void Socket::set_quick_acknowledgements(bool are_quick) {
  if (!connection_) return;
  connection_->tcp.set_quick_acknowledgements(are_quick, stack_.now_);
  stack_.settle(connection_);
}

// ---- Addresses.

/// Whether the socket's local IP address matches packets that are sent to `to`.
bool Socket::takes(const Address& to) const {
  if (stack_.shares_host() && local_.is_loopback() && stack_.address_book().machine_at(to)) return true;
  if (!local_.is_any()) return local_.ip == to.ip;
  return local_.is_v4() ? to.is_v4() : !to.is_v4() || !options_.is_v6_only;
}

int Socket::bind(Address address) {
  if (is_bound_ || connection_) return -EINVAL;
  if (stack_.address_book().is_broadcast(address)) address = stack_.meant(protocol_, address);
  if (!address.is_any() && !stack_.is_own(address) && !address.is_group_address()) {
    if (address.is_v4()) Remarks::add(stack_.remarks.foreign, address.ip_text());
    return -EADDRNOTAVAIL;
  }
  chose_port_ = address.port != 0;
  if (!chose_port_) address.port = stack_.free_port();
  const Address before = std::exchange(local_, address);
  if (stack_.is_taken(*this, address)) {
    local_ = before;
    return -EADDRINUSE;
  }
  if (stack_.host_ != nullptr) stack_.host_->owners[{protocol_, address.port}] = stack_.machine_;
  is_bound_ = true;
  stack_.bound_.emplace(address.port, this);
  return 0;
}

void Socket::unbind() {
  if (!std::exchange(is_bound_, false)) return;
  auto each = stack_.bound_.lower_bound(local_.port);
  while (each->second != this) ++each;
  stack_.bound_.erase(each);
}

/// Makes the connection hold its local port. Hearsay's own clients hold none: they stand for clients on other
/// machines, so their ports must not block a server's `bind`.
void Socket::claim_port() {
  if (is_of_client_) return;
  connection_->claim = {local_.port, local_, options_.reuses_address, options_.reuses_port};
}

std::optional<Address> Socket::peer() const {
  if (!connection_) return peer_;
  return connection_->tcp.state() == Tcp::State::open ? std::optional(connection_->remote) : std::nullopt;
}

const Tcp* Socket::tcp() const { return connection_ ? &connection_->tcp : nullptr; }

const Address& Socket::remote() const { return connection_->remote; }

/// Returns the source address for a packet to `to`. Returns nothing if `to` is on another machine but the
/// socket is bound to localhost, to which that machine could not reply.
std::optional<Address> Socket::source_for(const Address& to) const {
  if (to.is_group_address() || (stack_.shares_host() && !stack_.is_own(to)))
    return to.is_v4() ? stack_.address_book().address(stack_.machine_, local_.port) : Address{};
  if (local_.is_any() || local_.is_group_address()) return stack_.source_for(to).with_port(local_.port);
  return stack_.is_own(to) || stack_.address_book().is_for_machines(local_) ? std::optional(local_)
                                                                            : std::nullopt;
}

// ---- Opening connections.

int Socket::listen(int backlog) {
  if (protocol_ != Protocol::tcp) return -EOPNOTSUPP;
  if (connection_) return -EINVAL;
  if (!is_bound_) bind(local_);
  if (!is_listening_ && stack_.is_taken(*this, local_)) return -EADDRINUSE;
  is_listening_ = true;
  max_waiting_ = std::min<std::size_t>(static_cast<unsigned>(backlog), kMaxBacklog);
  stack_.note_listener(local_.port);
  return 0;
}

void Socket::take_connection(std::shared_ptr<Connection> connection) {
  waiting_.push_back(std::move(connection));
  wake(true, false);
}

void Socket::drop_backlog() {
  is_listening_ = false;
  for (const std::shared_ptr<Connection>& connection : std::exchange(waiting_, {})) {
    connection->tcp.abort();
    stack_.settle(connection);
  }
}

std::shared_ptr<Socket> Socket::accept() {
  std::shared_ptr<Socket> socket = waiting_.empty() ? nullptr : stack_.open(protocol_, is_v6_);
  if (socket) accept_into(*socket);
  return socket;
}

void Socket::accept_into(Socket& socket) {
  socket.connection_ = std::move(waiting_.front());
  waiting_.pop_front();
  socket.connection_->socket = &socket;
  socket.local_ = socket.connection_->local;
  socket.options_ = options_;
  socket.reported_connected_ = true;
  socket.claim_port();
}

/// A UDP socket may connect even to an address outside the virtual network, since programs do that to learn
/// their own address.
int Socket::connect(Address to) {
  if (to.is_any()) {
    if (to.is_v4()) to = Address::localhost(to.port);
    to.ip.back() = 1;
  }
  to = stack_.meant(protocol_, to);
  if (protocol_ == Protocol::tcp) return connect_stream(to);
  if (to.is_broadcast() && !options_.may_broadcast) return -EACCES;
  if (stack_.has_no_route(to)) return -ENETUNREACH;
  if (!is_bound_) bind(local_);
  const std::optional<Address> source = source_for(to);
  if (!source || source->is_any()) return source ? -ENETUNREACH : -EINVAL;
  if (local_.is_any()) unconnected_ = local_;
  local_ = *source;
  peer_ = to;
  return 0;
}

void Socket::disconnect() {
  peer_.reset();
  local_ = std::exchange(unconnected_, {}).value_or(local_);
}

int Socket::connect_stream(const Address& to) {
  if (is_listening_) return -EISCONN;
  if (is_connecting()) return -EALREADY;
  if (connection_ && connection_->tcp.has_opened())
    return std::exchange(reported_connected_, true) ? -EISCONN : 0;
  if (connection_) {
    const int error = take_error();
    std::exchange(connection_, nullptr)->socket = nullptr;
    if (!is_bound_) local_ = is_v6_ ? Address{} : Address::v4({});
    return error != 0 ? -error : -ECONNABORTED;
  }
  if (!stack_.can_reach(to)) return -ECONNREFUSED;
  std::optional<Address> source = source_for(to);
  if (!source) return -EINVAL;
  constexpr int kTries = 100;
  const auto is_busy = [&] {
    const auto old = stack_.connections_.find({*source, to});
    return source->port == 0 || *source == to ||
           (old != stack_.connections_.end() && !old->second->is_over());
  };
  for (int tries = 0; !is_bound_ && tries < kTries && is_busy(); ++tries) source->port = stack_.free_port();
  if (is_busy()) return -EADDRNOTAVAIL;
  if (stack_.has_no_route(to)) {
    stack_.send(
        {.protocol = Protocol::tcp, .from = *source, .to = to, .syn = true, .is_of_client = is_of_client_});
    return -ENETUNREACH;
  }
  local_ = *source;
  connection_ = stack_.add_connection({local_, to}, is_of_client_, writer_);
  connection_->socket = this;
  claim_port();
  connection_->tcp.set(options_.tcp);
  connection_->tcp.connect(stack_.now_);
  stack_.settle(connection_);
  return -EINPROGRESS;
}

bool Socket::is_connecting() const { return connection_ && connection_->tcp.state() == Tcp::State::syn_sent; }

// ---- Sending and receiving.

std::size_t Socket::space() const {
  return connection_ ? connection_->tcp.space() : protocol_ == Protocol::udp ? kMaxDatagram : 0;
}

std::int64_t Socket::send(std::string_view bytes, const std::optional<Address>& to, bool more) {
  if (const int error = take_error()) return -error;
  if (protocol_ == Protocol::udp && !begun_ && !more && !options_.is_corked) return send_datagram(bytes, to);
  if (protocol_ == Protocol::udp) {
    auto [all, first_to] = std::exchange(begun_, {}).value_or(std::pair(std::string(), to));
    if (all.append(bytes).size() > kMaxDatagram) return -EMSGSIZE;
    if (!more && !options_.is_corked)
      return std::min<std::int64_t>(send_datagram(all, first_to), std::ssize(bytes));
    begun_.emplace(std::move(all), first_to);
    return std::ssize(bytes);
  }
  if (connection_ && connection_->proxy_response && connection_->tcp.state() != Tcp::State::closed) {
    stack_.send_proxy_response(connection_);
    return std::ssize(bytes);
  }
  if (!connection_ || connection_->is_over() || connection_->tcp.is_finished()) return -EPIPE;
  if (is_connecting() || space() == 0) return -EAGAIN;
  const std::size_t count = connection_->tcp.write(bytes, more, stack_.now_);
  connection_->has_sent_last = true;
  connection_->waits_since = kNever;
  stack_.settle(connection_);
  return static_cast<std::int64_t>(count);
}

std::int64_t Socket::send_datagram(std::string_view bytes, const std::optional<Address>& to) {
  if (!to && !peer_) return -EDESTADDRREQ;
  if (bytes.size() > kMaxDatagram) return -EMSGSIZE;
  Address target = to ? *to : *peer_;
  if (target.is_any()) target = Address::localhost(target.port);
  target = stack_.meant(protocol_, target);
  if (target.is_broadcast() && !options_.may_broadcast) return -EACCES;
  if (target.is_multicast() && !target.is_v4()) stack_.note_unsupported("multicast over IPv6");
  if (target.is_group_address() ? !target.is_v4() : !stack_.can_reach(target)) return -ENETUNREACH;
  if (!is_bound_) bind(local_);
  const std::optional<Address> source = source_for(target);
  if (!source || target.port == 0) return -EINVAL;
  Packet packet = {.from = *source,
                   .to = target,
                   .bytes = std::string(bytes),
                   .is_of_client = is_of_client_,
                   .writer = writer_};
  packet.time_to_live = target.is_multicast() ? options_.multicast_time_to_live : options_.time_to_live;
  if (target.is_multicast())
    packet.is_on_loopback = options_.multicasts_on_loopback.value_or(
        local_.is_loopback() && !stack_.address_book().is_for_machines(local_));
  // The MTU of Ethernet, minus the IPv4 and UDP headers.
  constexpr std::size_t kMaxUnfragmented = 1'472;
  if (!options_.may_fragment && bytes.size() > kMaxUnfragmented && target.is_v4() &&
      (target.is_group_address() ? !packet.is_on_loopback : !stack_.is_own(target)))
    return -EMSGSIZE;
  if (target.is_multicast()) {
    if (packet.is_on_loopback && !stack_.shares_host()) packet.from = Address::localhost(local_.port);
    const bool loops = options_.loops_multicast || packet.is_on_loopback;
    const bool leaves = packet.time_to_live > 0 && !packet.is_on_loopback;
    // If the machines share one localhost (`OneHost`), the program takes them all for its own machine. So the
    // others get the packet only if multicast loops back.
    stack_.send_to_all(std::move(packet), loops, stack_.shares_host() ? loops : leaves);
  } else if (target.is_broadcast()) {
    stack_.send_to_all(std::move(packet), true, true);
  } else {
    stack_.send(std::move(packet));
  }
  stack_.loop_back();
  return stack_.has_no_route(target) ? -ENETUNREACH : std::ssize(bytes);
}

int Socket::set_member(const Membership& membership, bool is_member) {
  constexpr std::size_t kMax = 20;
  if (!membership.group.is_multicast()) return -EINVAL;
  if (groups_.contains(membership) == is_member) return is_member ? -EADDRINUSE : -EADDRNOTAVAIL;
  if (is_member && membership.group.is_v4() && groups_.size() >= kMax) return -ENOBUFS;
  if (is_member) {
    stack_.groups_.insert(membership);
    groups_.insert(membership);
  } else {
    stack_.groups_.erase(stack_.groups_.find(membership));
    groups_.erase(groups_.find(membership));
  }
  return 0;
}

/// Queues a datagram, or drops it if the buffer is full. As on Linux, an ICMP refusal is reported only to a
/// connected socket.
void Socket::take_datagram(const Packet& packet) {
  if (packet.is_refusal) {
    if (peer_) error_ = ECONNREFUSED;
    return wake(peer_.has_value(), peer_.has_value());
  }
  if (buffered_ > options_.datagram_buffer) return;
  buffered_ += packet.bytes.size() + kCostOfDatagram;
  datagrams_.push_back(packet);
  wake(true, false);
}

void Socket::note_wait() {
  if (connection_) connection_->waits_since = std::min(connection_->waits_since, stack_.now_);
}

Socket::Received Socket::receive(std::size_t max, bool peeks) {
  if (protocol_ == Protocol::udp) return receive_datagram(max, peeks);
  if (!connection_) return {.error = -ENOTCONN};
  Tcp& tcp = connection_->tcp;
  if (connection_->readable().empty()) {
    if (connection_->is_at_end()) return {};
    if (const int error = take_error()) return {.error = -error};
    return {.error = connection_->is_over() || reads_no_more_ ? 0 : -EAGAIN};
  }
  Received received = {.bytes = std::string(connection_->readable().substr(0, max))};
  received.size = received.bytes.size();
  if (peeks) return received;
  tcp.read(received.size, stack_.now_);
  connection_->has_sent_last = false;
  connection_->waits_since = kNever;
  stack_.settle(connection_);
  return received;
}

Socket::Received Socket::receive_datagram(std::size_t max, bool peeks) {
  if (const int error = take_error()) return {.error = -error};
  if (datagrams_.empty()) return {.error = reads_no_more_ ? 0 : -EAGAIN};
  const Packet& first = datagrams_.front();
  Received received = {0,
                       first.bytes.substr(0, max),
                       first.from,
                       first.bytes.size(),
                       first.group.value_or(first.to),
                       first.time_to_live,
                       first.is_on_loopback};
  if (peeks) return received;
  if (received.size > max && !stack_.is_own(first.from)) stack_.truncation_ = {received.size, max};
  buffered_ -= received.size + kCostOfDatagram;
  datagrams_.pop_front();
  return received;
}

int Socket::shutdown(bool reading, bool writing) {
  const bool was_open = is_listening_ || peer_ || (connection_ && !connection_->is_over());
  if (reading && is_listening_)
    drop_backlog();
  else
    reads_no_more_ |= reading && (was_open || protocol_ == Protocol::udp);
  if (connection_ && was_open) {
    if (is_connecting())
      connection_->tcp.abort();
    else if (writing)
      connection_->tcp.finish(stack_.now_);
    stack_.settle(connection_);
  }
  wake(true, true);
  return was_open ? 0 : -ENOTCONN;
}

// ---- Readiness.

short Socket::events() const {
  constexpr int kIn = POLLIN | POLLRDNORM;
  constexpr int kOut = POLLOUT | POLLWRNORM;
  constexpr int kEnd = kIn | POLLRDHUP;
  const auto given = [](bool is_so, int events) { return is_so ? events : 0; };
  int events = given(reads_no_more_, kEnd);
  if (protocol_ == Protocol::udp) {
    events |= kOut | given(!datagrams_.empty(), kIn) | given(error_ != 0, POLLERR);
  } else if (!connection_) {
    events = is_listening_ ? given(!waiting_.empty(), kIn) : kOut | POLLHUP;
  } else if (!is_connecting()) {
    const Tcp& tcp = connection_->tcp;
    events |= given(!connection_->readable().empty(), kIn) | given(connection_->is_at_end(), kEnd);
    events |= given(connection_->is_writable() || tcp.is_finished(), kOut) | given(tcp.error() != 0, POLLERR);
    events |= given(connection_->is_over() || (tcp.is_finished() && (events & POLLRDHUP) != 0),
                    kEnd | kOut | POLLHUP);
  }
  return static_cast<short>(events);
}

int Socket::take_error() { return connection_ ? connection_->tcp.take_error() : std::exchange(error_, 0); }

std::size_t Socket::unread() const {
  if (connection_) return connection_->readable().size();
  return datagrams_.empty() ? 0 : datagrams_.front().bytes.size();
}

std::size_t Socket::unacknowledged() const { return connection_ ? connection_->tcp.unacknowledged() : 0; }

void Socket::add_watcher(const std::shared_ptr<std::set<int>>& ready, int descriptor) {
  std::erase_if(watchers_, [&](const auto& each) {
    return each.first.expired() || (each.second == descriptor && each.first.lock() == ready);
  });
  watchers_.emplace_back(ready, descriptor);
}

/// Notifies the epoll instances that watch this socket. `in` and `out` say whether it has become readable or
/// writable, which edge-triggered epoll counts. Call this after each change that may add to `events()`, even
/// if both arguments are false.
void Socket::wake(bool in, bool out) {
  for (const auto& [list, descriptor] : watchers_)
    if (const std::shared_ptr<std::set<int>> ready = list.lock()) ready->insert(descriptor);
  edges_.in += in ? 1 : 0;
  edges_.out += out ? 1 : 0;
  if (has_news_ && (in || out)) *has_news_ = true;
}

}  // namespace hearsay::host::net
