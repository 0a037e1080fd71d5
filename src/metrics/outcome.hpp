#pragma once

// What a run measured: plain data that every world fills in the same way, and that verdicts and reports read.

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
#include "metrics/message_outline.hpp"
#include "metrics/program_result.hpp"

namespace hearsay::metrics {

/// How a version ended.
enum class VersionEnd {
  committed,
  lost,
  open,  ///< Undecided: the run was interrupted before the version's deadline.
};

/// How many messages one fault dropped on their way to nodes that were still missing the version when it
/// settled.
struct DroppedMessages {
  std::uint32_t fault;  ///< An index into `Outcome::faults`.
  std::uint64_t messages;
};

/// One version of one run.
struct VersionRecord {
  std::uint32_t run = 0;  ///< The index of the run in a merged result.
  Version version = 0;
  VersionEnd end = VersionEnd::open;
  Tick published = 0;          ///< When the version was due to be published, even if the machine was late.
  Tick committed = kNever;     ///< When the version committed, or `kNever`.
  std::uint32_t required = 0;  ///< How many nodes had to hold the version when it settled.
  std::uint32_t holding = 0;   ///< How many of the required nodes held it then.
  std::uint64_t deliveries = 0;
  std::uint64_t sent = 0;      ///< The number of messages that carried the version.
  Tick last_learned = kNever;  ///< When a node last learned the version, or `kNever` if no node ever did.
  /// If lost: the dropped messages to the nodes that are missing the version, by fault.
  std::vector<DroppedMessages> dropped = {};
  /// If lost: the number of failed or rejected messages to the nodes that are missing the version.
  std::uint64_t refused = 0;
  bool foreign = false;  ///< Whether an external client published the version. It is then not evaluated.
  /// If lost: how many of the nodes that are missing the version were down when it settled.
  std::uint32_t down = 0;
  /// How many nodes were missing the version at its commit, but held newer values of all its keys.
  std::uint32_t overtaken = 0;
  std::shared_ptr<const Write> write = {};  ///< The version's key/value entries, or null if it has none.

  /// The fraction of the required nodes that hold the version when the run ends. Unset in records of older
  /// releases.
  std::optional<double> coverage = {};

  /// If the version is late (see `is_late`): when all required nodes had it. `kNever` if it is not late, or
  /// if the time was not recorded.
  Tick arrived = kNever;

  // The next four fields give the uncertainty of the result, where times are not exact or external clients
  // may deliver versions.
  //
  // This one is the earliest time at which the version may have committed, or `kNever` if it cannot have
  // committed by its deadline.
  Tick earliest = kNever;
  /// The latest time at which the version may have committed. 0 if that is no later than `committed`.
  /// `kNever` if it may not have committed at all.
  Tick latest = 0;
  bool unsure = false;  ///< Whether the version may have committed even if it counts as lost.
  /// How many nodes are certain to hold the version.
  std::uint32_t sure = std::numeric_limits<std::uint32_t>::max();

  /// The first few of the nodes that `down` and `returned` count.
  std::vector<NodeId> down_nodes = {};
  static constexpr std::size_t kMaxDownNodes = 6;
  /// If lost: how many nodes are up again, but are missing the version because they were down.
  std::uint32_t returned = 0;
  std::vector<std::uint32_t> kills = {};  ///< The indices of the faults that took `down_nodes` down.

  /// Whether it is uncertain which nodes the version would have reached, because the real machine fell behind
  /// schedule or an external client delivered the version.
  bool is_outcome_uncertain() const { return unsure || latest == kNever; }

  bool never_entered() const { return deliveries == 0; }

  /// The time from publish to commit, or `kNever` if the version did not commit.
  Duration latency() const { return end == VersionEnd::committed ? committed - published : kNever; }
};

/// The message totals of a run. Always, `sent == delivered + dropped + failed + in_flight`.
struct MessageCounts {
  std::uint64_t sent = 0;
  std::uint64_t delivered = 0;  ///< Messages that their receiver handled.
  std::uint64_t dropped = 0;    ///< Messages that a fault dropped.
  std::uint64_t failed = 0;     ///< Messages whose connection broke, or whose receiver was down.
  std::uint64_t in_flight = 0;  ///< Messages that were still on their way when the run ended.
  std::uint64_t duplicated = 0;
  std::uint64_t delayed = 0;   ///< Messages that a fault delayed or held back.
  std::uint64_t rejected = 0;  ///< Delivered messages that the receiver found invalid.
  std::uint64_t foreign = 0;   ///< Requests of external clients. `sent` does not count them.
  std::uint64_t bytes = 0;     ///< The total size of the bodies of all sent messages, without headers.

  MessageCounts& operator+=(const MessageCounts& other);
};

/// The hits of a fault on the traffic of servers, by unit of traffic.
struct HitUnits {
  std::uint64_t datagrams = 0;
  std::uint64_t packets = 0;   ///< TCP packets.
  std::uint64_t requests = 0;  ///< Whole HTTP/1 requests.
  std::uint64_t responses = 0;

