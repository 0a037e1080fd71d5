#pragma once

// Carries packets between the machines of servers, through the network's faults. The commit counter counts
// each datagram and each packet of TCP as a message, and also each HTTP request that a fault takes.
//
// All times are those of the machines' clock, which starts before the run's time 0. At each instant, call
// `advance`, let faults act, call `deliver`, let nodes and clients work, and call `collect`.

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
#include "harness/servers/packet_run_log.hpp"
#include "harness/servers/streams.hpp"
#include "host/net/stack.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/loss.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class PacketNetwork {
 public:
  /// Each may be empty. With `one_process`, the port tells the node `to`, and `from` is kInitiator.
  struct Hooks {
    /// A packet for a node that is down counts as failed. Its machine takes it all the same.
    std::function<bool(NodeId node)> is_up = {};

    /// From time 0 on: a packet left, and a packet arrived at a node that is up.
    std::function<void(NodeId from, NodeId to, std::size_t bytes, bool opens, const Traffic& traffic)> sent =
        {};
    std::function<void(NodeId from, NodeId to, FaultId damaged_by)> arrived = {};

    /// A fault took a packet, a request or a response. `fault` is an index into the evidence.
    std::function<void(NodeId from, NodeId to, std::size_t fault)> lost = {};

    /// A datagram, or the body of a whole HTTP request, has reached the machine of a node that is up.
    std::function<void(NodeId to, std::string_view bytes)> payload = {};

    /// Gets all packets, if it keeps a run log.
    Inspector* inspector = nullptr;
    Tick date = 0;  ///< that the clocks show at the start, for those packets
  };

  /// `machines` has one stack for each node. With `one_process` it has one in all, which loops out. They and
  /// all other arguments must outlive this object.
  PacketNetwork(const scenario::Scenario& scenario, std::vector<host::net::Stack*> machines,
                engine::Network& network, metrics::CommitCounter& commit_counter, EventLog& events,
                Hooks hooks);

  /// This instant is the run's time 0. Until then, packets have latency, but no fault or count sees them.
  void begin(Tick now) { began_ = now; }

  /// When a packet or a timer of a machine is next due, at the earliest; kNever: nothing is.
  Tick next() const;

  /// Moves the clocks of all machines.
  void advance(Tick now);

  /// Gives the machines all packets that are due, and sends their answers. A paused node's machine takes
  /// packets, too.
  void deliver(Tick now);

  /// Sends the packets that have left the machines.
  void collect(Tick now);

  /// The machine of a slow node takes one packet at a time.
  void set_slow(NodeId node, faults::Slowness& by, bool is_slow, Tick now);

  /// Of all packets so far, also those before time 0: their addresses, bytes and times.
  const Digest& digest() const { return digest_; }

  /// How many packets each node has sent, and whether any was ever sent to a node.
  const std::vector<std::uint64_t>& sent_by() const { return sent_by_; }
  bool is_addressed(NodeId node) const { return !senders_[node].empty(); }
  const std::set<NodeId>& senders_to(NodeId node) const { return senders_[node]; }

  std::uint64_t packets_in_flight() const {
    return std::max<std::uint64_t>(in_flight_.size(), commit_counter_.messages().in_flight);
  }
  std::uint64_t bytes_in_flight() const { return bytes_in_flight_; }

  /// The number of HTTP requests since time 0, including the dropped ones.
  std::uint64_t requests() const { return requests_; }

  /// See Transport.
  std::uint64_t spared_packets() const;

  const metrics::Loss& fragments() const { return fragments_; }

 private:
  using Packet = host::net::Packet;
  using Direction = std::pair<host::net::Address, host::net::Address>;  // from, to

  struct Link {
    NodeId from;
    NodeId to;

    Link back() const { return from == kInitiator ? *this : Link{to, from}; }
  };
  struct Carried {
    Packet packet;
    Link link;
  };
  struct Arrival {
    ContentId what;
    bool is_counted;
    FaultId garbled_by;
    std::uint64_t number = 0;  // in the run log
  };

  /// Each has its own numbers on a link, so that the draws of one do not depend on the others.
  enum class Series : std::uint8_t { exempt, datagrams, packets, requests, fragments };

  std::optional<Link> link_of(const Packet& packet) const;
  void send(Packet packet, Tick now);
  Streams::Verdict apply_faults_to_request(const Packet& packet, const Link& link, Tick now);
  void address(ContentId what, const Link& link, Series series, Tick now);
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
  Streams streams_;
  PacketRunLog run_log_;
  std::multimap<std::pair<ContentId, std::uint32_t>, std::uint64_t>
      numbers_;  // there, by place and copy, until they leave
  SharedPool<Carried> carried_;
  std::multimap<Tick, Arrival> in_flight_;  // those of one instant in the order in which they left
  std::map<Direction, Tick> last_arrival_;  // of the packets of TCP that are under way
  engine::NodeStates slow_;
  engine::Inbox<Arrival> inbox_;
  std::vector<Round> sent_;  // how many, by link and series
  std::vector<std::uint64_t> sent_by_;
  std::vector<std::set<NodeId>> senders_;
  std::uint64_t bytes_in_flight_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t http_packets_ = 0;
  metrics::Loss fragments_;
  MessageBatch batch_;
  Digest digest_;
};

}  // namespace hearsay::harness
