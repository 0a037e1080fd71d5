#include "harness/maelstrom/sampler.hpp"

#include <algorithm>

#include "workload/generator.hpp"

namespace hearsay::harness {
namespace {

/// Returns the minimum interval between two reads of a node. Each read of a set returns all its values, which
/// is expensive. So the interval is chosen such that all reads during the load return about `kValues` values
/// in total.
Duration gap_for_size(const scenario::Scenario& scenario) {
  constexpr std::uint64_t kValues = 4'000'000;
  constexpr std::uint64_t kFewest = 8;
  const std::uint64_t versions = scenario.publish.versions;
  const std::uint64_t reads = std::max(kValues / (scenario.cluster.nodes * versions), kFewest);
  if (reads >= versions) return 0;
  const Duration interval = std::max(scenario.publish.interval, kMillisecond);
  return static_cast<Duration>(versions) * interval / static_cast<Duration>(reads);
}

}  // namespace

Sampler::Sampler(const scenario::Scenario& scenario, bool is_virtual)
    : is_virtual_(is_virtual),
      precision_(scenario.clients.precision),
      min_gap_(precision_.value_or(gap_for_size(scenario))),
      nodes_(scenario.cluster.nodes) {}

void Sampler::saw_activity(NodeId node, Tick now) {
  Node& own = nodes_[node];
  own.saw_activity = std::min(own.saw_activity, now);
  own.first_activity_since_known = std::min(own.first_activity_since_known, now);
}

void Sampler::reset(NodeId node, Tick now) {
  nodes_[node].open.reset();
  nodes_[node].was_news = true;
  saw_activity(node, now);
}

void Sampler::asked(NodeId node, std::uint64_t number, Tick now) {
  Node& own = nodes_[node];
  own.open = number;
  own.asked = now;
  own.saw_activity = kNever;
}

/// If the node replied instantly, its state cannot have changed before its first activity since the previous
/// read. If it took time, it may have queried other nodes, so the bound is the time of the previous read.
Tick Sampler::unchanged_until(NodeId node, Tick asked, Tick now) const {
  const Node& own = nodes_[node];
  const bool rested = is_virtual_ && asked == now && own.first_activity_since_known != kNever;
  return rested ? own.first_activity_since_known : own.known;
}

void Sampler::answered(NodeId node, std::uint64_t number, Tick asked, bool is_news) {
  Node& own = nodes_[node];
  own.known = asked;
  own.first_activity_since_known = own.open == number ? own.saw_activity : asked;
  own.was_news = is_news;
  if (own.open == number) own.open.reset();
}

void Sampler::refused(NodeId node, std::uint64_t number) {
  Node& own = nodes_[node];
  own.was_news = false;
  if (own.open == number) own.open.reset();
}

Tick Sampler::due(NodeId node) const {
  constexpr Duration kIdleReadInterval = 50 * kMillisecond;
  const Node& own = nodes_[node];
  if (own.open) return own.asked + workload::kClientWaits;
  if (precision_ && (own.saw_activity == kNever || !own.was_news))
    return own.asked + std::max(*precision_, kMillisecond);
  const Duration age = own.asked - last_write_;
  if (own.saw_activity == kNever)
    return std::max(own.asked + std::max({min_gap_, kIdleReadInterval, age / 8}), last_write_ + kMillisecond);
  return own.asked + (own.was_news ? min_gap_ : std::max({min_gap_, kMillisecond, age / 50}));
}

}  // namespace hearsay::harness
