#pragma once

// Infers which writes the value of a counter includes. If the deltas are distinct powers of two, the sum
// identifies them. With small deltas, a sum is only correct or wrong: a correct sum counts as showing all
// writes, and a wrong one as showing none.

#include <cstdint>
#include <map>
#include <vector>

#include "history/observed_versions.hpp"

namespace hearsay::workload {

/// The totals of the deltas that clients have sent to a counter.
struct Totals {
  std::int64_t acknowledged = 0;
  std::int64_t min = 0;                              ///< The sum of all negative deltas.
  std::int64_t max = 0;                              ///< The sum of all positive deltas.
  std::map<std::int64_t, std::int64_t> unsure = {};  ///< By delta: the number of unacknowledged adds.
};

Totals totals_of(const history::ObservedVersions& observed);

/// Returns the versions whose distinct deltas add up to `sum`. The result is empty if no set of versions
/// does.
std::vector<VersionIndex> parts_of(std::int64_t sum, const history::ObservedVersions& observed);

/// A sum that a node returned, with the facts that are needed to interpret it.
struct SumReading {
  double sum;
  bool has_distinct_deltas;
  bool only_grows;
  bool is_final;  ///< Whether the sum can no longer change if it is correct.
};

std::vector<VersionIndex> versions_in(const SumReading& reading, const history::ObservedVersions& observed);

}  // namespace hearsay::workload
