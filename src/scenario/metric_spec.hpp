#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include "base/time.hpp"

namespace hearsay::scenario {

struct Scenario;

/// A check declares each of its metrics once. Expectations, reports, baselines, stores and the page look it
/// up by name.
struct MetricSpec {
  enum class Unit : std::uint8_t {
    count,
    time,
    share,  ///< the mean of observations that are 0 or 1
  };

  /// Which part of a statistics is the metric, within a run and over several runs.
  enum class Total : std::uint8_t { sum, max, mean };

  /// When it must be 0, unless the scenario expects something else. More is worse for every metric.
  enum class Zero : std::uint8_t {
    never,           ///< it only measures
    without_faults,  ///< only `try` demands that
    always,          ///< it counts its findings, and each of them is a failure
    advisory,        ///< it counts its findings, and they only warn
  };

  /// What the timeline of a finding follows.
  enum class TimelineKind : std::uint8_t { version, moment, members, usage };

  std::string_view name;        ///< in expectations. Stores keep it, so it never changes
  std::string_view meaning;     ///< one line for the reference. Empty: it only serves another metric
  std::string_view plain = {};  ///< The plain name that people see beside the key
  Unit unit = Unit::count;
  Total total = Total::sum;
  Zero zero = Zero::always;

  /// Of several failures, the gravest is told first, since it may have caused the others.
  int priority = 0;
  bool may_recover = false;  ///< a longer quiet time might mend it
  bool is_loss = false;  ///< it counts versions that did not arrive, which best effort allows under faults

  TimelineKind timeline = TimelineKind::moment;
  std::string_view title = {};  ///< of a finding; {node} and {version} stand for its own

  /// These two say what the metric counts, with the count between them: "nodes lack 3 writes".
  std::string_view breach = {};
  std::string_view item = "violation";

  // Of a metric that is not always 0.
  std::string_view label = {};  ///< The heading of its column. Without one, only JSON and changes show it.
  std::string_view in_test_row = {};  ///< in a row of `try`: what took the time, or one of what is counted
  std::string_view each = {};         ///< what a time is measured after: "kill"
  std::string_view none = {};         ///< why a run may not show it
  std::string_view censored = {};     ///< why the measurement of a time may be broken off
  std::string_view per = {};          ///< the metric that has the time in which a count was taken
  Duration (*precision)(const Scenario& scenario) = nullptr;  ///< by how much a time may be too long

  std::string_view word = {};            ///< an expectation that says alone that it is 0: "converged"
  bool is_traffic = false;               ///< A comparison takes its mean.
  bool grows_with_run = false;           ///< A count of traffic whose time `per` depends on the program.
  std::string_view counted = "packets";  ///< What a metric of traffic counts: also "bytes" or "connections".
  int rank = 0;                          ///< a narrow table leaves out the highest rank first; 0: never

  /// A comparison excuses growth that has this cause. The statistics `net` has the metric without it.
  enum class Cause : std::uint8_t { none, timer_phase, short_pause } harmless = Cause::none;
  std::string_view net = {};
  bool includes_start = false;  ///< This time begins when a node starts, and not when it is ready.

  /// No key of a description asks for it. So its default expectation counts only if the run can judge it.
  bool is_optional = false;

  /// Only a key of the description asks for it. So some run must evaluate it, as if the user had written its
  /// expectation.
  bool is_requested = false;

  /// Many bugs show in its findings alike. So their signatures also say whether they need a fault.
  bool is_symptom = false;

  /// Whether it judges what the cluster knows. A run of `try` has a verdict only if it has such a metric, and
  /// each one that a key of the description has `asked` for.
  enum class State : std::uint8_t { none, seen, asked } state = State::none;

  /// The expectation that it is 0.
  std::string expectation() const { return word.empty() ? std::string(name) + " == 0" : std::string(word); }

  bool counts_findings() const { return zero == Zero::always || zero == Zero::advisory; }
};

}  // namespace hearsay::scenario
