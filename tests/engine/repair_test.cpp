#include <gtest/gtest.h>

#include <string>

#include "sim/simulation.hpp"
#include "tests/engine/virtual_world.hpp"

namespace hearsay::engine {
namespace {

/// Node 1 forgets version 1, and the last version settles long before the first exchange.
constexpr const char* kForgetfulNode = R"(
  cluster.nodes = 4
  gossip = { protocol = "push-pull", interval = "10ms", exchange = "5s", timing = "aligned" }
  publish = { versions = 2, interval = "1s", deadline = "1m", fanout = 4 }
  [[fault]]
  name = "crash"
  kind = "kill"
  nodes = 1
  at = "1500ms"
  restart_after = "10ms"
  [[fault]]
)";

metrics::Outcome run_with_repair(const std::string& fault) {
  Observer observer;
  return sim::run(testing::written(kForgetfulNode + fault), observer);
}

TEST(Repair, ChangesOnlyWhatNodesHoldInTheEnd) {
  const std::string fault = "kind = 'delay'\ndelay = '1ms'";
  const metrics::Outcome without = VirtualWorld(kForgetfulNode + fault).run();
  const metrics::Outcome with = run_with_repair(fault);
  EXPECT_EQ(metrics::summarize(without).coverage, 0.875);
  EXPECT_EQ(metrics::summarize(with).coverage, 1);
  EXPECT_TRUE(with.restarted.named.empty());
  EXPECT_EQ(with.duration, without.duration);
  EXPECT_EQ(with.messages.sent, without.messages.sent);
  EXPECT_EQ(with.faults[1].hit, without.faults[1].hit);
  EXPECT_EQ(with.learned_digest, without.learned_digest);
}

TEST(Repair, WaitsOnlyIfTheFaultsEnd) {
  const auto coverage = [](const std::string& fault) {
    return metrics::summarize(run_with_repair(fault)).coverage;
  };
  EXPECT_EQ(coverage("kind = 'partition'\nbetween = [1, '*']\nat = '2005ms'\nfor = '10s'"), 1);
  EXPECT_EQ(coverage("kind = 'partition'\nbetween = [1, '*']\nat = '2005ms'"), 0.875);
  EXPECT_EQ(coverage("kind = 'partition'\nbetween = [1, 2]"), 1) << "a dead link cuts nobody off";
  EXPECT_EQ(coverage("kind = 'drop'\nprobability = 1\nfrom = 2\nto = 3"), 1);
  EXPECT_EQ(coverage("kind = 'kill'\nnodes = 2\nat = '50s'"), 0.875);
}

}  // namespace
}  // namespace hearsay::engine
