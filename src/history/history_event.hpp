#pragma once

// The events of a run of the user's programs: what clients requested and saw, and what happened to nodes and
// messages.
//
// A "version" is a write of the load. The "final read" queries every node after the recovery period. The "new
// writes" follow the final read, and test that the cluster still accepts and replicates writes.

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/time.hpp"
#include "metrics/outcome.hpp"
#include "metrics/run_log.hpp"

namespace hearsay::history {

/// Why a client sends a request.
enum class Purpose : std::uint8_t {
  load,   ///< The request is part of the workload.
  probe,  ///< A poll of what the node serves.
  last,   ///< The final read.
  after,  ///< A new write, after the final read. It does not count among the versions of the run.
};

/// A request of a client. It is added to the history twice: when it is invoked, and when it completes. It may
/// never complete.
struct Operation {
  enum class Function : std::uint8_t { write, read };
  enum class Result : std::uint8_t {
    open,
    ok,
    failed,   ///< The node refused the request. A write may still have taken effect.
    unknown,  ///< No response can arrive any more, or it would no longer count.
  };

  Function function;
  NodeId node;
  Purpose purpose = Purpose::load;
  /// The client's id. The first clients, one for each node, also send the requests that initialize and poll
  /// the nodes.
  std::uint32_t client = 0;
  std::uint64_t number = 0;  ///< The operation's sequence number in the run, from 1.
  Version version = 0;       ///< The version that a write creates, from 1.
  std::int64_t value = 0;    ///< The value that represents the version: a set element, or a counter delta.
  Tick invoked = 0;
  Tick completed = kNever;
  Result result = Result::open;
  std::string error = {};  ///< The node's error message, if the request failed.
  std::uint32_t key = 0;   ///< The key in a map, from 1. It is 0 in other workloads.
  bool deletes = false;    ///< Whether the write deletes its key.
  /// The program's name for a write that it made itself. Empty if a client made the write.
  std::string name = {};

  bool writes() const { return function == Function::write; }
};

/// One observation of the versions that a node has, from a read, a log or a subscription.
struct Sample {
  Tick at;
  NodeId node;
  std::vector<VersionIndex> versions;  ///< The versions shown, including any repeats.
  /// True if `versions` is the node's complete state. False if it has only additions, as a log reports them.
  bool is_complete;
  Purpose purpose = Purpose::probe;
  Tick asked = at;
  /// A lower bound on when the node began to serve the versions that are new in this sample.
  Tick unchanged_until = at;
  std::optional<double> sum = {};  ///< The value that a counter returned.
  bool follows = false;  ///< Whether the read was sent after the node's previous response had arrived.
  /// Whether the sample is stale, because a later read of the node was answered first.
  bool is_late = false;
  /// Whether the sample is inferred without a read, because the node made the version itself.
  bool is_implied = false;
};

/// Clients see every version that `node` receives from `since` on. `since` is `kNever` if their subscription
/// is currently interrupted.
struct Subscription {
  NodeId node;
  Tick since;
};

/// A node is up at the end of the run, but has not reported its versions or its membership view.
struct Silence {
  enum class About : std::uint8_t { versions, members };

  NodeId node;
  About about;
};

/// The jq filter of a request raised an error on a node's response. The description is at fault, not the
/// node.
struct FilterError {
  Tick at;
  NodeId node;
  std::string request;  ///< The key of the request in [nodes].
  std::string error;    ///< The error message. Empty if the filter has succeeded again.
};

/// The description may hide a lost write, for example because its `read` cannot distinguish a write from
/// other messages.
struct Ambiguity {
  std::string text;  ///< What was seen, and how to fix the description.
};

/// The membership view of `node` has changed: it now sees `about` as alive, or no longer does. A view is
/// unknown until a read shows it.
struct ViewChange {
  Tick at;
  NodeId node;
  NodeId about;
  bool is_alive;
  /// Whether `node` knows only an earlier incarnation of `about`. It has then not declared `about` dead.
  bool is_outdated = false;
};

/// A node that normally lists itself among its members has stopped doing so, or has resumed.
struct SelfViewChange {
  Tick at;
  NodeId node;
  bool is_alive;
};

/// The result of an operator action that has a time limit (`within`). `name` is valid only while observers
/// are being notified.
struct BoundAction {
  enum class Status : std::uint8_t { in_time, late, without_effect, not_evaluated };

