// Coverage is what nodes hold when the run ends. Commits do not change.

#include <gtest/gtest.h>

#include <string>

#include "metrics/outcome.hpp"
#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

/// Four nodes get each version from the initiator. Version 1 has long settled when the fault comes at 1.5 s.
/// Version 2 comes at 2 s.
metrics::Summary summary_with_crash(const std::string& settings, const std::string& crash, int versions = 2) {
  const scenario::Scenario scenario = testing::written(
      "cluster.nodes = 4\npublish.fanout = 4\ngossip.interval = \"10ms\"\npublish.versions = " +
      std::to_string(versions) + "\n" + settings +
      "\n[[fault]]\nname = \"crash\"\nkind = \"kill\"\nat = \"1.5s\"\n" + crash);
  Observer observer;
  const metrics::Summary summary = metrics::summarize(sim::run(scenario, observer));
  EXPECT_EQ(summary.coverage, metrics::summarize(sim::run_event_by_event(scenario, observer)).coverage);
  return summary;
}

constexpr const char* kThreeRestart = "nodes = \"0..2\"\nrestart_after = \"10ms\"\n";

TEST(Coverage, FallsWhenNodesLoseACommittedVersion) {
  const metrics::Summary summary = summary_with_crash("", kThreeRestart);
  EXPECT_EQ(summary.committed, 2U);
  EXPECT_EQ(summary.coverage, (0.25 + 1) / 2);
}

TEST(Coverage, StaysWhenNodesKeepTheirMemory) {
  EXPECT_EQ(summary_with_crash("", std::string(kThreeRestart) + "state = \"keep\"").coverage, 1);
}

TEST(Coverage, RisesAgainWhenTheProtocolRepairs) {
  const std::string repairs = "gossip.protocol = \"push-pull\"\nexpect = [{ after_heal = \"25s\" }]";
  EXPECT_EQ(summary_with_crash(repairs, kThreeRestart).coverage, 1);
}

TEST(Coverage, CountsNodesThatAreDownOnlyIfACommitNeedsThem) {
  EXPECT_EQ(summary_with_crash("", "nodes = 0").coverage, 0.75);
  EXPECT_EQ(summary_with_crash("cluster.commit = \"alive\"", "nodes = 0").coverage, 1);
}

// Version 2 settles while node 0 is down. Node 0 comes back before version 3.
TEST(Coverage, CountsANodeThatCameBackWithoutAVersion) {
  const metrics::Summary summary = summary_with_crash(
      "cluster.commit = \"alive\"", "nodes = 0\nrestart_after = \"1s\"\nstate = \"keep\"", 3);
  EXPECT_EQ(summary.committed, 3U);
  EXPECT_EQ(summary.coverage, (1 + 0.75 + 1) / 3);
}

TEST(Coverage, IsZeroWhenAllNodesAreDownAndWiped) {
  const metrics::Summary summary = summary_with_crash("cluster.commit = \"alive\"", "nodes = \"0..3\"");
  EXPECT_EQ(summary.committed, 1U);
  EXPECT_EQ(summary.coverage, 0);
}

}  // namespace
}  // namespace hearsay::engine
