#include "gossip/protocol/membership_view.hpp"

#include <algorithm>
#include <limits>

#include "base/portable_math.hpp"
#include "base/random.hpp"

namespace hearsay::protocol {
namespace {

// Defaults of memberlist, the same in all profiles.
// `AwarenessMaxMultiplier`: a node that reaches no peer probes this many times less often.
constexpr double kSlowestProbes = 8;
// `SuspicionMaxTimeoutMult`: a suspicion lasts this many times longer if no other node confirms it.
constexpr double kLongestSuspicion = 6;

/// A stream of random numbers for one call of the protocol. It is needed because `Node::random` returns the
/// same random bits throughout one such call.
class RandomStream {
 public:
  explicit RandomStream(const Node& me)
      : key_(me.random(std::numeric_limits<std::uint64_t>::max()), "dice") {}

  std::uint32_t below(std::uint64_t range) {
    return static_cast<std::uint32_t>(scaled(range, key_.block(thrown_++, 0, 0, 0)[0]));
  }

 private:
  RandomKey key_;
  std::uint32_t thrown_ = 0;
};

/// Returns all peers of a node. In a large cluster, returns an evenly spaced sample, shifted by `offset`
/// nodes.
std::vector<NodeId> sample_of_peers(const Node& me, NodeId offset) {
  constexpr std::uint64_t kMaxPeers = 64;
  const std::uint64_t peers = me.nodes() - 1;
  const std::uint64_t count = std::min(peers, kMaxPeers);
  std::vector<NodeId> sample;
  sample.reserve(count);
  for (std::uint64_t i = 0; i < count; ++i)
    sample.push_back(static_cast<NodeId>((me.id() + 1 + (offset + i * peers / count) % peers) % me.nodes()));
  return sample;
}

}  // namespace

MembershipView::MembershipView(const scenario::GossipConfig& gossip)
    : probe_(gossip.get<Duration>("probe")),
      suspicion_(static_cast<double>(gossip.get<std::uint64_t>("suspicion"))),
      to_dead_(gossip.get<Duration>("to_dead")) {}

// Estimates the detection times for an outage that starts at `begin`. Each node probes all its peers in turn.
// The more nodes `me` can still reach, the sooner one of them probes the unreachable peer. That probe fails
// after one more interval.
const MembershipView::Delays& MembershipView::delays(Node& me, Tick begin) {
  delays_.resize(me.nodes());
  Delays& known = delays_[me.id()];
  if (known.begin == begin) return known;
  const std::vector<NodeId> sample = sample_of_peers(me, 0);
  const auto heard = std::ranges::count_if(sample, [&](NodeId peer) {
    const PeerOutage last_outage = me.last_outage(peer);
    return begin < last_outage.begin || begin >= last_outage.end;
  });
  const double peers = me.nodes() - 1;
  const double side = 1 + peers * static_cast<double>(heard) / static_cast<double>(sample.size());
  const double probes = (1 + peers / (side + 1)) * (heard == 0 && peers > 1 ? kSlowestProbes : 1);
  const double suspected = suspicion_ * std::max(1.0, portable_ln(peers + 1) / portable_ln(10)) *
                           (heard == 0 && peers > 2 ? kLongestSuspicion : 1);
  const auto time_of = [this](double intervals) {
    return static_cast<Duration>(std::min<double>(intervals * static_cast<double>(probe_), kLongest));
  };
  return known = {begin, time_of(probes), time_of(probes + suspected)};
}

MembershipView::State MembershipView::of(Node& me, NodeId peer) {
  const PeerOutage last_outage = me.last_outage(peer);
  if (last_outage.begin == kNever || last_outage.end <= merged_) return State::alive;
  const Delays& after = delays(me, last_outage.begin);
  const Duration passed = me.now() - last_outage.begin;
  // A suspect that is reachable again refutes the suspicion immediately.
  if (std::min(last_outage.end - last_outage.begin, passed) < after.dead)
    return last_outage.end > me.now() && passed >= after.suspect ? State::suspect : State::alive;
  return passed - after.dead > to_dead_ ? State::long_dead : State::dead;
}

// Draws random nodes until it has enough suitable peers. Like memberlist, it gives up after three times as
// many draws as the cluster has nodes. It also gives up after `kDrawsForEach` draws for each wanted peer,
// which limits the cost for a node that is cut off from a large cluster.
std::vector<NodeId> MembershipView::pick(Node& me, std::uint64_t count, State worst) {
  constexpr std::uint64_t kDrawsForEach = 100;
  std::vector<NodeId> picked;
  RandomStream dice(me);
  std::uint64_t draws = std::min(std::uint64_t{3} * me.nodes(), kDrawsForEach * count);
  for (; draws > 0 && picked.size() < count; --draws) {
    const NodeId peer = dice.below(me.nodes());
    if (peer != me.id() && !std::ranges::contains(picked, peer) && of(me, peer) <= worst)
      picked.push_back(peer);
  }
  return picked;
}

std::vector<NodeId> MembershipView::pick_dead(Node& me) {
  RandomStream dice(me);
  std::vector<NodeId> dead = sample_of_peers(me, dice.below(me.nodes()));
  const std::size_t alive = 1 + std::erase_if(dead, [&](NodeId peer) { return of(me, peer) < State::dead; });
  if (dice.below(alive) >= dead.size()) return {};
  return {dead[dice.below(dead.size())]};
}

void MembershipView::met(Node& me, NodeId peer) {
  if (me.last_outage(peer).end <= me.now() && of(me, peer) >= State::dead) merged_ = me.now();
}

}  // namespace hearsay::protocol
