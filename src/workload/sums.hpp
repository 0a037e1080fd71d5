#pragma once

// Which versions a sum counts. With distinct deltas, a sum shows that. With small ones it is only right or
// wrong: a right sum shows all versions, and a wrong one none.

#include <cstdint>
#include <map>
#include <vector>

#include "history/observed_versions.hpp"

namespace hearsay::workload {

/// What clients have added to a counter.
struct Totals {
  std::int64_t acknowledged = 0;
  std::int64_t min = 0;                              ///< all negative deltas
  std::int64_t max = 0;                              ///< all positive ones
  std::map<std::int64_t, std::int64_t> unsure = {};  ///< how many adds of each delta nobody acknowledged
};

Totals totals_of(const history::ObservedVersions& observed);

/// The versions whose distinct deltas give this sum. None if no versions do.
std::vector<VersionIndex> parts_of(std::int64_t sum, const history::ObservedVersions& observed);

/// What is known of a sum that a node answered.
struct SumReading {
  double sum;
  bool has_distinct_deltas;
  bool only_grows;
  bool is_final;  ///< it will not change any more if it is right
};

std::vector<VersionIndex> versions_in(const SumReading& reading, const history::ObservedVersions& observed);

}  // namespace hearsay::workload
