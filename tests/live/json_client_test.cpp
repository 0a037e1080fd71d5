// Outside clients that speak JSON to a node. One message can carry many versions, and the answer has more
// details.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "http_nodes/node_server.hpp"
#include "tests/live/running.hpp"
#include "tests/support/socket.hpp"

namespace hearsay::http_nodes {
namespace {

using testing::ask;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using testing::put;
using testing::request;
using testing::Response;

class JsonClient : public ::testing::Test {
 protected:
  Response say(const std::string& body) { return ask(cluster_.port(1), put(body)); }
  std::string versions() { return ask(cluster_.port(1), request("GET", "/versions")).body; }

  RunningCluster cluster_{idle_scenario("cluster.nodes = 3\ngossip.rounds = 0")};
};

TEST_F(JsonClient, HearsWhichOfTheVersionsTheNodeHeldAlready) {
  const Response response = say(R"({"tells": [7, [9, 12]], "holds": [], "wants": []})");
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.body, "{}");
  EXPECT_THAT(response.head, HasSubstr("Content-Type: application/json\r\n"));
  EXPECT_EQ(versions(), "{\"node\":1,\"versions\":[7,9,10,11,12]}\n");
  EXPECT_EQ(say(R"({"tells": [[6, 10]]})").body, R"({"holds":[7,9,10]})");
}

TEST_F(JsonClient, MayNameAVersionTwice) {
  EXPECT_EQ(say(R"({"tells": [[3, 5], 4, [1, 4]]})").status, 200);
  EXPECT_EQ(versions(), "{\"node\":1,\"versions\":[1,2,3,4,5]}\n");
}

TEST_F(JsonClient, MayAskAboutVersionsThatNobodyKnows) {
  EXPECT_EQ(say(R"({"holds": [[1, 9223372036854775807]], "wants": [5]})").status, 200);
  EXPECT_EQ(versions(), "{\"node\":1,\"versions\":[]}\n");
}

TEST_F(JsonClient, IsToldWhatAMessageMustBe) {
  for (const char* body : {R"({"tells": [0]})", R"({"tell": [7]})", R"({"tells": [7])"}) {
    const Response response = say(body);
    EXPECT_EQ(response.status, 400) << body;
    EXPECT_THAT(response.body, HasSubstr(R"({"tells": [7]})")) << body;
  }
  EXPECT_EQ(versions(), "{\"node\":1,\"versions\":[]}\n");
}

/// Code that follows 400,000 levels by recursion overflows a stack of 8 MiB.
TEST_F(JsonClient, CannotCrashTheClusterWithDeepNesting) {
  const std::string deep = std::string(400'000, '[') + std::string(400'000, ']');
  EXPECT_EQ(say(R"({"tells": [{"version": 1, "time": 1, "count": 1, "entries": )" + deep + "}]}").status,
            400);
  EXPECT_EQ(say(R"({"tells": [7]})").status, 200);
}

TEST_F(JsonClient, MaySendUpToTwoMebibytes) {
  const std::string body = R"({"tells": [7]})";
  EXPECT_EQ(say(body + std::string(kMaxJsonBodyBytes - body.size(), ' ')).status, 200);
  EXPECT_EQ(say(body + std::string(kMaxJsonBodyBytes + 1 - body.size(), ' ')).status, 413);
}

/// If the cluster admitted some of the versions but told no node, they would count as lost.
TEST_F(JsonClient, ThatTellsTooManyVersionsChangesNothing) {
  EXPECT_EQ(say(R"({"tells": [[1, 9223372036854775807]]})").status, 507);
  EXPECT_EQ(say(R"({"tells": [[1, 10000], 10001]})").status, 507);
  EXPECT_EQ(versions(), "{\"node\":1,\"versions\":[]}\n");
  EXPECT_THAT(cluster_.stop().versions, IsEmpty());
}

TEST(JsonClients, TellVersionsThatSpreadAsAnyOther) {
  RunningCluster cluster(idle_scenario(
      "cluster.nodes = 6\ngossip = { fanout = 3, interval = \"10ms\" }\npublish.deadline = \"1h\"\n"));
  EXPECT_EQ(ask(cluster.port(4), put(R"({"tells": [[5, 7]]})")).status, 200);
  for (const Version version : {5, 6, 7}) cluster.wait_for_commit(version);
  const metrics::Outcome outcome = cluster.stop();
  EXPECT_EQ(outcome.foreign.size(), 3U);
  EXPECT_EQ(outcome.messages.foreign, 1U);
  expect_balanced(outcome);
}

/// In anti-entropy, a client that lists its versions is told the others, and asked for those that the node
/// lacks.
TEST(JsonClients, MayTakePartInAntiEntropy) {
  RunningCluster cluster(idle_scenario(
      "cluster.nodes = 3\ngossip = { protocol = \"anti-entropy\", interval = \"1h\" }\npublish.deadline = "
      "\"1h\"\n"));
  EXPECT_EQ(ask(cluster.port(0), put(R"({"tells": [[5, 7]]})")).status, 200);
  EXPECT_EQ(ask(cluster.port(1), put(R"({"tells": [8]})")).status, 200);
  EXPECT_EQ(ask(cluster.port(0), put(R"({"holds": [6, 8]})")).body, R"({"tells":[5,7],"wants":[8]})");
}

}  // namespace
}  // namespace hearsay::http_nodes
