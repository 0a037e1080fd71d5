// The mechanisms that the protocol memberlist has beyond swim. `hearsay-study serf` compares it with Serf.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

metrics::Outcome like_serf(int nodes, const std::string& gossip, const std::string& publish,
                           const std::string& faults = "") {
  Observer observer;
  return sim::run(testing::written(fmt::format("cluster = {{ nodes = {}, commit = 'alive' }}\n[gossip]\n"
                                               "like = 'serf-lan'\n{}\n[publish]\n{}\n{}",
                                               nodes, gossip, publish, faults)),
                  observer);
}

/// Node 0 writes all versions. They have so many keys that few overtake another one.
std::string one_writer(int versions, const std::string& interval, const std::string& deadline) {
  return fmt::format(
      "versions = {}\ninterval = '{}'\ndeadline = '{}'\nentries = 1\nkeys = 10000\nwriters = 0", versions,
      interval, deadline);
}

std::string cut_off(int node, const std::string& span) {
  return fmt::format("[[fault]]\nname = 'cut'\nkind = 'partition'\nbetween = [{}, '*']\nfor = '{}'", node,
                     span);
}

TEST(Memberlist, SendsAVersionAsOftenAsSerfDoes) {
  // The second version keeps the run going. 12 is 4 times the digits of 100.
  const metrics::Outcome outcome = like_serf(100, "exchange = '0s'", one_writer(2, "10s", "5s"));
  EXPECT_EQ(outcome.versions[0].sent, 12U * 100);
}

/// Two nodes send a packet in each of 5 rounds a second, and one with each ping. 3 versions of 400 bytes fit
/// into a packet, and 32 of 8 bytes.
TEST(Memberlist, APacketHoldsAsManyVersionsAsFit) {
  const auto most_at_once = [](int size) {
    const metrics::Outcome outcome =
        like_serf(2, fmt::format("exchange = '0s'\nsize = {}", size), one_writer(40, "0s", "30s"));
    std::ptrdiff_t most = 0;
    for (const metrics::VersionRecord& version : outcome.versions)
      most = std::max(
          most, std::ranges::count(outcome.versions, version.committed, &metrics::VersionRecord::committed));
    return most;
  };
  EXPECT_EQ(most_at_once(400), 3);
  EXPECT_EQ(most_at_once(8), 32);
}

TEST(Memberlist, TheNewestVersionGoesFirst) {
  const metrics::Outcome outcome = like_serf(2, "exchange = '0s'\nsize = 1000", one_writer(3, "0s", "30s"));
  EXPECT_LT(outcome.versions[2].committed, outcome.versions[1].committed);
  EXPECT_LT(outcome.versions[1].committed, outcome.versions[0].committed);
}

TEST(Memberlist, OnlyExchangesCarryAVersionThatFitsInNoPacket) {
  const std::string publish = one_writer(1, "1s", "10m");
  EXPECT_EQ(like_serf(5, "size = 1400\nexchange = '0s'", publish).messages.sent, 0U);
  const metrics::VersionRecord version = like_serf(5, "size = 1400", publish).versions[0];
  EXPECT_EQ(version.end, metrics::VersionEnd::committed);
  EXPECT_EQ(version.sent, 4U) << "once to each other node";
}

/// Without its retries, one of 16 exchanges would get through, and few versions would arrive in time.
TEST(Memberlist, AnExchangeSendsLostSegmentsAgain) {
  const metrics::Outcome outcome = like_serf(2, "size = 1400", one_writer(100, "30s", "45s"),
                                             "[[fault]]\nname = 'loss'\nkind = 'drop'\nprobability = '50%'");
  EXPECT_GT(metrics::summarize(outcome).committed, 90U);
}

TEST(Memberlist, AFaultCanAimAtGossipOrAtExchanges) {
  const auto without = [](const std::string& protocol) {
    return like_serf(
               5, "", one_writer(1, "1s", "10m"),
               "[[fault]]\nname = 'loss'\nkind = 'drop'\nprobability = 1\nprotocol = '" + protocol + "'")
        .versions[0]
        .latency();
  };
  EXPECT_LT(without("tcp"), kSecond);
  EXPECT_GT(without("udp"), 5 * kSecond);
  EXPECT_NE(without("udp"), kNever);
}

TEST(Memberlist, GossipToDeadNodesEnds) {
  const auto refused = [](const std::string& interval) {
    return like_serf(10, "exchange = '0s'", one_writer(1, interval, "5s"),
                     "[[fault]]\nname = 'dead'\nkind = 'kill'\nnodes = '5..9'")
        .messages.failed;
  };
  EXPECT_GT(refused("30s"), 0U);
  EXPECT_EQ(refused("40s"), 0U) << "the nodes notice the deaths after about 7 s, and go on for 30 s";
}

/// All versions are written while the node is cut off.
TEST(Memberlist, ANodeThatWasCutOffGetsOnlyTheLast512Versions) {
  const auto learned_by_all = [](const std::string& gossip) {
    const metrics::Outcome outcome = like_serf(5, gossip, one_writer(1'000, "10ms", "3m"), cut_off(4, "60s"));
    return std::ranges::count(outcome.versions, 5U, &metrics::VersionRecord::deliveries);
  };
  EXPECT_EQ(learned_by_all(""), 512);
  EXPECT_EQ(learned_by_all("buffer = 1000"), 1'000);
}

/// The node that was cut off keeps its versions in its queue, but the others have a later clock.
TEST(Memberlist, NodesRefuseVersionsThatAreTooOld) {
  const auto lost = [](const std::string& buffer) {
    return metrics::summarize(like_serf(
        5, "to_dead = '0s'\nprobe = '10ms'\nbuffer = " + buffer,
        "versions = 100\ninterval = '100ms'\ndeadline = '5m'\nentries = 1\nkeys = 10000", cut_off(4, "20s")));
  };
  EXPECT_EQ(lost("512").lost, 0U);
  EXPECT_GT(lost("10").lost, 80U);
}

TEST(Memberlist, ANodeThatStartsAgainJoinsAtOnce) {
  const metrics::Outcome outcome =
      like_serf(5, "", one_writer(1, "1s", "30s") + "\n[[expect]]\nthat = 'recovery <= 1s'",
                "[[fault]]\nname = 'crash'\nkind = 'kill'\nnodes = 4\nrestart_after = '10s'\nstate = 'wipe'");
  ASSERT_TRUE(outcome.recovery);
  EXPECT_LT(outcome.recovery->longest, 10 * kMillisecond);
}

TEST(Memberlist, PingsCarryVersions) {
  const metrics::Outcome outcome =
      like_serf(10, "carrier = 'pings'\nexchange = '0s'", one_writer(5, "1s", "5s"));
  EXPECT_EQ(metrics::summarize(outcome).committed, 5U);
}

}  // namespace
}  // namespace hearsay::engine
