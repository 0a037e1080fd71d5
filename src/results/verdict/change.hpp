#pragma once

// Decides whether a scenario got worse. `check` and `compare` both use this rule.
//
// A figure is worse if the difference is significant and large enough to matter. That is 0.1 percentage
// points for commits, nodes reached and expectations that hold, 10 % for latency and the figures of checks,
// and 1 % for messages. A gain excuses some traffic. A difference that is nearly significant is `unsure`, and
// no pass.
//
// Built-in nodes are compared in pairs of runs with the same seed. Any change to a program gives a seed
// another run, so programs are compared as groups: see sequential.hpp. Servers send as long as a run lasts.
// So their messages are not judged, but the figures that count their traffic.

#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "measure/outcome.hpp"
#include "results/verdict/intervals.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::verdict {

/// The probability that a command finds a change for the worse although nothing changed.
inline constexpr double kFalseAlarm = 1.0 / 10'000;

/// The value of a figure in a run that has not judged it.
inline constexpr std::uint64_t kNotJudged = std::numeric_limits<std::uint64_t>::max();

/// The figures of a scenario, run by run. An empty row is not known, and is not compared.
struct Figures {
  using Row = std::vector<std::uint64_t>;  ///< a number for each run

  /// A quantile of the latency, and how many versions of each run committed within the time that is compared.
  struct Pace {
    Duration latency = kNever;
    Row committed = {};
    Row sooner = {};  ///< now: how many committed so much sooner than this quantile that it matters
    Row near = {};    ///< Only the newer side has it. It counts the commits that are not several times later.
  };

  std::uint64_t seed = 0;  ///< of the first run
  std::uint32_t nodes = 0;
  std::uint64_t versions = 0;             ///< of each run
  Row committed = {};                     ///< versions
  Row learned = {};                       ///< how often a node learned a version
  Row reached = {};                       ///< nodes, summed over the versions
  Row sent = {};                          ///< messages
  Row acknowledged = {};                  ///< versions that a node acknowledged; empty without programs
  std::map<std::string, Pace> pace = {};  ///< "p50", "p90" and "p99", unless they fall on a lost version
  std::map<Duration, Row> within = {};    ///< versions committed by the times that expectations judge
  std::map<std::string, Row> facts = {};  ///< by `text_of` the expectation: 1 if it held

  /// The figures of checks, by name. A time is in microseconds, or kNever. A run may have kNotJudged.
  std::map<std::string, Row> named = {};

  /// In how many runs each crash, hang, detector's report, forbidden line and assertion came, by signature.
  /// Models have none, and earlier releases did not keep them.
  std::optional<std::map<std::string, std::uint64_t>> signatures = {};

  /// For the signature of each failure and warning: 1 for each run that has it. Models and baselines before
  /// schema 7 lack this.
  std::optional<std::map<std::string, Row>> findings = {};
  Row slowest = {};         ///< The longest latency of a commit. It comes with `findings`.
  bool paired = true;       ///< a seed gives the same faults and choices today as it did for these runs
  bool has_commits = true;  ///< `committed` means the same today

  std::size_t runs() const { return committed.size(); }
};

/// The figures of an outcome that was not interrupted.
Figures figures_of(const scenario::Scenario& scenario, const measure::Outcome& outcome);

/// One thing that may be worse.
struct Change {
  enum class Of {
    share,
    latency,
    messages,
    wait,         ///< a time of a check: the median over the runs, in microseconds
    count,        ///< a count of a check: the mean over the runs
    expectation,  ///< a new expectation that does not hold; `before` and `now` are unused
    unjudged,     ///< a figure that was judged, and no longer is; the same
    signature,    ///< It is a crash or the like that no run had before. `now` counts its runs.
    finding,      ///< The share of the runs that have a signature.
  };

  std::string subject;  ///< as expectations call it: "commit_rate", "commit_latency.p99", "messages.sent",
                        ///< "lost == 0"
  Of of = Of::share;
  double before = 0;  ///< a share, microseconds, or messages per run
  double now = 0;
  std::optional<Interval> interval = {};  ///< of the difference of shares
  bool worse = false;
  bool unsure = false;      ///< it may be worse, but that is not sure yet
  std::uint64_t runs = 0;   ///< if unsure: about how many runs would decide it; 0: no number would
  std::uint64_t pairs = 0;  ///< how many pairs of runs were compared; 0: the runs are not pairs
  std::uint64_t fell = 0;   ///< in how many pairs the run is worse now
  std::uint64_t rose = 0;   ///< in how many it is better
  bool is_traffic = false;
  bool is_outsized = false;  ///< Its mean or its tail is several times worse.

  bool is_of_more_runs = false;  ///< The two values come from different numbers of runs.
  bool is_of_worst_run = false;  ///< The two values of a time are the longest ones, and not the medians.
  bool is_of_slow_runs = false;  ///< Both values are the p90 of the runs.
  bool is_suspect = false;       ///< It looks worse, so more runs are worth their cost.

  static constexpr std::size_t kMostSeeds = 3;
  std::vector<std::uint64_t> seeds = {};  ///< These runs show it most. The worst one comes first.

  /// Returns the seeds of the runs with the greatest losses. A run without a loss is left out.
  static std::vector<std::uint64_t> worst_seeds(std::uint64_t first_seed, const std::vector<double>& losses);
};

/// "lost == 0", or "lost == 0 during split".
std::string text_of(const std::string& that, const std::string& during);

/// Whether two expectations are the same text, apart from spaces.
bool same_expectation(const std::string& one, const std::string& other);

/// The least number of runs that can show any change.
std::uint64_t least_runs(double error);

/// Returns how many parts of the command's error this comparison takes.
std::size_t count_changes(const Figures& before, const measure::Outcome& now);

/// Returns the least share of clearly worse runs that keeps 19 of 20 such comparisons from passing. The other
/// side has `runs_before`. If something had looked worse, the sides would have grown to `most_before` and
/// `most` runs.
double visible_share(const measure::Outcome& now, std::size_t runs_before, std::size_t most_before,
                     std::size_t most, double error);

/// Compares an outcome with `before`. If nothing changed, each comparison is `worse` with probability at most
/// `error`, and `unsure` with at most 100 times that, unless it is outsized. Set `judge_messages` to false if
/// nodes were up or down at other times than before.
std::vector<Change> changes(const Figures& before, const scenario::Scenario& scenario,
                            const measure::Outcome& now, double error, bool judge_messages = true);

/// Whether an expectation held before. False if the figures do not tell.
bool held(const Figures& before, const scenario::Scenario& scenario, std::size_t expectation);

/// The figures that all runs of `before` judged, and that no run of `now` does.
std::vector<Change> no_longer_judged(const Figures& before, const measure::Outcome& now);

}  // namespace hearsay::verdict
