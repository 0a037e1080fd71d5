#pragma once

// A virtual UDP or TCP socket, whose operations give the same results as on Linux. It never blocks. Functions
// that return a number return a negative errno on failure.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/net/packet.hpp"
#include "host/net/tcp.hpp"

namespace hearsay::host::net {

class Stack;
struct Connection;

/// A socket's membership of a multicast group on one interface.
struct Membership {
  Address group;
  bool is_on_loopback = false;  ///< The interface: lo if true, and otherwise eth0.

  friend auto operator<=>(const Membership&, const Membership&) = default;
};

/// `Stack::open` creates a socket, and the destructor closes it.
class Socket {
 public:
  static constexpr std::size_t kMaxDatagram = 65'507;
  static constexpr std::size_t kMaxBacklog = 4'096;

  struct Options {
    bool is_v6_only = false;
    bool reuses_address = false;
    bool reuses_port = false;
    bool resets_at_close = false;  ///< SO_LINGER with a timeout of 0.
    /// The UDP receive buffer in bytes. As in Linux, each datagram takes 768 bytes more than its payload.
    std::size_t datagram_buffer = 212'992;
    Tcp::Options tcp = {};
    bool may_broadcast = false;
    bool loops_multicast = true;
    /// Whether IP_MULTICAST_IF names lo. If unset, the bound address decides.
    std::optional<bool> multicasts_on_loopback = {};
    /// IP_MULTICAST_ALL: also receive the groups that other sockets have joined.
    bool receives_all_groups = true;
    std::uint8_t time_to_live = 64;
    std::uint8_t multicast_time_to_live = 1;
    bool is_corked = false;    ///< UDP_CORK.
    bool may_fragment = true;  ///< Cleared by some modes of IP_MTU_DISCOVER.
  };

  Socket(Stack& stack, Protocol protocol, bool is_v6, bool is_of_client);
  ~Socket();
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  /// Marks the socket of a client that makes a write. Its packets then leave through `Stack::take_packets`
  /// even if they are for its own machine, so that faults can hit them. Call this before the socket is used.
  void expose_as_writer();

  int bind(Address address);
  int listen(int backlog);

  /// For TCP, this returns -EINPROGRESS, and bytes can be sent once `events()` has POLLOUT. A connection
  /// within one machine is established immediately.
  int connect(Address to);
  void disconnect();

  /// Returns a socket for the next pending connection, or null if there is none.
  std::shared_ptr<Socket> accept();

  /// Attaches the next pending connection to the new `socket`. Call this only if `has_waiting()` is true.
  void accept_into(Socket& socket);
  bool has_waiting() const { return !waiting_.empty(); }

  /// Returns the number of bytes accepted, or a negative errno such as -EAGAIN. Only UDP uses `to`. `more` is
  /// MSG_MORE: for UDP, the next call continues the same datagram.
  std::int64_t send(std::string_view bytes, const std::optional<Address>& to = {}, bool more = false);

  /// Joins or leaves a multicast group.
  int set_member(const Membership& membership, bool is_member);

  /// Returns how many bytes `send` would accept now.
  std::size_t space() const;

  struct Received {
    int error = 0;           ///< 0 or a negative errno. It is -EAGAIN if nothing has arrived.
    std::string bytes = {};  ///< For TCP, no bytes and no error mean the end of the stream.
    Address from = {};
    std::size_t size = 0;  ///< The size of the whole datagram, even if `bytes` is truncated.
    Address to = {};       ///< The destination that the sender gave, which may be a group.
    std::uint8_t time_to_live = 0;
    bool is_on_loopback = false;  ///< Whether a multicast arrived on the loopback interface.
  };
  Received receive(std::size_t max, bool peeks = false);

  /// Records that the program has found nothing to read, and waits without a timeout.
  void note_wait();

  int shutdown(bool reading, bool writing);

  /// Returns the `poll` events that the socket has now.
  short events() const;

  /// Returns the pending errno, and clears it.
  int take_error();

  std::size_t unread() const;
  std::size_t unacknowledged() const;

  Protocol protocol() const { return protocol_; }
  bool is_v6() const { return is_v6_; }
  bool is_listening() const { return is_listening_; }
  bool is_connecting() const;
  const Address& local() const { return local_; }
  std::optional<Address> peer() const;
  const Address& remote() const;  ///< The peer of the TCP connection, even after it has ended.

  const Tcp* tcp() const;  ///< Null if the socket has no TCP connection.

  const Options& options() const { return options_; }
  void set(const Options& options);
  void flush();  ///< Sends held-back bytes. Call this whenever TCP_NODELAY is set or TCP_CORK is cleared.
  void set_quick_acknowledgements(bool are_quick);  ///< TCP_QUICKACK.

  /// Counts the events that made the socket readable (`in`) or writable (`out`), for edge-triggered epoll.
  struct Edges {
    std::uint64_t in = 0;
    std::uint64_t out = 0;
  };
  const Edges& edges() const { return edges_; }

  /// Registers a flag that is set whenever the socket becomes readable or writable, that is, whenever a
  /// counter in `edges()` grows.
  void report_to(std::shared_ptr<bool> has_news) { has_news_ = std::move(has_news); }

  /// Registers the ready list of an epoll instance. Each change that may add to `events()` then inserts
  /// `descriptor` into `ready`.
  void add_watcher(const std::shared_ptr<std::set<int>>& ready, int descriptor);

 private:
  friend class NamePort;
  friend class Stack;

  void wake(bool in, bool out);
  bool takes(const Address& to) const;
  std::optional<Address> source_for(const Address& to) const;
  void unbind();
  void claim_port();
  void take_connection(std::shared_ptr<Connection> connection);
  void drop_backlog();
  int connect_stream(const Address& to);
  std::int64_t send_datagram(std::string_view bytes, const std::optional<Address>& to);
  Received receive_datagram(std::size_t max, bool peeks);
  void take_datagram(const Packet& packet);

  Stack& stack_;
  Protocol protocol_;
  bool is_v6_;
  bool is_of_client_;
  WriterRole writer_ = WriterRole::none;
  Options options_;
  Address local_;
  bool is_bound_ = false;
  bool chose_port_ = false;  // Whether the program bound a specific port, rather than port 0.
  bool reads_no_more_ = false;
  Edges edges_;
  std::shared_ptr<bool> has_news_;
  std::vector<std::pair<std::weak_ptr<std::set<int>>, int>> watchers_;

  // TCP state.
  std::shared_ptr<Connection> connection_;
  bool reported_connected_ = false;
  bool is_listening_ = false;
  std::size_t max_waiting_ = 0;
  std::deque<std::shared_ptr<Connection>> waiting_;  // The established connections that wait for `accept`.

  // UDP state.
  std::optional<Address> peer_;
  std::optional<Address> unconnected_;  // The wildcard address that `local_` had before `connect`.
  std::deque<Packet> datagrams_;
  std::size_t buffered_ = 0;
  int error_ = 0;
  // An unfinished datagram (MSG_MORE or UDP_CORK), and its destination.
  std::optional<std::pair<std::string, std::optional<Address>>> begun_;
  std::set<Membership> groups_;
};

}  // namespace hearsay::host::net
