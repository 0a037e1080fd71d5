// The accelerator against the engine for all protocols: the same outcome of the same scenario, to the last
// count and microsecond.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "scenario/reader.hpp"
#include "sim/batch/accelerator.hpp"
#include "sim/simulation.hpp"
#include "tests/sim/any_scenario.hpp"
#include "tests/sim/told.hpp"
#include "tests/support/build.hpp"
#include "tests/support/scenario_folder.hpp"
#include "tests/support/written.hpp"

namespace hearsay::sim {
namespace {

constexpr engine::WorldTraits kWorld = {.latency = DurationModel{.low = kMillisecond, .high = kMillisecond},
                                        .min_latency = kMicrosecond};

/// Whether the accelerator supports the scenario. If it does, both results must be equal.
[[nodiscard]] bool takes_and_agrees(const scenario::Scenario& scenario, const std::string& text) {
  engine::Observer observer;
  const std::optional<metrics::Outcome> outcome = batch::run(scenario, kWorld, observer);
  if (!outcome) return false;
  EXPECT_EQ(told(*outcome), told(run_event_by_event(scenario, observer))) << text;
  return true;
}

class SameResults : public ::testing::TestWithParam<int> {};

/// The accelerator supports one in seven random scenarios. So each part compares some hundreds of runs.
TEST_P(SameResults, OnAnything) {
  constexpr int kOfEach = testing::kSlowBuild ? 400 : 3'000;
  int taken = 0;
  for (int number = GetParam() * kOfEach; number < (GetParam() + 1) * kOfEach && !HasFailure(); ++number) {
    const std::string toml = any_scenario(static_cast<std::uint64_t>(number));
    taken += takes_and_agrees(testing::written(toml), toml);
  }
  EXPECT_GT(taken, kOfEach / 10);
}

INSTANTIATE_TEST_SUITE_P(Thousands, SameResults, ::testing::Range(0, 8));

/// Clusters of the size for which the accelerator is made: batches are full, and fault windows split them.
TEST(SameResultsAmongMany, WithLossesDelaysAndDeaths) {
  const NodeId nodes = testing::kSlowBuild ? 3'000 : 30'000;
  for (int seed = 1; seed <= 6; ++seed) {
    const std::string toml = fmt::format(
        "seed = {}\ncluster = {{ nodes = {}, commit = \"{}\" }}\n"
        "network.latency = {}\ngossip = {{ fanout = {}, rounds = 4, interval = \"700ms\" }}\n"
        "publish = {{ versions = 3, interval = \"1100ms\", deadline = \"9s\" }}\n"
        "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"20%\"\nat = \"2s\"\nfor = \"33ms\"\n"
        "every = \"91ms\"\n"
        "[[fault]]\nname = \"late\"\nkind = \"delay\"\ndelay = \"1ms..900ms\"\nto = {{ share = \"30%\" }}\n"
        "[[fault]]\nname = \"crash\"\nkind = \"kill\"\nnodes = {{ share = \"5%\" }}\nat = \"3s\"\n"
        "every = \"1300ms\"\nrestart_after = \"500ms\"\nstate = \"{}\"\n"
        "[[fault]]\nname = \"copies\"\nkind = \"duplicate\"\nprobability = \"10%\"\n",
        seed, nodes, seed % 2 == 0 ? "all" : "alive", seed % 3 == 0 ? "\"5ms\"" : "\"1us..50ms\"",
        1 + seed * 2, seed % 2 == 0 ? "wipe" : "keep");
    EXPECT_TRUE(takes_and_agrees(testing::written(toml), toml));
  }
}

/// Nodes publish versions that write keys, but the accelerator supports only the initiator.
TEST(VersionsThatWriteKeys, HaveTheSameResultsWhetherOrNotSomebodyListens) {
  const scenario::Scenario scenario = testing::written(
      "cluster.nodes = 20\npublish = { versions = 20, entries = 1, keys = 3 }\n"
      "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"30%\"\n");
  engine::Observer observer;
  EXPECT_EQ(told(run(scenario, observer)), told(run_event_by_event(scenario, observer)));
}

class SameResultsOnScenario : public ::testing::TestWithParam<std::string> {};

/// Every scenario of the folder, with as many nodes as there is time for. The accelerator must decline those
/// with a protocol, a fault or keys that it does not support, and take all others.
TEST_P(SameResultsOnScenario, OfTheFolder) {
  constexpr NodeId kLarge = testing::kSlowBuild ? 1'000 : 50'000;
  const std::string file = testing::scenario_file(GetParam());
  scenario::Scenario scenario = scenario::read(file, testing::all_known());
  if (scenario.cluster.nodes > kLarge)
    scenario = scenario::read(file, testing::all_known(), {fmt::format("cluster.nodes={}", kLarge)});
  const std::set<std::string> declined = {"burst",   "config-push", "corrupt", "growing-loss", "http-error", "pause",
                                          "reorder", "skew",        "slow",    "stale",        "throttle"};
  EXPECT_EQ(takes_and_agrees(scenario, GetParam()), !declined.contains(GetParam()));
}

INSTANTIATE_TEST_SUITE_P(Folder, SameResultsOnScenario, ::testing::ValuesIn(testing::scenario_names()),
                         testing::letters_of);

}  // namespace
}  // namespace hearsay::sim
