// What a run could not see is not judged, and what never happened is no success.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

#include "checks/kinds.hpp"
#include "checks/membership_views.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

class UnseenIsNoPass : public ::testing::Test {
 protected:
  using What = history::NodeChange::Type;

  UnseenIsNoPass() { scenario_.faults.emplace_back().name = "fault"; }

  scenario::Server& server() { return scenario_.programs.server.value(); }

  /// The first `nodes` nodes see each other.
  static void introduce(Written& run, NodeId nodes) {
    for (NodeId node = 0; node < nodes; ++node)
      for (NodeId about = 0; about < nodes; ++about) run.add(history::ViewChange{0, node, about, true});
    run.add(history::InstantEnd{0});
  }

  scenario::Scenario scenario_ = written_server();
};

TEST_F(UnseenIsNoPass, TheTrafficOfALoneSurvivorIsNotJudged) {
  for (const bool is_alone : {false, true}) {
    Written run(scenario_);
    run.add(history::NodeChange{kSecond, 2, What::killed, 1, true});
    if (is_alone) run.add(history::NodeChange{kSecond, 1, What::killed, 1, true});
    const metrics::ProgramResult found = run.end();
    EXPECT_EQ(found.stats_of(kRestless).has_value(), !is_alone);
    EXPECT_EQ(found.unevaluated.contains(kRestless), is_alone);
  }
}

TEST_F(UnseenIsNoPass, LastWritesThatTheBudgetCutsShortAreNotJudged) {
  using history::Operation;
  scenario_.publish.versions = 1;
  for (const bool is_cut_short : {false, true}) {
    Written run(scenario_);
    run.read_all(2 * kSecond, {run.write(kSecond, 0)});
    run.conclude();
    run.add(history::PhaseChange{.at = kMinute, .phase = history::Phase::after, .writers = 3});
    run.add(Operation{.function = Operation::Function::write,
                      .node = 0,
                      .purpose = history::Purpose::after,
                      .result = Operation::Result::ok});
    run.found().cut_short = is_cut_short;
    EXPECT_EQ(run.finish().stats_of("read_only").has_value(), !is_cut_short);
  }
}

TEST_F(UnseenIsNoPass, AnInvariantWithAlwaysIsNotJudgedOnceANodeFallsSilent) {
  server().invariants["whole"].is_always = true;
  for (const bool answers_again : {false, true}) {
    Written run(scenario_);
    for (NodeId node = 0; node < 3; ++node) run.add(history::InvariantReply{kSecond, node, "whole", true});
    run.add(history::InvariantReply{9 * kSecond, 1, "whole", std::nullopt, "", "no answer"});
    if (answers_again) run.add(history::InvariantReply{20 * kSecond, 1, "whole", true});
    const metrics::ProgramResult found = run.end();
    EXPECT_FALSE(found.stats_of(kBreaches).has_value());
    EXPECT_TRUE(found.description_error.contains("without any fault, node 1 gave no answer"));
  }
}

TEST_F(UnseenIsNoPass, WritesThatClientsNeverSentCountAsRefused) {
  scenario_.publish.versions = 1'000;
  Written run(scenario_);
  run.read_all(3 * kSecond, {run.write(kSecond, 0), run.write(2 * kSecond, 1)});
  const metrics::ProgramResult found = run.end();
  EXPECT_EQ(found.stats_of(kRefused).value().count, 1'000U);
  EXPECT_EQ(found.stats_of(kRefused).value().sum, 998);
  EXPECT_EQ(found.unanswered, 998U);
}

TEST_F(UnseenIsNoPass, OnlyALogLeavesTheBeliefsOfARestartedNodeUnknown) {
  for (const Duration every : {Duration{0}, kSecond}) {
    server().members = scenario::RequestSpec{.every = every};
    Written run(scenario_);
    introduce(run, 3);
    for (const What what : {What::killed, What::starts, What::ready})
      run.add(history::NodeChange{kSecond, 2, what, 1});
    run.add(history::InstantEnd{kSecond});
    EXPECT_EQ(run.end().count_of(kMembershipErrors) > 0, every > 0);
  }
}

TEST_F(UnseenIsNoPass, AJoinThatAPausedNodeNeverSeesIsInfinitelyLong) {
  MembershipViews views(3);
  for (NodeId node = 0; node < 2; ++node) {
    views.ready(node, 0);
    views.update_view(node, 1 - node, true, 0);
  }
  views.set_absent(2);
  views.begin();
  views.restarted(2, kSecond);
  views.ready(2, kSecond);
  views.set_paused(0, true, kSecond);
  for (const NodeId about : {0U, 1U}) views.update_view(2, about, true, 2 * kSecond);
  views.update_view(1, 2, true, 2 * kSecond);
  views.take_sample(2 * kSecond);
  views.set_paused(0, false, 3 * kSecond);
  views.take_sample(3 * kSecond);
  metrics::ProgramResult found;
  views.conclude(history::Outages(3, {}), {}, kMinute, found);
  EXPECT_EQ(found.measure(kJoining).max, kNever);
}

TEST_F(UnseenIsNoPass, AMissedDeathShowsOnlyInTheEnd) {
  server().members = scenario::RequestSpec{.every = kSecond};
  Written run(scenario_);
  introduce(run, 3);
  run.add(history::NodeChange{5 * kSecond, 2, What::killed, 1, true});
  const metrics::Finding missed = run.end(kMinute).findings_of(kMembershipErrors).at(0);
  EXPECT_EQ(missed.at, 5 * kSecond);
  EXPECT_EQ(shows_at(missed, kMinute), kMinute);
}

}  // namespace
}  // namespace hearsay::checks
