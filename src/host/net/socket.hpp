#pragma once

// A socket of UDP or TCP, with the results that Linux gives. It never blocks. Each function that returns a
// number returns a negative errno if it fails.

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

struct Membership {
  Address group;
  bool is_on_loopback = false;  ///< else on eth0

  friend auto operator<=>(const Membership&, const Membership&) = default;
};

/// Stack::open makes it. The destructor closes it.
class Socket {
 public:
  static constexpr std::size_t kMaxDatagram = 65'507;
  static constexpr std::size_t kMaxBacklog = 4'096;

  struct Options {
    bool is_v6_only = false;
    bool reuses_address = false;
    bool reuses_port = false;
    bool resets_at_close = false;           ///< SO_LINGER with a time of 0
    std::size_t datagram_buffer = 212'992;  ///< each datagram counts 768 bytes more, as in Linux
    Tcp::Options tcp = {};
    bool may_broadcast = false;
    bool loops_multicast = true;
    std::optional<bool> multicasts_on_loopback =
        {};                           ///< by IP_MULTICAST_IF; nothing: the bound address decides
    bool receives_all_groups = true;  ///< that other sockets have joined: IP_MULTICAST_ALL
    std::uint8_t time_to_live = 64;
    std::uint8_t multicast_time_to_live = 1;
    bool is_corked = false;    ///< UDP_CORK
    bool may_fragment = true;  ///< by IP_MTU_DISCOVER
  };

  Socket(Stack& stack, Protocol protocol, bool is_v6, bool is_of_client);
  ~Socket();
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  int bind(Address address);
  int listen(int backlog);

  /// TCP returns -EINPROGRESS; bytes can be sent once `events` has POLLOUT. On the same machine that is at
  /// once.
  int connect(Address to);
  void disconnect();

  /// Null if no connection waits.
  std::shared_ptr<Socket> accept();

  /// The same into a new socket. Call this only if it `has_waiting`.
  void accept_into(Socket& socket);
  bool has_waiting() const { return !waiting_.empty(); }

  /// Returns how many bytes it took, or -EAGAIN. Only UDP looks at `to`, and at `more`: the datagram goes on
  /// in the next call.
  std::int64_t send(std::string_view bytes, const std::optional<Address>& to = {}, bool more = false);

  /// Joins or leaves a group of multicast.
  int set_member(const Membership& membership, bool is_member);

  /// How many bytes `send` would take now.
  std::size_t space() const;

  struct Received {
    int error = 0;           ///< negative; -EAGAIN: nothing has come
    std::string bytes = {};  ///< of TCP: empty without an error at the end of the stream
    Address from = {};
    std::size_t size = 0;  ///< of the whole datagram
    Address to = {};       ///< as its sender wrote it
    std::uint8_t time_to_live = 0;
    bool is_on_loopback = false;  ///< of a multicast
  };
  Received receive(std::size_t max, bool peeks = false);

  /// Its program has found nothing to read, and has set no limit to its wait.
  void note_wait();

  int shutdown(bool reading, bool writing);

  /// The events of poll.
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
  const Address& remote() const;  ///< of a connection, also of one that has ended

  const Tcp* tcp() const;  ///< null: it has no connection

  const Options& options() const { return options_; }
  void set(const Options& options);
  void flush();  ///< Setting TCP_NODELAY and clearing TCP_CORK do this each time.
  void set_quick_acknowledgements(bool are_quick);  ///< TCP_QUICKACK

  /// How often the socket became readable or writable anew. Edge-triggered epoll needs that.
  struct Edges {
    std::uint64_t in = 0;
    std::uint64_t out = 0;
  };
  const Edges& edges() const { return edges_; }

  /// Each edge sets this flag.
  void report_to(std::shared_ptr<bool> has_news) { has_news_ = std::move(has_news); }

  /// From now on, each change that may add to `events` puts `descriptor` into `ready`.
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
  Options options_;
  Address local_;
  bool is_bound_ = false;
  bool chose_port_ = false;  // the program named its port
  bool reads_no_more_ = false;
  Edges edges_;
  std::shared_ptr<bool> has_news_;
  std::vector<std::pair<std::weak_ptr<std::set<int>>, int>> watchers_;

  // TCP
  std::shared_ptr<Connection> connection_;
  bool reported_connected_ = false;
  bool is_listening_ = false;
  std::size_t max_waiting_ = 0;
  std::deque<std::shared_ptr<Connection>> waiting_;  // for `accept`

  // UDP
  std::optional<Address> peer_;
  std::optional<Address> unconnected_;  // the local address before `connect` chose one
  std::deque<Packet> datagrams_;
  std::size_t buffered_ = 0;
  int error_ = 0;
  std::optional<std::pair<std::string, std::optional<Address>>>
      begun_;  // a datagram that goes on, and where to
  std::set<Membership> groups_;
};

}  // namespace hearsay::host::net
