#include <gtest/gtest.h>

#include <string>

#include "scenario/fault_times.hpp"
#include "scenario/phase.hpp"
#include "scenario/reader.hpp"
#include "tests/support/written.hpp"

namespace hearsay::faults {
namespace {

scenario::Scenario servers_with_fault(const std::string& keys) {
  return scenario::read_text("nodes = { command = 'x', port = 8000 }\nfault = [{ at = '1s', " + keys + " }]",
                             "times.toml", testing::all_known(), {});
}

TEST(FaultTimes, AnUpgradeIsDoneAfterItsLastTurn) {
  const scenario::Scenario run =
      servers_with_fault("kind = 'upgrade', nodes = '0..2', restart_after = '2s', gap = '5s'");
  EXPECT_EQ(scenario::time_until_done(run.faults.at(0), 5), 16 * kSecond);
  EXPECT_EQ(scenario::phases(run).at(0).window.length, 16 * kSecond);
  EXPECT_EQ(scenario::latest_end(run.faults.at(0), 3, kMinute), 17 * kSecond);
}

TEST(FaultTimes, OnlyAGracefulUpgradeMayNeedItsGrace) {
  const std::string keys = "kind = 'upgrade', restart_after = '1s', gap = '1s', grace = '10s'";
  EXPECT_EQ(scenario::latest_end(servers_with_fault(keys).faults.at(0), 2, kMinute), 4 * kSecond);
  EXPECT_EQ(scenario::latest_end(servers_with_fault(keys + ", by = 'stop'").faults.at(0), 2, kMinute),
            24 * kSecond);
}

TEST(FaultTimes, ChurnLastsAsLongAsItsWindowButItsLastNodeComesBackLater) {
  const std::string keys = "kind = 'churn', rate = '1/s', restart_after = '1s..3s'";
  const scenario::Scenario run = servers_with_fault(keys + ", for = '10s'");
  EXPECT_EQ(scenario::length_of_opening(run.faults.at(0), 5), 10 * kSecond);
  EXPECT_EQ(scenario::time_until_done(run.faults.at(0), 5), 13 * kSecond);
  EXPECT_EQ(scenario::length_of_opening(servers_with_fault(keys).faults.at(0), 5), kNever);
}

}  // namespace
}  // namespace hearsay::faults
