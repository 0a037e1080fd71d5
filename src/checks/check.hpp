#pragma once

// The interface of a check. A check observes the history of a run, and reports what the program did wrong. It
// has no access to processes, and applies no tolerances.

#include <memory>
#include <string_view>
#include <vector>

#include "base/parameter.hpp"
#include "history/history.hpp"
#include "scenario/metric_spec.hpp"

namespace hearsay::checks {

using scenario::MetricSpec;

/// The inputs of a check, which all outlive it. `history` has processed each event before the check observes
/// it.
struct Context {
  const scenario::Scenario& scenario;
  const history::History& history;

  /// Receives findings, which a check may add as soon as it detects them. A metric without findings has held,
  /// unless the check calls `cannot_evaluate`.
  metrics::ProgramResult& run_result;
};

class Check : public history::Observer {
 public:
  explicit Check(const Context& context) : context_(context) {}

  void observe(const history::HistoryEvent& /*record*/) override {}

  /// Returns the time from which the run may end if nothing changes, or `kNever` if the check currently sees
  /// a violation. The run continues until the check has been satisfied for a whole stability window.
  virtual Tick settles() const { return 0; }

  /// Whether the check is waiting for a time limit (`within`) to expire. While it is, neither a round nor the
  /// run ends before its recovery period is over.
  virtual bool is_timing() const { return false; }

  /// Adds the violations that exist at the end of the run, and the metrics that are measurements, such as
  /// times. It is also called on a scratch result, to see what would be wrong if the run ended now. An
  /// aborted run gets no final call. The result already has the findings of the checks that precede this one
  /// in the table of kinds.cpp.
  virtual void conclude(metrics::ProgramResult& /*found*/) const {}

  /// Returns until when the check wants to observe the idle cluster after the end of the run (`Phase::end`).
  virtual Tick watches_until() const { return 0; }

  /// Whether, after `Phase::end`, the check needs a fault-free reference run or a longer observation. If it
  /// is still undecided when the run is over, its metrics count as not evaluated.
  virtual bool is_undecided() const { return false; }

  /// Whether the check needs a fault-free reference run only to compare with what it has already observed.
  /// Unlike `is_undecided`, this asks for no longer observation, so the reference run is made even if this
  /// run has failed or has exhausted its work budget.
  virtual bool needs_reference() const { return false; }

  /// Adds what the check has learned after `Phase::end`. Every run calls this last, even an aborted one.
  virtual void finish(metrics::ProgramResult& /*found*/) const {}

 protected:
  Context context_;
  const scenario::Scenario& scenario_ = context_.scenario;
  const history::History& history_ = context_.history;
  const history::ObservedVersions& observed_ = history_.observed_versions();
  metrics::ProgramResult& run_result_ = context_.run_result;
};

/// The declaration of a check: its metrics, when it applies, and how to create it.
struct Kind {
  std::string_view name;
  std::vector<MetricSpec> metrics = {};
  /// The check's keys in [nodes]. `scenario.programs.checks` has their values.
  std::vector<Parameter> keys = {};

  /// Whether the check applies to a scenario. If null, the check applies if the workload lists it by name.
  bool (*applies)(const scenario::Scenario& scenario) = nullptr;

  /// The error message for an expectation on one of the metrics in a scenario to which the check does not
  /// apply. If empty, such an expectation is only inconclusive.
  std::string_view needs = {};

  std::unique_ptr<Check> (*make)(const Context& context) = nullptr;

  /// The check's entry in the list of what `try` has checked, such as "lost versions". If empty, it is not
  /// listed.
  std::string_view subject = {};

  /// The key in [nodes] of the request whose responses the check evaluates. A description may pass these
  /// responses through a jq filter. While that filter raises errors, the check evaluates nothing.
  std::string_view request = {};
};

/// Returns the spec of a metric that counts findings which only warn.
inline MetricSpec advisory(std::string_view name, std::string_view meaning, std::string_view plain,
                           std::string_view title, std::string_view none = {}) {
  return {.name = name,
          .meaning = meaning,
          .plain = plain,
          .zero = MetricSpec::Zero::advisory,
          .title = title,
          .none = none};
}

/// Returns `metric` with a timeline that shows what nodes send or use over time.
inline MetricSpec of_usage(MetricSpec metric) {
  metric.timeline = MetricSpec::TimelineKind::usage;
  return metric;
}

/// Returns the spec of a helper metric: the length of the interval in which something was counted. Other
/// metrics name it in `MetricSpec::per` to compute a rate.
inline MetricSpec time_of_count(std::string_view name) {
  return {.name = name, .meaning = "", .unit = MetricSpec::Unit::time, .zero = MetricSpec::Zero::never};
}

/// The factory function for `Kind::make`.
template <typename Concrete>
std::unique_ptr<Check> make(const Context& context) {
  return std::make_unique<Concrete>(context);
}

}  // namespace hearsay::checks
