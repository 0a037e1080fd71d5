// The live world must really do to messages what faults decided.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "http_nodes/cluster.hpp"
#include "tests/live/running.hpp"

namespace hearsay::http_nodes {
namespace {

constexpr std::uint64_t kNodes = 5;

struct Result {
  metrics::Outcome outcome;
  std::uint64_t connections = 0;
};

/// Each version is told to one node, which tells nobody.
Result run_with(const std::string& fault, std::uint64_t versions = 40) {
  const scenario::Scenario scenario =
      scenario_of(fmt::format("cluster.nodes = {}\n"
                              "gossip = {{ fanout = 1, rounds = 0 }}\n"
                              "publish = {{ versions = {}, interval = \"2ms\", deadline = \"100ms\" }}\n"
                              "fault = [{{ name = \"it\", {} }}]\n",
                              kNodes, versions, fault));
  engine::Observer observer;
  Cluster cluster(scenario, observer);
  Result result{cluster.run()};
  result.connections = cluster.connections();
  expect_balanced(result.outcome);
  EXPECT_EQ(result.outcome.messages.foreign, 0U);
  return result;
}

TEST(Marks, WithoutAnyConnectionsAreKept) {
  const Result result = run_with("kind = \"delay\", delay = \"1us\"");
  EXPECT_EQ(result.outcome.messages.delivered, 40U);
  EXPECT_LE(result.connections, kNodes);
}

TEST(Marks, AGarbledMessageIsTakenInAndRejectedOverAConnectionThatIsKept) {
  const Result result = run_with("kind = \"corrupt\", probability = 1");
  EXPECT_EQ(result.outcome.messages.delivered, 40U);
  EXPECT_EQ(result.outcome.messages.rejected, 40U);
  EXPECT_EQ(metrics::summarize(result.outcome).never_entered, 40U);
  EXPECT_LE(result.connections, kNodes);
}

/// The run waits for delivered messages, and a node gets one message after the other. So the only resets that
/// may be missing are those after a node's last delivered message. With this seed, there are fewer of them
/// than nodes.
TEST(Marks, AResetCutsItsConnectionEachTimeAndNobodyTakesItIn) {
  const Result result = run_with("kind = \"reset\", probability = 0.5", 80);
  const std::uint64_t resets = result.outcome.faults.at(0).hit;
  EXPECT_GE(resets, 30U);
  EXPECT_EQ(result.outcome.messages.dropped, resets);
  EXPECT_EQ(result.outcome.messages.delivered, 80U - resets);
  EXPECT_EQ(metrics::summarize(result.outcome).never_entered, resets);
  EXPECT_GE(result.connections, resets - kNodes);
}

TEST(Marks, AMessageWithoutAResponseIsTakenInAndItsConnectionGone) {
  const Result result = run_with("kind = \"drop\", probability = 1, what = \"response\"");
  EXPECT_EQ(result.outcome.messages.delivered, 40U);
  EXPECT_EQ(metrics::summarize(result.outcome).never_entered, 0U);
  EXPECT_GE(result.connections, 40U - kNodes);
}

}  // namespace
}  // namespace hearsay::http_nodes
