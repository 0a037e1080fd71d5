#pragma once

// Carries packets between the machines of servers, through the network faults. The commit counter counts one
// message for each datagram, each TCP packet, and each HTTP request that a fault drops.
//
// If a fault names the initiator, the packets of the clients' writes pass through here, too. Most of them are
// *local*: they stay on one machine. They have no latency, and no counter or report shows them.
//
// All times are cluster times (`Cluster::now`), which start before the run's time 0. At each instant, call
// `advance`, let faults act, call `deliver`, run nodes and clients, and call `collect`.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "base/digest.hpp"
#include "base/message_batch.hpp"
#include "base/shared_pool.hpp"
#include "faults/node_control.hpp"
#include "gossip/engine/inbox.hpp"
#include "gossip/engine/network.hpp"
#include "harness/event_log.hpp"
#include "harness/servers/middleboxes.hpp"
#include "harness/servers/packet_run_log.hpp"
#include "harness/servers/streams.hpp"
#include "host/net/stack.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/loss.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class PacketNetwork {
 public:
  /// Callbacks, each of which may be empty. If one process hosts all nodes (`one_process`), the node `to` is
  /// derived from the port, and `from` is kInitiator, since the sender is unknown.
  struct Hooks {
    /// Whether a node is up. A packet for a node that is down counts as failed, but its machine still
    /// receives it.
    std::function<bool(NodeId node)> is_up = {};

    /// From time 0 on, `sent` is called when a packet leaves, and `arrived` when it reaches a node that is
    /// up. `opens`: the packet opens a TCP connection.
    std::function<void(NodeId from, NodeId to, std::size_t bytes, bool opens, const Traffic& traffic)> sent =
        {};
    std::function<void(NodeId from, NodeId to, FaultId damaged_by)> arrived = {};

    /// Called when a fault drops a packet, an HTTP request or a response. `fault` is the fault's zero-based
    /// index, its `FaultId` minus 1.
    std::function<void(NodeId from, NodeId to, std::size_t fault)> lost = {};

    /// Called with each datagram, and the body of each complete HTTP request, that reaches a node that is up.
    std::function<void(NodeId to, std::string_view bytes)> payload = {};

    /// If not null, receives all packets for the run's debugging record (`metrics::RunLog`), if it keeps one.
    Inspector* inspector = nullptr;
    Tick date = 0;  ///< The date at cluster time 0, for the timestamps of captured packets.
  };

  /// `machines` has one network stack per node. With `one_process` it has a single stack, which sends even
  /// its localhost packets through this network. The stacks and all other arguments must outlive this object.
  PacketNetwork(const scenario::Scenario& scenario, std::vector<host::net::Stack*> machines,
                engine::Network& network, metrics::CommitCounter& commit_counter, EventLog& events,
                Hooks hooks);

  /// Makes `now` the run's time 0. Earlier packets have latency, but faults and counters do not see them.
  void begin(Tick now) { began_ = now; }

  /// The earliest time at which a packet or a timer of a network stack may be due, or kNever.
  Tick next() const;

  /// Advances all network stacks to `now`, which fires their timers.
  void advance(Tick now);

  /// Delivers all packets that are due, and sends what the stacks reply. The machine of a paused node
  /// receives packets, too.
  void deliver(Tick now);

  /// Takes the outgoing packets from all stacks, and sends them through the faults.
  void collect(Tick now);

  /// Adds or removes the slowdown `by`. The machine of a slow node receives one packet at a time.
  void set_slow(NodeId node, faults::Slowdown& by, bool is_slow, Tick now);

  /// A digest of the addresses, bytes and times of all packets so far, including those before time 0.
  const Digest& digest() const { return digest_; }

  /// The outline of the packets since time 0. Only set if `check` makes the run.
  std::optional<metrics::MessageOutline> outline() const {
    return scenario_.plan.is_checked ? std::optional(outline_.outline()) : std::nullopt;
  }

  /// How many packets each node has sent.
  const std::vector<std::uint64_t>& sent_by() const { return sent_by_; }
  /// Whether any packet was ever sent to the node.
  bool is_addressed(NodeId node) const { return !senders_[node].empty(); }
  const std::set<NodeId>& senders_to(NodeId node) const { return senders_[node]; }

  std::uint64_t packets_in_flight() const {
    return std::max<std::uint64_t>(in_flight_.size(), commit_counter_.messages().in_flight);
  }
  std::uint64_t bytes_in_flight() const { return bytes_in_flight_; }

  /// The number of HTTP requests since time 0, including the dropped ones.
  std::uint64_t requests() const { return requests_; }
  std::uint64_t lost_requests() const { return lost_requests_; }

  /// Whether the nodes have sent each other data over TCP, also before time 0.
  bool has_tcp_data() const { return has_tcp_data_; }

  /// `spared_packets` counts the packets that no fault could drop, because the faults drop whole HTTP
  /// requests instead. `fragments` counts the IP fragments that faults have seen and dropped, except one per
  /// datagram, which counts as a message.
  std::uint64_t spared_packets() const;

  const metrics::Loss& fragments() const { return fragments_; }

 private:
  using Packet = host::net::Packet;
  using Direction = std::pair<host::net::Address, host::net::Address>;  // Source and destination.

  struct Link {
    NodeId from;
    NodeId to;
    bool is_local = false;

    Link back() const { return from == kInitiator ? *this : Link{to, from, is_local}; }
  };
  struct Carried {
    Packet packet;
    Link link;
  };
  struct Arrival {
    ContentId what;
    bool is_counted;
    FaultId garbled_by;
    std::uint64_t number = 0;  // The packet's number in the run log; 0 if it has none.
    Slicing slicing = {};
  };

  /// Classes of traffic. Each class has separate sequence numbers on a link, so that its random draws do not
  /// depend on the traffic of the others.
  enum class Series : std::uint8_t { exempt, datagrams, packets, requests, fragments, local };

  /// What is remembered about the TCP connections between machines, or about the local ones of one machine.
  struct Connections {
    explicit Connections(const Streams::Options& options) : streams(options) {}

    Streams streams;
    Firewall firewall;
    ErrorProxy proxy;
  };

  /// A packet on its way through the faults.
  struct Outgoing {
    Packet packet;
    Link link;
    Traffic traffic;
    metrics::Connection connection = {};
    Duration request_delay = 0;  // The delay of the HTTP requests whose headers end in the packet.
  };

  std::optional<Link> link_of(const Packet& packet, const host::net::Stack& sender) const;
  Connections& connections_of(const Link& link);
  void send(Packet packet, const host::net::Stack& sender, Tick now);
  bool read_stream(Outgoing& outgoing, bool is_evaluated, Tick now);
  void send_through_faults(Outgoing outgoing, Tick now);
  void break_connection(const Packet& packet, const Link& link, Tick now);
  Streams::Verdict apply_faults_to_request(Outgoing& outgoing, Tick now);
  bool is_logged(const Link& link) const { return run_log_.is_on() && !link.is_local; }
  void prepare_batch(ContentId what, const Link& link, Series series, Tick now);
  FaultId apply_faults_to_fragments(std::size_t bytes, Traffic traffic, const Link& link, Tick now);
  void send_without_faults(Packet packet, const Link& link, Tick now,
                           const metrics::Connection& connection = {});
  void cut(const Packet& packet, const Link& link, Tick now);
  void note_sent(const MessageBatch& batch, const metrics::Connection& connection = {});
  void leave(const MessageBatch& batch, Tick now);
  void leave_late(const MessageBatch& held, Tick now);
  void enqueue(const Arrival& arrival, Tick at);
  void take_in(const Arrival& arrival, Tick now);
  Packet garbled(Packet packet, Tick now) const;
  Tick run_time(Tick now) const { return began_ == kNever ? now : now - began_; }
  bool is_up(NodeId node) const { return !hooks_.is_up || hooks_.is_up(node); }

  const scenario::Scenario& scenario_;
  std::vector<host::net::Stack*> machines_;
  engine::Network& network_;
  metrics::CommitCounter& commit_counter_;
  EventLog& events_;
  Hooks hooks_;
  Tick began_ = kNever;
  Connections connections_;
  std::map<NodeId, Connections> local_connections_;
  PacketRunLog run_log_;
  // The `Arrival::number` of each packet that is not yet in `in_flight_`, by its id in `carried_` and its
  // copy number (a fault may duplicate it).
  std::multimap<std::pair<ContentId, std::uint32_t>, std::uint64_t> numbers_;
  SharedPool<Carried> carried_;
  std::multimap<Tick, Arrival> in_flight_;  // By arrival time; ties are in sending order.
  std::map<Direction, Tick> last_arrival_;  // The latest arrival time of the TCP packets in flight.
  engine::NodeStates slow_;
  engine::Inbox<Arrival> inbox_;
  std::vector<Round> sent_;  // The last sequence number, by link and `Series`.
  std::vector<std::uint64_t> sent_by_;
  std::vector<std::set<NodeId>> senders_;
  std::uint64_t bytes_in_flight_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t lost_requests_ = 0;
  std::uint64_t http_packets_ = 0;
  bool has_tcp_data_ = false;
  metrics::Loss fragments_;
  MessageBatch batch_;
  Digest digest_;
  metrics::OutlineRecorder outline_;
};

}  // namespace hearsay::harness
