#pragma once

// What a run measured: plain data that every world fills in alike, and that verdicts and reports read.

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/digest.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "base/write.hpp"
#include "metrics/program_result.hpp"

namespace hearsay::metrics {

/// How a version ended.
enum class VersionEnd {
  committed,
  lost,
  open,  ///< only after an interruption: published less than `deadline` before it
};

/// The messages that one fault dropped on their way to nodes that still lacked the version when it settled.
struct DroppedMessages {
  std::uint32_t fault;  ///< index into Outcome::faults
  std::uint64_t messages;
};

/// One version of one run.
struct VersionRecord {
  std::uint32_t run = 0;  ///< the index of the run in a merged result
  Version version = 0;
  VersionEnd end = VersionEnd::open;
  Tick published = 0;          ///< the intended instant
  Tick committed = kNever;     ///< kNever unless it ended committed
  std::uint32_t required = 0;  ///< how many nodes had to hold it when it settled
  std::uint32_t holding = 0;   ///< how many of these nodes held it then
  std::uint64_t deliveries = 0;
  std::uint64_t sent = 0;      ///< messages that carry it
  Tick last_learned = kNever;  ///< the last time a node learned it; kNever: it never entered the cluster
  std::vector<DroppedMessages> dropped = {};  ///< if lost: dropped messages to nodes that lack it, by fault
  std::uint64_t refused = 0;                  ///< if lost: failed or rejected messages to nodes that lack it
  bool foreign = false;                       ///< an external client published it: nobody judges it
  std::uint32_t down = 0;       ///< if lost: how many of the nodes that lack it were down at its end
  std::uint32_t overtaken = 0;  ///< nodes that lacked it at its commit, but held newer values of all its keys
  std::shared_ptr<const Write> write = {};  ///< what it carries; null: nothing

  /// The share of the required nodes that hold it when the run ends. Records of older releases lack it.
  std::optional<double> coverage = {};

  /// If it is late: when all required nodes had it. kNever: it is not late, or the record lacks the time.
  Tick arrived = kNever;

  // These fields are for worlds in which times are not exact, or external clients may tell versions:
  Tick earliest = kNever;  ///< the earliest time at which it may have committed; kNever: not in time
  Tick latest = 0;         ///< the latest such time; 0: no later than it did; kNever: maybe not at all
  bool unsure = false;     ///< even if it is lost, it may have committed
  std::uint32_t sure = std::numeric_limits<std::uint32_t>::max();  ///< how many nodes surely hold it

  /// The first few of the nodes that `down` and `returned` count.
  std::vector<NodeId> down_nodes = {};
  static constexpr std::size_t kMaxDownNodes = 6;
  std::uint32_t returned = 0;  ///< If lost: the nodes that lack it since they were down, and are back.
  std::vector<std::uint32_t> kills = {};  ///< The indices of the faults that took `down_nodes` down.

  /// Whether a late machine or an external client may have changed which nodes the version reached.
  bool is_outcome_uncertain() const { return unsure || latest == kNever; }

  bool never_entered() const { return deliveries == 0; }

  /// The time from publish to commit; kNever unless the version committed.
  Duration latency() const { return end == VersionEnd::committed ? committed - published : kNever; }
};

/// The balance of messages: sent = delivered + dropped + failed + in_flight, exactly.
struct MessageCounts {
  std::uint64_t sent = 0;
  std::uint64_t delivered = 0;  ///< the receiver's handler took it in
  std::uint64_t dropped = 0;    ///< a fault dropped it
  std::uint64_t failed = 0;     ///< its connection broke, or the receiver was down
  std::uint64_t in_flight = 0;  ///< none of these when the run ended
  std::uint64_t duplicated = 0;
  std::uint64_t delayed = 0;   ///< held back by a fault
  std::uint64_t rejected = 0;  ///< delivered, but the receiver found it invalid
  std::uint64_t foreign = 0;   ///< requests of external clients; `sent` does not count them
  std::uint64_t bytes = 0;     ///< the bodies of all messages that were sent, without headers

  MessageCounts& operator+=(const MessageCounts& other);
};

/// What a fault hit, if nodes are servers.
struct HitUnits {
  std::uint64_t datagrams = 0;
  std::uint64_t packets = 0;   ///< of TCP
  std::uint64_t requests = 0;  ///< whole ones, of HTTP/1
  std::uint64_t responses = 0;

