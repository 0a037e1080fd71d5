#pragma once

// The parsed form of an expectation, such as `commit_rate >= 99%`. No code outside the reader interprets the
// text.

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
  commit_rate,  ///< The share of versions that commit, optionally `within` a time. See `Condition::is_rate`.
  /// The time to commit. A bound on a quantile is evaluated as a bound on a share of the versions: pNN <= T
  /// means "at least NN% commit within T", and pNN >= T means "at most NN% commit in less than T". For `min`
  /// and `max`, the observed value is compared with the bound.
  commit_latency,
  lost,
  coverage,
  messages,  ///< messages.sent, messages.delivered, messages.per_version and so on.
  fault,     ///< fault.NAME.hit or fault.NAME.eligible.
  /// The time from the end of the faults until every node that is up holds every version published before
  /// then.
  recovery,
  converged,  ///< The number of keys on which the nodes that are up still differ at the end.
  staleness,  ///< How long nodes kept serving a value after a newer one was written: p50, p99 or max.
  of_check,   ///< A metric that a check declares. See `Condition::spec`.
  signature,  ///< 1 if some finding has the signature in `Condition::field`, and otherwise 0.
};

enum class CompareOp { at_least, at_most, above, below, equal };

/// A condition on the outcome, read from a text such as `commit_rate(within = "5s") >= 99%`.
struct Condition {
  MetricId metric = MetricId::lost;
  /// The part after the dot, such as "p99", "max", "sent" or "hit". For `MetricId::signature`, the signature.
  std::string field;
  std::string fault;                 ///< The fault's name, for `MetricId::fault`.
  const MetricSpec* spec = nullptr;  ///< The declaration, if a check measures the metric. Otherwise null.
  double quantile = 0;               ///< 0.99 for p99. 0 if the field is not a quantile.
  std::optional<Duration> within;
  CompareOp comparison = CompareOp::at_least;
  double bound = 0;  ///< A share from 0 to 1, a duration in microseconds, or a count.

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

  /// Whether the condition bounds a rate, that is, the share of versions that commit in time. A rate is
  /// evaluated with a statistical test. All other conditions compare the observed value directly.
  bool is_rate() const { return metric == MetricId::commit_rate || quantile > 0; }

  /// A lower bound uses > or >=, and an upper bound uses < or <=.
  bool is_lower_bound() const { return comparison == CompareOp::at_least || comparison == CompareOp::above; }
  bool is_upper_bound() const { return comparison == CompareOp::at_most || comparison == CompareOp::below; }

  /// Whether the value `observed` meets the bound.
  bool holds(double observed) const;
};

/// Parses the text of an expectation, whose first character is at `where`. `faults` are the names allowed in
/// fault.NAME, and `metrics` are those that checks declare. Rates do not allow ==. Throws an `InputError`
/// that points at the offending character, and says what is allowed there.
Condition parse_condition(std::string_view text, const Location& where,
                          const std::vector<std::string>& faults,
                          std::span<const MetricSpec* const> metrics = {});

struct ListedMetric {
  std::string name;
  std::string meaning;
};

/// Returns the built-in metrics for `hearsay list`, without those of checks. Each `meaning` lists the
/// metric's fields.
std::vector<ListedMetric> listed_metrics();

}  // namespace hearsay::scenario
