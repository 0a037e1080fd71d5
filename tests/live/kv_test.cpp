// Clients write and read keys at any node of a live cluster.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "gossip/wire/body.hpp"
#include "tests/live/running.hpp"
#include "tests/support/build.hpp"
#include "tests/support/socket.hpp"

namespace hearsay::http_nodes {
namespace {

using testing::ask;
using ::testing::HasSubstr;
using testing::request;
using testing::Response;

using Values = std::map<std::string, std::string>;

constexpr const char* kQuick =
    "cluster.nodes = 4\ngossip = { protocol = \"anti-entropy\", interval = \"20ms\" }\n";

/// What a node serves. Nothing if it is down.
std::optional<Values> values_at(std::uint16_t port) {
  try {
    return nlohmann::json::parse(ask(port, request("GET", "/kv")).body).get<Values>();
  } catch (const std::system_error&) {
    return {};
  }
}

/// Waits until every node serves these values; throws after a time that only a hang takes.
void wait_for(const RunningCluster& cluster, NodeId nodes, const Values& values) {
  const auto hang = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  for (NodeId node = 0; node < nodes; ++node)
    while (values_at(cluster.port(node)) != values) {
      if (std::chrono::steady_clock::now() > hang)
        throw std::runtime_error(fmt::format("node {} serves other values to the end", node));
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
}

TEST(Kv, WhatIsPutAtOneNodeIsServedByAll) {
  RunningCluster cluster(idle_scenario(kQuick));
  EXPECT_EQ(ask(cluster.port(0), request("GET", "/kv/timeout")).status, 404);
  EXPECT_EQ(ask(cluster.port(0), request("PUT", "/kv/timeout", "5s")).status, 200);
  EXPECT_EQ(ask(cluster.port(0), request("GET", "/kv/timeout")).body, "5s");
  wait_for(cluster, 4, {{"timeout", "5s"}});
  EXPECT_EQ(ask(cluster.port(3), request("PUT", "/kv/a%20name", "\xC3\xA9")).status, 200);
  EXPECT_EQ(ask(cluster.port(2), request("DELETE", "/kv/timeout")).status, 200);
  EXPECT_EQ(ask(cluster.port(2), request("GET", "/kv/timeout")).status, 404);
  wait_for(cluster, 4, {{"a name", "\xC3\xA9"}});
  EXPECT_EQ(ask(cluster.port(1), request("DELETE", "/kv/timeout")).status, 404);
}

TEST(Kv, WhatIsNoKeyOrValueIsRefused) {
  RunningCluster cluster(idle_scenario(kQuick));
  const auto status = [&](std::string_view method, const std::string& path, const std::string& body = "") {
    return ask(cluster.port(1), request(method, path, body)).status;
  };
  EXPECT_EQ(status("PUT", "/kv/" + std::string(wire::kMaxKey + 1, 'k'), "v"), 413);
  EXPECT_EQ(status("PUT", "/kv/" + std::string(wire::kMaxKey, 'k'), std::string(wire::kMaxValue, 'v')), 200);
  EXPECT_EQ(status("PUT", "/kv/k", std::string(wire::kMaxValue + 1, 'v')), 413);
  EXPECT_EQ(status("PUT", "/kv/k", "\xFF"), 400);
  for (const char* const path : {"/kv/%FF", "/kv/%zz", "/kv/50%", "/kv/50%2"})
    EXPECT_EQ(status("PUT", path, "v"), 400) << path;
  EXPECT_EQ(status("PUT", "/kv/", "v"), 400);
  EXPECT_EQ(status("POST", "/kv/k", "v"), 405);
  EXPECT_EQ(status("PUT", "/kv", "v"), 405);
}

TEST(Kv, HeadIsAnsweredAsGetIsWithoutTheBody) {
  RunningCluster cluster(idle_scenario(kQuick));
  EXPECT_EQ(ask(cluster.port(0), request("PUT", "/kv/50%25", "half")).status, 200);
  for (const char* const path : {"/kv/50%25", "/kv/none", "/kv", "/versions", "/healthz"}) {
    const Response whole = ask(cluster.port(0), request("GET", path));
    testing::Connection connection(cluster.port(0));
    connection.send(request("HEAD", path) + request("GET", "/healthz"));
    const Response head = connection.receive(true);
    EXPECT_EQ(head.status, whole.status) << path;
    EXPECT_THAT(head.head, HasSubstr(fmt::format("Content-Length: {}\r\n", whole.body.size()))) << path;
    EXPECT_EQ(connection.receive().status, 200) << "no body came before the next answer";
  }
}

// Node 2 restarts just before it refuses a write. That must not restart it once more, in the middle of its
// answer. Nothing else happens in this cluster.
TEST(Kv, AFullClusterRefusesWritesAndServesOn) {
  RunningCluster cluster(idle_scenario("cluster.nodes = 3\ngossip.rounds = 0\n"), {}, "secret");
  const auto put = [&](NodeId node, const std::string& key) {
    return ask(cluster.port(node), request("PUT", "/kv/" + key, std::string(wire::kMaxValue, 'x'))).status;
  };
  const auto control = [&](const std::string& path) {
    return ask(cluster.control_port(), request("POST", path, "", "Authorization: Bearer secret\r\n")).status;
  };
  int written = 0;
  while (put(0, fmt::format("k{}", written)) == 200) ++written;
  EXPECT_EQ(written, 16) << "1 MiB";
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(control("/nodes/2/kill"), 200);
    EXPECT_EQ(control("/nodes/2/restart"), 200);
    EXPECT_EQ(put(2, "more"), 507);
  }
  EXPECT_EQ(ask(cluster.port(2), request("GET", "/healthz")).status, 200);
}

// A client in any language can speak to a node as its peers do.
TEST(Kv, ATellingClientCanBringEntries) {
  RunningCluster cluster(idle_scenario(kQuick));
  const char* const told = R"({"tells":[{"version":9,"time":5,"count":0,"entries":{"mode":"safe"}}]})";
  EXPECT_EQ(ask(cluster.port(0), testing::put(told)).status, 200);
  wait_for(cluster, 4, {{"mode", "safe"}});
  EXPECT_THAT(ask(cluster.port(2), testing::put(R"({"wants":[9]})")).body, HasSubstr(R"("mode":"safe")"));
}

/// Writes random keys at random nodes while faults are open, and returns once all nodes serve the result. The
/// writes come one after the other, so the last write to a key wins. Only node 0 goes down, and nobody writes
/// there.
void live_through(std::uint64_t number) {
  std::mt19937_64 random(number);
  const auto below = [&](std::uint64_t limit) { return static_cast<NodeId>(random() % limit); };
  const char* const kinds[] = {
      "kind = \"drop\"\nprobability = 0.6",      "kind = \"delay\"\ndelay = \"0ms..80ms\"",
      "kind = \"duplicate\"\nprobability = 0.5", "kind = \"corrupt\"\nprobability = 0.5",
      "kind = \"reset\"\nprobability = 0.5",     "kind = \"partition\"\nbetween = [\"0..1\", \"*\"]",
      "kind = \"pause\"\nnodes = { count = 2 }", "kind = \"kill\"\nnodes = 0\nrestart_after = \"100ms\""};
  std::string text = fmt::format("seed = {}\n{}", number, kQuick);
  for (int fault = 0; fault < 2; ++fault) {
    const std::string kind = kinds[below(std::size(kinds))];
    text += fmt::format("[[fault]]\nname = \"{}\"\nat = \"{}ms\"\n{}\n", fault, below(100), kind);
    if (kind.find("kill") == std::string::npos) text += fmt::format("for = \"{}ms\"\n", 50 + below(200));
  }
  RunningCluster cluster(idle_scenario(text));
  Values expected;
  for (int write = 0; write < 12; ++write) {
    const std::string key = fmt::format("k{}", below(3));
    const std::uint16_t port = cluster.port(1 + below(3));
    if (below(4) == 0) {
      ask(port, request("PUT", "/kv/" + key, "last"));
      EXPECT_EQ(ask(port, request("DELETE", "/kv/" + key)).status, 200);
      expected.erase(key);
    } else {
      expected[key] = fmt::format("{}", write);
      EXPECT_EQ(ask(port, request("PUT", "/kv/" + key, expected[key])).status, 200);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(below(30)));
  }
  wait_for(cluster, 4, expected);
}

// In 300 histories, ten at a time.
TEST(Kv, AllNodesEndWithWhatTheWritesLeft) {
  const std::uint64_t histories = testing::kSlowBuild ? 20 : 300;
  std::vector<std::future<void>> clients;
  for (std::uint64_t client = 0; client < 10; ++client)
    clients.push_back(std::async(std::launch::async, [=] {
      for (std::uint64_t number = client; number < histories; number += 10) live_through(number);
    }));
  for (std::future<void>& client : clients) EXPECT_NO_THROW(client.get());
}

}  // namespace
}  // namespace hearsay::http_nodes
