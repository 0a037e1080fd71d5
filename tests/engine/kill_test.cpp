// What the death of a node does to a run. All tests use one cluster of three nodes that all send to all.
// Version 1 is published at 1 s to everyone and learned 1 ms later. The two rounds are sent at 1011 and 1021
// ms and arrive 1 ms later.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/engine/virtual_world.hpp"

namespace hearsay::engine {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

const std::string kCluster = R"(
cluster.nodes = 3
gossip = { fanout = 3, rounds = 2, interval = "10ms" }
publish = { versions = 1, fanout = 3, deadline = "10s" }
)";

std::string kill(const std::string& at, const std::string& more) {
  return kCluster + "[[fault]]\nname = \"crash\"\nkind = \"kill\"\nnodes = 0\nat = \"" + at + "\"\n" + more +
         "\n";
}

/// When node 0 sent its batches, and in which life.
std::vector<std::pair<Tick, Incarnation>> batches_of_node_0(const VirtualWorld& world) {
  std::vector<std::pair<Tick, Incarnation>> batches;
  for (const metrics::Event& message : world.sent())
    if (message.from == 0 && message.to == 0)
      batches.emplace_back(message.at / kMillisecond, message.incarnation);
  return batches;
}

TEST(KillInARun, WithoutOneEverythingArrives) {
  VirtualWorld world(kCluster);
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(outcome.messages.sent, 3U + 3 * 2 * 3);
  EXPECT_EQ(outcome.messages.failed, 0U);
  EXPECT_EQ(outcome.versions[0].latency(), kMillisecond);
  EXPECT_EQ(outcome.duration, 1022 * kMillisecond);
  EXPECT_THAT(batches_of_node_0(world), ElementsAre(std::pair(1011, 0), std::pair(1021, 0)));
}

TEST(KillInARun, RoundsToComeAreGoneAndWhatReachesADeadNodeFails) {
  VirtualWorld world(kill("1005ms", ""));
  const metrics::Outcome outcome = world.run();
  EXPECT_THAT(batches_of_node_0(world), IsEmpty());
  EXPECT_EQ(outcome.messages.sent, 3U + 2 * 2 * 3);
  EXPECT_EQ(outcome.messages.failed, 4U);
  EXPECT_EQ(outcome.messages.delivered, outcome.messages.sent - 4);
  EXPECT_THAT(world.changes(), ElementsAre(Change{1005 * kMillisecond, 0, false}));
}

TEST(KillInARun, OneThatKeptItsStateStartsNoNewRounds) {
  VirtualWorld world(kill("1005ms", "state = \"keep\"\nrestart_after = \"10ms\""));
  const metrics::Outcome outcome = world.run();
  EXPECT_THAT(batches_of_node_0(world), IsEmpty());
  EXPECT_EQ(outcome.messages.failed, 2U);
  EXPECT_EQ(outcome.versions[0].deliveries, 3U);
  EXPECT_EQ(outcome.versions[0].holding, 3U);
  EXPECT_THAT(world.changes(),
              ElementsAre(Change{1005 * kMillisecond, 0, false}, Change{1015 * kMillisecond, 0, true}));
}

TEST(KillInARun, OneThatWasWipedLearnsAfreshInItsNextLife) {
  VirtualWorld world(kill("1005ms", "restart_after = \"10ms\""));
  const metrics::Outcome outcome = world.run();
  EXPECT_THAT(batches_of_node_0(world), ElementsAre(std::pair(1032, 1), std::pair(1042, 1)));
  EXPECT_EQ(outcome.messages.failed, 2U);
  EXPECT_EQ(outcome.versions[0].deliveries, 4U);
  EXPECT_EQ(outcome.versions[0].latency(), kMillisecond) << "a commit is final";
  EXPECT_EQ(world.engine().commit_counter().incarnation(0), 1U);
}

