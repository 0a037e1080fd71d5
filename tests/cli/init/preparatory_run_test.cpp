#include "discovery/fault_free_run.hpp"

#include <gtest/gtest.h>

#include "tests/support/scripted_runner.hpp"

namespace hearsay::discovery {
namespace {

TEST(APreparatoryRun, HasATrafficLimitThatEndsAStorm) {
  ScriptedRunner scripted([](const scenario::Scenario& run) { return outcome_with(run); });
  try_description(
      scripted,
      "cluster.nodes = 3\n[nodes]\ncommand = 'it'\nport = 1\nwrite.run = 'put {version}'\nread.log = "
      "'got (.+)'",
      {});
  const scenario::TrafficLimit limit = scripted.started.at(0).plan.traffic_limit.value();
  EXPECT_TRUE(limit.is_exceeded(30'001, kSecond));
  EXPECT_FALSE(limit.is_exceeded(30'001, kMinute));
}

}  // namespace
}  // namespace hearsay::discovery
