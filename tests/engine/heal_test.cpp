// After its last window, a fault on nodes has no effect any more.

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/engine/virtual_world.hpp"

namespace hearsay::engine {
namespace {

int any_number(int least, int most) { return *rc::gen::inRange(least, most + 1); }

/// A random fault on nodes that is over at 200 us.
std::string any_node_fault(int name) {
  const std::string kind =
      *rc::gen::elementOf(std::vector<std::string>{"pause", "slow", "skew", "kill", "churn"});
  std::string toml = fmt::format("[[fault]]\nname = \"{}\"\nkind = \"{}\"\nnodes.count = {}\nat = \"{}us\"\n",
                                 name, kind, any_number(1, 4), any_number(0, 50));
  if (kind == "kill" || kind == "churn") toml += fmt::format("restart_after = \"{}us\"\n", any_number(0, 50));
  if (kind != "kill") toml += fmt::format("for = \"{}us\"\n", any_number(1, 100));
  if (kind == "slow") toml += fmt::format("delay = \"0us..{}us\"\n", any_number(1, 50));
  if (kind == "skew") toml += fmt::format("factor = {}\n", any_number(1, 400) * 0.01);
  if (kind == "churn") toml += fmt::format("rate = {}\n", any_number(1, 400'000));
  return toml;
}

/// How many messages should have reached their receivers by now.
std::size_t due_until_now(const VirtualWorld& world) {
  return static_cast<std::size_t>(std::ranges::count_if(world.sent(), [&](const metrics::Event& message) {
    return message.fault == kNoFault && message.at + message.duration <= world.now();
  }));
}

/// How many messages were delivered or failed. Others may wait at nodes that are paused or slow.
std::size_t ended(const VirtualWorld& world) {
  return world.all(metrics::Event::Kind::deliver).size() + world.all(metrics::Event::Kind::fail).size();
}

RC_GTEST_PROP(Heal, MeansHealed, ()) {
  std::string toml = fmt::format(R"(
seed = {}
cluster.nodes = 4
network.latency = "1us..4us"
gossip = {{ fanout = 2, rounds = 3, interval = "{}us" }}
publish = {{ versions = 9, interval = "{}us", deadline = "1h" }}
)",
                                 any_number(0, 1'000'000), any_number(1, 30), any_number(1, 20));
  for (int faults = any_number(1, 5); faults > 0; --faults) toml += any_node_fault(faults);
  VirtualWorld world(toml);
  world.pass(200);
  const NodeStates& nodes = world.engine().nodes();
  RC_ASSERT(nodes.all_handle_immediately());
  for (NodeId node = 0; node < 4; ++node) {
    RC_ASSERT(nodes.is_up(node));
    RC_ASSERT(nodes.when(node, nodes.local_time(node, 200) + 1'000) == 1'200);
  }
  RC_ASSERT(due_until_now(world) == ended(world));
  const std::size_t changes = world.changes().size();
  const metrics::Outcome outcome = world.run();
  RC_ASSERT(world.changes().size() == changes);
  RC_ASSERT(outcome.messages.in_flight == 0U);
}

}  // namespace
}  // namespace hearsay::engine
