#include "regression/scenario_keys.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "scenario/declared/listed.hpp"
#include "scenario/key_role.hpp"
#include "tests/support/written.hpp"

namespace hearsay::regression {
namespace {

scenario::Scenario eight_nodes_with(const std::string& setting) {
  return scenario::read_text("cluster.nodes = 8", "keys.toml", testing::all_known(), {setting});
}

TEST(KeyRoles, ABaselineHasAFieldForEachKeyOfTheScale) {
  std::set<std::string> declared;
  for (const scenario::ListedTable& table : scenario::listed_tables(testing::all_known()))
    for (const scenario::ListedKey& each : table.keys)
      if (const std::string key =
              std::string(table.path) + (table.path.empty() ? "" : ".") + std::string(each.key.name);
          scenario::role_of(key) == scenario::KeyRole::scale)
        declared.insert(key);
  std::set<std::string> compared;
  for (const auto& [key, value] : scale_of(scenario::Scenario())) compared.insert(key);
  EXPECT_EQ(declared, compared);
}

TEST(KeyRoles, OnlyTheProgramMayDifferAmongRivals) {
  const scenario::Scenario usual = eight_nodes_with("seed=1");
  for (const char* setting :
       {"gossip.fanout=2", "publish.retry=false", "cluster.commit=all", "seed=2", "run.warmup=0s"})
    EXPECT_TRUE(have_same_conditions(usual, eight_nodes_with(setting))) << setting;
  for (const char* setting :
       {"cluster.commit=alive", "publish.deadline=1h", "run.warmup=1s", "network.latency=9ms"})
    EXPECT_FALSE(have_same_conditions(usual, eight_nodes_with(setting))) << setting;
}

TEST(KeyRoles, AKeyIsNotTakenForAnotherThatItBeginsWith) {
  EXPECT_TRUE(needs_same_metrics({{"nodes.ready.log", "up"}}, {}));
  EXPECT_FALSE(needs_same_metrics({{"nodes.read.log", "got"}}, {}));
  EXPECT_FALSE(needs_same_metrics({{"nodes.forbid", "panic"}}, {}));
}

}  // namespace
}  // namespace hearsay::regression
