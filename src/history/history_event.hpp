#pragma once

// The records of a run of programs: what clients asked and saw, and what happened to nodes and messages.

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

/// Why a client asks.
enum class Purpose : std::uint8_t {
  load,   ///< the generator wants it
  probe,  ///< to see what the node serves
  last,   ///< to see what it serves in the end
  after,  ///< to see whether it still takes writes. Such a write is no version of the run
};

/// A request of a client. The history has it twice: when it is invoked, and when it is completed. It may
/// never be completed.
struct Operation {
  enum class Function : std::uint8_t { write, read };
  enum class Result : std::uint8_t {
    open,
    ok,
    failed,   ///< the node refused it. A write may have happened all the same
    unknown,  ///< no answer can come or count any more
  };

  Function function;
  NodeId node;
  Purpose purpose = Purpose::load;
  std::uint32_t client = 0;  ///< the clients below the number of nodes also introduce and probe the nodes
  std::uint64_t number = 0;  ///< counts the operations of a run, from 1
  Version version = 0;       ///< of a write
  std::int64_t value = 0;    ///< that stands for the version: an element of a set, or a delta
  Tick invoked = 0;
  Tick completed = kNever;
  Result result = Result::open;
  std::string error = {};  ///< if it failed: what the node said
  std::uint32_t key = 0;   ///< of a map, from 1
  bool deletes = false;    ///< this write takes its key away
  std::string name = {};   ///< The program has made this write itself, and calls it so.

  bool writes() const { return function == Function::write; }
};

/// What a node showed of its versions.
struct Sample {
  Tick at;
  NodeId node;
  std::vector<VersionIndex> versions;  ///< each as often as the node showed it
  bool is_complete;  ///< the node has no others; false: they are only news, as a log tells them
  Purpose purpose = Purpose::probe;
  Tick asked = at;
  Tick unchanged_until = at;       ///< the node did not serve the new ones before this
  std::optional<double> sum = {};  ///< what a counter answered
  bool follows = false;            ///< it was asked for after the node's previous answer had come
  bool is_late = false;     ///< a later read of the node was answered first, so this one is out of date
  bool is_implied = false;  ///< No read has shown it: the node has made the version itself.
};

/// From `since` on, clients see all news of a node; kNever: they see none now.
struct Subscription {
  NodeId node;
  Tick since;
};

/// A node is up, but has not told in the end which versions it has, or whom it believes alive.
struct Silence {
  enum class About : std::uint8_t { versions, members };

  NodeId node;
  About about;
};

/// The jq filter of a request has raised an error for a node's answer. That is a mistake of the description.
struct FilterError {
  Tick at;
  NodeId node;
  std::string request;  ///< its key in [nodes]
  std::string error;    ///< Empty: a later request has ended without such an error.
};

/// The description may hide a lost write, as when a read cannot tell a write from other messages.
struct Ambiguity {
  std::string text;  ///< It says what was seen, and how to mend the description.
};

/// A node has changed its mind about another one. What a node believes is unknown until a read shows it.
struct ViewChange {
  Tick at;
  NodeId node;
  NodeId about;
  bool is_alive;
  bool is_outdated = false;  ///< It has declared nobody dead, but knows only an earlier life of the other.
};

/// A node that usually lists itself among its members no longer does, or does again.
struct SelfViewChange {
  Tick at;
  NodeId node;
  bool is_alive;
};

/// What came of an action that has a bound. Its name is valid only while the record is told.
struct BoundAction {
  enum class Status : std::uint8_t { in_time, late, without_effect, not_evaluated };

  Tick at;  ///< when it was asked for
  NodeId node;
  std::string_view name;
  Status is;
  std::string why = {};   ///< unless it is in time
  bool overlaps = false;  ///< Another step told an action meanwhile, or just before.
};

/// What a node answered to `agree`.
struct AgreementReply {
  Tick at;
  NodeId node;
  std::set<std::string> matches;
};

/// A node was asked whether an invariant holds. The texts are valid only while the record is told.
struct InvariantReply {
  Tick at;
  NodeId node;
  std::string_view invariant;
  std::optional<bool> holds;  ///< nothing: no answer came
  std::string_view response = {};
  std::string_view failure = {};  ///< of the request
  Tick asked = at;
  bool is_excepted = false;          ///< The cluster is not yet right after a step that "except" names.
  bool follows_other_step = false;   ///< Since that step, there was one that it does not name: an action, or
                                     ///< any fault beside a dead node.
  bool has_filter_error = false;     ///< The node has answered, but the jq filter has failed.
  std::string_view why_waived = {};  ///< It counts as holding only for this reason.
};

