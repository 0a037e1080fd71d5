#include "workload/sums.hpp"

#include <cmath>

namespace hearsay::workload {
namespace {

/// Whether some of the small deltas add up to `sum`. `counts` says how often each is there.
bool is_sum_of_some(const std::map<std::int64_t, std::int64_t>& counts, std::int64_t sum) {
  std::int64_t most = 0;
  for (const auto& [delta, count] : counts) {  // to take a negative delta is not to take its opposite
    most += std::abs(delta) * count;
    if (delta < 0) sum -= delta * count;
  }
  if (sum < 0 || sum > most) return false;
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

Totals totals_of(const history::Holdings& holdings) {
  Totals totals;
  for (Slot slot = 0; slot < holdings.versions(); ++slot) {
    const std::int64_t delta = holdings.write(slot).value;
    (delta < 0 ? totals.least : totals.most) += delta;
    if (holdings.is_acknowledged(slot))
      totals.acknowledged += delta;
    else
      ++totals.unsure[delta];
  }
  return totals;
}

std::vector<Slot> parts_of(std::int64_t sum, const history::Holdings& holdings) {
  std::vector<Slot> parts;
  for (Slot slot = 0; slot < holdings.versions(); ++slot) {
    if ((sum >> slot & 1) == 0) continue;
    parts.push_back(slot);
    sum -= holdings.write(slot).value;
  }
  return sum == 0 ? parts : std::vector<Slot>();
}

std::vector<Slot> versions_in(const Reading& reading, const history::Holdings& holdings) {
  const Totals all = totals_of(holdings);
  if (reading.sum < static_cast<double>(all.least) || reading.sum > static_cast<double>(all.most) ||
      reading.sum != std::floor(reading.sum))
    return {};
  const auto sum = static_cast<std::int64_t>(reading.sum);
  if (reading.has_distinct_deltas) return parts_of(sum, holdings);
  const bool is_all = reading.only_grows && sum == all.most;
  if (!is_all && !(reading.is_final && is_sum_of_some(all.unsure, sum - all.acknowledged))) return {};
  std::vector<Slot> versions;
  for (Slot slot = 0; slot < holdings.versions(); ++slot)
    if (is_all || holdings.is_acknowledged(slot)) versions.push_back(slot);
  return versions;
}

}  // namespace hearsay::workload
