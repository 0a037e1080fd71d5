#include "cli/output/spreading.hpp"

#include <algorithm>

namespace hearsay::cli {

void SpreadObserver::learned(Version version, Tick at, NodeId holders, bool commits) {
  constexpr Version kMax = 1'000;
  next_.learned(version, at, holders, commits);
  if (version > kMax) return;
  const auto [own, is_new] = spreading_.try_emplace(version);
  SpreadTimes& eighths = own->second;
  if (is_new) eighths.fill(kNever);
  for (std::size_t i = std::size_t{holders} * eighths.size() / nodes_; i-- > 0 && eighths[i] == kNever;)
    eighths[i] = at;
}

std::vector<Duration> median_spread(const metrics::Outcome& run, const SpreadByVersion& spreading) {
  std::vector<const metrics::VersionRecord*> committed;
  for (const metrics::VersionRecord& version : run.versions)
    if (version.end == metrics::VersionEnd::committed && spreading.contains(version.version))
      committed.push_back(&version);
  if (committed.empty()) return {};
  const auto median = committed.begin() + static_cast<std::ptrdiff_t>((committed.size() - 1) / 2);
  std::ranges::nth_element(committed, median, {}, [](const auto* version) { return version->latency(); });
  const SpreadTimes& eighths = spreading.at((*median)->version);
  if (eighths[eighths.size() / 2 - 1] == kNever) return {};
  std::vector<Duration> spread;
  for (const Tick at : eighths) spread.push_back(at == kNever ? kNever : at - (*median)->published);
  return spread;
}

}  // namespace hearsay::cli
