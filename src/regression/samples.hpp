#pragma once

// What each run of a scenario has measured, for one side of a comparison: the old runs or the new ones. A
// baseline stores exactly this.

#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::regression {

/// The margins below which a change is no regression: a difference for rates, and a factor for times and for
/// messages.
inline constexpr double kRateMargin = 0.001;
inline constexpr double kTimeMargin = 1.1;
inline constexpr double kMessageMargin = 1.01;

/// The latency percentiles that are compared.
inline constexpr std::pair<const char*, double> kLatencyPercentiles[] = {
    {"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}};

/// The value of a metric in a run that has not evaluated it.
inline constexpr std::uint64_t kNotEvaluated = std::numeric_limits<std::uint64_t>::max();

inline constexpr std::uint64_t kFullRate = 1'000'000;

/// The metrics of a scenario, run by run. An empty `PerRun` is unknown, and is not compared.
struct Samples {
  using PerRun = std::vector<std::uint64_t>;  ///< One number for each run.

  /// One latency percentile. `latency` is this side's own value. `committed` counts the versions of each run
  /// that committed within the old side's value, which the new side may exceed by the factor `kTimeMargin`.
  struct Pace {
    Duration latency = kNever;
    PerRun committed = {};
    /// New side only: the commits that were faster than the old percentile by the factor `kTimeMargin`.
    PerRun sooner = {};
    /// New side only: the commits that are not several times later than the old percentile.
    PerRun near = {};
  };

  std::uint64_t seed = 0;  ///< The seed of the first run.
  std::uint32_t nodes = 0;
  std::uint64_t versions = 0;  ///< The number of versions in each run.
  PerRun committed = {};       ///< The committed versions.
  PerRun learned = {};         ///< The deliveries of a version to a node.
  PerRun reached = {};         ///< The nodes reached, summed over the versions.
  PerRun sent = {};            ///< The messages sent.
  PerRun acknowledged = {};    ///< The versions that a node acknowledged. Empty for built-in nodes.
  /// By name, such as "p50". The old side omits a percentile that falls on a lost version.
  std::map<std::string, Pace> pace = {};
  /// The versions committed within each time limit that an expectation sets.
  std::map<Duration, PerRun> within = {};
  /// For each expectation, keyed by `text_of`: 1 for each run in which it held.
  std::map<std::string, PerRun> held_bounds = {};

  /// For each bound on a rate that `committed` and `within` do not cover, keyed by `text_of`: the share of
  /// each run's versions that meet its condition, where `kFullRate` is 100%. A run has `kNotEvaluated` if it
  /// published no version in the period that the bound's key `during` names.
  std::map<std::string, PerRun> rates = {};

  /// The metrics of checks, by name. A time is in microseconds, or `kNever`. A run may have `kNotEvaluated`.
  std::map<std::string, PerRun> named = {};

  /// By signature: the number of runs with each crash, hang, detector report, forbidden log line and failed
  /// assertion. Unset for built-in nodes.
  std::optional<std::map<std::string, std::uint64_t>> signatures = {};

  /// By the signature of each failure and warning: 1 for each run that has it. Unset for built-in nodes.
  std::optional<std::map<std::string, PerRun>> findings = {};
  PerRun slowest = {};  ///< The longest commit latency. Present whenever `findings` is.

  /// By the name of a time metric: how many of its values are only lower bounds. Used only for the new side.
  std::map<std::string, std::size_t> lower_bounds = {};

  std::size_t runs() const { return committed.size(); }
};

/// Returns the samples of an old side. The outcome must not be interrupted.
Samples samples_of(const scenario::Scenario& scenario, const metrics::Outcome& outcome);

/// Returns the samples of a new side, whose commits are counted against the latency percentiles of `before`.
/// An expectation holds in a run whose verdict is at least `held`. Differences that `slack`, the timing error
/// of the live clock, can explain are ignored.
Samples samples_after(const Samples& before, const scenario::Scenario& scenario,
                      const metrics::Outcome& outcome, verdict::Verdict held, Duration slack);

/// Whether the timing error of the live clock is the only uncertainty in an outcome.
bool has_only_slack(const metrics::Outcome& outcome);

/// Whether one occurrence of the finding proves a bug: a crash, a hang, a detector report, a forbidden log
/// line or a failed assertion.
bool needs_no_statistics(const metrics::Finding& finding);

/// Returns the key of an expectation, such as "lost == 0" or "lost == 0 during split".
std::string text_of(const std::string& that, const std::string& during);

/// Whether two expectations have the same text, apart from spaces.
bool same_expectation(const std::string& one, const std::string& other);

/// Returns the per-run values whose key is the expectation `text`, ignoring spaces, or null.
const Samples::PerRun* row_of_expectation(const std::map<std::string, Samples::PerRun>& rows,
                                          const std::string& text);

}  // namespace hearsay::regression