  HitUnits& operator+=(const HitUnits& other);
};

/// How often a fault hit.
struct FaultHits {
  std::string name;
  std::string kind;
  std::uint64_t eligible = 0;  ///< messages that reached it, matched its selectors and came in its window
  std::uint64_t hit = 0;
  bool on_nodes = false;              ///< it acts on nodes: `hit` counts actions while a version is unsettled
  bool off = false;                   ///< set to do nothing
  bool opened = false;                ///< a window of it opened before the run ended
  bool shared = false;                ///< it drew something that the versions of a run share
  double expected_hits = 0;           ///< the expected number of hits if chance decides them; else = eligible
  std::optional<double> chance = {};  ///< the configured chance of an eligible message to be hit, if any
  bool independent = false;           ///< each eligible message was hit with `chance`, independently

  std::vector<Tick> times = {};  ///< the first kMaxTimes instants at which it acted on nodes
  std::uint64_t instants = 0;    ///< at how many instants it acted
  static constexpr std::size_t kMaxTimes = 1'000;

  HitUnits units = {};
  std::vector<NodeId> victims = {};  ///< The first kMaxTimes nodes that it hit, in order.
  Tick began = 0;                    ///< When it first opened, if it did. Merged runs have the latest time.

  void add_victims(const std::vector<NodeId>& more) {
    for (const NodeId node : more)
      if (victims.size() < kMaxTimes) victims.push_back(node);
  }

  /// The fault acted at this instant. Call this once for each instant.
  void add_time(Tick at) {
    if (++instants <= kMaxTimes) times.push_back(at);
  }
};

/// The distribution of many durations. Mostly, this is how late the machine was: with each event that was
/// due, and with each message until its receiver took it in or the message failed.
struct DurationQuantiles {
  Duration p50 = 0;
  Duration p99 = 0;
  Duration max = 0;
};

/// The greater value of each metric. If one side is missing, returns the other.
std::optional<DurationQuantiles> worst(const std::optional<DurationQuantiles>& a,
                                       const std::optional<DurationQuantiles>& b);

/// How the scenario clock of a live run dealt with the machine.
struct ClockWait {
  Duration waited = 0;  ///< The wall time for which the clock stood still. Merged runs have the sum.
  Duration slack = 0;   ///< The most that the machine can have added to a latency.
};

/// The messages sent while a phase of the scenario was open.
struct PhaseMessages {
  std::string name;
  std::uint64_t sent = 0;
  std::uint64_t dropped = 0;
  std::uint64_t duplicated = 0;
  std::uint64_t delayed = 0;
};

/// How a run recovered from its faults. Merged runs keep the worst time.
struct Recovery {
  Duration longest = 0;  ///< from when the faults healed until every node that was up held every version
                         ///< published before; kNever: it never did
  std::uint32_t unhealed = 0;  ///< runs that ended before their faults healed; `longest` ignores them
  Duration late = 0;           ///< how much of `longest` may be an error of measurement
};

/// A key for which nodes that are up serve different values at the end of a run.
struct DivergentKey {
  std::uint32_t run = 0;  ///< the index of the run in a merged result
  std::string key = {};
  Tick since = 0;                   ///< when the first value that some of them lack was written
  std::vector<NodeId> behind = {};  ///< the nodes that do not serve the newest value
  Version newest = 0;               ///< the version that has the newest value
};

/// What nodes served, where versions carry entries.
struct ServedValues {
  std::vector<DivergentKey> apart = {};
  DurationQuantiles staleness = {};  ///< how long a node went on serving a value after a newer one was
                                     ///< written; kNever: to the end. Merged runs keep the worst.
  Duration late = 0;                 ///< how much of `staleness` may be an error of measurement
  std::uint64_t beaten = 0;  ///< how many writes lost against older ones, because the clocks of nodes differ
};

/// The metric of an expectation in one run. Its least and its greatest possible value differ if a late
/// machine or an external client may have changed it. NaN: the run does not show the metric.
struct RunValue {
  double min = 0;
  double max = 0;
  double seen = max;
};

/// Messages that were sent just after the window of a fault opened or closed, or a node went down or came up.
/// On a machine that is never late, they might have been sent before. Only stores of schema 8 have them.
struct NearWindows {
  std::uint64_t sent = 0;
  std::uint64_t hit = 0;  ///< how often faults hit them
};

/// The versions that restarted nodes lack at the end of a run. Merged runs have the sums.
struct Shortfalls {
  struct OfNode {
    NodeId node = 0;
    std::uint64_t versions = 0;
  };

