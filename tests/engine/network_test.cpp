#include "gossip/engine/network.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/support/batches.hpp"
#include "tests/support/uniformity.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

constexpr NodeId kNodes = 100;

/// The network of a scenario with `toml`. Messages take `latency` unless the scenario says otherwise.
Network network_of(std::optional<DurationModel> latency, const std::string& toml = "", std::uint64_t seed = 1,
                   Duration least = 0) {
  const scenario::Scenario scenario =
      testing::written("seed = " + std::to_string(seed) + "\ncluster.nodes = 100\n" + toml);
  return Network(scenario, {.latency = latency, .min_latency = least});
}

/// Four messages of every node to node 0, judged.
MessageBatch judged(Network& network, Version version = 1) {
  std::vector<testing::Sender> senders;
  for (NodeId node = 0; node < kNodes; ++node) senders.push_back({.from = node});
  MessageBatch batch = testing::batch_of(senders, {.fanout = 4, .version = version});
  network.apply_faults(batch);
  return batch;
}

TEST(Network, WithoutLatencyMessagesAreThereAtOnce) {
  Network network = network_of({});
  const MessageBatch batch = judged(network);
  for (const std::uint32_t delay : batch.delay()) EXPECT_EQ(delay, 0U);
}

TEST(Network, AConstantLatencyIsThatOfEveryMessage) {
  Network network = network_of(DurationModel{.low = 7, .high = 7});
  const MessageBatch batch = judged(network);
  for (const std::uint32_t delay : batch.delay()) EXPECT_EQ(delay, 7U);
  EXPECT_EQ(batch.delayed(), 0U);
}

// 400,000 latencies. If one of the five values came 2 % too often, this would fail almost surely.
TEST(NetworkStatistics, ARangeIsUniformEndsIncluded) {
  Network network = network_of(DurationModel{.low = 10, .high = 14});
  std::vector<std::uint64_t> counts(5);
  for (Version version = 1; version <= 1000; ++version) {
    const MessageBatch batch = judged(network, version);
    for (const std::uint32_t delay : batch.delay()) ++counts.at(delay - 10);
  }
  EXPECT_GT(testing::uniform_p_value(counts), testing::kFalseAlarm);
}

std::vector<std::uint32_t> delays(Network network) {
  const MessageBatch batch = judged(network);
  return {batch.delay().begin(), batch.delay().end()};
}

TEST(Network, LatenciesAreDrawnByTheSeed) {
  const DurationModel range{.low = 0, .high = 1000};
  EXPECT_EQ(delays(network_of(range)), delays(network_of(range)));
  EXPECT_NE(delays(network_of(range, "", 2)), delays(network_of(range)));
}

TEST(Network, TheScenarioBeatsTheWorld) {
  Network network = network_of(DurationModel{.low = 7, .high = 7}, "network.latency = \"5us\"\n");
  const MessageBatch batch = judged(network);
  for (const std::uint32_t delay : batch.delay()) EXPECT_EQ(delay, 5U);
}

TEST(Network, NoMessageTakesLessThanTheWorldAllows) {
  for (const std::string latency : {"0us", "0us..3us"}) {
    Network network = network_of({}, "network.latency = \"" + latency + "\"\n", 1, 2);
    EXPECT_EQ(network.min_latency(), 2);
    const MessageBatch batch = judged(network);
    for (const std::uint32_t delay : batch.delay()) EXPECT_GE(delay, 2U);
  }
}

TEST(Network, TellsTheLeastThatAnyMessageTakes) {
  EXPECT_EQ(network_of({}).min_latency(), 0);
  EXPECT_EQ(network_of(DurationModel{.low = 7, .high = 9}).min_latency(), 7);
  const std::string group = "network.group = [{ nodes = 1, latency = \"5us\" }]\n";
  EXPECT_EQ(network_of({}, group).min_latency(), 0);
  EXPECT_EQ(network_of(DurationModel{.low = 7, .high = 9}, group).min_latency(), 5);
  EXPECT_EQ(
      network_of({}, "network.latency = { distribution = \"exponential\", mean = \"1s\" }\n").min_latency(),
      0);
}

