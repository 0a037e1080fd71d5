#include "example/flood.cpp"  // from docs/contributing/add-a-protocol.md

#include <gtest/gtest.h>

#include "gossip/engine/engine.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

/// The initiator tells 10 nodes, and each of them tells 10.
TEST(Example, SpreadsAVersion) {
  const scenario::Scenario scenario =
      testing::written("cluster.nodes = 10\ngossip.fanout = 10\npublish.versions = 1\n");
  Observer observer;
  Engine engine(scenario, {}, observer, protocol::flood().make(scenario.gossip));
  while (!engine.is_done()) {
    const std::span<Event> due = engine.take_due(engine.end());
    engine.apply_events(due.front().at, due);
  }
  const metrics::Outcome outcome = engine.finish(false);
  EXPECT_EQ(outcome.versions[0].holding, 10U);
  EXPECT_EQ(outcome.messages.sent, 110U);
}

}  // namespace
}  // namespace hearsay::engine
