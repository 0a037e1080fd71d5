#pragma once

// A transport carries messages between nodes, through the faults, and provides the matching client. It hides
// the kind of program from the rest of the run. There are two: maelstrom/ for JSON lines, and servers/ for
// network packets.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "faults/node_control.hpp"
#include "gossip/engine/network.hpp"
#include "harness/cluster.hpp"
#include "harness/event_log.hpp"
#include "harness/inspector.hpp"
#include "harness/transcript.hpp"
#include "history/history.hpp"
#include "metrics/commit_counter.hpp"
#include "metrics/loss.hpp"
#include "workload/client.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {

/// The parts of `ProgramWorld` that a transport uses. All of them outlive the transport.
struct TransportContext {
  const scenario::Scenario& scenario;
  Cluster& cluster;
  history::History& history;
  const workload::Generator& generator;
  engine::Network& network;
  metrics::CommitCounter& commit_counter;
  EventLog& events;
  Inspector& inspector;
  faults::NodeControl& control;
  Transcript* transcript;            ///< Receives what nodes write. Null in real time.
  std::function<bool()> is_correct;  ///< Returns whether all checks are satisfied now.
};

/// What is known about a node that has become unresponsive.
struct Unresponsiveness {
  Tick since;          ///< When the node last sent data to a peer.
  bool ignores_input;  ///< Whether it leaves connections or datagrams unread, or a request timed out.
  bool has_timed_out;  ///< Whether a client's request to it timed out.
};

/// The interface of both transports. A transport observes the history, which is how it learns that the run
/// has begun or a node has changed. All times are run times.
class Transport : public history::Observer {
 public:
  virtual workload::Client& client() = 0;

  /// The earliest time at which something may arrive; kNever if nothing is in flight.
  virtual Tick next() const = 0;

  /// At each instant, `ProgramWorld` calls `advance`, lets faults act, calls `deliver`, runs nodes and
  /// clients, and calls `collect`.
  virtual void advance() {}
  virtual void deliver() = 0;
  virtual void collect() {}

  /// `wrote`: a Maelstrom program has written a line to its standard output. `woke`: a program has run
  /// without having received an input line, for example on a timer.
  virtual void wrote(NodeId /*node*/, std::string&& /*line*/) {}
  virtual void woke(NodeId /*node*/) {}

  /// Prepares a kill that strikes while the node is working: makes its program stop at one of its next write
  /// system calls. Returns how long the kill may wait for that. `one_in(n)` returns true with probability
  /// 1/n.
  virtual Duration stop_at_a_write(NodeId node, std::function<bool(std::uint32_t)> one_in) = 0;

  /// Notifies the transport that a fault has added the slowdown `by` to the node, or has removed it.
  virtual void set_slow(NodeId node, faults::Slowdown& by, bool is_slow) = 0;

  /// Starts or stops a client of the fault `stray-connection`.
  virtual void set_stray_client(NodeId /*node*/, const StrayClient& /*client*/, bool /*begins*/) {}

  /// When everything that is now in flight will have arrived; kNever while faults still hold messages back.
  /// Used only if `PhaseTiming::is_watched` is false.
  virtual Tick last_arrival() const { return 0; }

  /// How many packets or messages each node has sent since it first started.
  virtual const std::vector<std::uint64_t>& sent_by() const = 0;

  /// The number of HTTP requests that nodes have sent each other since time 0.
  virtual std::uint64_t requests() const { return 0; }

  /// The number of packets since time 0 that no fault could drop, because faults drop whole HTTP requests in
  /// their place.
  virtual std::uint64_t spared_packets() const { return 0; }

  /// How many IP fragments faults have seen and dropped. One fragment per datagram is left out, since the
  /// datagram itself is counted as a message.
  virtual metrics::Loss fragments() const { return {}; }

  /// Returns a finding if more traffic is in flight than a real machine could sustain.
  virtual std::optional<metrics::Finding> flood() const = 0;

  /// Returns details if the node no longer responds to clients, or has sent nothing to its peers for a long
  /// time. Otherwise returns nothing.
  virtual std::optional<Unresponsiveness> unresponsiveness_of(NodeId /*node*/) const { return {}; }

  /// Adds the warnings and observations of the transport and its client to the result. Called after the
  /// checks have finished.
  virtual void conclude(metrics::ProgramResult& /*found*/) const {}

  /// Returns `error`, the reason why a run cannot be evaluated, together with its likely causes.
  virtual std::string explained(const std::string& error) const { return error; }

  /// If a node's TLS certificate becomes valid only after the run ends, returns a date at which it is valid,
  /// in seconds since 1970.
  virtual std::optional<std::int64_t> later_date() const { return {}; }

  /// Stops the programs at the end of a completed run. Throws `CannotRun` if the run shows that their
  /// description is wrong.
  virtual void stop_programs(const metrics::ProgramResult& run_result) = 0;

  /// Adds the transport's measurements to `outcome`.
  virtual void complete(metrics::Outcome& outcome) const = 0;
};

/// The timing of a run's phases, which depends on the kind of program.
struct PhaseTiming {
  /// Whether clients observe the nodes' state continuously, so that the run can end once the cluster is
  /// correct. If false, only the final read shows the state, after the whole recovery period.
  bool is_watched;
  /// Whether reads may help the program to converge, so that a run without them must pass too.
  bool reads_may_help = false;
  Duration recovery_period;  ///< The longest wait between the end of the faults and the final read.
  /// The stability window: how long the cluster must stay correct before a watched run ends.
  Duration min_correct_time = 0;
};

/// The properties and the factory of one kind of transport.
struct TransportKind {
  std::string_view world;  ///< The name of this kind in results.

  /// Why programs of this kind cannot run in real time; empty if they can.
  std::string_view needs_virtual_time = {};

  /// Sets the cluster options that programs of this kind need.
  void (*configure_cluster)(const scenario::Scenario& scenario, Cluster::Options& options);
  PhaseTiming (*pace)(const scenario::Scenario& scenario);
  std::unique_ptr<Transport> (*make)(const TransportContext& parts);
};

/// Returns the finding for a flood. `what` is the amount in flight, such as "200000 messages". `sent` has the
/// number of messages of each node; the finding names a node that sent more than three quarters of them.
metrics::Finding flood_among_nodes(const std::string& what, const std::vector<std::uint64_t>& sent);

/// The transport of Maelstrom programs, defined in maelstrom/transport.cpp.
TransportKind maelstrom_transport();
/// The transport of servers, defined in servers/transport.cpp.
TransportKind server_transport();

const TransportKind& transport_of(const scenario::Scenario& scenario);

}  // namespace hearsay::harness
