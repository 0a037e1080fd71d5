// Faults on nodes in the simulated and in the live world: the same evidence, and the same messages if they do
// not depend on time.

#include <gtest/gtest.h>

#include <string>

#include "http_nodes/cluster.hpp"
#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay {
namespace {

struct NodeCase {
  const char* kind;
  const char* more;
  bool timeless;  // it changes only when messages arrive
};

void PrintTo(const NodeCase& each, std::ostream* out) { *out << each.kind; }

class FaultOnNodes : public ::testing::TestWithParam<NodeCase> {
 protected:
  static scenario::Scenario scenario() {
    return testing::written(std::string(R"(
cluster.nodes = 10
gossip = { fanout = 3, rounds = 4, interval = "40ms" }
publish = { versions = 12, interval = "20ms", deadline = "1h" }
[[fault]]
name = "loss"
kind = "drop"
probability = "40%"
[[fault]]
name = "it"
kind = ")") + GetParam().kind +
                            "\"\n" + GetParam().more);
  }
};

TEST_P(FaultOnNodes, HasTheSameEvidenceInBothWorlds) {
  engine::Observer observer;
  const metrics::Outcome sim = sim::run(scenario(), observer);
  const metrics::Outcome live = http_nodes::run(scenario(), observer);
  const metrics::FaultHits& here = sim.faults.at(1);
  const metrics::FaultHits& there = live.faults.at(1);
  EXPECT_GT(here.hit, 0U);
  EXPECT_EQ(here.eligible, there.eligible);
  EXPECT_EQ(here.hit, there.hit);
  EXPECT_EQ(here.times, there.times);
  EXPECT_EQ(here.instants, there.instants);
  if (!GetParam().timeless) return;
  EXPECT_EQ(to_string(sim.learned_digest), to_string(live.learned_digest));
  EXPECT_EQ(sim.messages.sent, live.messages.sent);
  EXPECT_EQ(sim.messages.dropped, live.messages.dropped);
  EXPECT_EQ(sim.messages.delivered, live.messages.delivered);
  EXPECT_EQ(live.messages.in_flight, 0U);
}

// The last version enters at 240 ms, and its rounds go on for 160 ms. All faults act before they end.
INSTANTIATE_TEST_SUITE_P(
    Kinds, FaultOnNodes,
    ::testing::Values(
        NodeCase{"churn", "rate = 100\nat = \"30ms\"\nfor = \"150ms\"\nrestart_after = \"1ms..30ms\"", false},
        NodeCase{
            "kill",
            "nodes = { count = 2 }\nat = \"50ms\"\nevery = \"30ms\"\nrestart_after = \"10ms\"\nlimit = 9",
            false},
        NodeCase{"pause",
                 "nodes = { count = 4 }\nat = \"30ms\"\nfor = \"50ms\"\nevery = \"60ms\"\nlimit = 11", true},
        NodeCase{"skew", "nodes = { share = \"50%\" }\nfactor = 2.5\nfor = \"100ms\"", true},
        NodeCase{"slow", "nodes = [2, \"5..7\"]\ndelay = \"1ms..5ms\"\nfor = \"150ms\"", true}),
    [](const auto& each) { return each.param.kind; });

TEST(APausedNode, ResumesAlikeInBothWorlds) {
  const scenario::Scenario scenario = testing::written(R"(
cluster.nodes = 6
network.latency = "3ms"
gossip = { protocol = "rumor", interval = "40ms" }
publish = { versions = 8, interval = "25ms", deadline = "1s" }
fault = [{ kind = "pause", nodes = [2, 4], at = "5ms", for = "300ms" }])");
  engine::Observer observer;
  const auto simulated = static_cast<double>(sim::run(scenario, observer).messages.sent);
  EXPECT_NEAR(static_cast<double>(http_nodes::run(scenario, observer).messages.sent), simulated,
              0.03 * simulated);
}

TEST(TheNetwork, TakesAMillisecondInBothWorlds) {
  const scenario::Scenario scenario = testing::written(
      "cluster.nodes = 2\ngossip = { rounds = 1, interval = '5ms' }\n"
      "publish = { versions = 10, interval = '5ms', fanout = 2 }");
  engine::Observer observer;
  for (const metrics::VersionRecord& version : sim::run(scenario, observer).versions)
    EXPECT_EQ(version.latency(), kMillisecond);
  for (const metrics::VersionRecord& version : http_nodes::run(scenario, observer).versions)
    EXPECT_GE(version.latency(), kMillisecond);
}

}  // namespace
}  // namespace hearsay
