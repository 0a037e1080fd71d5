#include "report/compare/bounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"

namespace hearsay::report {
namespace {

std::string metric_name_in(const scenario::Condition& condition) {
  using scenario::MetricId;
  switch (condition.metric) {
    case MetricId::commit_rate:
      return "commit_rate" + (condition.within ? " within " + format_duration(*condition.within) : "");
    case MetricId::commit_latency:
      return "commit_latency." + condition.field;
    case MetricId::lost:
      return "lost";
    case MetricId::coverage:
      return "coverage";
    case MetricId::messages:
      return "messages." + condition.field;
    case MetricId::fault:
      return fmt::format("fault.{}.{}", printable(condition.fault), condition.field);
    case MetricId::recovery:
      return "recovery";
    case MetricId::converged:
      return "differing keys";
    case MetricId::staleness:
      return "staleness." + condition.field;
    case MetricId::of_check:
      return std::string(condition.spec->name);
    case MetricId::signature:
      break;
  }
  return "";
}

}  // namespace

bool BoundedMetric::is_plain() const {
  return during.empty() && (condition.is_rate() || condition.is_time());
}

std::string BoundedMetric::heading() const {
  std::string text = condition.metric == scenario::MetricId::commit_latency ? condition.field : name;
  if (condition.metric == scenario::MetricId::commit_rate) std::ranges::replace(text, '_', ' ');
  if (!during.empty()) text += " during " + printable(during);
  return condition.is_rate() || condition.is_time() ? text : text + " (worst run)";
}

std::string BoundedMetric::format(double value) const {
  if (std::isinf(value)) return "never";
  if (condition.is_time()) return rounded_duration(std::llround(value));
  return condition.is_share() ? rounded_share(value) : rounded_number(value);
}

bool is_stated_bound(const scenario::Expectation& expectation) {
  return expectation.source == scenario::Expectation::Source::written &&
         expectation.severity == scenario::Severity::fail &&
         expectation.condition.metric != scenario::MetricId::signature;
}

std::optional<double> evaluated_value(const Result& result, std::size_t expectation) {
  const scenario::Condition& condition = result.scenario.expectations[expectation].condition;
  const verdict::ExpectationResult& evaluated = result.evaluation.expectations[expectation];
  if (evaluated.observed)
    return *evaluated.observed * (condition.is_time() ? static_cast<double>(kMillisecond) : 1);
  return evaluated.is_infinite ? std::optional<double>(INFINITY) : std::nullopt;
}

std::vector<BoundedMetric> bounded_metrics(const ComparisonResult& comparison) {
  std::vector<BoundedMetric> all;
  for (std::size_t row = 0; row < comparison.rows.size(); ++row) {
    const Result& result = comparison.rows[row].result;
    for (std::size_t i = 0;
         i < std::min(result.scenario.expectations.size(), result.evaluation.expectations.size()); ++i) {
      const scenario::Expectation& expectation = result.scenario.expectations[i];
      if (!is_stated_bound(expectation)) continue;
      const std::string name = metric_name_in(expectation.condition);
      auto metric = std::ranges::find_if(all, [&](const BoundedMetric& each) {
        return each.name == name && each.during == expectation.during;
      });
      if (metric == all.end()) metric = all.insert(metric, {name, expectation.during, expectation.condition});
      metric->values.resize(comparison.rows.size());
      // An upper and a lower bound on one metric have different worst runs. Prefer the value of a failed
      // bound.
      if (!metric->values[row] || result.evaluation.expectations[i].verdict == verdict::Verdict::fail)
        metric->values[row] = evaluated_value(result, i);
    }
  }
  return all;
}

}  // namespace hearsay::report
