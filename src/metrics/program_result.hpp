#pragma once

// What a run showed of the user's own program, and what a search learns from it.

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
#include "metrics/effort.hpp"
#include "metrics/finding.hpp"
#include "metrics/metric_stats.hpp"

namespace hearsay::metrics {

struct RunLog;

/// The metrics that Maelstrom prints, computed by its rules. Merged runs keep the worst latencies.
struct MaelstromMetrics {
  std::uint64_t operations = 0;  ///< the writes and reads of clients, with their last reads
  std::uint64_t answered = 0;    ///< operations that succeeded
  std::uint64_t messages = 0;    ///< between nodes, and to and from services
  std::uint64_t stable = 0;      ///< values that all reads show from some time on; a counter has none
  std::uint64_t stale = 0;       ///< stable values that a read missed after they were acknowledged
  std::uint64_t lost = 0;        ///< acknowledged values that a last read missed
  Duration median = 0;           ///< from a write to the last read that missed its value
  Duration p95 = 0;
  Duration p99 = 0;
  Duration max = 0;
};

/// A wait beyond the quiet time, for what time may mend.
struct ExtendedWait {
  Duration recovery_period = 0;  ///< how long the cluster had in all
  Duration too_short = 0;        ///< the longest time after which it still failed
  bool has_progress = false;     ///< more time mended something
  bool is_progressing = false;   ///< the last extension did
};

/// How a run waited for its cluster.
struct RecoveryWaits {
  /// How long a failure lasted at most that time then mended, by the stem of its signature.
  std::map<std::string, Duration> recovered_after = {};

  std::optional<ExtendedWait> needed = {};     ///< the longest that ended with a cluster that was right
  std::optional<ExtendedWait> outlasted = {};  ///< one that ended with a failure
  Duration of_controls = 0;      ///< The longest quiet time that a control run needed, if it waited longer.
  bool has_settled = false;      ///< in the end, for as long as a short ending needs
  bool is_short = false;         ///< the run had a short ending
  bool has_short_round = false;  ///< A round has not awaited a failure that the search knows.
};

/// Says why a run with `cut_short` has no verdict.
inline constexpr const char* kCutShort =
    R"(a run reached its limit on work; "budget" in [clients] raises it)";

/// What a run showed of the user's own program, if nodes run it.
struct ProgramResult {
  std::vector<Finding> findings = {};     ///< by run
  std::vector<StatsByMetric> stats = {};  ///< by run; checks declare what their names mean

  std::uint64_t unanswered = 0;  ///< versions that no node acknowledged: nobody judges them
  bool busy = false;             ///< nodes were still reading at the end: missing versions may be in flight
  std::string repeats = {};      ///< whether a second run was the same, as a sentence; empty: there was none
  std::uint64_t missing =
      0;                   ///< versions that last reads lack; for counters, by how much their sums are wrong
  bool cut_short = false;  ///< the budget of work ended a run, so its versions are not judged
  std::uint64_t work = 0;  ///< steps: a node woke, wrote a line or 1000 bytes, or polled in a loop
  std::uint64_t service_messages = 0;  ///< to and from services; `Outcome::messages` does not count them
  Duration precision = 0;              ///< the most by which a latency may be too long
  MaelstromMetrics maelstrom = {};

  /// Why some run did not judge a metric, by its name.
  std::map<std::string, std::string, std::less<>> unevaluated = {};

  /// Why nothing in any run could have raised a metric, by its name.
  std::map<std::string, std::string, std::less<>> inapplicable = {};

  /// Tells in words what gave a metric its value in one run. It is no mistake. Stores do not keep it.
  struct WorstCase {
    std::string metric;
    std::string text;
    std::uint32_t run = 0;
  };
  std::vector<WorstCase> worst_cases = {};

