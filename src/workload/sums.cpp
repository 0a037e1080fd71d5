#include "workload/sums.hpp"

#include <cmath>

namespace hearsay::workload {
namespace {

/// Whether some subset of the small deltas adds up to `sum` (a bounded subset-sum problem). `counts` maps
/// each delta to the number of times that it is available.
bool is_sum_of_some(const std::map<std::int64_t, std::int64_t>& counts, std::int64_t sum) {
  std::int64_t max = 0;
  // Make all deltas positive: first take every negative delta, and then treat leaving one out as adding its
  // absolute value.
  for (const auto& [delta, count] : counts) {
    max += std::abs(delta) * count;
    if (delta < 0) sum -= delta * count;
  }
  if (sum < 0 || sum > max) return false;
  // `left[i]` is the number of unused copies of the current delta once the sum `i` is reached, or -1 if `i`
  // is unreachable.
  std::vector<std::int64_t> left(static_cast<std::size_t>(sum) + 1, -1);
  left[0] = 0;
  for (const auto& [delta, count] : counts) {
    const auto step = static_cast<std::size_t>(std::abs(delta));
    for (std::size_t i = 0; i < left.size(); ++i) {
      if (left[i] >= 0)
        left[i] = count;
      else if (i >= step && left[i - step] > 0)
        left[i] = left[i - step] - 1;
    }
  }
  return left.back() >= 0;
}

}  // namespace

Totals totals_of(const history::ObservedVersions& observed) {
  Totals totals;
  for (VersionIndex index = 0; index < observed.versions(); ++index) {
    const std::int64_t delta = observed.write(index).value;
    (delta < 0 ? totals.min : totals.max) += delta;
    if (observed.is_acknowledged(index))
      totals.acknowledged += delta;
    else
      ++totals.unsure[delta];
  }
  return totals;
}

std::vector<VersionIndex> parts_of(std::int64_t sum, const history::ObservedVersions& observed) {
  std::vector<VersionIndex> parts;
  for (VersionIndex index = 0; index < observed.versions(); ++index) {
    if ((sum >> index & 1) == 0) continue;
    parts.push_back(index);
    sum -= observed.write(index).value;
  }
  return sum == 0 ? parts : std::vector<VersionIndex>();
}

std::vector<VersionIndex> versions_in(const SumReading& reading, const history::ObservedVersions& observed) {
  const Totals all = totals_of(observed);
  if (reading.sum < static_cast<double>(all.min) || reading.sum > static_cast<double>(all.max) ||
      reading.sum != std::floor(reading.sum))
    return {};
  const auto sum = static_cast<std::int64_t>(reading.sum);
  if (reading.has_distinct_deltas) return parts_of(sum, observed);
  const bool is_all = reading.only_grows && sum == all.max;
  if (!is_all && !(reading.is_final && is_sum_of_some(all.unsure, sum - all.acknowledged))) return {};
  std::vector<VersionIndex> versions;
  for (VersionIndex index = 0; index < observed.versions(); ++index)
    if (is_all || observed.is_acknowledged(index)) versions.push_back(index);
  return versions;
}

}  // namespace hearsay::workload
