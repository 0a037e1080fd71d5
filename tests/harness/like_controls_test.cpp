// A run without faults speaks only for a cluster of the same age, and with the same clients.

#include <gtest/gtest.h>

#include <vector>

#include "harness/follow_up_runs.hpp"
#include "harness/follow_ups.hpp"
#include "runner/load.hpp"
#include "workload/generator.hpp"

namespace hearsay::harness {
namespace {

class LikeControls : public ::testing::Test {
 protected:
  /// Each node that has a client takes a write.
  RunOnce script() {
    return [this](const scenario::Scenario& scenario) {
      started_.push_back(scenario);
      ExecutionResult made = {.measured = {.writers = workload::clients_of(scenario)}};
      made.outcome.programs.emplace();
      return made;
    };
  }

  scenario::Scenario first_ = runner::load_text(R"(
cluster.nodes = 3
run.age = "10m..20m"
fault = [{ kind = "corrupt", probability = 1, for = "3s" }]
[nodes]
command = "aged"
port = 80
owned = true
write = { run = "put {version}" }
read = { run = "get", match = '(.+)', every = "1s" })",
                                                "it.toml", {});
  std::vector<scenario::Scenario> started_;
};

TEST_F(LikeControls, ARunOfTheSameSeedIdlesAsLongAsTheFirst) {
  FollowUpRuns follow_up_runs(script());
  follow_up_runs.without_tolerances(
      first_, std::vector<history::Tolerance>{{history::Tolerance::Cause::damage, {1}, {}, "", 0}});
  follow_up_runs.to(follow_ups::fault_free_writes(first_, kMinute));
  ASSERT_EQ(started_.size(), 2U);
  for (const scenario::Scenario& control : started_)
    EXPECT_EQ(workload::idle_time(control), workload::idle_time(first_));
}

TEST_F(LikeControls, ClientsWaitAsLongInARunThatAsksWhatTheySee) {
  for (const scenario::Scenario& calm :
       {follow_ups::fault_free_reads(first_), follow_ups::fault_free_writers(first_),
        follow_ups::fault_free_files(first_, true)})
    EXPECT_GE(workload::idle_time(calm), 10 * kMinute) << calm.plan.limits.name;
}

TEST_F(LikeControls, TheAgeOfAYardstickIncludesTheIdleTime) {
  EXPECT_GE(follow_ups::fault_free_traffic(first_, 3, true, 100 * kSecond).run.length,
            workload::idle_time(first_) + 100 * kSecond);
}

TEST_F(LikeControls, RunsWithOtherClientsDoNotShareTheirWriters) {
  for (const NodeId clients : {1U, 3U}) {
    first_.clients.count = clients;
    EXPECT_EQ(FollowUpRuns(script()).to(follow_ups::fault_free_writers(first_)).measured.writers, clients);
  }
}

}  // namespace
}  // namespace hearsay::harness
