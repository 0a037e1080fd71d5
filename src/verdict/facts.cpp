#include "verdict/facts.hpp"

#include <algorithm>
#include <limits>

#include "base/check.hpp"
#include "checks/kinds.hpp"
#include "checks/same_failure.hpp"

namespace hearsay::verdict {
namespace {

using metrics::Messages;
using metrics::Outcome;
using metrics::Summary;

template <std::uint64_t Messages::*Count>
double count(const Messages& messages, const Summary&) {
  return static_cast<double>(messages.*Count);
}

double per_version(const Messages&, const Summary& summary) { return summary.per_version; }

double redundancy(const Messages&, const Summary& summary) { return summary.redundancy; }

double or_infinite(Duration span) {
  return span == kNever ? std::numeric_limits<double>::infinity() : static_cast<double>(span);
}

double observed_latency(const std::string& which, const std::vector<Duration>& ascending) {
  return or_infinite(which == "min" ? ascending.front() : ascending.back());
}

/// Infinite if any run never recovered. Else nothing if some run ended before its faults healed.
std::optional<double> observed_recovery(const Outcome& outcome) {
  HEARSAY_CHECK(outcome.recovery, "recovery was to be judged and not measured");
  if (outcome.recovery->unhealed > 0 && outcome.recovery->longest != kNever) return {};
  return or_infinite(outcome.recovery->longest);
}

/// A time that was broken off shows only that the cluster needs longer. So it can fail a bound, but not pass
/// one.
std::optional<double> observed_figure(const Condition& condition, const Outcome& outcome) {
  const std::optional<metrics::Tally> tally =
      outcome.programs ? outcome.programs->tally_of(condition.figure->name) : std::nullopt;
  if (!tally) return {};
  if (condition.is_share()) return checks::share_of(*tally);
  const double value =
      or_infinite(std::max(checks::value_of(*condition.figure, *tally), tally->greatest_censored));
  return tally->count > 0 || value > condition.bound ? std::optional(value) : std::nullopt;
}

double observed_fault(const std::string& field, const metrics::Evidence& fault) {
  return static_cast<double>(field == "hit" ? fault.hit : fault.eligible);
}

double observed_staleness(const std::string& field, const metrics::Lag& staleness) {
  return or_infinite(field == "p50" ? staleness.p50 : field == "p99" ? staleness.p99 : staleness.max);
}

}  // namespace

bool anything_learned(const Outcome& outcome) {
  return std::ranges::any_of(outcome.versions,
                             [](const metrics::VersionRecord& version) { return version.learnings > 0; });
}

const MessageField& message_field(const std::string& name) {
  static const std::vector<MessageField> fields = {
      {"sent", Course::rising, true, count<&Messages::sent>},
      {"delivered", Course::rising, false, count<&Messages::delivered>},
      {"dropped", Course::rising, true, count<&Messages::dropped>},
      {"failed", Course::rising, false, count<&Messages::failed>},
      {"in_flight", Course::free, false, count<&Messages::in_flight>},
      {"duplicated", Course::rising, true, count<&Messages::duplicated>},
      {"delayed", Course::rising, true, count<&Messages::delayed>},
      {"rejected", Course::rising, false, count<&Messages::rejected>},
      {"foreign", Course::rising, false, count<&Messages::foreign>},
      {"bytes", Course::rising, false, count<&Messages::bytes>},
      {"per_version", Course::free, true, per_version},
      {"redundancy", Course::free, true, redundancy},
  };
  return named(fields, name);
}

Course course_of(const Condition& condition) {
  switch (condition.metric) {
    case Metric::lost:
    case Metric::signature:
    case Metric::fault:
      return Course::rising;
    case Metric::messages:
      return message_field(condition.field).course;
    case Metric::commit_latency:
      return condition.field == "min" ? Course::falling : Course::rising;
    case Metric::coverage:
    case Metric::commit_rate:
    case Metric::recovery:
    case Metric::converged:
    case Metric::staleness:
    case Metric::figure:
      break;
  }
  return Course::free;
}

std::optional<double> observed_fact(const Condition& condition, const Outcome& outcome,
                                    const Summary& summary) {
  const bool settled = !summary.latencies.empty();
  switch (condition.metric) {
    case Metric::lost:
      return settled ? std::optional(static_cast<double>(summary.lost)) : std::nullopt;
    case Metric::messages:
      if (condition.is_ratio() && !anything_learned(outcome)) return {};
      return message_field(condition.field).value(outcome.messages, summary);
    case Metric::fault:
      return observed_fault(condition.field, named(outcome.faults, condition.fault));
    case Metric::coverage:
      return settled ? std::optional(summary.coverage) : std::nullopt;
    case Metric::commit_latency:
      return settled ? std::optional(observed_latency(condition.field, summary.latencies)) : std::nullopt;
    case Metric::recovery:
      return observed_recovery(outcome);
    case Metric::converged:
      if (outcome.programs) return observed_figure(condition, outcome);
      if (!outcome.served) return {};
      return static_cast<double>(outcome.served->apart.size());
    case Metric::staleness:
      if (!outcome.served) return {};
      return observed_staleness(condition.field, outcome.served->staleness);
    case Metric::figure:
      return observed_figure(condition, outcome);
    case Metric::signature:
      if (!outcome.programs) return {};
      return checks::finding_with(condition.field, outcome.programs->findings) == nullptr ? 0 : 1;
    case Metric::commit_rate:
      break;
  }
  HEARSAY_CHECK(false, "a single run cannot show a rate");
}

}  // namespace hearsay::verdict
