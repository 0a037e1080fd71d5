// The last phase of a run: clients write again after the faults.

#include <gtest/gtest.h>

#include <set>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

/// `takers` take the last write, and `writers` nodes take one without faults.
metrics::ProgramResult after_last_writes(const std::set<NodeId>& takers, NodeId writers) {
  using history::Operation;
  scenario::Scenario scenario = written_server();
  scenario.publish.versions = 1;
  scenario.faults.emplace_back().name = "nap";
  Written run(scenario);
  run.read_all(2 * kSecond, {run.write(kSecond, 0)});
  run.conclude();
  run.add(history::PhaseChange{.at = kMinute, .phase = history::Phase::after, .writers = writers});
  for (NodeId node = 0; node < 3; ++node)
    run.add(Operation{.function = Operation::Function::write,
                      .node = node,
                      .purpose = history::Purpose::after,
                      .invoked = kMinute,
                      .completed = kMinute,
                      .result = takers.contains(node) ? Operation::Result::ok : Operation::Result::failed,
                      .error = "read only"});
  return run.finish();
}

TEST(LastWrites, AsManyNodesMustTakeThemAsWithoutFaults) {
  EXPECT_EQ(after_last_writes({0, 1, 2}, 3).stats_of("read_only").value().sum, 0);
  const std::vector<metrics::Finding> refusals = after_last_writes({0, 2}, 3).findings_of("read_only");
  ASSERT_EQ(refusals.size(), 1U);
  EXPECT_EQ(refusals[0].node, 1U);
}

TEST(LastWrites, AnotherNodeMayHaveBecomeTheLeader) {
  EXPECT_EQ(after_last_writes({2}, 1).stats_of("read_only").value().sum, 0);
  EXPECT_EQ(after_last_writes({}, 1).stats_of("read_only").value().sum, 1);
}

TEST(LastWrites, AreNotJudgedIfTheRunEndsBeforeThem) {
  scenario::Scenario scenario = written_server();
  scenario.publish.versions = 1;
  Written run(scenario);
  run.read_all(2 * kSecond, {run.write(kSecond, 0)});
  EXPECT_FALSE(run.end().stats_of("read_only"));
}

}  // namespace
}  // namespace hearsay::checks
