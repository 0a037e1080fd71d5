#pragma once

// What the checks of invariants share.

#include <algorithm>
#include <string>

#include "checks/check.hpp"

namespace hearsay::checks {

const scenario::Asks& invariants_of(const scenario::Scenario& scenario, NodeId node);

/// Whether some node has such an invariant.
bool has_invariants(const scenario::Scenario& scenario, bool (*is_such)(const scenario::Ask& ask));

/// Returns the finding for an answer that breaks its invariant. `when` is a part of the sentence.
metrics::Finding finding_of(const history::Inquiry& inquiry, const scenario::Ask& ask,
                            const std::string& when);

/// So long a watch shows an invariant that a timer breaks. Most timers fire at least once a minute.
inline constexpr Duration kToRelapse = 70 * kSecond;

/// Returns the name of the tally that counts the violations which a figure leaves out, since they are waived.
inline std::string tally_of_waivers(std::string_view figure) { return "waived_" + std::string(figure); }

inline bool has_waivers(std::string_view figure, const metrics::Programs& found) {
  return std::ranges::any_of(found.figures, [tally = tally_of_waivers(figure)](const metrics::Tallies& run) {
    return run.contains(tally);
  });
}

}  // namespace hearsay::checks
