#include "gossip/engine/peers.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>
#include <vector>

#include "tests/support/batches.hpp"
#include "tests/support/exact_binomial.hpp"
#include "tests/support/uniformity.hpp"

namespace hearsay::engine {
namespace {

using testing::Common;
using testing::kFalseAlarm;
using testing::Sender;
using testing::uniform_p_value;
using Targets = std::vector<NodeId>;

Targets targets_of(PeerSelector& peers, const Sender& sender, const Common& common) {
  MessageBatch batch = testing::batch_of({sender}, common);
  peers.address(batch);
  return {batch.to().begin(), batch.to().end()};
}

RC_GTEST_PROP(Peers, AreDistinctNodes, ()) {
  const auto nodes = *rc::gen::inRange<NodeId>(1, 40);
  const auto fanout = *rc::gen::inRange<std::uint32_t>(1, nodes + 1);
  const auto from = *rc::gen::element(kInitiator, NodeId{0}, nodes - 1);
  PeerSelector peers(*rc::gen::arbitrary<std::uint64_t>(), nodes);
  const Targets targets =
      targets_of(peers, {.from = from}, {.fanout = fanout, .version = *rc::gen::positive<Version>()});
  RC_ASSERT(std::set<NodeId>(targets.begin(), targets.end()).size() == fanout);
  RC_ASSERT(*std::ranges::max_element(targets) < nodes);
}

TEST(Peers, AGreaterFanoutKeepsThoseOfASmallerOne) {
  PeerSelector peers(1, 20);
  for (NodeId from = 0; from < 20; ++from) {
    const Targets most = targets_of(peers, {.from = from}, {.fanout = 20});
    for (std::uint32_t fanout = 1; fanout < 20; ++fanout)
      EXPECT_EQ(targets_of(peers, {.from = from}, {.fanout = fanout}),
                Targets(most.begin(), most.begin() + fanout));
  }
}

TEST(Peers, AFanoutOfAllNodesReachesEachOnce) {
  for (const NodeId nodes : {1U, 2U, 7U, 64U, 300U}) {
    PeerSelector peers(1, nodes);
    const Targets targets = targets_of(peers, {.from = 0}, {.fanout = nodes});
    Targets everyone(nodes);
    std::iota(everyone.begin(), everyone.end(), 0U);
    EXPECT_TRUE(std::ranges::is_permutation(targets, everyone)) << nodes << " nodes";
  }
}

TEST(Peers, AnotherSeedVersionRoundSenderOrLifeHasOthers) {
  PeerSelector peers(1, 1'000'000);
  PeerSelector other(2, 1'000'000);
  const Common common{.fanout = 3};
  const std::set<Targets> all = {targets_of(peers, {.from = 5}, common),
                                 targets_of(other, {.from = 5}, common),
                                 targets_of(peers, {.from = 5}, {.fanout = 3, .version = 2}),
                                 targets_of(peers, {.from = 5}, {.fanout = 3, .round = 2}),
                                 targets_of(peers, {.from = 6}, common),
                                 targets_of(peers, {.from = kInitiator}, common),
                                 targets_of(peers, {.from = 5, .life = 1}, common)};
  EXPECT_EQ(all.size(), 7U);
}

// So the choice of peers does not depend on the speed of messages.
TEST(Peers, NeitherTimeNorWhatIsSaidMatters) {
  PeerSelector peers(1, 1'000);
  EXPECT_EQ(targets_of(peers, {.from = 5, .at = 0}, {.fanout = 9, .what = 0}),
            targets_of(peers, {.from = 5, .at = kHour}, {.fanout = 9, .what = 7}));
}

/// How often each ordered choice of `fanout` out of `nodes` is drawn. Choices that never came are left out.
std::vector<std::uint64_t> choices(NodeId nodes, std::uint32_t fanout, Version versions) {
  PeerSelector peers(1, nodes);
  std::vector<std::uint64_t> counts(static_cast<std::size_t>(std::pow(nodes, fanout)));
  for (Version version = 1; version <= versions; ++version)
    for (NodeId node = 0; node < nodes; ++node) {
      std::size_t number = 0;
      for (const NodeId target : targets_of(peers, {.from = node}, {.fanout = fanout, .version = version}))
        number = number * nodes + target;
      ++counts[number];
    }
  std::erase(counts, 0U);
  return counts;
}

// If one of the 720 choices were a third likelier than the others, or one target in one place 5 % likelier,
// this would fail almost surely.
TEST(PeersStatistics, EveryOrderedChoiceIsEquallyLikely) {
  const auto counts = choices(10, 3, 40'000);
  EXPECT_EQ(counts.size(), 10U * 9 * 8);
  EXPECT_GT(uniform_p_value(counts), kFalseAlarm);
}

TEST(PeersStatistics, EveryOrderOfAllNodesIsEquallyLikely) {
  const auto counts = choices(5, 5, 20'000);
  EXPECT_EQ(counts.size(), 5U * 4 * 3 * 2);
  EXPECT_GT(uniform_p_value(counts), kFalseAlarm);
}

/// Counts the distances between the last of five targets of two batches, on a ring of ten nodes.
std::vector<std::uint64_t> distances(const Sender& one, Round round, const Sender& other, Round other_round) {
  PeerSelector peers(1, 10);
  std::vector<std::uint64_t> counts(10);
  for (Version version = 1; version <= 20'000; ++version) {
    const Targets these = targets_of(peers, one, {.fanout = 5, .version = version, .round = round});
    const Targets those = targets_of(peers, other, {.fanout = 5, .version = version, .round = other_round});
    ++counts[(10 + these.back() - those.back()) % 10];
  }
  return counts;
}

// Two in five of these targets are drawn again, since an earlier message has the same target. If two batches
// repeated draws in the same way, their targets would agree 50 % more often.
TEST(PeersStatistics, RoundsLivesAndSendersChooseIndependently) {
  const Sender node{.from = 1};
  EXPECT_GT(uniform_p_value(distances(node, 1, node, 2)), kFalseAlarm);
  EXPECT_GT(uniform_p_value(distances(node, 1, {.from = 2}, 1)), kFalseAlarm);
  EXPECT_GT(uniform_p_value(distances(node, 1, {.from = 1, .life = 1}, 1)), kFalseAlarm);
}

TEST(Peers, TheSenderIsNotExcluded) {
  PeerSelector peers(1, 10);
  std::uint64_t to_itself = 0;
  for (Version version = 1; version <= 1000; ++version)
    to_itself +=
        std::ranges::count(targets_of(peers, {.from = 4}, {.fanout = 3, .version = version}), 4U) > 0;
  EXPECT_GT(testing::two_sided_p_value(to_itself, 1000, 0.3), kFalseAlarm);
}

// Runs are repeated and compared across machines and versions of the program.
TEST(Peers, AreFixed) {
  PeerSelector peers(7, 50);
  EXPECT_EQ(targets_of(peers, {.from = kInitiator}, {.fanout = 5, .version = 1, .round = 0}),
            (Targets{15, 10, 23, 12, 20}));
  EXPECT_EQ(targets_of(peers, {.from = 3, .life = 2}, {.fanout = 5, .version = 9, .round = 4}),
            (Targets{29, 18, 32, 21, 35}));
}

}  // namespace
}  // namespace hearsay::engine
