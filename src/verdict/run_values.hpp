#pragma once

// The metrics that are judged as observed, without statistics. Expectations call them by these names.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.hpp"
#include "metrics/outcome.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// How a metric can change while a run goes on.
enum class Monotonicity { rising, falling, free };

/// One metric of `messages`.
struct MessageField {
  std::string_view name;

  Monotonicity monotonicity;
  bool by_phase;  ///< also known for each phase of a run
  double (*value)(const metrics::MessageCounts& messages, const metrics::Summary& summary);
};

/// The field called `name`, which must exist.
const MessageField& message_field(const std::string& name);

/// The one of `all` that is called `name`, which must exist.
template <typename Named>
const Named& named(const std::vector<Named>& all, const std::string& name) {
  const auto found = std::ranges::find(all, name, &Named::name);
  HEARSAY_CHECK(found != all.end(), "an expectation names something that exists: " + name);
  return *found;
}

/// The course of the metric that a condition is about. The condition must not be on a rate.
Monotonicity monotonicity_of(const Condition& condition);

/// Whether any node learned any version.
bool anything_learned(const metrics::Outcome& outcome);

/// The observed metric, in the unit of the condition's bound. Latencies are in microseconds, and infinite for
/// a lost version. Nothing if the metric was not observed, for example because no version has settled. The
/// condition must not be on a rate.
std::optional<double> observed_value(const Condition& condition, const metrics::Outcome& outcome,
                                     const metrics::Summary& summary);

}  // namespace hearsay::verdict
