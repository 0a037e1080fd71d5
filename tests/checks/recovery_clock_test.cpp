// When the time of `data_recovery` begins, and when it ends.

#include <gtest/gtest.h>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

class RecoveryClock : public ::testing::Test {
 protected:
  static scenario::Scenario with_two_faults(const std::string& workload) {
    scenario::Scenario scenario = written_server(workload);
    for (const char* name : {"cut", "lag"}) scenario.faults.emplace_back().name = name;
    return scenario;
  }
};

TEST_F(RecoveryClock, StartsAtTheEndOfACutThoughASteadyFaultGoesOn) {
  Written run(with_two_faults("versions"));
  run.add(history::OpenFaults{0, {2}, {2}});
  run.add(history::OpenFaults{kSecond, {1, 2}, {2}});
  const VersionIndex version = run.write(2 * kSecond, 0);
  for (const NodeId node : {0U, 2U}) run.read(3 * kSecond, node, {version});
  run.add(history::OpenFaults{11 * kSecond, {2}, {2}});
  run.read(12 * kSecond, 1, {});
  run.read(30 * kSecond, 1, {version});
  EXPECT_EQ(run.end().stats_of("data_recovery").value().max, 19 * kSecond);
}

TEST_F(RecoveryClock, DoesNotRunForANodeThatNeverServesADeletedValue) {
  Written run(with_two_faults("map"));
  run.add(history::OpenFaults{kSecond, {1}});
  const VersionIndex value = run.write(2 * kSecond, 0, 1);
  for (const NodeId node : {0U, 1U}) run.read(3 * kSecond, node, {value});
  run.write(6 * kSecond, 0, 1, true);
  run.read_all(7 * kSecond, {});
  run.add(history::OpenFaults{8 * kSecond, {}});
  for (const Tick at : {9 * kSecond, 50 * kSecond}) run.read_all(at, {});
  const metrics::ProgramResult found = run.end();
  EXPECT_EQ(found.stats_of("data_recovery").value().max, 0);
  EXPECT_EQ(found.count_of("slow_data"), 0U);
  EXPECT_TRUE(violations_in(found).empty());
}

}  // namespace
}  // namespace hearsay::checks