  static constexpr std::size_t kMaxNamed = 6;
  std::vector<OfNode> named = {};  ///< The nodes with the lowest numbers, ascending.
  std::uint64_t of_others = 0;

  void add(NodeId node, std::uint64_t versions);
};

/// What statistics count as one independent observation.
enum class SamplingUnit { version, run };

/// One run, or several merged ones.
struct Outcome {
  std::string world;
  std::uint64_t seed = 0;  ///< of the first run; run i uses seed + i
  std::uint32_t runs = 1;
  std::uint32_t nodes = 0;
  Duration duration = 0;  ///< summed over the runs
  bool interrupted = false;
  SamplingUnit unit = SamplingUnit::version;
  bool sequential = false;  ///< runs were added until they were enough: statistics must allow for that
  std::vector<VersionRecord> versions;     ///< by run, then in order of publishing
  std::vector<VersionRecord> foreign;      ///< versions that external clients published
  std::uint64_t delivered_externally = 0;  ///< how many of `versions` a node learned from external clients
  NearWindows near_windows = {};
  MessageCounts messages;
  std::vector<PhaseMessages> phases;           ///< only phases that expectations name
  std::vector<FaultHits> faults;               ///< in file order
  std::optional<Recovery> recovery;            ///< only where it was asked for
  std::optional<ServedValues> served = {};     ///< only where versions carry entries
  std::optional<ProgramResult> programs = {};  ///< only where nodes run the user's own program
  std::vector<RunValue> run_values;            ///< for each run, one for each expectation
  std::optional<Digest> trace_digest;          ///< only of deterministic worlds
  Digest learned_digest = {};                  ///< who learned what in which life, no times
  std::optional<DurationQuantiles> lag;        ///< only of worlds in real time
  Shortfalls restarted = {};
  std::optional<ClockWait> clock = {};  ///< Only if the clock waits for the machine.

  Duration waited() const { return clock ? clock->waited : 0; }
};

/// The metrics that text, JSON and verdicts give of an outcome's versions. Open versions count only in
/// `published` and `open`.
struct Summary {
  std::uint64_t published = 0;
  std::uint64_t committed = 0;
  std::uint64_t lost = 0;
  std::uint64_t never_entered = 0;
  std::uint64_t open = 0;
  std::uint64_t overtaken = 0;  ///< committed, though some nodes hold only newer values of its keys
  double coverage = 0;          ///< the mean of `share_holding` over the settled versions; 1 if there is none
  double per_version = 0;       ///< messages sent per version published; 0 if there is none
  double redundancy = 0;  ///< how often versions were told for each time that a node learned one, minus 1; at
                          ///< least 0: nodes also learn what they write themselves
  std::vector<Duration> latencies;  ///< of committed and lost versions, ascending; lost: kNever

  /// The times that the late ones among the lost versions took, ascending. kNever: the time is not known.
  std::vector<Duration> late;
};

Summary summarize(const Outcome& outcome);

/// The version's `coverage`. For a record without it, the share of the required nodes that held the version
/// when it settled.
double share_holding(const VersionRecord& version);

/// Whether every node got the version, but only after its deadline.
bool is_late(const VersionRecord& version);

/// The place of a quantile among so many `values`, from 1 on. There must be a value.
std::size_t nearest_rank(std::size_t values, double share);

/// Nearest rank: the smallest value that at least `share` (0..1) of the values do not exceed; 0: the least.
/// `ascending` must not be empty.
Duration quantile(const std::vector<Duration>& ascending, double share);

/// The quantile of a summary's latencies; nothing if it falls on a lost version, or if no version has
/// settled.
std::optional<Duration> latency(const Summary& summary, double share);

/// Whether a quantile that has no latency falls on a late write. Those rank before the writes that never
/// came.
bool falls_on_late_write(const Summary& summary, double share);

/// The quantile as it was measured, also beyond the deadline. Nothing if it has no known time.
std::optional<Duration> measured_latency(const Summary& summary, double share);

/// Appends the next run of the same scenario under another seed: sums counts, messages and hits, joins
/// the versions, takes the worst lag, and folds the digests in order.
void merge(Outcome& into, Outcome&& next);

}  // namespace hearsay::metrics
