#include "cli/output/spreading.hpp"

#include <algorithm>
#include <utility>

#include "runner/listening.hpp"

namespace hearsay::cli {
namespace {

/// Passes everything on to another observer, and notes how versions spread.
class SpreadObserver final : public runner::ForwardingObserver<> {
 public:
  SpreadObserver(engine::Observer& observer, NodeId nodes, SpreadByVersion& spreading)
      : ForwardingObserver(observer), nodes_(nodes), spreading_(spreading) {}

  void learned(Version version, Tick at, NodeId holders, bool commits) override {
    constexpr Version kMax = 1'000;
    next_.learned(version, at, holders, commits);
    if (version > kMax) return;
    const auto [own, is_new] = spreading_.try_emplace(version);
    SpreadTimes& eighths = own->second;
    if (is_new) eighths.fill(kNever);
    for (std::size_t i = std::size_t{holders} * eighths.size() / nodes_; i-- > 0 && eighths[i] == kNever;)
      eighths[i] = at;
  }

 private:
  NodeId nodes_;
  SpreadByVersion& spreading_;
};

}  // namespace

runner::Run noting_spread(runner::Run run, std::uint64_t seed, SpreadByVersion& spreading) {
  return
      [run = std::move(run), seed, &spreading](const scenario::Scenario& scenario, engine::Observer& watch) {
        if (scenario.seed != seed) return run(scenario, watch);
        SpreadObserver observer(watch, scenario.cluster.nodes, spreading);
        return run(scenario, observer);
      };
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
