#pragma once

// A check observes the history of a run, and says what the program did wrong. It knows no process, and
// excuses nothing.

#include <memory>
#include <string_view>
#include <vector>

#include "base/parameter.hpp"
#include "history/history.hpp"
#include "scenario/metric_spec.hpp"

namespace hearsay::checks {

using scenario::MetricSpec;

/// What a check is made from. All outlive it. The history has taken a record in before the check hears it.
struct Context {
  const scenario::Scenario& scenario;
  const history::History& history;

  /// Takes at once what is wrong whenever it happens. A metric without findings has held, unless the check
  /// calls `cannot_judge`.
  metrics::ProgramResult& run_result;
};

class Check : public history::Observer {
 public:
  explicit Check(const Context& context) : context_(context) {}

  void observe(const history::HistoryEvent& /*record*/) override {}

  /// From when on the run may end, unless something changes. kNever: something is not right now. The run
  /// goes on until the check has been content for a stretch of time.
  virtual Tick settles() const { return 0; }

  /// Whether it waits for a bound to pass. Neither a round nor the run then ends before its quiet time is
  /// over.
  virtual bool is_timing() const { return false; }

  /// Adds what is wrong in the end, and the metrics that only measure. A run that was broken off does not
  /// call it. `run_result` has the findings of the checks before it in the table.
  virtual void conclude(metrics::ProgramResult& /*found*/) const {}

  /// After the end: until when it wants to see the cluster without writes.
  virtual Tick watches_until() const { return 0; }

  /// After the end: whether it needs to know what the cluster does without faults, or to watch it longer. If
  /// it is still in doubt when the run is over, it has judged nothing.
  virtual bool is_undecided() const { return false; }

  /// After the end: whether it needs to know what the cluster does without faults, even if the run cannot go
  /// on.
  virtual bool needs_reference() const { return false; }

  /// Adds what it has learned after the end. Every run calls it last.
  virtual void finish(metrics::ProgramResult& /*found*/) const {}

 protected:
  Context context_;
  const scenario::Scenario& scenario_ = context_.scenario;
  const history::History& history_ = context_.history;
  const history::ObservedVersions& observed_ = history_.observed_versions();
  metrics::ProgramResult& run_result_ = context_.run_result;
};

struct Kind {
  std::string_view name;
  std::vector<MetricSpec> metrics = {};
  std::vector<Parameter> keys = {};  ///< of [nodes]; `scenario.programs.checks` has their values

  /// Whether it judges the programs of a scenario. Null: it does if their workload names it.
  bool (*applies)(const scenario::Scenario& scenario) = nullptr;

  /// The error for an expectation on one of its metrics where it does not apply. Empty: such an expectation
  /// is only inconclusive.
  std::string_view needs = {};

  std::unique_ptr<Check> (*make)(const Context& context) = nullptr;

  /// What it looks for, in the list of what `try` has checked: "lost versions". Empty: it is not listed.
  std::string_view subject = {};

  /// The request in [nodes] whose answers it judges. It judges nothing while the jq filter of that request
  /// fails.
  std::string_view request = {};
};

/// A metric that counts findings which only warn.
inline MetricSpec advisory(std::string_view name, std::string_view meaning, std::string_view plain,
                           std::string_view title, std::string_view none = {}) {
  return {.name = name,
          .meaning = meaning,
          .plain = plain,
          .zero = MetricSpec::Zero::advisory,
          .title = title,
          .none = none};
}

/// The same metric, whose findings are about what nodes send or use over time.
inline MetricSpec of_usage(MetricSpec metric) {
  metric.timeline = MetricSpec::TimelineKind::usage;
  return metric;
}

/// The time in which a count was taken. It only serves the metrics that name it in `per`.
inline MetricSpec time_of_count(std::string_view name) {
  return {.name = name, .meaning = "", .unit = MetricSpec::Unit::time, .zero = MetricSpec::Zero::never};
}

/// For Kind::make.
template <typename Concrete>
std::unique_ptr<Check> make(const Context& context) {
  return std::make_unique<Concrete>(context);
}

}  // namespace hearsay::checks
