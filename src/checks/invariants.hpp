#pragma once

// Helpers that the checks of the user's invariants share.

#include <algorithm>
#include <string>

#include "checks/check.hpp"

namespace hearsay::checks {

const scenario::RequestSpecs& invariants_of(const scenario::Scenario& scenario, NodeId node);

/// Whether some node has an invariant that satisfies the predicate `is_such`.
bool has_invariants(const scenario::Scenario& scenario,
                    bool (*is_such)(const scenario::RequestSpec& request));

/// Returns the finding for a response that violates its invariant. `when` is a phrase for its text, such as
/// "at the end".
metrics::Finding finding_of(const history::InvariantReply& reply, const scenario::RequestSpec& request,
                            const std::string& when);

/// How long to keep watching an invariant that a periodic timer may violate again. Most timers fire at least
/// once a minute.
inline constexpr Duration kRelapseWatchTime = 70 * kSecond;

/// Returns the name of the statistic that counts the violations which `metric` leaves out because they are
/// waived: the cluster has lost nodes that the invariant needs (see waivers.cpp).
inline std::string stats_of_waivers(std::string_view metric) { return "waived_" + std::string(metric); }

inline bool has_waivers(std::string_view metric, const metrics::ProgramResult& run_result) {
  return std::ranges::any_of(
      run_result.stats,
      [stats = stats_of_waivers(metric)](const metrics::StatsByMetric& run) { return run.contains(stats); });
}

}  // namespace hearsay::checks
