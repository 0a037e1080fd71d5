#pragma once

// Looks up the value of a metric in one run, by the name that expectations use. These metrics are compared
// with their bounds directly, without statistics.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.hpp"
#include "metrics/outcome.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::verdict {

/// The direction in which a metric can change as a run continues. `free` means either direction.
enum class Monotonicity { rising, falling, free };

/// One of the metrics `messages.NAME`.
struct MessageField {
  std::string_view name;

  Monotonicity monotonicity;
  bool by_phase;  ///< Whether the metric is also measured per phase.
  double (*value)(const metrics::MessageCounts& messages, const metrics::Summary& summary);
};

/// The field called `name`, which must exist.
const MessageField& message_field(const std::string& name);

/// Returns the element of `all` that is called `name`, which must exist.
template <typename Named>
const Named& named(const std::vector<Named>& all, const std::string& name) {
  const auto found = std::ranges::find(all, name, &Named::name);
  HEARSAY_CHECK(found != all.end(), "an expectation names something that exists: " + name);
  return *found;
}

/// Returns the direction in which the metric of `condition` can change. The condition must not be on a rate.
Monotonicity monotonicity_of(const Condition& condition);

/// Whether any node learned any version.
bool anything_learned(const metrics::Outcome& outcome);

/// Returns the observed value of the condition's metric, in the unit of its bound. Latencies are in
/// microseconds, and infinite for a lost version. Returns nothing if the metric was not observed, for example
/// because no version has settled. The condition must not be on a rate.
std::optional<double> observed_value(const Condition& condition, const metrics::Outcome& outcome,
                                     const metrics::Summary& summary);

}  // namespace hearsay::verdict
