#include "verdict/run_values.hpp"

#include <limits>

#include "checks/evaluation/same_failure.hpp"
#include "checks/kinds.hpp"

namespace hearsay::verdict {
namespace {

using metrics::MessageCounts;
using metrics::Outcome;
using metrics::Summary;

template <std::uint64_t MessageCounts::* Count>
double count(const MessageCounts& messages, const Summary&) {
  return static_cast<double>(messages.*Count);
}

double per_version(const MessageCounts&, const Summary& summary) { return summary.per_version; }

double redundancy(const MessageCounts&, const Summary& summary) { return summary.redundancy; }

double or_infinite(Duration span) {
  return span == kNever ? std::numeric_limits<double>::infinity() : static_cast<double>(span);
}

double observed_latency(const std::string& which, const Summary& summary) {
  return or_infinite(metrics::measured_latency(summary, which == "min" ? 0 : 1).value_or(kNever));
}

/// Returns the longest recovery time, which is infinite if any run never recovered. Otherwise, returns
/// nothing if some run ended before its faults healed.
std::optional<double> observed_recovery(const Outcome& outcome) {
  HEARSAY_CHECK(outcome.recovery, "recovery was to be judged and not measured");
  if (outcome.recovery->unhealed > 0 && outcome.recovery->longest != kNever) return {};
  return or_infinite(outcome.recovery->longest);
}

/// Returns the value of a check's metric. A censored time, whose measurement ended early, is only a lower
/// bound. So without a complete measurement, it is returned only if it already exceeds the condition's bound.
std::optional<double> observed_metric(const Condition& condition, const Outcome& outcome) {
  const std::optional<metrics::MetricStats> stats =
      outcome.programs ? outcome.programs->stats_of(condition.spec->name) : std::nullopt;
  if (!stats) return {};
  if (condition.is_share()) return checks::share_of(*stats);
  const double value = or_infinite(std::max(checks::value_of(*condition.spec, *stats), stats->max_censored));
  return stats->count > 0 || value > condition.bound ? std::optional(value) : std::nullopt;
}

double observed_fault(const std::string& field, const metrics::FaultHits& fault) {
  return static_cast<double>(field == "hit" ? fault.hit : fault.eligible);
}

double observed_staleness(const std::string& field, const metrics::DurationQuantiles& staleness) {
  return or_infinite(field == "p50" ? staleness.p50 : field == "p99" ? staleness.p99 : staleness.max);
}

}  // namespace

bool anything_learned(const Outcome& outcome) {
  return std::ranges::any_of(outcome.versions,
                             [](const metrics::VersionRecord& version) { return version.deliveries > 0; });
}

const MessageField& message_field(const std::string& name) {
  static const std::vector<MessageField> fields = {
      {"sent", Monotonicity::rising, true, count<&MessageCounts::sent>},
      {"delivered", Monotonicity::rising, false, count<&MessageCounts::delivered>},
      {"dropped", Monotonicity::rising, true, count<&MessageCounts::dropped>},
      {"failed", Monotonicity::rising, false, count<&MessageCounts::failed>},
      {"in_flight", Monotonicity::free, false, count<&MessageCounts::in_flight>},
      {"duplicated", Monotonicity::rising, true, count<&MessageCounts::duplicated>},
      {"delayed", Monotonicity::rising, true, count<&MessageCounts::delayed>},
      {"rejected", Monotonicity::rising, false, count<&MessageCounts::rejected>},
      {"foreign", Monotonicity::rising, false, count<&MessageCounts::foreign>},
      {"bytes", Monotonicity::rising, false, count<&MessageCounts::bytes>},
      {"per_version", Monotonicity::free, true, per_version},
      {"redundancy", Monotonicity::free, true, redundancy},
  };
  return named(fields, name);
}

Monotonicity monotonicity_of(const Condition& condition) {
  switch (condition.metric) {
    case MetricId::lost:
    case MetricId::signature:
    case MetricId::fault:
      return Monotonicity::rising;
    case MetricId::messages:
      return message_field(condition.field).monotonicity;
    case MetricId::commit_latency:
      return condition.field == "min" ? Monotonicity::falling : Monotonicity::rising;
    case MetricId::coverage:
    case MetricId::commit_rate:
    case MetricId::recovery:
    case MetricId::converged:
    case MetricId::staleness:
    case MetricId::of_check:
      break;
  }
  return Monotonicity::free;
}

std::optional<double> observed_value(const Condition& condition, const Outcome& outcome,
                                     const Summary& summary) {
  const bool settled = !summary.latencies.empty();
  switch (condition.metric) {
    case MetricId::lost:
      return settled ? std::optional(static_cast<double>(summary.lost)) : std::nullopt;
    case MetricId::messages:
      if (condition.is_ratio() && !anything_learned(outcome)) return {};
      return message_field(condition.field).value(outcome.messages, summary);
    case MetricId::fault:
      return observed_fault(condition.field, named(outcome.faults, condition.fault));
    case MetricId::coverage:
      return settled ? std::optional(summary.coverage) : std::nullopt;
    case MetricId::commit_latency:
      return settled ? std::optional(observed_latency(condition.field, summary)) : std::nullopt;
    case MetricId::recovery:
      return observed_recovery(outcome);
    case MetricId::converged:
      if (outcome.programs) return observed_metric(condition, outcome);
      if (!outcome.served) return {};
      return static_cast<double>(outcome.served->apart.size());
    case MetricId::staleness:
      if (!outcome.served) return {};
      return observed_staleness(condition.field, outcome.served->staleness);
    case MetricId::of_check:
      return observed_metric(condition, outcome);
    case MetricId::signature:
      if (!outcome.programs) return {};
      return checks::finding_with(condition.field, outcome.programs->findings) == nullptr ? 0 : 1;
    case MetricId::commit_rate:
      break;
  }
  HEARSAY_CHECK(false, "a single run cannot show a rate");
}

}  // namespace hearsay::verdict