/// A fault that waited for a line of a log, or for roles, opens at this time.
struct FaultOpened {
  Tick at;
  FaultId fault;
};

/// A line that a program wrote to its file of assertions. Its text is valid only while the record is told.
struct Assertion {
  Tick at;
  NodeId node;
  std::string_view line;
};

/// What the same cluster does without faults. A run is told this after its end, if a check is in doubt.
struct FaultFreeReference {
  static constexpr Duration kWindow = 10 * kSecond;

  bool has_writes;            ///< the same as the run; else it has none
  std::uint64_t packets = 0;  ///< in the busiest window of a minute at rest
  Duration spread = kNever;   ///< the longest time from a write until a node showed it
  std::vector<metrics::ResourceUsage> usage = {};
  bool loses_writes = false;  ///< Some node never showed some write. `spread` covers the others.
  bool is_connected = false;  ///< Packets connect all members in each half of that minute.
};

/// The lasting faults that are open have changed.
struct OpenFaults {
  Tick at;
  std::set<FaultId> faults;
  std::set<FaultId> steady = {};  ///< Those of them that are part of the network.
};

/// A node shows one of the writes that came after the last read.
struct Arrival {
  NodeId node;
  Version version;
  Tick at = 0;
};

/// Clients now repeat the workload at these nodes, and wait for its writes.
struct ArrivalWait {
  Tick at;
  std::set<NodeId> nodes;
  Duration length;               ///< They do not give up sooner.
  std::uint32_t min_writes = 1;  ///< Each node gets so many, even if all of them arrive.
  bool needs_all = true;         ///< If false, a node need only show one write of each other node.
  bool retries = true;           ///< Whether a node gets more writes if some do not arrive.
};

/// The part of some last writes that has arrived.
struct ArrivedShare {
  double value = 0;
  NodeId node = 0;
  std::uint32_t writes = 0;
};

/// Each list has one share for each node, the lowest first.
struct ArrivedShares {
  std::vector<ArrivedShare> at_any_peer = {};  ///< of its writes, at any other node
  std::vector<ArrivedShare> spread = {};       ///< of its writes, at the average other node
  std::vector<ArrivedShare> received = {};     ///< of the writes of the average other node that is heard
};

/// The same seed delivers its last writes so well without faults.
struct FaultFreeWrites {
  ArrivedShares shares;
  bool loses_any = false;
  Duration longest_delay = 0;  ///< A node shows the first write of another one after at most so long.
};

struct NodeChange {
  enum class Type : std::uint8_t {
    starts,
    ready,
    crashed,
    hung,
    killed,  ///< a fault took it down, in some `stop_mode`; or it exited under a restart policy
    wiped,   ///< the same, and its folder is empty
    paused,
    resumed,
    leaves,   ///< it is asked to go
    joins,    ///< it is told to join
    joined,   ///< that command has succeeded
    asked,    ///< for an action of an operator
    stepped,  ///< its wall clock
  };
  enum class StopMode : std::uint8_t { kill, stop, power_off };

  Tick at;
  NodeId node;
  Type what;
  FaultId by = kNoFault;  ///< the fault that killed or paused it
  bool was_up = false;    ///< before it went down; false: it was still starting

  // Of a program that ended by itself. If it held several nodes, only the first has these.
  std::optional<ProcessExit> exit = {};

  std::string last_words = {};  ///< from its log, as the end of a sentence
  std::vector<std::string> log = {};

  bool is_restarted = false;  ///< a restart policy starts it again

  // Of a node that a fault took down.
  StopMode stop_mode = StopMode::kill;
  bool moves = false;       ///< it comes back at another address
  bool is_overdue = false;  ///< it was asked to leave, and outlasted the grace
  std::string lost = {};    ///< what a loss of power took from its folder

  std::optional<NodeId> removes = {};  ///< of an action: the node that it is told to remove
  std::string words = {};              ///< for people, unless `what` says all: "is asked to leave"
  bool has_files = true;               ///< It had written a file into its data directory.
  bool comes_back = false;             ///< The fault that took it down will start it again.

  bool is_killed() const { return what == Type::killed || what == Type::wiped; }
  bool is_supervised_exit() const { return is_killed() && exit; }
  bool goes_down() const { return is_killed() || what == Type::crashed || what == Type::hung; }
};

/// Faults have cut one or both directions between two nodes, or have healed both.
struct LinkChange {
  Tick at;
  NodeId one;
  NodeId other;
  bool is_cut;
};

/// A message or packet has left or ended. Its views are valid only while the record is told.
struct Message {
  enum class Type : std::uint8_t {
    sent,
    delivered,
    dropped,  ///< or damaged so that its receiver rejects it
    refused,  ///< its receiver was down
  };

