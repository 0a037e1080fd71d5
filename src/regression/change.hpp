#pragma once

// The result of comparing one metric. Only decide.cpp makes it. Commands and formats read it.

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checks/traffic_parts.hpp"
#include "scenario/metric_spec.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::regression {

/// The probability that a command finds a change for the worse although nothing changed.
inline constexpr double kFalseAlarm = 1.0 / 10'000;

/// The gravest comes last. Only the last two keep a command from passing.
enum class Status : std::uint8_t { same, better, tolerated, not_compared, undecided, worse };

enum class Reason : std::uint8_t {
  // Same.
  no_evidence,
  bound_holds,  ///< A bound that holds adds no stricter test.

  // Better or worse.
  significant,

  // Excused.
  timer_phase,  ///< A slow timer may fire in a short window, or beside it.
  short_pause,
  slower_start,

  // Not compared.
  no_baseline_value,
  no_value_now,
  lost_before,         ///< The baseline's percentile falls on a lost version.
  crashes,             ///< A crash changes all times and all traffic.
  other_load,          ///< The nodes, the writes, the length of the load or the faults on nodes differ.
  counted_as_packets,  ///< Servers send as long as a run lasts, so other metrics have their traffic.
  ended_by_storm,
  waived,  ///< An invariant is violated, and the metric `waived` counts that instead.

  // Undecided.
  needs_runs,
  inexact,  ///< Lag or coarse reads may explain it, so no number of runs decides it.
  cut_short,
  new_failure,
  no_longer_holds,
  other_method,  ///< It has changed, but other rules measured the old runs.
  same_program,  ///< A node has failed that runs the same program on both sides.

  // Worse without statistics.
  new_bug,
  new_in_suite,  ///< The statistics of all scenarios together prove a new failure.
  storm,
  new_expectation,
  no_longer_measured,
};

/// Whether a regression needs no further statistics of its scenario.
inline bool is_proof(Reason reason) {
  return reason == Reason::new_bug || reason == Reason::new_in_suite || reason == Reason::storm ||
         reason == Reason::new_expectation || reason == Reason::no_longer_measured;
}

enum class Kind : std::uint8_t {
  rate,       ///< A fraction of the versions or nodes. Less is worse.
  bound,      ///< The fraction of the runs or versions that meet an expectation. Less is worse.
  latency,    ///< In microseconds. kNever stands for a lost version.
  time,       ///< A time that a check measures, in microseconds.
  count,      ///< A count of a check, as the mean over the runs.
  messages,   ///< The mean over the runs.
  signature,  ///< The fraction of the runs that have a failure or a warning.
};

enum class Strength : std::uint8_t {
  none,
  hint,    ///< More runs are worth their cost.
  likely,  ///< It is too clear for a pass.
  significant,
};

/// What a statistical test has found.
struct TestStatistics {
  Strength loss = Strength::none;
  Strength gain = Strength::none;
  bool is_outsized = false;          ///< The mean or the tail is several times worse.
  std::uint64_t runs_to_decide = 0;  ///< An estimate, for a loss that is not significant yet.
  bool needs_more_old_runs =
      false;  ///< The baseline limits the evidence, so more new runs would change nothing.
  std::optional<verdict::Interval> interval = {};  ///< For the difference of two fractions.
  std::uint64_t pairs = 0;                         ///< The runs with the same seed on both sides.
  std::uint64_t worse_pairs = 0;
  /// About so many runs of both sides would make a loss of the measured size significant. It is
  /// 0 if the test has no estimate.
  std::uint64_t runs_to_prove = 0;
};

/// One kind of traffic in one time of the runs.
struct TrafficPart {
  std::string kind;  ///< "UDP port 7946", or the type of a message in quotes
  checks::TrafficTime time;
  double before;  ///< Both are amounts per second. NaN: the baseline does not tell.
  double now;
};

/// The share of each side's runs in which an amount is at least `from`.
struct Tail {
  double from;
  double before;
  double now;
};

struct Change {
  /// What `before` and `now` of a time are. They are the medians, unless only a few runs are worse.
  enum class Statistic : std::uint8_t { usual, p90, worst_run };

  std::string name;  ///< A signature, or as in expectations: "commit_latency.p99", "lost == 0".
  Kind kind = Kind::rate;
  double before = NAN;  ///< NaN: that side has no value.
  double now = NAN;
  Status status = Status::same;
  Reason reason = Reason::no_evidence;
  TestStatistics statistics = {};
  std::vector<std::uint64_t> seeds = {};  ///< Up to three runs that show it. The worst one comes first.
  Statistic statistic = Statistic::usual;
  std::size_t runs_before = 0;  ///< The runs that `before` comes from.
  std::size_t runs_now = 0;
  const scenario::MetricSpec* spec = nullptr;  ///< The metric that it is, that it bounds, or that counts it.
  bool is_of_program = false;
  bool is_lower_bound = false;           ///< The true value is greater than `now`.
  std::optional<TrafficPart> part = {};  ///< This part of the traffic has moved most.
  std::optional<Tail> tail = {};         ///< For an amount that has changed: where the sides differ most.
  double bound = NAN;  ///< With the first of `seeds`, the baseline meets this, and the new run does not.
  double in_worst_run = NAN;  ///< For an amount: the new value with that seed.
  std::uint64_t first_seed = 0;
  std::vector<std::uint64_t> failing_seeds = {};  ///< For a signature: those of all new runs that have it.

  bool is_worse() const { return status == Status::worse; }
  bool is_undecided() const { return status == Status::undecided; }
  /// It only tells that something else has gone wrong.
  bool is_consequence() const { return reason == Reason::no_longer_measured; }
  bool is_traffic() const { return kind == Kind::count && spec != nullptr && spec->is_traffic; }
  bool is_any_traffic() const { return is_traffic() || kind == Kind::messages; }
  bool has_values() const { return !std::isnan(before) && !std::isnan(now); }
  /// No new run has this failure, and it was frequent enough that more runs can show its fix.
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
