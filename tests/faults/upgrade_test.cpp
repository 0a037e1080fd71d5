#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "faults/heal.hpp"
#include "tests/faults/nodes.hpp"
#include "tests/faults/traffic.hpp"
#include "tests/support/written.hpp"

namespace hearsay::faults {
namespace {

using ::testing::ElementsAre;

std::string upgrade_with(const std::string& more, const std::string& name = "roll") {
  return "[[fault]]\nname = '" + name + "'\nkind = 'upgrade'\nrestart_after = '2us'\ngap = '8us'\n" + more +
         "\n";
}

TEST(Upgrade, RestartsOneNodeAfterTheOtherWithTheNewCommandAndItsFolder) {
  FaultLayer layer = layer_of(upgrade_with("nodes = [4, 2]\nat = '5us'\ncommand = 'new'"));
  Nodes nodes;
  EXPECT_THAT(acts(layer, nodes, kHour), ElementsAre("5 give \"new\" to 2", "5 kill 2", "7 restart 2",
                                                     "15 give \"new\" to 4", "15 kill 4", "17 restart 4"));
  EXPECT_EQ(layer.hits(kHour)[0].hit, 2);
  EXPECT_FALSE(layer.may_kill());
}

TEST(Upgrade, WithoutACommandGoesBackAndStopsAtItsLimit) {
  FaultLayer layer = layer_of(upgrade_with("limit = 1"));
  Nodes nodes;
  EXPECT_THAT(acts(layer, nodes, kHour), ElementsAre("0 give \"\" to 0", "0 kill 0", "2 restart 0"));
}

TEST(Upgrade, LeavesANodeDownThatIsDown) {
  FaultLayer layer = layer_of(upgrade_with("nodes = 3\ncommand = 'new'"));
  Nodes nodes;
  nodes.down.insert(3);
  EXPECT_THAT(acts(layer, nodes, kHour), ElementsAre("0 give \"new\" to 3"));
}

TEST(Upgrade, WaitsForANodeThatIsLeaving) {
  FaultLayer layer = layer_of(upgrade_with("nodes = [2, 4]\nby = 'stop'\nwait = 'ready'"));
  Nodes nodes;
  nodes.leaving.insert(2);
  EXPECT_THAT(acts(layer, nodes, kHour), ElementsAre("0 give \"\" to 2", "0 kill 2"));
  nodes.leaving.clear();
  layer.observe_nodes(100, nodes);
  EXPECT_THAT(acts(layer, nodes, kHour),
              ElementsAre("102 restart 2", "110 give \"\" to 4", "110 kill 4", "112 restart 4"));
}

TEST(Upgrade, HealsWhenItsLastNodeIsUp) {
  const auto healed = outage(testing::written("cluster.nodes = 5\n" + upgrade_with("at = '100us'")));
  ASSERT_TRUE(healed);
  EXPECT_EQ(healed->heals, 142);
}

TEST(Upgrade, NeedsPrograms) {
  EXPECT_THAT(problems(testing::written("cluster.nodes = 5\n" + upgrade_with(""))).at(0).what,
              ::testing::HasSubstr("needs programs in [nodes]"));
}

}  // namespace
}  // namespace hearsay::faults
