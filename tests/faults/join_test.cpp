#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "faults/kinds.hpp"
#include "tests/faults/nodes.hpp"
#include "tests/faults/traffic.hpp"

namespace hearsay::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(Join, WithEveryTakesOneNodeAfterTheOther) {
  FaultLayer layer = layer_of(
      "[[fault]]\nname = 'grow'\nkind = 'join'\nnodes = '2..4'\nat = '5us'\nevery = '10us'\nlimit = 2\n");
  Nodes nodes;
  EXPECT_THAT(acts(layer, nodes, kHour), ElementsAre("5 join 2", "15 join 3"));
}

TEST(Join, WaitsUntilItsContactIsUp) {
  FaultLayer layer = layer_of("[[fault]]\nname = 'grow'\nkind = 'join'\nnodes = 2\n");
  Nodes nodes;
  nodes.down.insert(0);
  nodes.has_contact = false;
  EXPECT_THAT(acts(layer, nodes, kHour), IsEmpty());
  nodes.down.clear();
  nodes.has_contact = true;
  layer.observe_nodes(70, nodes);
  EXPECT_THAT(acts(layer, nodes, kHour), ElementsAre("70 join 2"));
}

TEST(Join, RandomOnesTakeNodesThatNoOtherJoinHas) {
  scenario::Scenario scenario = testing::written(
      "cluster.nodes = 20\nfault = [{ name = 'a', kind = 'join', nodes = { count = 6 } },"
      "{ name = 'b', kind = 'join', nodes = { count = 6 } }, { name = 'c', kind = 'join', nodes = '1..6' }]");
  for (scenario.seed = 1; scenario.seed <= 5; ++scenario.seed) {
    std::set<std::string> late;
    for (const LateNode& each : late_nodes(scenario)) late.insert("0 join " + std::to_string(each.node));
    EXPECT_EQ(late.size(), 18U);
    FaultLayer layer(scenario.faults, scenario.seed, kNodes);
    Nodes nodes;
    EXPECT_THAT(acts(layer, nodes, kHour), ::testing::UnorderedElementsAreArray(late));
  }
}

}  // namespace

}  // namespace hearsay::faults
