#pragma once

// What the checks of invariants share.

#include <algorithm>
#include <string>

#include "checks/check.hpp"

namespace hearsay::checks {

const scenario::RequestSpecs& invariants_of(const scenario::Scenario& scenario, NodeId node);

/// Whether some node has such an invariant.
bool has_invariants(const scenario::Scenario& scenario,
                    bool (*is_such)(const scenario::RequestSpec& request));

/// Returns the finding for an answer that breaks its invariant. `when` is a part of the sentence.
metrics::Finding finding_of(const history::InvariantReply& reply, const scenario::RequestSpec& request,
                            const std::string& when);

/// So long a watch shows an invariant that a timer breaks. Most timers fire at least once a minute.
inline constexpr Duration kToRelapse = 70 * kSecond;

/// Returns the name of the statistic that counts the violations which a metric leaves out, since they are
/// waived.
inline std::string stats_of_waivers(std::string_view metric) { return "waived_" + std::string(metric); }

inline bool has_waivers(std::string_view metric, const metrics::ProgramResult& run_result) {
  return std::ranges::any_of(
      run_result.stats,
      [stats = stats_of_waivers(metric)](const metrics::StatsByMetric& run) { return run.contains(stats); });
}

}  // namespace hearsay::checks
