#include "search/timer_period.hpp"

#include <algorithm>
#include <numeric>

namespace hearsay::search {

Duration period_of_timers(const std::vector<metrics::RunLog::Message>& sent) {
  constexpr std::ptrdiff_t kStep = 30;
  std::vector<std::size_t> packets(kTimeToSeeTimers / kSecond);
  std::vector<std::size_t> bytes = packets;
  for (const metrics::RunLog::Message& each : sent)
    if (const auto second = static_cast<std::size_t>(each.sent / kSecond); second < packets.size()) {
      ++packets[second];
      bytes[second] += each.body.size();
    }
  const auto is_level = [](const std::vector<std::size_t>& by_second, std::ptrdiff_t window) {
    std::vector<std::size_t> sums;
    // Skip the first 30 s, which have the startup traffic.
    for (auto from = by_second.begin() + kStep; by_second.end() - from >= window; ++from)
      sums.push_back(std::reduce(from, from + window));
    std::ranges::sort(sums);
    // Ignore the extreme tenths, since a drifting timer misses a few windows.
    const std::size_t edge = sums.size() / 10;
    return 5 * sums[edge] >= 4 * sums[sums.size() - 1 - edge];
  };
  std::ptrdiff_t period = kStep;
  while (period < std::ssize(packets) / 2 && !(is_level(packets, period) && is_level(bytes, period)))
    period += kStep;
  return period * kSecond;
}

}  // namespace hearsay::search
