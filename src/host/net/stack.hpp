#pragma once

// The virtual network stack of one machine: its ports and connections. It does no I/O. Packets for the
// machine itself are delivered immediately. The caller carries all other packets between stacks, and advances
// the clock.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/slicing.hpp"
#include "base/time.hpp"
#include "host/net/directory.hpp"
#include "host/net/name_port.hpp"
#include "host/net/one_host.hpp"
#include "host/net/packet.hpp"
#include "host/net/port_claim.hpp"
#include "host/net/remarks.hpp"
#include "host/net/socket.hpp"

namespace hearsay::host::net {

struct Connection;

/// A stack must outlive its sockets, and the nodes that use it. As on Linux, the sockets of a killed program
/// are closed: the machine sends FIN or RST, and refuses new connections.
class Stack {
 public:
  static constexpr std::size_t kMaxSockets = 4'096;  ///< Opening more sockets fails with ENFILE.
  static constexpr std::uint32_t kFreePorts = 28'232;
  static constexpr std::size_t kMaxOutside = 16;
  static constexpr std::size_t kMaxLeaving = 200'000;
  /// The limit on queued UDP bytes. TCP is already limited by its windows.
  static constexpr std::size_t kMaxLeavingBytes = std::size_t{64} << 20;

  /// `address_book` must outlive the stack. With `loops_out`, even packets for this machine go out through
  /// `take_packets`, except those of Hearsay's clients. That lets faults act on a single program that
  /// contains all its nodes.
  Stack(std::size_t machine, const Directory& address_book, bool loops_out = false);
  ~Stack();
  Stack(const Stack&) = delete;
  Stack& operator=(const Stack&) = delete;

  /// Advances the clock to `now`, and fires the timers that are due. Call this at each virtual instant before
  /// a packet, a node or a client uses the stack. It is cheap if no timer is due.
  void run(Tick now);

  /// Returns when the next timer expires, or `kNever` if none is set.
  Tick next() const { return std::min(next_of_tcp(), name_port_ ? name_port_->next() : kNever); }

  /// Returns the packets sent since the last call, in order. Each is addressed to an existing machine, which
  /// with `loops_out` may be this one.
  std::vector<Packet> take_packets() {
    leaving_bytes_ = 0;
    return std::exchange(leaving_, {});
  }

  /// Whether the queue of outgoing packets is over its limit, so that the sending program must be stopped.
  bool is_flooded() const { return leaving_.size() > kMaxLeaving || leaving_bytes_ > kMaxLeavingBytes; }

  /// The last datagram from another machine that did not fit the program's buffer: its size, and the bytes
  /// read.
  struct Truncation {
    std::size_t size;
    std::size_t read;
  };
  const std::optional<Truncation>& truncation() const { return truncation_; }

  /// Delivers a packet from the network. With `slicing`, the program gets its bytes piece by piece.
  void receive(const Packet& packet, Slicing slicing = {});

  /// Lets a proxy take over the connection on which `request` has just arrived: the peer gets `response` and
  /// a FIN, and whatever the program writes from now on is discarded. With `awaits_program`, the response is
  /// sent only at the program's next write.
  void intercept(const Packet& request, std::string response, bool awaits_program);

  /// Returns a socket that is connecting to `port` from an address outside the cluster. Returns null if
  /// nothing listens there. Its packets never leave the machine.
  std::shared_ptr<Socket> connect_from_outside(std::uint16_t port);

  /// Whether `address` belongs to this machine.
  bool is_own(const Address& address) const;

  /// While the power is off, the machine neither sends nor receives. `forget_connections` drops all
  /// connections without notifying the peers, which get an RST when they next send.
  void set_power(bool is_on) { is_on_ = is_on; }
  void forget_connections();

  /// Frees the ports that existing connections hold, as if the machine had a new network namespace.
  void release_ports();

  /// An optional test of whether another machine is reachable. If it returns false, sends and new connections
  /// to that machine fail with ENETUNREACH. Their packets still go out through `take_packets`, so that the
  /// fault which has removed the route drops them and counts them as hits.
  std::function<bool(std::size_t machine)> has_route;

  /// The server for this machine's DNS queries, which must outlive the stack. If null, there is no DNS.
  NameServer* name_server = nullptr;

  /// Returns a new IPv4 or dual-stack socket, or null if the machine has too many. Hearsay's own clients use
  /// sockets just as programs do, but set `is_of_client`.
  std::shared_ptr<Socket> open(Protocol protocol, bool is_v6 = false, bool is_of_client = false);

  /// Returns an address at which a client on this machine reaches the TCP listener on `port`, or nothing if
  /// there is no listener.
  std::optional<Address> listener_at(std::uint16_t port) const;

  /// Whether a connection from another machine to `address` would find a listener.
  bool accepts_at(const Address& address) const {
    return is_on_ && !address_book_.is_old(address) && find(Protocol::tcp, address, {}) != nullptr;
  }

  /// Whether a pending connection or a datagram is waiting for a program to accept or read it.
  bool has_unread_input() const;

  /// An established connection that a program still has open, and that has seen neither a FIN nor an RST from
  /// the peer.
  struct OpenConnection {
    Address local;
    Address remote;
    Tick last_received;  ///< When the peer's last packet arrived.
    bool has_dialled;    ///< Whether the program initiated the connection.

    /// Since when the program has been waiting, without a timeout, for a response to what it sent. `kNever`
    /// if it is not waiting.
    Tick awaits_response;
  };
  std::vector<OpenConnection> open_connections() const;