/// Every node and the initiator (as number 100) send to nodes 0, 1, ... fanout - 1.
MessageBatch to_the_first(Network& network, std::uint32_t fanout) {
  std::vector<testing::Sender> senders;
  for (NodeId node = 0; node < kNodes; ++node) senders.push_back({.from = node});
  senders.push_back({.from = kInitiator});
  MessageBatch batch = testing::batch_of(senders, {.fanout = fanout});
  for (std::size_t i = 0; i < batch.size(); ++i) batch.to()[i] = batch.index(i);
  network.apply_faults(batch);
  return batch;
}

std::uint32_t delay_between(const MessageBatch& to_the_first, NodeId from, NodeId to) {
  return to_the_first.delay()[to * (kNodes + 1) + from];
}

// Node 0 is in the first two groups, and node 1 in the second. Nodes 1 and 2 are the two sides of the third.
TEST(Network, TheFirstGroupOfAMessageDecides) {
  const std::string groups =
      "[network]\nlatency = \"1us\"\n"
      "[[network.group]]\nnodes = [0, 50]\nlatency = \"10us\"\n"
      "[[network.group]]\nnodes = [\"0..1\", \"50..51\"]\nlatency = \"20us\"\n"
      "[[network.group]]\nbetween = [1, [2, 60]]\nlatency = \"30us\"\n";
  Network network = network_of(DurationModel{.low = 7, .high = 7}, groups);
  const MessageBatch batch = to_the_first(network, 3);
  const auto delay = [&](NodeId from, NodeId to) { return delay_between(batch, from, to); };
  EXPECT_EQ(delay(0, 0), 10U) << "to itself";
  EXPECT_EQ(delay(50, 0), 10U) << "both groups contain this link";
  EXPECT_EQ(delay(51, 0), 20U);
  EXPECT_EQ(delay(0, 1), 20U);
  EXPECT_EQ(delay(2, 1), 30U);
  EXPECT_EQ(delay(60, 1), 30U);
  EXPECT_EQ(delay(1, 2), 30U) << "both ways";
  EXPECT_EQ(delay(2, 2), 1U) << "the group is only between its sides";
  EXPECT_EQ(delay(60, 2), 1U);
  EXPECT_EQ(delay(0, 2), 1U);
  EXPECT_EQ(delay(99, 0), 1U);
}

TEST(Network, TheInitiatorBelongsToNoGroup) {
  Network network = network_of(DurationModel{.low = 7, .high = 7},
                               "network.group = [{ nodes = \"*\", latency = \"20us\" }]");
  const MessageBatch batch = to_the_first(network, 2);
  EXPECT_EQ(delay_between(batch, 99, 1), 20U);
  EXPECT_EQ(delay_between(batch, 100, 1), 7U);
}

// A group with the same latency as the network changes nothing.
TEST(Network, GroupsDrawByTheSameKey) {
  const std::string latency =
      "latency = { distribution = \"lognormal\", mean = \"20ms\", jitter = \"5ms\" }\n";
  Network plain = network_of({}, "[network]\n" + latency);
  Network grouped =
      network_of({}, "[network]\n" + latency + "[[network.group]]\nnodes = \"0..49\"\n" + latency);
  const MessageBatch by_itself = to_the_first(plain, 5);
  const MessageBatch by_group = to_the_first(grouped, 5);
  EXPECT_TRUE(std::ranges::equal(by_itself.delay(), by_group.delay()));
  EXPECT_GT(*std::ranges::min_element(by_itself.delay()), 1'000U);
}

const std::string kSlow = "[[fault]]\nname = \"slow\"\nkind = \"delay\"\ndelay = \"5us\"\nfrom = \"0..9\"\n";
const std::string kCut = "[[fault]]\nname = \"cut\"\nkind = \"drop\"\nprobability = 1\nfrom = \"5..14\"\n";

TEST(Network, WhatAFaultHoldsBackComesOnTopAndIsCounted) {
  Network network = network_of(DurationModel{.low = 7, .high = 7}, kSlow);
  const MessageBatch batch = judged(network);
  for (NodeId node = 0; node < kNodes; ++node) EXPECT_EQ(batch.delay()[node], node < 10 ? 12U : 7U);
  EXPECT_EQ(batch.delayed(), 40U);
}

TEST(Network, WhatIsTakenIsNotHeldBack) {
  Network network = network_of({}, kSlow + kCut);
  EXPECT_EQ(judged(network).delayed(), 20U);
}

}  // namespace
}  // namespace hearsay::engine
