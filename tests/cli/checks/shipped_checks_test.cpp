// A known server has the same checks in a container or not.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "discovery/shipped.hpp"
#include "runner/load.hpp"
#include "scenario/pattern.hpp"
#include "scenario/written.hpp"
#include "verdict/caveats.hpp"

namespace hearsay::discovery {
namespace {

scenario::Scenario shipped_scenario(const std::string& name) {
  return runner::load_text(scenario::to_toml(shipped_tree(name)), name, {});
}

TEST(ShippedChecks, AClusterMustServe_AndItsFaultsDoNotWaitForThat) {
  for (const auto& [server, name] :
       {std::pair("consul", "leader"), std::pair("nomad", "leader"), std::pair("redis-server", "serves")}) {
    const scenario::RequestSpec ask = shipped_scenario(server).programs.server.value().invariants.at(name);
    EXPECT_TRUE(ask.needs_all && !ask.needs_any && !ask.needs_quorum) << server;
    scenario::Table of_image = description_in_image(*servers_for_process(server).front());
    const scenario::Table& own = of_image.table_at("nodes").table_at("invariants").table_at(name);
    EXPECT_NE(own.find("needs_all") == nullptr, own.find("needs_quorum") == nullptr) << server;
  }
}

TEST(ShippedChecks, ARedisNodeThatNeverTakesOverIsAMember_UntilItFails) {
  const scenario::Pattern member(
      shipped_scenario("redis-server").programs.server.value().members.value().match);
  EXPECT_EQ(member.first_in("a 10.0.0.1:6379@16379 myself,slave,nofailover b"), "10.0.0.1");
  EXPECT_FALSE(member.is_in("a 10.0.0.1:6379@16379 slave,fail?,nofailover b"));
}

TEST(ShippedChecks, OnlyRedisClusterSaysThatItsWritesArePublished) {
  EXPECT_THAT(verdict::caveats_of_nodes(shipped_scenario("redis-server")),
              ::testing::ElementsAre(::testing::HasSubstr("published message")));
  EXPECT_TRUE(verdict::caveats_of_nodes(shipped_scenario("redis-sentinel")).empty());
}

}  // namespace
}  // namespace hearsay::discovery