  Tick at;  ///< When the action was requested.
  NodeId node;
  std::string_view name;
  Status is;
  std::string why = {};  ///< The reason for any status other than `in_time`.
  /// Whether another step requested an action while this action ran, or just before it.
  bool overlaps = false;
};

/// A node's response to the `agree` request.
struct AgreementReply {
  Tick at;
  NodeId node;
  std::set<std::string> matches;
};

/// The result of asking a node whether an invariant holds. The string views are valid only while observers
/// are being notified.
struct InvariantReply {
  Tick at;
  NodeId node;
  std::string_view invariant;
  std::optional<bool> holds;  ///< Empty if the node did not respond.
  std::string_view response = {};
  std::string_view failure = {};  ///< Why the request failed, if it did.
  Tick asked = at;
  /// Whether the invariant is suspended, because the cluster has not yet recovered from a step that its
  /// `except` key lists.
  bool is_excepted = false;
  /// Whether a step that `except` does not list has acted since the invariant was suspended. Such a step is
  /// an action, or any fault while a node is dead.
  bool follows_other_step = false;
  bool has_filter_error = false;  ///< Whether the node responded, but the jq filter failed.
  /// Set if the invariant counts as holding only because nodes that it needs are lost (see premises.hpp): the
  /// reason.
  std::string_view why_waived = {};
};

/// A fault with a trigger, such as a log line or a node's role, becomes active.
struct FaultOpened {
  Tick at;
  FaultId fault;
};

/// A line that a program wrote to its assertion file. `line` is valid only while observers are being
/// notified.
struct Assertion {
  Tick at;
  NodeId node;
  std::string_view line;
};

/// Measurements of the same cluster in a reference run, which has no faults. This event is added after the
/// end of a run if a check is still undecided.
struct FaultFreeReference {
  static constexpr Duration kWindow = 10 * kSecond;

  bool has_writes;  ///< Whether the reference run had the same writes as this run. Otherwise it had none.
  std::uint64_t packets = 0;  ///< The packets in the busiest `kWindow` of one idle minute.
  Duration spread = kNever;   ///< The longest time from a write until a node showed it.
  std::vector<metrics::ResourceUsage> usage = {};
  /// Whether some node never showed some write. `spread` then covers only the writes that arrived.
  bool loses_writes = false;
  bool is_connected = false;  ///< Whether packets connected all members in each half of the idle minute.
};

/// The set of active lasting faults, such as partitions and drops, has changed.
struct OpenFaults {
  Tick at;
  std::set<FaultId> faults;
  /// The subset of `faults` that is steady: mild, without an end, and treated as part of the network.
  std::set<FaultId> steady = {};
};

/// A node shows one of the new writes.
struct Arrival {
  NodeId node;
  Version version;
  Tick at = 0;
};

/// Clients now send new writes to `nodes`, and wait for these writes to arrive.
struct ArrivalWait {
  Tick at;
  std::set<NodeId> nodes;
  Duration length;               ///< The least time that clients wait before they give up.
  std::uint32_t min_writes = 1;  ///< The number of writes that each node gets even if all of them arrive.
  /// Whether all writes must arrive. If false, a node need show only one write of each other node.
  bool needs_all = true;
  bool retries = true;  ///< Whether a node gets more writes if some do not arrive.
};

/// The fraction of new writes that has arrived, for one node. `writes` is the size of the sample.
struct ArrivedShare {
  double value = 0;
  NodeId node = 0;
  std::uint32_t writes = 0;
};

/// Three measures of how well the new writes have arrived. Each list has one entry for each node, sorted by
/// ascending fraction.
struct ArrivedShares {
  /// The fraction of the node's writes that reached at least one other node.
  std::vector<ArrivedShare> at_any_peer = {};
  /// The fraction of the node's writes that reached another node, averaged over the other nodes.
  std::vector<ArrivedShare> spread = {};
  /// The fraction of another node's writes that reached this node, averaged over the nodes whose writes
  /// reached anyone.
  std::vector<ArrivedShare> received = {};
};

/// How well the new writes arrive in a reference run with the same seed and no faults.
struct FaultFreeWrites {
  ArrivedShares shares;
  bool loses_any = false;
  Duration longest_delay = 0;  ///< The longest time until a node showed any new write of another node.
};

/// A node has changed its state, or an operator or a fault has acted on it.
struct NodeChange {
  enum class Type : std::uint8_t {
    starts,
    ready,
    crashed,
    hung,
    killed,  ///< A fault took the node down (see `stop_mode`), or it exited and is allowed to.
    wiped,   ///< Like `killed`, and its data directory was emptied.
    paused,
    resumed,
    leaves,   ///< The node is asked to leave the cluster.
    joins,    ///< The node is sent the command to join.
    joined,   ///< The command to join has succeeded.
    asked,    ///< The node is asked to run an operator action.
    stepped,  ///< The node's wall clock has jumped.
  };
  enum class StopMode : std::uint8_t { kill, stop, power_off };

