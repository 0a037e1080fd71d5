#include "testgen/nearby.hpp"

#include <gtest/gtest.h>

#include <set>

#include "runner/load.hpp"
#include "scenario/fault_times.hpp"

namespace hearsay::testgen {
namespace {

TEST(NearbyTimes, KeepTheOrderOfSteps_AndTheExactSeedHasTheExactTimes) {
  const scenario::Scenario exact = runner::load_text(
      "cluster.nodes = 3\npublish.versions = 50\n"
      "fault = [{ kind = 'partition', between = [0, '*'], at = '2s', for = '8s' },\n"
      "         { kind = 'pause', nodes = 1, at = '10.1s', for = '3s' }]",
      "it.toml", {});
  TestCase test = TestCase::of(exact);
  test.set("", "fault", steps_with_nearby_times(test)).set("run", "exact_seed", std::int64_t{7});
  test.steps.clear();
  scenario::Scenario nearby = runner::load_text(test.toml(), "it.toml", {});
  std::set<Tick> starts;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    scenario::set_seed(nearby, seed);
    const Duration gap =
        nearby.faults[1].window.at - nearby.faults[0].window.at - nearby.faults[0].window.length;
    EXPECT_GT(gap, 0);
    EXPECT_LE(gap, 150 * kMillisecond);
    starts.insert(nearby.faults[0].window.at);
  }
  EXPECT_GT(starts.size(), 10);
  scenario::set_seed(nearby, 7);
  EXPECT_EQ(nearby.faults[0].window, exact.faults[0].window);
  EXPECT_EQ(nearby.faults[1].window, exact.faults[1].window);
}

TEST(NearbyTimes, AStretchMakesEachFaultLonger_AndKeepsAShortGap) {
  scenario::Scenario test = runner::load_text(
      "cluster.nodes = 3\npublish.versions = 50\nrun = { exact_seed = 1, stretch = '1m' }\n"
      "fault = [{ kind = 'partition', between = [0, '*'], at = '2s', for = '8s' },\n"
      "         { kind = 'kill', nodes = 1, at = '10.1s', restart_after = '3s' }]",
      "it.toml", {});
  std::set<std::pair<Duration, Duration>> lengths;
  for (std::uint64_t seed = 20; seed > 0; --seed) {
    scenario::set_seed(test, seed);
    EXPECT_EQ(test.faults[1].window.at - test.faults[0].window.at - test.faults[0].window.length,
              100 * kMillisecond);
    lengths.emplace(test.faults[0].window.length, scenario::longest_downtime(test.faults[1]).value());
  }
  EXPECT_EQ(test.faults[0].window.length, 8 * kSecond);
  EXPECT_TRUE(lengths.contains({16 * kSecond, 6 * kSecond}));
  EXPECT_EQ(*lengths.rbegin(), std::pair(kMinute, kMinute));
}

}  // namespace
}  // namespace hearsay::testgen
