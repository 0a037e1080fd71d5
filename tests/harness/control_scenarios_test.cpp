// A second run differs from the first one only in what it tests.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/follow_up_runs.hpp"
#include "harness/follow_ups.hpp"
#include "runner/load.hpp"

namespace hearsay::harness {
namespace {

class ControlScenarios : public ::testing::Test {
 protected:
  const scenario::Scenario first_ = runner::load_text(R"(
seed = 7
cluster.nodes = 4
network.latency = "170ms"
publish = { versions = 30, interval = "3s" }
nodes = { command = "controlled", port = 80, write = { run = "put {version}" }, read = { log = 'got (.+)' } }
fault = [{ name = "off", kind = "power-off", nodes = 1, at = "1s", restart_after = "2s" },
         { name = "noise", kind = "corrupt", probability = 1, at = "9s", for = "3s" }])",
                                                      "it.toml", {});
  std::vector<scenario::Scenario> started_;
  FollowUpRuns follow_up_runs_ = FollowUpRuns([this](const scenario::Scenario& scenario) {
    started_.push_back(scenario);
    ExecutionResult made;
    made.outcome.programs.emplace();
    return made;
  });
};

TEST_F(ControlScenarios, AYardstickHasTheSameLinksSizeLoadAndAge) {
  const scenario::Scenario calm = follow_ups::fault_free_traffic(first_, 4, true, 100 * kSecond);
  EXPECT_THAT(calm.faults, ::testing::IsEmpty());
  EXPECT_EQ(calm.network.latency.value().low, 170 * kMillisecond);
  EXPECT_EQ(calm.cluster.nodes, 4U);
  EXPECT_EQ(calm.publish.versions, 30U);
  EXPECT_EQ(calm.publish.interval, 3 * kSecond);
  EXPECT_GE(calm.run.length, 100 * kSecond);
}

TEST_F(ControlScenarios, ALossOfPowerKeepsItsFilesAndTheOtherFaultsStay) {
  follow_up_runs_.without_tolerances(
      first_,
      std::vector<history::Tolerance>{{history::Tolerance::Cause::lost_data, {1}, 1, "", 3 * kSecond}});
  const scenario::Scenario& control = started_.at(0);
  EXPECT_EQ(control.seed, 7U);
  ASSERT_THAT(scenario::names(control.faults), ::testing::ElementsAre("off", "noise"));
  EXPECT_TRUE(control.faults[0].is("state", "synced"));
}

}  // namespace
}  // namespace hearsay::harness