  Tick at;
  NodeId node;
  Type what;
  FaultId by = kNoFault;  ///< The fault that caused the change, if any.
  bool was_up = false;    ///< Whether the node was ready before it went down, and not still starting.

  // The next fields describe a process that ended by itself. If one process ran several nodes, they are set
  // only in the event of the first node.
  std::optional<ProcessExit> exit = {};

  std::string last_words = {};  ///< A quote from the log, worded to end a sentence.
  std::vector<std::string> log = {};

  bool is_restarted = false;  ///< Whether the node will be started again.

  // The next fields describe a node that a fault took down.
  StopMode stop_mode = StopMode::kill;
  bool moves = false;       ///< Whether the node comes back at another address.
  bool is_overdue = false;  ///< Whether the node was asked to leave, and outlasted the grace period.
  std::string lost = {};    ///< Describes the data that a power loss destroyed. Empty if it destroyed none.

  std::optional<NodeId> removes = {};  ///< For an action: the peer that the node is asked to remove.
  /// A description for people, such as "is asked to leave". Empty if `what` says it all.
  std::string words = {};
  bool has_files = true;    ///< Whether the node had written a file into its data directory.
  bool comes_back = false;  ///< Whether the fault that took the node down will restart it.

  bool is_killed() const { return what == Type::killed || what == Type::wiped; }
  /// Whether the program exited by itself under a restart policy or after a disk error, which is not a crash.
  bool is_supervised_exit() const { return is_killed() && exit; }
  bool goes_down() const { return is_killed() || what == Type::crashed || what == Type::hung; }
};

/// Faults have cut one or both directions between two nodes, or have restored both.
struct LinkChange {
  Tick at;
  NodeId one;
  NodeId other;
  bool is_cut;
};

/// A message or packet was sent, or has reached its final state. The spans, views and pointers are valid only
/// while observers are being notified.
struct Message {
  enum class Type : std::uint8_t {
    sent,
    delivered,
    dropped,  ///< A fault dropped the message, or damaged it so that its receiver rejects it.
    refused,  ///< The receiver was down.
  };

  Tick at;
  NodeId from;  ///< `kInitiator` if the sender is unknown.
  NodeId to;    ///< `kInitiator` if the receiver is a Maelstrom service, such as lin-kv.
  Type what;
  FaultId by = kNoFault;

  // The next fields are hints. They may explain a failure, but never decide whether there is one.
  std::span<const VersionIndex> carried = {};  ///< The versions that the message seems to carry.
  bool is_ambiguous = false;             ///< Whether it also had other numbers, so `carried` may be wrong.
  std::string_view line = {};            ///< For `delivered`: the whole message as JSON.
  const nlohmann::json* body = nullptr;  ///< For `sent`: the body, if the transport can parse it.
  std::size_t bytes = 0;                 ///< For `sent`: the size of the packet, without headers.
  bool opens = false;                    ///< For `sent`: whether the packet opens a connection.
  Traffic traffic = {};                  ///< For `sent`: the protocol and the ports of the packet.

