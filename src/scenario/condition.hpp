#pragma once

// What an expectation demands, as a value. Only the reader sees its text.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/time.hpp"
#include "scenario/metric_spec.hpp"

namespace hearsay::scenario {

enum class MetricId {
  commit_rate,     ///< share of versions that commit (`within` a time, if given): a rate
  commit_latency,  ///< its pNN <= T is judged as the rate "at least NN % commit within T", its pNN >= T as
                   ///< "at most NN % commit in less than T"; min and max are facts
  lost,
  coverage,
  messages,  ///< messages.sent, .delivered, … .per_version, .redundancy
  fault,     ///< fault.NAME.hit, fault.NAME.eligible
  recovery,  ///< from when the faults healed until every node that is up holds every version published before
  converged,  ///< all nodes that are up serve the same values at the end; the metric counts the keys in which
              ///< they differ
  staleness,  ///< how long nodes went on serving values after newer ones were written: p50, p99 or max
  of_check,   ///< of a check of programs
  signature,  ///< It is 1 if some finding has the signature in `field`.
};

enum class CompareOp { at_least, at_most, above, below, equal };

/// A condition on the outcome, read from a text such as `commit_rate(within = "5s") >= 99%`.
struct Condition {
  MetricId metric = MetricId::lost;
  std::string field;                 ///< "p99", "min", "max" of times; "sent" … of messages; "hit" of faults
  std::string fault;                 ///< the name, for MetricId::fault
  const MetricSpec* spec = nullptr;  ///< for MetricId::of_check, and for a metric that a check measures
  double quantile = 0;               ///< 0.99 for p99; 0: no quantile
  std::optional<Duration> within;
  CompareOp comparison = CompareOp::at_least;
  double bound = 0;  ///< shares as 0..1, durations in microseconds, counts as they are

  /// Whether the metric is a duration.
  bool is_time() const {
    return metric == MetricId::commit_latency || metric == MetricId::recovery ||
           metric == MetricId::staleness || (spec != nullptr && spec->unit == MetricSpec::Unit::time);
  }
  bool is_share() const {
    return metric == MetricId::commit_rate || metric == MetricId::coverage ||
           (spec != nullptr && spec->unit == MetricSpec::Unit::share);
  }
  /// Whether the metric is a ratio of messages, and not a count.
  bool is_ratio() const { return field == "per_version" || field == "redundancy"; }

  /// Whether it is judged statistically, as a rate. All other conditions are judged as observed.
  bool is_rate() const { return metric == MetricId::commit_rate || quantile > 0; }

  /// Whether the comparison is > or >=, and whether it is < or <=.
  bool is_lower_bound() const { return comparison == CompareOp::at_least || comparison == CompareOp::above; }
  bool is_upper_bound() const { return comparison == CompareOp::at_most || comparison == CompareOp::below; }

  /// Whether this value of the metric meets the bound.
  bool holds(double observed) const;
};

/// Reads the text of an expectation. `where` is the place of its first character. Throws an InputError that
/// has the place of the wrong character, and says what is allowed there. Rates do not take ==. `faults`
/// are the names allowed in fault.NAME, and `metrics` those of the checks.
Condition parse_condition(std::string_view text, const Location& where,
                          const std::vector<std::string>& faults,
                          std::span<const MetricSpec* const> metrics = {});

struct ListedMetric {
  std::string name;
  std::string meaning;
};

/// Returns the metrics that belong to no check. The meaning of each names its fields.
std::vector<ListedMetric> listed_metrics();

}  // namespace hearsay::scenario
