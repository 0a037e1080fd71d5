// Built-in nodes follow the manual when several faults meet.

#include <gmock/gmock.h>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using BuiltInNodes = WithServers;

TEST_F(BuiltInNodes, ASlowNodeHandlesOneMessageAtATimeOverHttp) {
  const std::string scenario = R"(cluster.nodes = 3
network.latency = "5ms"
publish = { versions = 4, interval = "50ms", deadline = "500ms" }
gossip = { protocol = "anti-entropy", interval = "50ms", fanout = 1 }
fault = [{ kind = "slow", nodes = 1, delay = "50ms" }, { kind = "kill", nodes = 1, at = "600ms" }]
)";
  EXPECT_LE(command("run", scenario, {"--world=live", "--repeat=1", "--trace=t.jsonl"}).exit_code, 2);
  std::vector<std::int64_t> times;
  for (const std::string& line : lines_of(text_of(directory_.path("t.jsonl"))))
    if (const auto event = nlohmann::json::parse(line); event["event"] == "deliver" && event["to"] == 1)
      times.push_back(event["t_us"]);
  EXPECT_GE(times.size(), 3);
  EXPECT_LE(times.size(), 12);
}

TEST_F(BuiltInNodes, ANodeMayRestartWhenItsSkewEnds) {
  const std::string scenario = R"(world = "sim"
cluster.nodes = 3
publish = { versions = 20, interval = "1s" }
gossip = { protocol = "anti-entropy", fanout = 1, direction = "pull" }
fault = [{ kind = "skew", nodes = 1, factor = 100, at = "1s", for = "4s" },
         { kind = "kill", nodes = 1, at = "1s", restart_after = "4s" }]
)";
  EXPECT_THAT(command("run", scenario, {"--repeat=1"}).out, HasSubstr("20 committed, 0 lost"));
}

TEST_F(BuiltInNodes, AValueIsOldEvenIfOnlyADeadNodeHasTheNewOne) {
  const std::string scenario = R"(world = "sim"
cluster.nodes = 4
gossip = { protocol = "push-pull", interval = "100ms", exchange = "1s" }
publish = { versions = 2, interval = "5s", entries = 1, keys = 1, writers = 0, deadline = "60s" }
fault = [{ kind = "kill", nodes = 0, at = "10001ms", state = "keep" }]
)";
  EXPECT_EQ(command("run", scenario + expect("staleness.max <= 5s"), {"--repeat=1"}).exit_code, 1);
}

TEST_F(BuiltInNodes, AWipedNodeOfSwimCatchesUpByItsOwnExchange) {
  const std::string scenario = R"(world = "sim"
cluster.nodes = 2
gossip = { protocol = "swim", fanout = 2, carrier = "pings", exchange = "5s" }
publish = { versions = 1, deadline = "100s" }
fault = [{ kind = "kill", nodes = 1, at = "20s", restart_after = "1s" }]
)";
  EXPECT_EQ(command("run", scenario + expect("recovery <= 4s"), {"--repeat=1"}).exit_code, 0);
}

TEST_F(BuiltInNodes, APartitionOfTcpLetsMemberlistGossip) {
  const std::string scenario = R"(world = "sim"
cluster.nodes = 10
fault = [{ kind = "partition", between = ["0..4", "5..9"], protocol = "tcp" }]
gossip.like = "serf-lan"
publish = { versions = 100, interval = "2s", fanout = 1 }
)";
  EXPECT_THAT(command("run", scenario, {"--repeat=1"}).out, HasSubstr("100 committed, 0 lost"));
}

}  // namespace
}  // namespace hearsay::cli