  /// What a container did until the end of a run.
  struct Service {
    bool has_finished = false;  ///< It has exited with 0.
    bool has_crashed = false;
    std::set<NodeId> senders = {};  ///< These nodes have sent it a packet.
    std::string program = {};       ///< Its process with sockets was started by this name, cut to 15 bytes.
    std::set<std::uint16_t> tcp = {};
    std::set<std::uint16_t> udp = {};
    std::map<std::string, std::string> answers =
        {};  ///< It has the first answer with which each invariant held.
  };

  /// What servers did on the network. Stores do not keep it.
  struct Traffic {
    std::set<std::uint16_t> udp = {};  ///< the ports on which they listen in the end
    std::set<std::uint16_t> tcp = {};
    std::optional<NodeId> most_named = {};  ///< whose name the others looked up most; nothing: none did
    std::vector<NodeId> seeds =
        {};  ///< in a run without faults: those that the commands or files of others name
    std::vector<Service> services = {};  ///< It has one for each node if some run in images.
  } traffic = {};

  std::set<SanitizerBuild> builds = {};  ///< of the programs that got ready. Stores do not keep them

  /// The longest run of plain words in each line that servers logged. Stores do not keep them.
  std::set<std::string> phrases = {};

  /// How many steps of the scenario did not meet a working cluster, since nodes had crashed or the run had
  /// failed before.
  std::size_t unevaluated_steps = 0;

  /// A mistake of the description that has kept a check from judging the end of a run, such as the error of a
  /// jq filter. It is empty if there is none.
  std::string description_error = {};

  /// When Hearsay ended all faults for good, in the first run.
  Tick healed = kNever;

  /// So many nodes have crashed that no cluster was left to judge.
  bool too_many_nodes_crashed = false;

  /// The files of some node have changed while clients wrote. Stores do not keep it.
  bool has_changed_files = false;

  /// A restart has lost writes, and the nodes neither load nor sync a file. Stores do not keep it.
  bool seems_in_memory = false;

  /// It counts this run, and all further runs that its result has needed. Stores do not keep it.
  SearchEffort effort = {};

  // What a search learns from a run: see scenario::RunLimits. Stores do not keep it.
  RecoveryWaits waits = {};
  std::set<std::string> confirmed_causes = {};  ///< Control runs have upheld these excuses and causes.
  std::set<std::string> concluded = {};         ///< the findings of a full ending

  /// The assertions that should hold some time, by message: whether they did. Stores do not keep them.
  std::map<std::string, bool> sometimes = {};
  std::shared_ptr<const RunLog> run_log = {};  ///< only if the run was asked for it; of the first run

  /// It says why the run did not judge a bound, such as `the time of the action "sync"`. The reason is empty
  /// if it did.
  std::map<std::string, std::string> bounds = {};

  /// Whether each request of the operator ever succeeded in the first run, by key. One that failed only
  /// during faults is missing. It also has `delete` if that succeeded. Stores do not keep them.
  std::map<std::string, bool> requests = {};

  /// The findings of a metric; with "", the plain warnings.
  std::vector<Finding> findings_of(std::string_view metric) const;
  std::uint64_t count_of(std::string_view metric_name) const;

  /// Returns the worst case of a metric in a run, or else its first finding there. It may be empty.
  std::string worst_case_of(std::string_view metric, std::size_t run) const;

  /// A metric of all runs together. Nothing if some run lacks it.
  std::optional<MetricStats> stats_of(std::string_view metric_name) const;

  /// For a single run: adds a finding to a metric, or gives the statistics of a metric to fill.
  void add(std::string_view metric_name, Finding finding);
  MetricStats& measure(std::string_view metric_name);

  /// Says why the run cannot judge a metric. The first reason stays.
  void cannot_evaluate(std::string_view metric_name, std::string why) {
    unevaluated.emplace(metric_name, std::move(why));
  }
};

/// Appends the result of the run with this index.
void merge(ProgramResult& into, ProgramResult&& next, std::uint32_t run);

}  // namespace hearsay::metrics
