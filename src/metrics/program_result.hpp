#pragma once

// The results that only a run of the user's program has, including what a search learns from the run. "Not
// stored" means that the store of a sweep does not save a field.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/build.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/activity.hpp"
#include "metrics/effort.hpp"
#include "metrics/finding.hpp"
#include "metrics/metric_stats.hpp"

namespace hearsay::metrics {

struct RunLog;

/// The metrics that Maelstrom prints, computed by its rules. Merged runs keep the worst latencies.
struct MaelstromMetrics {
  std::uint64_t operations = 0;  ///< The writes and reads of clients, including their final reads.
  std::uint64_t answered = 0;    ///< The operations that succeeded.
  std::uint64_t messages = 0;    ///< The messages between nodes, and to and from services.
  /// The values that all reads show from some time on. A counter workload has none.
  std::uint64_t stable = 0;
  std::uint64_t stale = 0;  ///< The stable values that some read missed after they were acknowledged.
  std::uint64_t lost = 0;   ///< The acknowledged values that a final read missed.
  /// This field and the next three are quantiles of the time from a write to the last read that missed its
  /// value.
  Duration median = 0;
  Duration p95 = 0;
  Duration p99 = 0;
  Duration max = 0;
};

/// An extension of the recovery period, to find out whether a failure is only slow recovery.
struct ExtendedWait {
  Duration recovery_period = 0;  ///< The total time that the cluster was given.
  Duration too_short = 0;        ///< The longest recovery period after which the cluster still failed.
  bool has_progress = false;     ///< Whether any extension has reduced the number of violations.
  bool is_progressing = false;   ///< Whether the last extension has reduced it.
};

/// How long a run waited for its cluster to recover. scenario/run_limits.hpp has the rules of waiting.
struct RecoveryWaits {
  /// For each failure from which the cluster later recovered: the longest time that it lasted. A key is the
  /// failure's signature without the parts that follow-up runs add (`checks::stem_of`).
  std::map<std::string, Duration> recovered_after = {};

  /// The longest extended wait after which the cluster was correct.
  std::optional<ExtendedWait> needed = {};
  std::optional<ExtendedWait> outlasted = {};  ///< An extended wait after which the cluster still failed.
  Duration longest_control_wait =
      0;  ///< The longest extended recovery period that a control run needed, or 0.
  /// Whether, after the faults, the cluster stayed correct for the short stability window after which a run
  /// may end early.
  bool has_settled = false;
  bool is_short = false;  ///< Whether the run ended early: see `scenario::RunEnding`.
  /// Whether the run went on to its next round of steps before the cluster had recovered, because its failure
  /// was one that the search had already seen.
  bool has_short_round = false;
};

/// The explanation for why a run with `ProgramResult::cut_short` has no verdict.
inline constexpr const char* kCutShort =
    R"(a run reached its limit on work; "budget" in [clients] raises it)";

/// The results of one run of the user's program, or of several merged runs.
struct ProgramResult {
  std::vector<Finding> findings = {};     ///< In the order of the runs.
  std::vector<StatsByMetric> stats = {};  ///< By run. The checks define the names of the metrics.

  /// The number of versions that no node acknowledged. They are not evaluated.
  std::uint64_t unanswered = 0;
  /// Whether nodes were still reading messages at the end, so that missing versions may be in flight.
  bool busy = false;
  /// A phrase that says whether a second run with the same seed was identical. Empty if there was no second
  /// run.
  std::string repeats = {};
  /// The number of versions that final reads are missing. For counters: by how much their sums are wrong.
  std::uint64_t missing = 0;
  bool cut_short = false;  ///< Whether a run used up its work budget, so that its versions are not evaluated.
  /// The work done. One unit: a node woke, wrote a line or 1000 bytes, or polled in a loop.
  std::uint64_t work = 0;
  /// The messages to and from Maelstrom services. `Outcome::messages` does not count them.
  std::uint64_t service_messages = 0;
  /// The most by which a measured latency may be too long, since nodes are only read from time to time.
  Duration precision = 0;
  MaelstromMetrics maelstrom = {};

  /// By the name of a metric: why some run did not evaluate it.
  std::map<std::string, std::string, std::less<>> unevaluated = {};

  /// By the name of a metric: why it does not apply, so that no run could have had a finding for it.
  std::map<std::string, std::string, std::less<>> inapplicable = {};

  /// A description of what gave a metric its value in one run. Unlike a finding, it is not a violation. Not
  /// stored.
  struct WorstCase {
    std::string metric;
    std::string text;
    std::uint32_t run = 0;
  };
  std::vector<WorstCase> worst_cases = {};

