// What clients outside of the cluster tell its nodes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/engine/virtual_world.hpp"

namespace hearsay::engine {
namespace {

using ::testing::ElementsAre;

const std::string kThree = R"(
cluster.nodes = 3
gossip = { fanout = 3, rounds = 2, interval = "10ms" }
publish = { versions = 3, fanout = 3, deadline = "5s" }
)";

TEST(Outside, AVersionSpreadsAsAnyOther) {
  VirtualWorld world(kThree, true);
  world.pass(500 * kMillisecond);
  EXPECT_TRUE(world.tell(1, 777));
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(outcome.versions.size(), 3U) << "the client's version is not judged";
  ASSERT_EQ(outcome.foreign.size(), 1U);
  const metrics::VersionRecord& version = outcome.foreign[0];
  EXPECT_EQ(version.version, 777);
  EXPECT_EQ(version.published, 500 * kMillisecond);
  EXPECT_EQ(version.end, metrics::VersionEnd::committed);
  EXPECT_EQ(version.latency(), 11 * kMillisecond);
  EXPECT_EQ(version.sent, 3U * 2 * 3);
}

TEST(Outside, AVersionIsAdmittedOnce) {
  VirtualWorld world(kThree, true);
  EXPECT_TRUE(world.tell(1, 777));
  EXPECT_FALSE(world.tell(1, 777));
  EXPECT_TRUE(world.tell(2, 777));
  EXPECT_EQ(world.engine().commit_counter().count_opened(), 1U);
  EXPECT_EQ(world.engine().commit_counter().find(777), 0U);
  EXPECT_EQ(world.engine().commit_counter().find(778), std::nullopt);
}

TEST(Outside, TheLargestVersionIsOneToo) {
  VirtualWorld world(kThree, true);
  EXPECT_TRUE(world.tell(1, kMaxVersion));
  EXPECT_EQ(world.run().foreign[0].version, kMaxVersion);
}

TEST(Outside, TheInitiatorSkipsNumbersAlreadySeen) {
  VirtualWorld world(kThree, true);
  world.tell(0, 1);
  world.tell(0, 3);
  world.run();
  EXPECT_THAT(world.publishes(), ElementsAre(2, 4, 5));
}

TEST(Outside, OneOfAPublishedVersionIsARequestLikeAnyOther) {
  VirtualWorld world(kThree, true);
  world.pass(kSecond);
  EXPECT_TRUE(world.tell(0, 1)) << "the initiator's message is still on its way";
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(outcome.versions.size(), 3U);
  EXPECT_EQ(outcome.delivered_externally, 1U);
  EXPECT_TRUE(outcome.versions[0].is_outcome_uncertain()) << "it may owe its commit to the outsider";
  EXPECT_FALSE(outcome.versions[1].is_outcome_uncertain());
}

TEST(Outside, WhatANodeHoldsAlreadyChangesNothing) {
  VirtualWorld world(kThree, true);
  world.pass(1500 * kMillisecond);
  EXPECT_FALSE(world.tell(0, 1));
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(outcome.delivered_externally, 0U);
  EXPECT_FALSE(outcome.versions[0].is_outcome_uncertain());
}

TEST(Outside, RequestsAreCountedApartFromMessages) {
  VirtualWorld world(kThree, true);
  world.engine().count_external_request();
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(outcome.messages.foreign, 1U);
  EXPECT_EQ(outcome.messages.sent, 3U * (3 + 3 * 2 * 3));
}

TEST(Outside, TheRunDoesNotWaitForTheirVersions) {
  VirtualWorld world(kThree, true);
  world.pass(3015 * kMillisecond);
  world.tell(0, 777);
  const metrics::Outcome outcome = world.run();
  EXPECT_EQ(outcome.duration, 3022 * kMillisecond)
      << "when the rounds of the last published version are over";
}

TEST(Outside, TheirDeadlinesMoveTheEnd) {
  VirtualWorld world(kThree, true);
  EXPECT_EQ(world.engine().end(), 8 * kSecond);
  world.pass(3001 * kMillisecond);
  world.tell(0, 777);
  EXPECT_EQ(world.engine().end(), 8001 * kMillisecond);
}

// The limit includes the versions that the initiator will still publish.
TEST(Outside, ThereAreAtMostAMillionVersions) {
  scenario::Scenario scenario = testing::written(kThree);
  scenario.publish.versions = kMaxVersions - 2;
  VirtualWorld world(scenario, true);
  EXPECT_NE(world.engine().open_foreign(2'000'001, 0), std::nullopt);
  EXPECT_NE(world.engine().open_foreign(2'000'002, 0), std::nullopt);
  EXPECT_EQ(world.engine().open_foreign(2'000'003, 0), std::nullopt);
  EXPECT_EQ(world.engine().commit_counter().find(2'000'001), 0U) << "admitted before";
  world.pass(kSecond);
  EXPECT_EQ(world.engine().open_foreign(2'000'003, kSecond), std::nullopt);
}

}  // namespace
}  // namespace hearsay::engine
