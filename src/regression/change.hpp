#pragma once

// The result of comparing one metric between old and new runs. Only decide.cpp creates it; commands and
// formats read it.

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checks/traffic_parts.hpp"
#include "scenario/metric_spec.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::regression {

/// The allowed probability that a command reports a regression although nothing changed.
inline constexpr double kFalseAlarm = 1.0 / 10'000;

/// Ordered by severity. Only `undecided` and `worse` keep a command from passing.
enum class Status : std::uint8_t { same, better, tolerated, not_compared, undecided, worse };

/// Why a metric has its status.
enum class Reason : std::uint8_t {
  // For `Status::same`.
  no_evidence,
  bound_holds,  ///< The metric is a bound that still holds, so a decline within the bound is not tested.

  // For `Status::better` and `Status::worse`.
  significant,

  // For `Status::tolerated`: the metric is worse, but a harmless cause explains that. `timer_phase` means
  // that a slow timer may happen to fire inside a short measuring interval, or outside it.
  timer_phase,
  short_pause,
  slower_start,

  // For `Status::not_compared`.
  no_baseline_value,
  no_value_now,
  lost_before,  ///< The baseline lost so many versions that its percentile is infinite.
  crashes,      ///< All runs of one side crashed, and a crash distorts times and traffic.
  other_load,   ///< The nodes, the writes, the length of the load or the faults on nodes differ.
  /// The message count of servers grows with the length of a run, so it is not compared. The metrics on
  /// packets cover their traffic instead.
  counted_as_packets,
  ended_by_storm,
  waived,  ///< An invariant is violated but tolerated, and the metric `waived` counts that instead.

  // For `Status::undecided`.
  needs_runs,
  /// A run that lagged in real time, or infrequent reads, may explain the change, so more runs would not
  /// decide it.
  inexact,
  cut_short,
  new_failure,
  no_longer_holds,
  /// The metric has changed, but the old runs come from a Hearsay that measured by other rules.
  other_method,
  /// The failure is on a node that runs the same program in the old and the new runs, so it may be new
  /// although the old runs have it too.
  same_program,

  // For `Status::worse` without a statistical test of the scenario.
  new_bug,
  new_in_suite,  ///< A new failure is significant when all scenarios of the suite are pooled.
  storm,
  new_expectation,
  no_longer_measured,
};

/// Whether the reason proves a regression without a statistical test of its scenario.
inline bool is_proof(Reason reason) {
  return reason == Reason::new_bug || reason == Reason::new_in_suite || reason == Reason::storm ||
         reason == Reason::new_expectation || reason == Reason::no_longer_measured;
}

enum class Kind : std::uint8_t {
  rate,       ///< A fraction of the versions or nodes. Less is worse.
  bound,      ///< The fraction of the runs or versions that meet an expectation. Less is worse.
  latency,    ///< A commit latency, in microseconds. `kNever` stands for a lost version.
  time,       ///< A time that a check measures, in microseconds.
  count,      ///< A count that a check measures, as the mean over the runs.
  messages,   ///< The messages sent, as the mean over the runs.
  signature,  ///< The fraction of the runs that have a failure or a warning.
};

/// The strength of the evidence for a change.
enum class Strength : std::uint8_t {
  none,
  hint,    ///< Weak evidence, but enough to justify more runs.
  likely,  ///< Not significant, but too strong for a pass.
  significant,
};

/// The result of a statistical test. A loss is a change for the worse, and a gain one for the better.
struct TestStatistics {
  Strength loss = Strength::none;
  Strength gain = Strength::none;
  double score = 1;          ///< For a program, the smallest p-value of a loss: see unpaired_test.hpp.
  bool is_outsized = false;  ///< Whether the mean, or the worst runs, are several times worse than before.
  /// The estimated runs needed to decide a loss that is not yet significant.
  std::uint64_t runs_to_decide = 0;
  /// Whether the size of the baseline limits the evidence, so that more new runs would not help.
  bool needs_more_old_runs = false;
  /// The 95% confidence interval for the difference of two fractions.
  std::optional<verdict::Interval> interval = {};
  std::uint64_t pairs = 0;  ///< The number of seeds that both sides have run.
  std::uint64_t worse_pairs = 0;
  /// The estimated runs per side that would make a loss of the measured size significant. 0 if there is no
  /// estimate.
  std::uint64_t runs_to_prove = 0;
};

/// One kind of traffic in one phase of the runs.
struct TrafficPart {
  std::string kind;  ///< For example "UDP port 7946", or a message type in quotes.
  checks::TrafficTime time;
  /// The amount per second in the old runs, or NaN if the baseline does not have it. `now` is that of the new
  /// runs.
  double before;
  double now;
};

/// The share of each side's runs in which a metric is at least `from`.
struct Tail {
  double from;
  double before;
  double now;
};

/// The comparison of one metric.
struct Change {
  /// Which statistic `before` and `now` hold for a time: the median (`usual`), or a higher one if only a few
  /// runs are worse.
  enum class Statistic : std::uint8_t { usual, p90, worst_run };

  /// A signature, a metric such as "commit_latency.p99", or an expectation such as "lost == 0".
  std::string name;
  Kind kind = Kind::rate;
  double before = NAN;  ///< The old value; `now` is the new one. NaN if that side has none.
  double now = NAN;
  Status status = Status::same;
  Reason reason = Reason::no_evidence;
  TestStatistics statistics = {};
  /// The seeds of up to three runs that show the change, the worst first.
  std::vector<std::uint64_t> seeds = {};
  Statistic statistic = Statistic::usual;
  std::size_t runs_before = 0;  ///< The number of runs behind `before`.
  std::size_t runs_now = 0;
  /// The check's metric that this change measures or bounds, or that counts this signature. May be null.
  const scenario::MetricSpec* spec = nullptr;
  bool is_of_program = false;
  bool is_lower_bound = false;           ///< Whether `now` is only a lower bound on the true value.
  std::optional<TrafficPart> part = {};  ///< The part of the traffic that has changed most.
  /// For a changed time or count: the threshold at which the two sides differ most.
  std::optional<Tail> tail = {};
  /// A bound that shows the regression with one seed, `seeds.front()`: the old run with that seed meets it,
  /// and the new run does not. NaN if there is none.
  double bound = NAN;
  /// For a time or count: its value in the new run with the seed `seeds.front()`.
  double in_worst_run = NAN;
  std::uint64_t first_seed = 0;
  /// For a signature: the seeds of all new runs that have it.
  std::vector<std::uint64_t> failing_seeds = {};

  bool is_worse() const { return status == Status::worse; }
  bool is_undecided() const { return status == Status::undecided; }
  /// Whether this change is merely a consequence of some other problem.
  bool is_consequence() const { return reason == Reason::no_longer_measured; }
  bool is_traffic() const { return kind == Kind::count && spec != nullptr && spec->is_traffic; }
  bool is_any_traffic() const { return is_traffic() || kind == Kind::messages; }
  bool has_values() const { return !std::isnan(before) && !std::isnan(now); }
  /// Whether this is a failure that no new run has, and that was frequent enough for more runs to prove it
  /// fixed.
  bool may_be_fixed() const {
    constexpr double kMinFailingRuns = 7.5;
    return kind == Kind::signature && status == Status::same && now == 0 && runs_now < runs_before &&
           before * static_cast<double>(runs_before) > kMinFailingRuns;
  }
  bool wants_more_runs() const {
    return !statistics.needs_more_old_runs && reason != Reason::other_method &&
           (statistics.loss > Strength::none || (is_undecided() && statistics.runs_to_decide > 0));
  }
};

}  // namespace hearsay::regression