  Tick at;
  NodeId from;  ///< kInitiator: it is not known
  NodeId to;    ///< kInitiator: a service, such as lin-kv
  Type what;
  FaultId by = kNoFault;

  // Hints. They may explain a failure, but never decide whether there is one.
  std::span<const VersionIndex> carried = {};  ///< the versions that it seems to tell
  bool is_ambiguous = false;                   ///< it had other numbers, too, so these may be no versions
  std::string_view line = {};                  ///< if it is delivered: the whole message as JSON
  const nlohmann::json* body = nullptr;        ///< if it is sent, and the transport can read it
  std::size_t bytes = 0;                       ///< of a packet that is sent, without headers
  bool opens = false;                          ///< that packet opens a connection
  Traffic traffic = {};                        ///< It has the protocol and the ports of that packet.

  FaultId damaged_by = kNoFault;  ///< if it is delivered: the fault that changed its bytes
};

/// Its text is valid only while the record is told.
struct LogLine {
  Tick at;
  NodeId node;
  std::string_view text;
  bool is_about_reads = false;  ///< the node had got nothing but reads of clients when it wrote this
};

/// A line that may belong to a trace, as its thread wrote it. Its text is valid only while the record is
/// told.
struct PrintedLine {
  Tick at;
  NodeId node;
  std::string_view text;
  int thread = 0;           ///< It is 0 if the writer is not known.
  bool is_relayed = false;  ///< A wrapper may print a copy of the line.
};

/// What a transport saw that may explain a failure of a node.
struct Hint {
  enum class About : std::uint8_t { versions, answers, seeds };

  NodeId node;
  About about;
  std::string text;
  metrics::FindingKind kind = {};
  std::vector<NodeId> seeds = {};  ///< The node could join only through these dead nodes.
};

enum class Phase : std::uint8_t {
  start,  ///< the cluster forms
  idle,   ///< clients have not begun. Times count from the start, and begin anew at 0 with the next phase
  load,
  done,  ///< clients have sent all, and wait for nothing. Faults may still act
  wait,  ///< the faults have ended
  read,
  end,    ///< checks conclude, and all metrics are taken
  rest,   ///< the cluster is watched on, if a check is in doubt
  after,  ///< clients write again
};

struct PhaseChange {
  Tick at;
  Phase phase;
  Tick until = kNever;        ///< of a wait whose length is fixed
  Tick fault_free_since = 0;  ///< at the end: when a fault last acted

  NodeId writers = 0;  ///< after it: how many nodes take writes in a run without faults
};

/// A round has ended, and the cluster settles; or the next round begins. The run repeats the former before
/// each look at the cluster.
struct Round {
  Tick at;
  bool is_settling;
  Tick fault_free_since = 0;  ///< when the faults healed
};

/// The rates and the latencies have got their writes. From now on, the run also waits for the writes from
/// before the last end of a node.
struct EarlierWritesAwaited {};

/// No check has had a complaint from `since` until `at`.
struct ClusterRecovered {
  Tick at;
  Tick since;
};

/// All records of one step of the run have been told.
struct InstantEnd {
  Tick at;
};

/// A node has told its identity.
struct Identified {
  NodeId node;
};

/// A node has begun or has ceased to believe an earlier identity of another one alive.
struct GhostViewChange {
  Tick at;
  NodeId node;
  NodeId about;
  std::string identity;
  bool is_alive;
};

/// A `metrics::Finding` is a mistake that a client or a transport saw by itself, such as a malformed answer.
using HistoryEvent =
    std::variant<Operation, Sample, Subscription, Silence, ViewChange, NodeChange, LinkChange, Message,
                 LogLine, Hint, PhaseChange, InstantEnd, metrics::Finding, AgreementReply, Assertion,
                 metrics::ResourceUsage, FaultFreeReference, ClusterRecovered, Round, InvariantReply,
                 FaultOpened, SelfViewChange, BoundAction, PrintedLine, OpenFaults, Arrival, ArrivalWait,
                 FaultFreeWrites, Identified, GhostViewChange, FilterError, Ambiguity, EarlierWritesAwaited>;

/// Whether the run enters this phase with the record.
inline bool enters(const HistoryEvent& record, Phase phase) {
  const auto* const change = std::get_if<PhaseChange>(&record);
  return change != nullptr && change->phase == phase;
}

/// The record, if a node goes down with it; else null.
inline const NodeChange* going_down(const HistoryEvent& record) {
  const auto* const change = std::get_if<NodeChange>(&record);
  return change != nullptr && change->goes_down() ? change : nullptr;
}

class Observer {
 public:
  virtual ~Observer() = default;

  virtual void observe(const HistoryEvent& record) = 0;
};

}  // namespace hearsay::history
