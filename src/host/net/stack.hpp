#pragma once

// The network stack of one machine: its ports and connections. It does no I/O. Packets for the machine itself
// arrive at once. Its user carries all others, and moves its clock.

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

/// It must outlive its sockets, and the nodes that run on it. A killed program closes its sockets, as in
/// Linux: the machine sends FIN or RST, and refuses new connections.
class Stack {
 public:
  static constexpr std::size_t kMaxSockets = 4'096;  ///< more fail with ENFILE
  static constexpr std::uint32_t kFreePorts = 28'232;
  static constexpr std::size_t kMaxOutside = 16;
  static constexpr std::size_t kMaxLeaving = 200'000;
  static constexpr std::size_t kMaxLeavingBytes = std::size_t{64}
                                                  << 20;  ///< of datagrams; TCP has its windows

  /// `address_book` must outlive it. With `loops_out`, also the packets for this machine leave
  /// it, except those of clients. That serves a program which holds all its nodes.
  Stack(std::size_t machine, const Directory& address_book, bool loops_out = false);
  ~Stack();
  Stack(const Stack&) = delete;
  Stack& operator=(const Stack&) = delete;

  /// Moves the clock to `now`, and lets timers expire. Call it at each instant before anything else uses the
  /// machine: a packet, a node or a client. It is cheap if no timer is due.
  void run(Tick now);

  /// When a timer next expires; kNever: none runs.
  Tick next() const { return std::min(next_of_tcp(), name_port_ ? name_port_->next() : kNever); }

  /// The packets that have left since the last call, in order. Each is for an existing machine:
  /// the one at `to`, or this one with `loops_out`.
  std::vector<Packet> take_packets() {
    leaving_bytes_ = 0;
    return std::exchange(leaving_, {});
  }

  /// Whether so many packets wait for `take_packets` that their sender must be stopped.
  bool is_flooded() const { return leaving_.size() > kMaxLeaving || leaving_bytes_ > kMaxLeavingBytes; }

  /// The last datagram from another machine of which a program read only the beginning.
  struct Truncation {
    std::size_t size;
    std::size_t read;
  };
  const std::optional<Truncation>& truncation() const { return truncation_; }

  void receive(const Packet& packet);

  /// Without power, the machine sends nothing and takes nothing in. `forget_connections` ends them without a
  /// word, so the other ends get RST when they next send.
  void set_power(bool is_on) { is_on_ = is_on; }
  void forget_connections();

  /// The present connections no longer keep anybody from binding their ports, as in a new network namespace.
  void release_ports();

  /// If this is set, and false for another machine, sends and new connections to it fail with ENETUNREACH.
  /// Their packets leave all the same, so that the fault which takes them counts them.
  std::function<bool(std::size_t machine)> has_route;

  /// Answers the machine's queries of DNS, and must outlive it. Null: nobody does.
  NameServer* name_server = nullptr;

  /// A new socket for IPv4, or for both. Null if the machine has too many. Clients of Hearsay use a socket as
  /// a program does; they set `is_of_client`.
  std::shared_ptr<Socket> open(Protocol protocol, bool is_v6 = false, bool is_of_client = false);

  /// An address at which a client on this machine reaches the TCP listener of a port; nothing: none listens.
  std::optional<Address> listener_at(std::uint16_t port) const;

  /// Whether a connection from another machine to this address would find a listener.
  bool accepts_at(const Address& address) const {
    return is_on_ && !address_book_.is_old(address) && find(Protocol::tcp, address, {}) != nullptr;
  }

  /// Whether a connection or a datagram waits for a program to take it.
  bool has_unread_input() const;

  /// A connection that a program holds, and whose end it has not been told.
  struct OpenConnection {
    Address local;
    Address remote;
    Tick last_received;  ///< when its last packet came
    bool has_dialled;    ///< The program has opened it.

    /// Since then the program waits for an answer to what it has sent, without a timeout. kNever: it does
    /// not.
    Tick awaits_response;
  };
  std::vector<OpenConnection> open_connections() const;

