// The kind of a lost version gives advice that would have helped.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

class KindsOfLoss : public ::testing::Test {
 protected:
  using What = history::NodeChange::Type;

  KindsOfLoss() { scenario_.faults.emplace_back().name = "fault"; }

  scenario::Scenario scenario_ = written_server();
};

TEST_F(KindsOfLoss, ASenderIsNotToldToRetryIfItsRetryArrived) {
  using Fared = history::Message::Type;
  for (const bool retries : {false, true}) {
    Written run(scenario_);
    const std::vector<VersionIndex> told = {run.write(kSecond, 0)};
    const auto send = [&](Tick at, NodeId to, FaultId fate) {
      run.add(history::Message{at, 0, to, Fared::sent, kNoFault, told});
      run.add(history::Message{at, 0, to, fate == kNoFault ? Fared::delivered : Fared::dropped, fate, told});
    };
    send(kSecond, 1, kNoFault);
    send(kSecond, 2, 1);
    if (retries) send(2 * kSecond, 2, kNoFault);
    for (const NodeId node : {0U, 1U}) run.read(9 * kSecond, node, told);
    run.read(9 * kSecond, 2, {});
    EXPECT_EQ(run.end().findings_of(kMissing).at(0).kind.name, retries ? kNotReached.name : kNotRetried.name);
  }
}

TEST_F(KindsOfLoss, ANodeIsToldToAskOthersOnlyIfOneOfThemHasTheVersion) {
  for (const bool has_spread : {false, true}) {
    Written run(scenario_);
    const std::vector<VersionIndex> written = {run.write(kSecond, 0)};
    run.read(kSecond, 0, written);
    for (const What what : {What::wiped, What::starts, What::ready})
      run.add(history::NodeChange{2 * kSecond, 0, what, 1});
    run.read(9 * kSecond, 0, {});
    for (const NodeId node : {1U, 2U})
      run.read(9 * kSecond, node, has_spread ? written : std::vector<VersionIndex>());
    EXPECT_EQ(violations_in(run.end()).at(0).kind.name, has_spread ? kNotRecovered.name : kNotReached.name);
  }
}

TEST_F(KindsOfLoss, PeersMustTakeBackWhatItsOwnerStillServes) {
  scenario_.programs.owned = true;
  for (const bool returns : {false, true}) {
    Written run(scenario_);
    const VersionIndex entry = run.write(kSecond, 2);
    run.read_all(2 * kSecond, {entry});
    for (const NodeId node : {0U, 1U}) run.read(10 * kSecond, node, {});
    if (returns) run.read_all(30 * kSecond, {entry});
    EXPECT_EQ(run.end().stats_of(kMissing).value().sum, returns ? 0 : 1);
  }
}

TEST_F(KindsOfLoss, AnExitUnderARestartPolicyMayTakeWhatOnlyMemoryHad) {
  for (const bool is_durable : {false, true}) {
    scenario_.programs.durable = is_durable;
    Written run(scenario_);
    run.read(kSecond, 0, {run.write(kSecond, 0)});
    run.add(history::NodeChange{.at = 2 * kSecond,
                                .node = 0,
                                .what = What::killed,
                                .was_up = true,
                                .exit = ProcessExit::of_wait(1 << 8),
                                .is_restarted = true});
    for (const What what : {What::starts, What::ready}) run.add(history::NodeChange{3 * kSecond, 0, what});
    run.read_all(30 * kSecond, {run.write(20 * kSecond, 1)});
    EXPECT_EQ(run.end().count_of(kGone), is_durable ? 1U : 0U);
  }
}

}  // namespace
}  // namespace hearsay::checks
