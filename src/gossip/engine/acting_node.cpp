// The engine's implementation of `protocol::Node`. The functions that send messages are in message.cpp.

#include <algorithm>
#include <cmath>
#include <cstddef>

#include "gossip/engine/engine.hpp"

namespace hearsay::engine {
namespace {

/// Maps random bits to 0..`range` - 1. One 32-bit word is used if it suffices, as for times up to 71 minutes.
std::uint64_t below(std::uint64_t range, const RandomBlock& drawn) {
  if (range <= std::uint64_t{1} << 32) return scaled(range, drawn[0]);
  return (std::uint64_t{drawn[1]} << 32 | drawn[0]) % range;
}

}  // namespace

/// Sets a timer. The delay counts from when the event that the node is handling was due, not from when it is
/// handled. So neither a pause nor an overloaded machine shifts later timers.
void Engine::ActingNode::after(Duration delay, VersionIndex version, Round round) {
  const Event timer = {.at = engine_.nodes_.after(cause_.node, cause_.at, delay),
                       .node = cause_.node,
                       .content = version,
                       .number = round,
                       .downs = static_cast<std::uint16_t>(engine_.downs_[cause_.node]),
                       .kind = Event::Kind::timer};
  if (PayloadTable::is_version(version))
    engine_.timers_.set(version, cause_.node);
  else
    engine_.has_node_timers_ = true;
  engine_.schedule_timer(timer);
}

/// Unless `aligned`, the first round of each node comes at a random time within the first interval.
Duration Engine::ActingNode::until_round(Duration interval, bool aligned) const {
  const auto local_time = std::llround(engine_.nodes_.local_time(cause_.node, cause_.at));
  const RandomBlock drawn = engine_.rounds_.block(cause_.node, 0, 0, 0);
  const Duration first =
      aligned ? 0 : static_cast<Duration>(below(static_cast<std::uint64_t>(interval), drawn));
  return interval - (local_time + interval - first) % interval;
}

std::uint64_t Engine::ActingNode::random(std::uint64_t range) const {
  const RandomKey key =
      engine_.protocol_random_key_.with(static_cast<std::uint64_t>(engine_.version_of(cause_)))
          .with(cause_.name);
  const std::uint32_t incarnation = engine_.commit_counter_.incarnation(cause_.node);
  return below(range, key.block(cause_.node, incarnation, cause_.round, 0));
}

protocol::PeerOutage Engine::ActingNode::last_outage(NodeId peer) {
  if (!engine_.nodes_.is_up(peer)) return {.begin = engine_.down_at_[peer]};
  const auto [begin, end] = engine_.network_.faults().last_cut(cause_.node, peer, engine_.now_);
  return {begin, end};
}

void Engine::ActingNode::refuse(VersionIndex version) {
  std::vector<VersionDelivery>& deliveries = engine_.deliveries_;
  const auto of_message = deliveries.begin() + static_cast<std::ptrdiff_t>(engine_.deliveries_before_);
  const auto found = std::ranges::find(of_message, deliveries.end(), version, &VersionDelivery::version);
  if (found != deliveries.end()) deliveries.erase(found);
}

}  // namespace hearsay::engine
