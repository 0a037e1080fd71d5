#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace hearsay::scenario {

struct Scenario;

/// The declaration of a metric that a check measures. Expectations, reports, baselines, stores and the HTML
/// page look it up by name. For every metric, a higher value is worse.
struct MetricSpec {
  enum class Unit : std::uint8_t {
    count,
    time,
    share,  ///< The mean of observations that are 0 or 1.
  };

  /// How observations are aggregated, both within a run and across runs.
  enum class Total : std::uint8_t { sum, max, mean };

  /// Whether the metric is expected to be 0 by default. An expectation in the scenario overrides this.
  enum class Zero : std::uint8_t {
    never,           ///< No default expectation. The metric is only measured.
    without_faults,  ///< `try` expects 0 in fault-free runs.
    always,          ///< The metric counts findings, and each one is a failure.
    advisory,        ///< The metric counts findings, but they only warn.
  };

  /// The subject of the timeline that a report shows for a finding: one version, the events around one
  /// moment, membership views, or resource usage.
  enum class TimelineKind : std::uint8_t { version, moment, members, usage };

  std::string_view name;  ///< The name in expectations. It is stored with results, so it must never change.
  /// A one-line description for the reference manual. Empty for an internal metric that only serves to
  /// evaluate another one.
  std::string_view meaning;
  std::string_view plain = {};  ///< The readable name that reports show, such as "failure detection time".
  Unit unit = Unit::count;
  Total total = Total::sum;
  Zero zero = Zero::always;

  /// Orders the failures of a run. The most severe is reported first, since it may have caused the others.
  int priority = 0;
  bool may_recover = false;  ///< Whether a longer recovery period might resolve the finding.
  /// Whether the metric counts undelivered versions, which a best-effort program may have under faults.
  bool is_loss = false;

  TimelineKind timeline = TimelineKind::moment;
  /// The title of a finding. {node} and {version} are filled in from the finding.
  std::string_view title = {};

  /// The wording of a summary: `breach` precedes the count of findings, and `item` is the noun that follows
  /// it. With "nodes lack" and "write", a count of 3 gives "nodes lack 3 writes".
  std::string_view breach = {};
  std::string_view item = "violation";

  // The following fields are for metrics that measure a time or an amount.
  /// The heading of the metric's table column. Without one, the metric appears only in JSON and in lists of
  /// changes.
  std::string_view label = {};
  /// The phrase for this metric in the line that `try` prints for a test, such as "failure detected" or
  /// "false positive".
  std::string_view in_test_row = {};
  std::string_view each = {};  ///< For a time, the event that starts each measurement, such as "death".
  /// The reason to show if a run has no observation, such as "no node joined late".
  std::string_view none = {};
  std::string_view censored = {};  ///< The reason to show if a measurement was cut off before it completed.
  /// For a count, the name of the metric that holds the length of the counting period.
  std::string_view per = {};
  /// Returns by how much a measured time may exceed the true one, such as the polling interval.
  Duration (*precision)(const Scenario& scenario) = nullptr;

  std::string_view word = {};  ///< A shorthand for the expectation that the metric is 0, such as "converged".
  bool is_traffic = false;     ///< Whether the metric counts traffic. Comparisons then use its mean.
  /// Whether the metric counts traffic over a period (`per`) whose length depends on the program's behavior,
  /// so that the count grows with that length.
  bool grows_with_run = false;
  /// The unit of a traffic metric: "packets", "bytes" or "connections".
  std::string_view counted = "packets";
  /// The order in which a table that is too wide drops the columns of metrics, highest first. 0 means never.
  int rank = 0;

  /// A harmless reason why the metric may grow, which a comparison of two builds tolerates. With
  /// `timer_phase`, a slow timer happened to fire within the measured period. With `short_pause`, a node was
  /// paused only briefly. `net` names a second metric that measures the same thing without the contribution
  /// of that reason.
  enum class Cause : std::uint8_t { none, timer_phase, short_pause } harmless = Cause::none;
  std::string_view net = {};
  /// Whether the time is measured from a node's start, not from when it is ready.
  bool includes_start = false;

  /// Whether the check is enabled automatically, without a key in the description. The default expectation
  /// that the metric is 0 is then skipped in runs that cannot evaluate it.
  bool is_optional = false;

  /// Whether the check applies only because a key in the description enables it. Some run must then evaluate
  /// it, as if the user had written the expectation.
  bool is_requested = false;

  /// Whether the finding is a general symptom that many different bugs can cause. To tell such bugs apart,
  /// its signature also says whether the finding occurs only with a fault.
  bool is_symptom = false;

  /// Whether the metric evaluates the state of the cluster, such as its data or its membership views. If so,
  /// it is `asked` if a key in the description enables it, and otherwise `seen`. A run of `try` has a verdict
  /// only if it has measured at least one `seen` or `asked` metric, and has evaluated every `asked` one.
  enum class State : std::uint8_t { none, seen, asked } state = State::none;

  /// Whether baselines record the metric, and comparisons of two builds test it for a regression.
  bool is_compared = true;

  /// Returns the text of the expectation that the metric is 0.
  std::string expectation() const { return word.empty() ? std::string(name) + " == 0" : std::string(word); }

  bool counts_findings() const { return zero == Zero::always || zero == Zero::advisory; }
};

}  // namespace hearsay::scenario
