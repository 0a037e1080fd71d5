#include "verdict/verdict_intervals.hpp"

namespace hearsay::verdict {

Stretches verdict_intervals(const std::vector<Verdict>& places) {
  Stretches found;
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (places[i] == Verdict::inconclusive)
      open.push_back(i);
    else if (found.all.empty() || found.all.back().verdict != places[i])
      found.all.push_back({places[i], i, i});
    else
      found.all.back().last = i;
  }
  const bool turns_once = found.all.size() == 2;
  for (const std::size_t i : open)
    if (!turns_once || i < found.all.front().last || i > found.all.back().first) found.unknown.push_back(i);
  return found;
}

}  // namespace hearsay::verdict