  HitUnits& operator+=(const HitUnits& other);
};

/// How often a fault hit.
struct FaultHits {
  std::string name;
  std::string kind;
  /// The messages that matched the fault's selectors and window, and that no earlier fault had dropped. For a
  /// fault that acts on nodes instead of messages, such as a kill, the number of times that it acted on a
  /// node.
  std::uint64_t eligible = 0;
  std::uint64_t hit = 0;
  /// Whether the fault acts on nodes instead of messages. `hit` then counts only the times at which it could
  /// affect an unsettled version.
  bool on_nodes = false;
  bool off = false;     ///< Whether the fault is configured to do nothing.
  bool opened = false;  ///< Whether the fault's window opened before the run ended.
  /// Whether the fault has state or a random choice that all versions of a run share. The versions are then
  /// not independent samples.
  bool shared = false;
  /// The expected value of `hit` if a probability decides the hits. Otherwise `eligible`, capped by the key
  /// `limit` of the fault's rule.
  double expected_hits = 0;
  /// The configured probability that an eligible message is hit, if there is one.
  std::optional<double> chance = {};
  bool independent = false;  ///< Whether each eligible message was hit with `chance`, independently.

  std::vector<Tick> times = {};  ///< The first `kMaxTimes` instants at which the fault acted on nodes.
  std::uint64_t instants = 0;    ///< The number of instants at which the fault acted on nodes.
  static constexpr std::size_t kMaxTimes = 1'000;

  HitUnits units = {};
  std::vector<NodeId> victims = {};  ///< The first `kMaxTimes` nodes that the fault hit, in order.
  Tick began = 0;  ///< When the fault first opened, if it did. Merged runs have the latest time.

  void add_victims(const std::vector<NodeId>& more) {
    for (const NodeId node : more)
      if (victims.size() < kMaxTimes) victims.push_back(node);
  }

  /// Records that the fault acted at `at`. Call this once for each instant.
  void add_time(Tick at) {
    if (++instants <= kMaxTimes) times.push_back(at);
  }
};

/// A summary of many durations. Its main use is the lag of a live run: how late the machine was with each
/// event, and with each message until it was delivered or failed.
struct DurationQuantiles {
  Duration p50 = 0;
  Duration p99 = 0;
  Duration max = 0;
};

/// Returns the greater value of each quantile. If one argument is empty, returns the other.
std::optional<DurationQuantiles> worst(const std::optional<DurationQuantiles>& a,
                                       const std::optional<DurationQuantiles>& b);

/// The clock of a live run pauses while the real machine is too busy to keep up. This records how that
/// affected the run.
struct ClockWait {
  Duration waited = 0;  ///< The wall time for which the clock stood still. Merged runs have the sum.
  /// The most that delays of the real machine can still have added to a measured latency.
  Duration slack = 0;
};

/// The messages that were sent during one phase of the scenario. A phase is a named interval, such as the
/// warmup or the window of a fault: see `scenario::phases`.
struct PhaseMessages {
  std::string name;
  std::uint64_t sent = 0;
  std::uint64_t dropped = 0;
  std::uint64_t duplicated = 0;
  std::uint64_t delayed = 0;
};

/// How a run recovered from its faults. Merged runs keep the worst time.
struct Recovery {
  /// The time from when the faults healed until every node that was up held every version published before
  /// then. `kNever` if that never happened.
  Duration longest = 0;
  std::uint32_t unhealed = 0;  ///< The runs that ended before their faults healed. `longest` ignores them.
  Duration late = 0;           ///< How much of `longest` may be measurement error.
};

/// A key for which nodes that are up serve different values at the end of a run.
struct DivergentKey {
  std::uint32_t run = 0;  ///< The index of the run in a merged result.
  std::string key = {};
  Tick since = 0;                   ///< When the first value that some of the nodes are missing was written.
  std::vector<NodeId> behind = {};  ///< The nodes that do not serve the newest value.
  Version newest = 0;               ///< The version that has the newest value.
};

/// Statistics on the values that nodes served, in a run whose versions have key/value entries.
struct ServedValues {
  std::vector<DivergentKey> apart = {};
  /// How long a node kept serving a value after a newer one was written. `kNever` if it did so to the end.
  /// Merged runs keep the worst.
  DurationQuantiles staleness = {};
  Duration late = 0;  ///< How much of `staleness` may be measurement error.
  /// How many writes were overridden by writes that were made earlier, but got a later timestamp because the
  /// clocks of nodes differ.
  std::uint64_t beaten = 0;
};

/// The value of an expectation's metric in one run. `seen` is the measured value. `min` and `max` bound the
/// true value, and differ if delays of the real machine or an external client may have changed it. The values
/// are NaN if the run could not measure the metric.
struct RunValue {
  double min = 0;
  double max = 0;
  double seen = max;
};

/// Messages of a live run that were sent just after the window of a fault opened or closed, or a node went
/// down or came up. Had the real machine kept to the schedule, they might have been sent before that change.
/// Only results from stores of schema 8 have these counts.
struct NearWindows {
  std::uint64_t sent = 0;
  std::uint64_t hit = 0;  ///< How often faults hit these messages.
};

/// How many versions restarted nodes are missing at the end of a run. Merged runs have the sums.
struct MissingAfterRestart {
  struct OfNode {
    NodeId node = 0;
    std::uint64_t versions = 0;
  };