  FaultId damaged_by = kNoFault;  ///< For `delivered`: the fault that corrupted the bytes, if any.
};

/// A line of a node's log. `text` is valid only while observers are being notified.
struct LogLine {
  Tick at;
  NodeId node;
  std::string_view text;
  /// Whether the node had received nothing but client reads when it wrote the line.
  bool is_about_reads = false;
};

/// A line that may belong to a stack trace or a sanitizer report, exactly as its thread wrote it. `text` is
/// valid only while observers are being notified.
struct PrintedLine {
  Tick at;
  NodeId node;
  std::string_view text;
  int thread = 0;  ///< The thread that wrote the line, or 0 if it is unknown.
  /// Whether the line went to a pipe or a file, so that a wrapper process may print a copy of it.
  bool is_relayed = false;
};

/// An observation of the transport that may explain a failure of a node, such as truncated datagrams.
struct Hint {
  enum class About : std::uint8_t { versions, answers, seeds };

  NodeId node;
  About about;
  std::string text;
  metrics::FindingKind kind = {};
  /// For `About::seeds`: the dead nodes that were the node's only way to join.
  std::vector<NodeId> seeds = {};
};

/// The phases of a run, in order.
enum class Phase : std::uint8_t {
  start,  ///< The nodes start, and the cluster forms.
  /// The cluster has formed, and clients have not begun. Until now, times count from the start of the nodes.
  /// They restart at 0 with `load`.
  idle,
  load,
  done,  ///< Clients have sent all requests, and await no response. Faults may still be active.
  wait,  ///< The faults have ended: the recovery period.
  read,
  end,    ///< The checks conclude, and all metrics are taken.
  rest,   ///< The idle cluster is observed further, because a check is undecided.
  after,  ///< Clients make the new writes.
};

struct PhaseChange {
  Tick at;
  Phase phase;
  Tick until = kNever;        ///< For a `wait` of fixed length: its end. Otherwise `kNever`.
  Tick fault_free_since = 0;  ///< For `end`: when a fault was last active.

  NodeId writers = 0;  ///< For `after`: how many nodes accept writes in a run without faults.
};

/// With `is_settling`, a round has ended and the cluster is recovering; the run repeats this event before
/// each poll of the cluster. Without it, the next round begins.
struct Round {
  Tick at;
  bool is_settling;
  Tick fault_free_since = 0;  ///< When the faults of the round ended.
};

/// The run starts to wait for the writes that were made before a node last went down. Until now, it has
/// waited only for the later writes, which count for the rates and latencies, and have all arrived. This
/// matters only for programs that are not durable.
struct EarlierWritesAwaited {};

/// No check has seen a violation from `since` until `at`.
struct ClusterRecovered {
  Tick at;
  Tick since;
};

/// All events up to the time `at` have been added. The run adds this each time that it has advanced.
struct InstantEnd {
  Tick at;
};

/// A node has reported its identity: the name under which its peers list it as a member.
struct Identified {
  NodeId node;
};

/// `about` has restarted under a new member name, and `identity` is one of its earlier names. `node` has
/// started or stopped listing that name as alive.
struct GhostViewChange {
  Tick at;
  NodeId node;
  NodeId about;
  std::string identity;
  bool is_alive;
};

/// Any event of a run. A `metrics::Finding` is a violation that a client or a transport detected by itself,
/// such as a malformed response.
using HistoryEvent =
    std::variant<Operation, Sample, Subscription, Silence, ViewChange, NodeChange, LinkChange, Message,
                 LogLine, Hint, PhaseChange, InstantEnd, metrics::Finding, AgreementReply, Assertion,
                 metrics::ResourceUsage, FaultFreeReference, ClusterRecovered, Round, InvariantReply,
                 FaultOpened, SelfViewChange, BoundAction, PrintedLine, OpenFaults, Arrival, ArrivalWait,
                 FaultFreeWrites, Identified, GhostViewChange, FilterError, Ambiguity, EarlierWritesAwaited>;

/// Whether `record` is the change to `phase`.
inline bool enters(const HistoryEvent& record, Phase phase) {
  const auto* const change = std::get_if<PhaseChange>(&record);
  return change != nullptr && change->phase == phase;
}

/// Returns `record` as a `NodeChange` if it says that a node goes down. Otherwise returns null.
inline const NodeChange* going_down(const HistoryEvent& record) {
  const auto* const change = std::get_if<NodeChange>(&record);
  return change != nullptr && change->goes_down() ? change : nullptr;
}

/// Receives the events of a `History`.
class Observer {
 public:
  virtual ~Observer() = default;

  virtual void observe(const HistoryEvent& record) = 0;
};

}  // namespace hearsay::history
