#include "questions/tests/timer_period.hpp"

#include <algorithm>

namespace hearsay::questions {

Duration period_of_timers(const std::vector<Tick>& sent) {
  constexpr Duration kStep = 30 * kSecond;
  const auto is_level = [&sent](Duration window) {
    std::vector<std::ptrdiff_t> counts;
    for (Tick from = kStep; from + window <= kTimeToSeeTimers;
         from += kSecond)  // The greetings are over by then.
      counts.push_back(std::ranges::lower_bound(sent, from + window) - std::ranges::lower_bound(sent, from));
    std::ranges::sort(counts);
    const std::size_t edge = counts.size() / 10;  // A timer that drifts misses a few windows.
    return 5 * counts[edge] >= 4 * counts[counts.size() - 1 - edge];
  };
  Duration period = kStep;
  while (period < kTimeToSeeTimers / 2 && !is_level(period)) period += kStep;
  return period;
}

}  // namespace hearsay::questions
