// The mixtures of faults that `hearsay try` makes up.

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>

#include "questions/ladder.hpp"
#include "runner/load.hpp"
#include "scenario/scenario.hpp"
#include "tests/support/build.hpp"

namespace hearsay::cli {
namespace {

scenario::Scenario mixed(bool crash, std::uint64_t seed) {
  const std::vector<questions::Rung> rungs = questions::ladder(crash, seed);
  const auto rung = std::ranges::find(rungs, questions::kMixed, &questions::Rung::name);
  return runner::load_text(questions::scenario_of(*rung, "./my-node", "broadcast", seed), "mixed.toml", {});
}

// A fault that never heals would make a correct program fail.
TEST(Mixtures, HealWhileThereIsTime) {
  std::set<std::string> kinds;
  for (std::uint64_t seed = 1; seed <= (testing::kSlowBuild ? 100 : 1'000); ++seed) {
    for (const bool crash : {false, true}) {
      const scenario::Scenario scenario = mixed(crash, seed);
      EXPECT_GE(scenario.faults.size(), 2U);
      EXPECT_LE(scenario.faults.size(), 4U);
      int killing = 0;
      for (const scenario::Fault& fault : scenario.faults) {
        kinds.insert(fault.kind);
        const bool kills = fault.kind == "kill";
        killing += kills ? 1 : 0;
        const Duration open = kills ? fault.window.every * static_cast<Duration>(*fault.limit) +
                                          fault.get<Duration>("restart_after")
                                    : fault.window.length;
        EXPECT_LE(fault.window.at + open, scenario::last_deadline(scenario) - 4 * kSecond) << seed;
      }
      EXPECT_EQ(killing, crash ? 1 : 0);
    }
  }
  EXPECT_EQ(kinds.size(), 8U);
}

}  // namespace
}  // namespace hearsay::cli
