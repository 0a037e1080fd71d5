#include "workload/sums.hpp"

#include <cmath>

namespace hearsay::workload {
namespace {

/// Whether some of the small deltas add up to `sum`. `counts` says how often each is there.
bool is_sum_of_some(const std::map<std::int64_t, std::int64_t>& counts, std::int64_t sum) {
  std::int64_t max = 0;
  for (const auto& [delta, count] : counts) {  // to take a negative delta is not to take its opposite
    max += std::abs(delta) * count;
    if (delta < 0) sum -= delta * count;
  }
  if (sum < 0 || sum > max) return false;
  std::vector<std::int64_t> left(static_cast<std::size_t>(sum) + 1, -1);  // of this delta; -1: no such sum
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