  /// Another machine has refused the last connection that programs have tried to an address.
  struct Refusal {
    Tick at;
    bool has_sent_since = false;  ///< anything but a dial, to any machine
  };
  const std::map<Address, Refusal>& refusals() const { return refusals_; }

  /// The machine has all bytes of this packet's stream that come before the returned sequence number.
  std::uint64_t received_of(const Packet& packet) const;
  bool has_connection(const Address& local, const Address& remote) const {
    return is_on_ && connections_.contains({local, remote});
  }

  /// Each machine hands out its free ports from another one on, as Linux does. No random number decides that.
  static std::uint16_t free_port_of(std::size_t machine, std::uint32_t number);

  /// The ports that have a TCP listener, or a UDP socket that was bound to them; ascending.
  std::vector<std::uint16_t> ports(Protocol protocol) const;

  /// Whether it has such ports, and all of them are bound to 127.0.0.1.
  bool serves_only_localhost() const;

  /// The ports that have ever had a TCP listener.
  const std::set<std::uint16_t>& had_listener() const { return had_listener_; }

  /// What programs tried to reach outside of the machines, and were refused: "10.0.0.7:80", "localhost:5432"
  /// if nobody here ever listened there, the path of a socket, or the host name in a DNS query. At most
  /// kMaxOutside.
  const std::set<std::string>& outside() const { return outside_; }
  void note_outside(std::string what);

  /// What tells the files of Unix sockets apart that programs of this machine have bound.
  std::set<std::string>& own_sockets() { return own_sockets_; }

  /// The abstract names that they wrote, by those that the real machine has for them.
  std::map<std::string, std::string> abstract_names;

  /// Programs of this machine talk over such a socket. We do not see that traffic. So each of them counts
  /// here when it has worked, and the others then look at their sockets.
  std::optional<std::uint64_t> hidden_work;

  Remarks remarks;
  void note_unsupported(std::string what) { Remarks::add(remarks.unsupported, std::move(what)); }

  /// From now on it shares its localhost with the other machines of `host`, which must outlive it.
  void share(OneHost& host) {
    host_ = &host;
    host.machines.push_back(this);
  }
  bool shares_host() const { return host_ != nullptr; }

  /// An address as programs see it.
  Address shown(const Address& address) const;

  std::size_t machine() const { return machine_; }
  const Directory& address_book() const { return address_book_; }

 private:
  friend class Socket;
  using Ends = std::pair<Address, Address>;  // local, remote

  Tick next_of_tcp() const { return timers_.empty() ? kNever : timers_.begin()->first; }
  bool is_for_name_server(const Packet& packet);
  void note_listener(std::uint16_t port);
  bool is_own(const Address& address) const;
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
  std::shared_ptr<Connection> add_connection(const Ends& ends, bool is_of_client);
  void settle(const std::shared_ptr<Connection>& connection);
  bool leaves(const Packet& packet) const;
  void send(Packet packet);
  void note_contact(const Packet& packet);
  void loop_back();
  void take_in(const Packet& packet);
  void take_datagram(const Packet& packet);
  void take_syn(const Packet& packet);

  std::size_t machine_;
  const Directory& address_book_;
  bool loops_out_;
  OneHost* host_ = nullptr;
  bool is_on_ = true;
  Tick now_ = 0;
  std::size_t sockets_ = 0;
  std::multimap<std::uint16_t, Socket*> bound_;  // by port; connections are not here
  std::map<Ends, std::shared_ptr<Connection>> connections_;
  std::map<PortClaim, Tick> time_waits_;     // when TIME_WAIT ends, for the connections that are not kept
  std::map<Address, Duration> round_trips_;  // of the connections that have ended, by machine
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
  std::multiset<Membership> groups_;     // that its sockets have joined
  std::unique_ptr<NamePort> name_port_;  // since the first query
};

}  // namespace hearsay::host::net