// A wiped node gets the old version back, and would tell it in five rounds of 1 s. It is killed before that,
// 400 times.
TEST(KillInARun, MayComeAnyNumberOfTimesWhileANodeTellsAnOldVersionAgain) {
  VirtualWorld world(R"(
cluster.nodes = 3
gossip = { protocol = "push-pull", exchange = "20ms" }
publish = { versions = 1, deadline = "1s" }
[[fault]]
name = "crash"
kind = "kill"
nodes = 0
every = "200ms"
restart_after = "100ms"
)");
  world.pass(80 * kSecond - 1);
  EXPECT_EQ(world.changes().size(), 2U * 400);
  EXPECT_GE(world.engine().commit_counter().record(0).deliveries, 380U)
      << "it lacked the version most of the time";
}

TEST(KillInARun, AWipedOneThatNobodyTellsAgainHoldsNothing) {
  const metrics::Outcome outcome = VirtualWorld(kill("1021500us", "restart_after = \"10ms\"")).run();
  EXPECT_EQ(outcome.versions[0].end, metrics::VersionEnd::committed);
  EXPECT_EQ(outcome.versions[0].holding, 2U);
}

TEST(KillInARun, WhatItHasSentIsOnTheWireAndArrives) {
  const metrics::Outcome outcome = VirtualWorld(kill("1011500us", "")).run();
  EXPECT_EQ(outcome.messages.sent, 3U + 3 * 3 + 2 * 3);
  EXPECT_EQ(outcome.messages.failed, 3U + 2) << "only messages to node 0 fail";
}

// In each instant, faults on nodes act first.
TEST(KillInARun, ComesBeforeTheArrivalsAndRoundsOfItsInstant) {
  const metrics::Outcome arrival = VirtualWorld(kill("1001ms", "")).run();
  EXPECT_EQ(arrival.versions[0].deliveries, 2U);
  EXPECT_EQ(arrival.messages.failed, 1U + 4);
  VirtualWorld round(kill("1011ms", ""));
  round.run();
  EXPECT_THAT(batches_of_node_0(round), IsEmpty());
}

TEST(KillInARun, ARestartComesBeforeTheArrivalsOfItsInstant) {
  VirtualWorld world(kill("1s", "restart_after = \"1ms\""));
  EXPECT_EQ(world.run().messages.failed, 0U);
  EXPECT_THAT(batches_of_node_0(world), ElementsAre(std::pair(1011, 1), std::pair(1021, 1)));
}

TEST(KillInARun, ARestartAtOnceLosesTheRoundsAllTheSame) {
  VirtualWorld kept(kill("1005ms", "state = \"keep\"\nrestart_after = \"0s\""));
  EXPECT_EQ(kept.run().messages.failed, 0U);
  EXPECT_THAT(batches_of_node_0(kept), IsEmpty());
  VirtualWorld wiped(kill("1001ms", "restart_after = \"0s\""));
  EXPECT_EQ(wiped.run().messages.failed, 0U);
  EXPECT_THAT(batches_of_node_0(wiped), ElementsAre(std::pair(1011, 1), std::pair(1021, 1)));
}

TEST(KillInARun, RoundsOfAFormerLifeDoNotMixWithThoseOfThisOne) {
  VirtualWorld world(kill("1011500us", "restart_after = \"100us\""));
  world.run();
  EXPECT_THAT(batches_of_node_0(world),
              ElementsAre(std::pair(1011, 0), std::pair(1022, 1), std::pair(1032, 1)));
}

TEST(KillInARun, IsEvidentIfItActedWhileAVersionWasUnsettled) {
  const auto evidence = [](const std::string& at, const std::string& more = "") {
    return VirtualWorld(kill(at, more)).run().faults[0];
  };
  EXPECT_EQ(evidence("1005ms").hit, 1U);
  EXPECT_EQ(evidence("500ms").hit, 1U) << "the node is still down then";
  EXPECT_EQ(evidence("500ms", "restart_after = \"100ms\"").hit, 0U);
  EXPECT_EQ(evidence("500ms", "restart_after = \"100ms\"").eligible, 1U);
  EXPECT_FALSE(evidence("5s").opened);
}

}  // namespace
}  // namespace hearsay::engine
