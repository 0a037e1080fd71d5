// The runner of this machine, on simulations.

#include "runner/local.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <latch>
#include <stdexcept>
#include <string>
#include <vector>

#include "runner/load.hpp"

namespace hearsay::runner {
namespace {

/// The first ones take longest.
std::vector<scenario::Scenario> shrinking_clusters() {
  std::vector<scenario::Scenario> all;
  for (const int nodes : {300, 100, 30, 10, 5, 4})
    all.push_back(load_text("world = \"sim\"\ncluster.nodes = " + std::to_string(nodes), "it.toml", {}));
  return all;
}

TEST(RunEach, GivesOutcomesInOrderUntilNoMoreAreNeeded) {
  for (const std::uint32_t threads : {1U, 4U}) {
    std::vector<std::uint32_t> nodes;
    const auto take = [&](std::size_t index, const Runs& run) {
      EXPECT_EQ(index, nodes.size());
      nodes.push_back(run.outcome.value().nodes);
      return nodes.back() > 10;
    };
    RunWatcher watch;
    LocalRunner(threads).run_each(shrinking_clusters(), take, watch);
    EXPECT_THAT(nodes, ::testing::ElementsAre(300, 100, 30, 10));
  }
}

/// Skips the scenarios with odd indexes, and tells when it is asked about the last one.
class EverySecond final : public RunWatcher {
 public:
  bool skips(std::size_t index) override {
    if (index == 5) last.count_down();
    return index % 2 == 1;
  }

  std::latch last{1};
};

TEST(RunEach, SkipsWhatIsNotNeededAndRunsOnWhileAResultIsTaken) {
  EverySecond watch;
  std::vector<bool> have_run;
  const auto take = [&](std::size_t, const Runs& run) {
    watch.last.wait();
    have_run.push_back(run.outcome.has_value());
    return true;
  };
  LocalRunner(2).run_each(shrinking_clusters(), take, watch);
  EXPECT_THAT(have_run, ::testing::ElementsAre(true, false, true, false, true, false));
}

TEST(RunEach, ThrowsWhatTheTakerThrew) {
  RunWatcher watch;
  const auto take = [](std::size_t, const Runs&) -> bool { throw std::range_error("no"); };
  EXPECT_THROW(LocalRunner(4).run_each(shrinking_clusters(), take, watch), std::range_error);
}

TEST(RunEach, StartsNothingAfterItsTimeLimit) {
  TimeLimit over(0);
  int taken = 0;
  LocalRunner(4).run_each(shrinking_clusters(), [&](std::size_t, const Runs&) { return ++taken > 0; }, over);
  EXPECT_EQ(taken, 0);
}

}  // namespace
}  // namespace hearsay::runner