  static constexpr std::size_t kMaxNamed = 6;
  std::vector<OfNode> named = {};  ///< The first `kMaxNamed` such nodes, by ascending id.
  std::uint64_t of_others = 0;

  void add(NodeId node, std::uint64_t versions);
};

/// What statistics count as one independent observation.
enum class SamplingUnit { version, run };

/// The measurements of one run, or of several merged runs.
struct Outcome {
  std::string world;
  std::uint64_t seed = 0;  ///< The seed of the first run. Run i uses `seed + i`.
  std::uint32_t runs = 1;
  std::uint32_t nodes = 0;
  Duration duration = 0;  ///< Summed over the runs.
  bool interrupted = false;
  SamplingUnit unit = SamplingUnit::version;
  /// Whether runs were added until the result was clear. The statistics must allow for such sequential
  /// sampling.
  bool sequential = false;
  std::vector<VersionRecord> versions;  ///< By run, then in order of publishing.
  std::vector<VersionRecord> foreign;   ///< The versions that external clients published.
  /// How many of `versions` some node learned from an external client.
  std::uint64_t delivered_externally = 0;
  NearWindows near_windows = {};
  MessageCounts messages;
  std::vector<PhaseMessages> phases;           ///< Only the phases that expectations name.
  std::vector<FaultHits> faults;               ///< In file order.
  std::optional<Recovery> recovery;            ///< Only set if the scenario measures recovery.
  std::optional<ServedValues> served = {};     ///< Only set if versions have key/value entries.
  std::optional<ProgramResult> programs = {};  ///< Only set if the nodes run the user's program.
  std::vector<RunValue> run_values;            ///< By run, then by expectation.
  std::optional<Digest> trace_digest;          ///< A digest of all events. Only set in deterministic worlds.
  /// A digest of which node learned which version in which incarnation, without the times.
  Digest learned_digest = {};
  std::optional<DurationQuantiles> lag;  ///< How late the machine was. Only set for runs in real time.
  MissingAfterRestart restarted = {};
  /// Only set for a live run whose clock pauses while the real machine is too busy.
  std::optional<ClockWait> clock = {};

  /// Only set for a single run of programs in virtual time that `check` has made. Stores do not keep it.
  std::optional<MessageOutline> outline = {};

  Duration waited() const { return clock ? clock->waited : 0; }
};

/// The metrics of an outcome's versions that reports and verdicts use. Versions that ended as
/// `VersionEnd::open` count only in `published` and `open`.
struct Summary {
  std::uint64_t published = 0;
  std::uint64_t committed = 0;
  std::uint64_t lost = 0;
  std::uint64_t never_entered = 0;
  std::uint64_t open = 0;
  /// Committed versions that some nodes never got, but whose keys newer versions had all overwritten there.
  std::uint64_t overtaken = 0;
  double coverage = 0;     ///< The mean of `share_holding` over the settled versions, or 1 if there is none.
  double per_version = 0;  ///< Messages sent per published version, or 0 if there is none.
  /// Redundant sends per delivery: how often versions were sent for each time that a node learned one, minus
  /// 1. It is clamped to 0, since a node learns its own writes without a message.
  double redundancy = 0;
  /// The latencies of the committed and the lost versions, ascending. A lost version has `kNever`.
  std::vector<Duration> latencies;

  /// The latencies of the lost versions that are only late (see `is_late`), ascending. `kNever` if one is
  /// unknown.
  std::vector<Duration> late;
};

Summary summarize(const Outcome& outcome);

/// Returns the version's `coverage`. For a record without that field, returns the fraction of the required
/// nodes that held the version when it settled.
double share_holding(const VersionRecord& version);

/// Whether every node got the version, but only after its deadline.
bool is_late(const VersionRecord& version);

/// Returns the rank, from 1, of the quantile `share` among `values` sorted values. `values` must not be 0.
std::size_t nearest_rank(std::size_t values, double share);

/// Returns the nearest-rank quantile: the smallest value that at least the fraction `share` (0..1) of the
/// values do not exceed. For 0, that is the minimum. `ascending` must not be empty.
Duration quantile(const std::vector<Duration>& ascending, double share);

/// Returns a quantile of the latencies, or nothing if it falls on a lost version or no version has settled.
std::optional<Duration> latency(const Summary& summary, double share);

/// Whether the quantile falls on a version that reached all nodes, but after its deadline. Such late versions
/// rank after the committed ones, and before those that never arrived.
bool falls_on_late_write(const Summary& summary, double share);

/// Like `latency`, but also returns the latency of a late version. Returns nothing if the time is not known.
std::optional<Duration> measured_latency(const Summary& summary, double share);

/// Appends the next run of the same scenario under another seed: sums counts, messages and hits, concatenates
/// the versions, takes the worst lag, and hashes each digest of `next` into that of `into`, so the order of
/// the runs matters.
void merge(Outcome& into, Outcome&& next);

}  // namespace hearsay::metrics
