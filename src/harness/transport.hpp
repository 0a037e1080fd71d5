#pragma once

// A transport carries what nodes send each other, through the faults, and brings its own client. Only
// transports know what kind of program runs: maelstrom/ has one, and servers/ the other.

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

/// What the world lends a transport. All of it outlives the transport.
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
  Transcript* transcript;            ///< gets what nodes write; null in real time
  std::function<bool()> is_correct;  ///< whether no check has a complaint now
};

/// What is known of a node that has fallen silent.
struct Unresponsiveness {
  Tick since;          ///< When it last sent something to a peer.
  bool ignores_input;  ///< Connections or datagrams wait for it, or a request got no answer.
  bool has_timed_out;  ///< A request got no answer.
};

/// It hears all records, so it knows when the run begins and when nodes change. All times are those of the
/// run.
class Transport : public history::Observer {
 public:
  virtual workload::Client& client() = 0;

  /// When something next arrives, at the earliest; kNever: nothing is under way.
  virtual Tick next() const = 0;

  /// In each step, the world calls `advance`, lets faults act, calls `deliver`, lets nodes and clients work,
  /// and calls `collect`.
  virtual void advance() {}
  virtual void deliver() = 0;
  virtual void collect() {}

  /// See Cluster::Listener.
  virtual void wrote(NodeId /*node*/, std::string&& /*line*/) {}
  virtual void woke(NodeId /*node*/) {}

  /// Lets the program stop at one of its next writes, and returns how long a kill may wait for that. `one_in`
  /// is true once in so many calls.
  virtual Duration stop_at_a_write(NodeId node, std::function<bool(std::uint32_t)> one_in) = 0;

  /// A fault has added a slowness to the node, or removed it.
  virtual void set_slow(NodeId node, faults::Slowness& by, bool is_slow) = 0;

  /// When all has arrived that is under way now; kNever: faults still hold some of it. A run asks this only
  /// if its nodes are not watched.
  virtual Tick last_arrival() const { return 0; }

  /// How many packets or messages each node has sent since it first started.
  virtual const std::vector<std::uint64_t>& sent_by() const = 0;

  /// The number of HTTP requests that nodes have sent each other since time 0.
  virtual std::uint64_t requests() const { return 0; }

  /// The number of packets since time 0 that no fault could drop, because faults drop whole HTTP requests in
  /// their place.
  virtual std::uint64_t spared_packets() const { return 0; }

  /// The fragments that faults have seen, without one for each datagram.
  virtual metrics::Loss fragments() const { return {}; }

  /// Who floods whom, if more is on its way than any machine could carry for long.
  virtual std::optional<metrics::Finding> flood() const = 0;

  /// Returns nothing unless a node no longer answers clients, or has long sent its peers nothing.
  virtual std::optional<Unresponsiveness> unresponsiveness_of(NodeId /*node*/) const { return {}; }

  /// After the checks: adds what only the transport and its client know.
  virtual void conclude(metrics::ProgramResult& /*found*/) const {}

  /// The error of a run that cannot be judged, with what may have caused it.
  virtual std::string explained(const std::string& error) const { return error; }

  /// See FailureCauses::later_date.
  virtual std::optional<std::int64_t> later_date() const { return {}; }

  /// Ends the programs of a whole run. Throws CannotRun if that shows their description to be wrong.
  virtual void stop_programs(const metrics::ProgramResult& run_result) = 0;

  /// Adds what it has measured.
  virtual void complete(metrics::Outcome& outcome) const = 0;
};

/// How the phases of a run go for a kind of program.
struct PhaseTiming {
  /// Clients see all the time what nodes hold, so the run ends once all is well. Otherwise only the last read
  /// tells, after the whole quiet time.
  bool is_watched;
  bool reads_may_help = false;  ///< watching may make a program converge, so a run without it must pass, too
  Duration recovery_period;     ///< between the end of the faults and the last read
  Duration min_correct_time = 0;  ///< a watched run ends only when all has been well for so long
};

struct TransportKind {
  std::string_view world;  ///< what results call it

  /// Why its programs cannot run in real time; empty: they can.
  std::string_view needs_virtual_time = {};

  /// Adds what its programs need.
  void (*equip)(const scenario::Scenario& scenario, Cluster::Options& options);
  PhaseTiming (*pace)(const scenario::Scenario& scenario);
  std::unique_ptr<Transport> (*make)(const TransportContext& parts);
};

/// The finding for a flood of `what`: "200000 messages". `sent` counts the messages of each node.
metrics::Finding flood_among_nodes(const std::string& what, const std::vector<std::uint64_t>& sent);

/// In maelstrom/ and servers/.
TransportKind lines();
TransportKind packets();

const TransportKind& transport_of(const scenario::Scenario& scenario);

}  // namespace hearsay::harness