  /// What a container did during a run.
  struct Service {
    bool has_finished = false;  ///< Whether the container has exited with status 0.
    bool has_crashed = false;
    std::set<NodeId> senders = {};  ///< The nodes that have sent the container a packet.
    /// The name of the container's main process, which the kernel cuts to 15 bytes.
    std::string program = {};
    std::set<std::uint16_t> tcp = {};
    std::set<std::uint16_t> udp = {};
    /// By invariant: the container's first response with which that invariant held.
    std::map<std::string, std::string> answers = {};
  };

  /// What servers did on the network. Not stored.
  struct Traffic {
    /// `udp` and `tcp` are the ports on which the servers listen at the end.
    std::set<std::uint16_t> udp = {};
    std::set<std::uint16_t> tcp = {};
    /// The node whose name was looked up most often in DNS. Unset if no name was.
    std::optional<NodeId> most_looked_up = {};
    /// The nodes that the commands or files of other nodes refer to. Only set in a fault-free run.
    std::vector<NodeId> seeds = {};
    /// One entry for each node if some nodes run in container images, and otherwise empty.
    std::vector<Service> services = {};
    std::set<Activity> activities = {};
  } traffic = {};

  /// The sanitizer builds among the programs that became ready. Not stored.
  std::set<SanitizerBuild> builds = {};

  /// The longest sequence of plain words in each line that servers logged: see `checks::phrase_of`. Not
  /// stored.
  std::set<std::string> phrases = {};

  /// How many steps (faults and actions) of the scenario were not tested on a working cluster, because nodes
  /// had crashed or the run had already failed.
  std::size_t unevaluated_steps = 0;

  /// An error in the description that kept a check from evaluating the end of a run, such as a failing jq
  /// filter. Empty if there is none.
  std::string description_error = {};

  /// When Hearsay ended all faults permanently. Merged results have the time of the first run.
  Tick healed = kNever;

  /// Whether so many nodes have crashed that no cluster was left to evaluate.
  bool too_many_nodes_crashed = false;

  /// Whether the files of some node changed while clients were writing. Not stored.
  bool has_changed_files = false;

  /// Whether the program seems to keep its data only in memory: a restart has lost writes, and the nodes
  /// neither load nor sync a file. Not stored.
  bool seems_in_memory = false;

  /// The cost of this run and of all its follow-up runs. Not stored.
  SearchEffort effort = {};

  // The next three fields are what a search learns from a run, to set the `scenario::RunLimits` of later
  // runs. They are not stored.
  RecoveryWaits waits = {};
  /// Keys for the tolerances, and for the attributions of findings to faults, that control runs have
  /// confirmed. Later runs skip those control runs. Most keys come from `checks::control_key_for`, and
  /// combine a finding's signature with its likely cause.
  std::set<std::string> confirmed_causes = {};
  /// If the run did not end early: the `checks::control_key_for` key of each of its findings. Later runs may
  /// end early in spite of these findings.
  std::set<std::string> concluded = {};

  /// The program's assertions that should hold at least once, by message: whether each did. Not stored.
  std::map<std::string, bool> sometimes = {};
  std::shared_ptr<const RunLog> run_log = {};  ///< The log of the first run. Null unless a log was requested.

  /// For each time limit and invariant in the description, under a name such as `the time of the action
  /// "sync"`: why the run did not evaluate it. The reason is empty if it did.
  std::map<std::string, std::string> bounds = {};

  /// For each request that Hearsay sends in the role of an operator, by its key in the description: whether
  /// it ever succeeded in the first run. A request that failed only during faults is left out. The request
  /// `delete` is included if it succeeded. Not stored.
  std::map<std::string, bool> requests = {};

  /// Returns the findings of a metric. With an empty name, returns the plain warnings.
  std::vector<Finding> findings_of(std::string_view metric) const;
  std::uint64_t count_of(std::string_view metric_name) const;

  /// Returns the text of a metric's worst case in a run, or else of its first finding there, or else "".
  std::string worst_case_of(std::string_view metric, std::size_t run) const;

  /// Returns the statistics of a metric over all runs, or nothing if some run does not have it.
  std::optional<MetricStats> stats_of(std::string_view metric_name) const;

  /// Only for the result of a single run: `add` adds a finding to a metric, and `measure` returns the
  /// metric's statistics for the caller to update.
  void add(std::string_view metric_name, Finding finding);
  MetricStats& measure(std::string_view metric_name);

  /// Records why the run cannot evaluate a metric. Only the first reason is kept.
  void cannot_evaluate(std::string_view metric_name, std::string why) {
    unevaluated.emplace(metric_name, std::move(why));
  }
};

/// Appends the result of the run with this index.
void merge(ProgramResult& into, ProgramResult&& next, std::uint32_t run);

}  // namespace hearsay::metrics
