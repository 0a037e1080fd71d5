#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "faults/selection.hpp"
#include "tests/faults/stream.hpp"

namespace hearsay::faults {
namespace {

FaultLayer partitioned(const std::string& lines) { return layer_of(a_fault("partition", lines)); }

bool low(NodeId node) { return node < 5; }
bool high(NodeId node) { return node >= 15 && node < kNodes; }

TEST(Partition, TakesAllThatCrossesBothWays) {
  FaultLayer layer = partitioned("between = [\"0..4\", \"15..19\"]");
  std::uint64_t crossing = 0;
  for (const Message& message : judged(layer, traffic(0, {.fanout = 20}))) {
    const bool crosses = (low(message.from) && high(message.to)) || (high(message.from) && low(message.to));
    EXPECT_EQ(message.dropped(), crosses);
    crossing += crosses ? 1 : 0;
  }
  EXPECT_EQ(layer.hits(0)[0].eligible, crossing);
  EXPECT_EQ(layer.hits(0)[0].hit, crossing);
}

TEST(Partition, OneWayOnlyFromTheFirstSide) {
  FaultLayer layer = partitioned("between = [\"0..4\", \"15..19\"]\ndirection = \"one-way\"");
  for (const Message& message : judged(layer, traffic(0, {.fanout = 20})))
    EXPECT_EQ(message.dropped(), low(message.from) && high(message.to));
}

TEST(Partition, TheRestIsEveryoneElseWithTheInitiator) {
  FaultLayer layer = partitioned("between = [\"0..4\", \"*\"]");
  for (const Message& message : judged(layer, traffic(0, {.fanout = 20})))
    EXPECT_EQ(message.dropped(), low(message.from) != low(message.to));
}

TEST(Partition, OfSeveralPairsEachCuts) {
  FaultLayer layer = partitioned("between = [[0, 1], [2, \"3..4\"]]");
  for (const Message& message : judged(layer, traffic(0, {.fanout = 20}))) {
    const NodeId least = std::min(message.from, message.to);
    const NodeId most = std::max(message.from, message.to);
    EXPECT_EQ(message.dropped(), (least == 0 && most == 1) || (least == 2 && (most == 3 || most == 4)));
  }
}

/// Two groups of half the nodes each would nearly always overlap.
TEST(Partition, RandomGroupsAsSidesDoNotOverlap) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    FaultLayer layer = layer_of("cluster.groups = { east = { count = 10 }, west = { count = 10 } }\n" +
                                    a_fault("partition", "between = ['east', 'west']"),
                                seed);
    std::vector<int> cut_links(kNodes);
    for (const Message& message : judged(layer, traffic(0, {.fanout = 20})))
      if (message.dropped()) ++cut_links.at(message.from);
    EXPECT_EQ(cut_links, std::vector<int>(kNodes, 10)) << seed;
  }
}

TEST(Partition, AGroupThatGivesWayHasTheSameNodesInEachFault) {
  const scenario::Scenario scenario = testing::written(
      "cluster = { nodes = 6, groups = { a = { count = 2 }, b = { count = 2 } } }\n"
      "fault = [{ kind = 'partition', between = [[['a', 'b'], [0, 1]], ['b', 'a']] },"
      "{ kind = 'pause', nodes = 'b' }]");
  const scenario::Fault& pause = scenario.faults.at(1);
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto sides = sides_of(scenario.faults.at(0), seed, 6, 0);
    EXPECT_EQ(sides.at(0)[0], (std::vector<NodeId>{2, 3, 4, 5}));
    EXPECT_EQ(sides.at(1)[1].size(), 2U);
    EXPECT_EQ(
        sides.at(1)[0],
        NodeSelection(pause.get<scenario::Selector>("nodes"), context_of(pause, seed, 6), "nodes").nodes(0));
  }
}

TEST(Partition, HealsWhenItsWindowEnds) {
  FaultLayer layer = partitioned("between = [0, 1]\nat = \"1s\"\nfor = \"1s\"");
  Stream stream(layer);
  EXPECT_FALSE(stream.message({.at = kSecond - 1}).dropped());
  EXPECT_TRUE(stream.message({.at = kSecond}).dropped());
  EXPECT_TRUE(stream.message({.at = 2 * kSecond - 1}).dropped());
  EXPECT_FALSE(stream.message({.at = 2 * kSecond}).dropped());
}

// The sides are drawn anew at each opening, of which there are three.
TEST(Partition, JudgesManySendersAtOnceAsItJudgesOneAfterTheOther) {
  const std::string lines =
      "between = [[{ count = 8 }, \"*\"], [{ share = \"40%\" }, { count = 9 }]]\nfor = \"60us\"\nevery = "
      "\"70us\"\n";
  for (const char* direction : {"direction = \"both\"", "direction = \"one-way\""}) {
    FaultLayer whole = partitioned(lines + direction);
    FaultLayer one_by_one = partitioned(lines + direction);
    Stream stream(one_by_one);
    for (const Tick at : {0, 59, 60, 70, 150}) {
      const std::vector<Message> together = judged(whole, traffic(at, {.fanout = 10}));
      for (std::size_t i = 0; i < together.size(); ++i)
        EXPECT_EQ(together[i], stream.message({.at = at, .from = together[i].from, .to = {together[i].to}}));
    }
    EXPECT_GT(whole.hits(200)[0].hit, 100U) << "else the comparison proves nothing";
    EXPECT_EQ(whole.hits(200)[0].hit, one_by_one.hits(200)[0].hit);
  }
}

// Only a partition cuts answers that are not messages of their own.
TEST(Partition, CutsTheLinkForAllAndThatIsNoEvidence) {
  FaultLayer layer = partitioned("between = [0, 1]\ndirection = \"one-way\"\nat = \"1s\"\nfor = \"1s\"");
  EXPECT_FALSE(layer.cuts(0, 1, kSecond - 1));
  EXPECT_TRUE(layer.cuts(0, 1, kSecond));
  EXPECT_FALSE(layer.cuts(1, 0, kSecond));
  EXPECT_FALSE(layer.cuts(0, 2, kSecond));
  EXPECT_FALSE(layer.cuts(0, 1, 2 * kSecond));
  EXPECT_EQ(layer.hits(kHour)[0].eligible, 0U);
  FaultLayer lossy = layer_of(a_fault("drop", "probability = 1"));
  EXPECT_FALSE(lossy.cuts(0, 1, 0)) << "drop affects only messages";
}

TEST(Partition, ARandomSideTiesVersionsOnlyIfNodesDiffer) {
  EXPECT_FALSE(partitioned("between = [0, 1]").hits(0)[0].shared);
  EXPECT_FALSE(partitioned("between = [{ count = 3 }, \"*\"]").hits(0)[0].shared);
  EXPECT_TRUE(partitioned("between = [{ count = 3 }, 7]").hits(0)[0].shared);
}

}  // namespace
}  // namespace hearsay::faults
