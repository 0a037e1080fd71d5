// Foreign clients publish into the cluster, too, and are counted apart.

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "tests/live/running.hpp"
#include "tests/support/socket.hpp"

namespace hearsay::http_nodes {
namespace {

using metrics::VersionEnd;
using testing::ask;
using testing::Connection;
using testing::put;
using testing::request;

constexpr const char* kLively =
    "cluster.nodes = 6\ngossip = { fanout = 3, rounds = 5, interval = \"10ms\" }\npublish.deadline = "
    "\"1h\"\n";

TEST(Foreign, AVersionPutToOneNodeIsGossipedToAll) {
  RunningCluster cluster(idle_scenario(kLively));
  EXPECT_EQ(ask(cluster.port(4), put("777")).status, 200);
  cluster.wait_for_commit(777);
  const metrics::Outcome outcome = cluster.stop();
  ASSERT_EQ(outcome.foreign.size(), 1U);
  EXPECT_EQ(outcome.foreign[0].version, 777);
  EXPECT_EQ(outcome.foreign[0].deliveries, 6U);
  expect_balanced(outcome);
}

TEST(Foreign, RequestsAreNoMessages) {
  RunningCluster cluster(idle_scenario("cluster.nodes = 3\ngossip.rounds = 0"));
  for (const std::string& text :
       {put("777"), put("777"), put("nonsense"), request("GET", "/gossip"), request("GET", "/versions"),
        request("GET", "/nowhere"), put("777", "Hearsay-Ticket: 0-made-up\r\n"),
        put("nonsense", "Hearsay-Ticket: 0-made-up\r\n")})
    ask(cluster.port(0), text);
  const metrics::Outcome outcome = cluster.stop();
  EXPECT_EQ(outcome.messages.foreign, 8U);
  EXPECT_EQ(outcome.messages.sent, 0U);
  EXPECT_EQ(outcome.messages.delivered, 0U);
}

// Sockets have room for some 10 MB on their own; the node adds 3 MB at most.
TEST(Foreign, AClientThatNeverReadsMustWait) {
  constexpr std::size_t kMuch = 50'000'000;
  RunningCluster cluster(idle_scenario("cluster.nodes = 3\ngossip.rounds = 0"), {}, "secret");
  for (const std::uint16_t port : {cluster.port(0), cluster.control_port()})
    EXPECT_LT(Connection(port).send_until_full(request("GET", "/versions"), kMuch), kMuch);
  EXPECT_EQ(ask(cluster.port(0), request("GET", "/healthz")).status, 200);
}

TEST(Foreign, TheInitiatorSkipsNumbersAlreadySeen) {
  std::optional<Connection> client;
  RunningCluster cluster(
      scenario_of(std::string(kLively) + "publish.versions = 1\npublish.interval = \"1s\""),
      [&](const Ports& ports) {
        client.emplace(ports[2]);
        client->send(put("1") + put("3"));
      });
  const metrics::Outcome outcome = cluster.outcome();
  ASSERT_EQ(outcome.foreign.size(), 2U);
  EXPECT_EQ(outcome.foreign[0].version, 1);
  EXPECT_EQ(outcome.foreign[1].version, 3);
  ASSERT_EQ(outcome.versions.size(), 1U);
  EXPECT_EQ(outcome.versions[0].version, 2);
  EXPECT_EQ(outcome.versions[0].published, kSecond);
  EXPECT_EQ(outcome.versions[0].end, VersionEnd::committed);
}

/// The initiator sends nothing for a version of a foreign client, so it costs only M · R · F messages.
TEST(Foreign, AVersionCostsWhatItsRoundsSend) {
  std::optional<Connection> client;
  RunningCluster cluster(
      scenario_of(std::string(kLively) + "publish.versions = 1\npublish.interval = \"1s\""),
      [&](const Ports& ports) {
        client.emplace(ports[2]);
        client->send(put("777"));
      });
  const metrics::Outcome outcome = cluster.outcome();
  ASSERT_EQ(outcome.foreign.size(), 1U);
  EXPECT_EQ(outcome.foreign[0].version, 777);
  EXPECT_EQ(outcome.foreign[0].sent, 6U * 5 * 3);
  EXPECT_EQ(outcome.versions.at(0).sent, 6U * 5 * 3 + 3);
  EXPECT_EQ(outcome.messages.in_flight, 0U);
  expect_balanced(outcome);
}

}  // namespace
}  // namespace hearsay::http_nodes