  /// Another machine's refusal of this machine's latest connection attempt to an address. `refusals()` is
  /// keyed by that address.
  struct Refusal {
    Tick at;
    bool has_sent_since = false;  ///< Whether this machine has since sent anything but a SYN, to any machine.
  };
  const std::map<Address, Refusal>& refusals() const { return refusals_; }

  /// Returns the next sequence number that this machine expects on the connection of the incoming `packet`.
  /// It has received all earlier bytes. Returns 0 if there is no such connection.
  std::uint64_t received_of(const Packet& packet) const;
  bool has_connection(const Address& local, const Address& remote) const {
    return is_on_ && connections_.contains({local, remote});
  }

  /// Returns the ephemeral port with the index `number` on `machine`. As on Linux, each machine starts at a
  /// different port, but here the choice is deterministic.
  static std::uint16_t free_port_of(std::size_t machine, std::uint32_t number);

  /// Returns, in ascending order, the ports that have a TCP listener or an explicitly bound UDP socket.
  std::vector<std::uint16_t> ports(Protocol protocol) const;

  /// Whether the machine has at least one of the `ports`, and all of them are bound to 127.0.0.1.
  bool serves_only_localhost() const;

  /// The ports that have ever had a TCP listener.
  const std::set<std::uint16_t>& had_listener() const { return had_listener_; }

  /// The destinations outside the cluster that programs tried to reach, at most `kMaxOutside`. Each is an
  /// address such as "10.0.0.7:80", a port such as "localhost:5432" on which this machine never listened, the
  /// path of a Unix socket, or a name from a DNS query.
  const std::set<std::string>& outside() const { return outside_; }
  void note_outside(std::string what);

  /// The Unix sockets that this machine's programs have bound: their abstract names, or the identities of
  /// their files.
  std::set<std::string>& own_sockets() { return own_sockets_; }

  /// Maps the real name of each abstract Unix socket to the name that the program used.
  std::map<std::string, std::string> abstract_names;

  /// A counter that is set once programs of this machine talk to each other over a Unix socket. The kernel
  /// carries that traffic, so Hearsay cannot tell whom it wakes. Instead, each program's `Supervisor`
  /// increments the counter after the program has run, and the other programs then poll their sockets again.
  std::optional<std::uint64_t> unix_socket_activity;

  Remarks remarks;
  void note_unsupported(std::string what) { Remarks::add(remarks.unsupported, std::move(what)); }

  /// Makes this machine share its localhost with the other machines of `host`, which must outlive the stack.
  void share(OneHost& host) {
    host_ = &host;
    host.machines.push_back(this);
  }
  bool shares_host() const { return host_ != nullptr; }

  /// Returns `address` as programs see it. If the machines share one localhost (see `share`), each machine's
  /// address shows as 127.0.0.1.
  Address shown(const Address& address) const;

  std::size_t machine() const { return machine_; }
  const Directory& address_book() const { return address_book_; }

 private:
  friend class Socket;
  using Ends = std::pair<Address, Address>;  // The local and the remote address.

  Tick next_of_tcp() const { return timers_.empty() ? kNever : timers_.begin()->first; }
  bool is_for_name_server(const Packet& packet);
  void note_listener(std::uint16_t port);
  Address meant(Protocol protocol, const Address& to) const;
  bool is_claimed(const Socket& by, std::uint16_t port) const;
  bool is_taken_here(const Socket& by, const Address& address) const;
  void send_to_all(Packet packet, bool loops, bool leaves_machine);
  bool can_reach(const Address& to);
  bool has_no_route(const Address& to) const;
  Address source_for(const Address& to) const;
  std::uint16_t free_port();
  bool is_taken(const Socket& by, const Address& address) const;
  Socket* find(Protocol protocol, const Address& to, const Address& from) const;
  std::shared_ptr<Connection> add_connection(const Ends& ends, bool is_of_client, WriterRole writer);
  void send_proxy_response(const std::shared_ptr<Connection>& connection);
  void settle(const std::shared_ptr<Connection>& connection);
  bool leaves(const Packet& packet) const;
  void send(Packet packet);
  void note_contact(const Packet& packet);
  void loop_back();
  void take_in(const Packet& packet, Slicing slicing = {});
  void take_datagram(const Packet& packet);
  void take_syn(const Packet& packet);

  std::size_t machine_;
  const Directory& address_book_;
  bool loops_out_;
  OneHost* host_ = nullptr;
  bool is_on_ = true;
  bool has_writers_ = false;  // Whether `Socket::expose_as_writer` has ever been called.
  Tick now_ = 0;
  std::size_t sockets_ = 0;
  // The bound sockets by port. Connections are in `connections_`.
  std::multimap<std::uint16_t, Socket*> bound_;
  std::map<Ends, std::shared_ptr<Connection>> connections_;
  // When TIME_WAIT ends, for the connections that were already removed from `connections_`.
  std::map<PortClaim, Tick> time_waits_;
  // The round-trip time of earlier connections, by remote IP address.
  std::map<Address, Duration> round_trips_;
  std::map<Address, Refusal> refusals_;
  std::set<std::pair<Tick, Ends>> timers_;
  std::uint64_t connections_made_ = 0;
  std::uint32_t ports_given_ = 0;
  std::vector<Packet> leaving_;
  std::size_t leaving_bytes_ = 0;
  std::optional<Truncation> truncation_;
  std::deque<Packet> looping_;
  bool is_looping_ = false;
  std::set<std::string> outside_;
  std::set<std::uint16_t> had_listener_;
  std::set<std::string> own_sockets_;
  std::multiset<Membership> groups_;     // The multicast groups that sockets have joined.
  std::unique_ptr<NamePort> name_port_;  // Created at the first DNS query.
};

}  // namespace hearsay::host::net
