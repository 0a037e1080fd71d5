#include "checks/membership_views.hpp"

#include <gtest/gtest.h>

#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

/// Three nodes that see each other at time 0. Times are in seconds.
class BeliefsOfThree : public ::testing::Test {
 protected:
  BeliefsOfThree() {
    for (NodeId node = 0; node < 3; ++node) {
      views_.ready(node, 0);
      for (NodeId about = 0; about < 3; ++about) views_.update_view(node, about, true, 0);
    }
    views_.take_sample(0);
    views_.begin();
  }

  void update_view(NodeId node, NodeId about, bool is_alive, Tick at) {
    views_.update_view(node, about, is_alive, at * kSecond);
    views_.take_sample(at * kSecond);
  }

  void cut_off(NodeId node, bool is_cut, Tick at) {
    for (NodeId other = 0; other < 3; ++other)
      if (other != node) views_.set_cut(node, other, is_cut, at * kSecond);
    views_.take_sample(at * kSecond);
  }

  metrics::MetricStats figure(std::string_view name) {
    found_ = {};
    views_.conclude(history::Outages(3, {}), {}, 500 * kSecond, found_);
    return found_.measure(name);
  }

  MembershipViews views_{3};
  metrics::ProgramResult found_;
};

TEST_F(BeliefsOfThree, ANodeReturnsAlsoAtAPeerThatMarkedItDeadBeforeItDied) {
  cut_off(0, true, 5);
  update_view(0, 2, false, 10);
  views_.went_down(2, 20 * kSecond);
  update_view(1, 2, false, 25);
  cut_off(0, false, 60);
  update_view(0, 2, true, 61);
  update_view(0, 2, false, 66);
  EXPECT_EQ(figure(kReturns).sum, 1);
  EXPECT_EQ(found_.findings_of(kWarning).at(0).kind.name, kComesBack.name);
  EXPECT_EQ(found_.count_of(kMembershipErrors), 0U);
}

TEST_F(BeliefsOfThree, APollJustAfterTheDeathShowsNoReturn) {
  views_.set_poll_period(5 * kSecond);
  update_view(0, 2, false, 5);
  views_.went_down(2, 11 * kSecond);
  update_view(0, 2, true, 15);
  EXPECT_EQ(figure(kReturns).sum, 0);
}

TEST_F(BeliefsOfThree, LateNewsOfAnUnknownLifeIsNoReturn) {
  views_.misses_new_incarnation(0, 2, 10 * kSecond);
  views_.went_down(2, 11 * kSecond);
  update_view(0, 2, true, 12);
  EXPECT_EQ(figure(kReturns).sum, 0);
}

TEST_F(BeliefsOfThree, DetectionWaitsForTheLastNode) {
  views_.went_down(2, 10 * kSecond);
  update_view(0, 2, false, 12);
  EXPECT_EQ(figure(kDetection).max, kNever);
  EXPECT_EQ(found_.count_of(kMembershipErrors), 1U);
  update_view(1, 2, false, 17);
  EXPECT_EQ(figure(kDetection).max, 7 * kSecond);
  EXPECT_EQ(figure(kFalseDeaths).sum, 0);
  EXPECT_TRUE(violations_in(found_).empty());
}

TEST_F(BeliefsOfThree, APausedNodeMustStillSeeADeathButItsPauseDoesNotCount) {
  views_.went_down(2, 10 * kSecond);
  views_.set_paused(1, true, 11 * kSecond);
  update_view(0, 2, false, 12);
  views_.set_paused(1, false, 111 * kSecond);
  views_.take_sample(111 * kSecond);
  EXPECT_EQ(figure(kDetection).max, kNever);
  update_view(1, 2, false, 115);
  EXPECT_EQ(figure(kDetection), (metrics::MetricStats{1, 5 * kSecond, 5 * kSecond, 5 * kSecond}));
}

TEST_F(BeliefsOfThree, NobodyIsBlamedForAnExitThatHasJustCome) {
  for (const auto& [at, mistakes] : {std::pair(480, 0U), {100, 1U}}) {
    views_.went_down(2, at * kSecond);
    views_.ended_by_itself(2, at * kSecond);
    EXPECT_EQ(figure(kDetection).max == kNever, mistakes > 0);
    EXPECT_EQ(found_.count_of(kMembershipErrors), mistakes);
  }
}

TEST_F(BeliefsOfThree, ANodeThatIsUpMustListItselfAgain) {
  views_.update_self_view(1, false, 10 * kSecond);
  views_.take_sample(10 * kSecond);
  EXPECT_EQ(views_.settles(), kNever);
  figure(kDetection);
  EXPECT_EQ(violations_in(found_).at(0).kind.name, "evicts-itself");
  views_.update_self_view(1, true, 20 * kSecond);
  figure(kDetection);
  EXPECT_TRUE(violations_in(found_).empty());
}

TEST_F(BeliefsOfThree, NobodyIsBlamedForBelievingALeavingNodeGone) {
  views_.leaves(2, 10 * kSecond);
  update_view(0, 2, false, 11);
  update_view(2, 0, false, 12);
  views_.went_down(2, 15 * kSecond);
  update_view(1, 2, false, 17);
  EXPECT_EQ(figure(kFalseDeaths).sum, 0);
  EXPECT_EQ(figure(kDetection).max, 2 * kSecond);
  update_view(0, 2, true, 20);
  EXPECT_EQ(figure(kReturns).sum, 1);
  EXPECT_EQ(found_.findings_of(kMembershipErrors).at(0).kind.name, kComesBack.name);
}

TEST_F(BeliefsOfThree, ADeathRightAfterAStepOfAClockWarns) {
  views_.stepped(0, 100 * kSecond);
  update_view(0, 1, false, 101);
  update_view(0, 1, true, 102);
  EXPECT_EQ(figure(kFalseDeaths).sum, 1);
  EXPECT_EQ(found_.findings_of(kWarning).at(0).kind.name, kWallClock.name);
}

TEST(AStepOfAClock, IsNotBlamedForADeathThatAnotherFaultMayHaveCaused) {
  for (const Tick delays_begin : {kSecond, kMinute}) {
    scenario::Scenario scenario = written_server("versions", [](scenario::Server& server) {
      server.members = scenario::RequestSpec{.every = kSecond};
    });
    scenario.faults.resize(2);
    scenario.faults[0].effect = scenario::Effect::steps;
    scenario.faults[1].effect = scenario::Effect::delays;
    scenario.faults[1].window.at = delays_begin;
    Written run(scenario);
    for (NodeId pair = 0; pair < 9; ++pair) run.add(history::ViewChange{0, pair / 3, pair % 3, true});
    run.add(history::NodeChange{20 * kSecond, 0, history::NodeChange::Type::stepped});
    run.add(history::ViewChange{21 * kSecond, 0, 1, false});
    const auto blames_clock = [](const metrics::Finding& each) { return each.kind.name == kWallClock.name; };
    EXPECT_EQ(std::ranges::any_of(run.end().findings, blames_clock), delays_begin == kMinute);
  }
}

TEST_F(BeliefsOfThree, AMistakeThatIsStillYoungIsNotCalledLasting) {
  cut_off(2, true, 400);
  update_view(0, 2, false, 405);
  cut_off(2, false, 498);
  views_.passed(2, 0, 500 * kSecond);
  figure(kMerge);
  EXPECT_TRUE(
      found_.findings_of(kMembershipErrors).at(0).text.starts_with("a live node is still believed dead"));
}

TEST_F(BeliefsOfThree, ARestartBreaksDetectionOffAndBeginsAMerge) {
  views_.went_down(2, 10 * kSecond);
  views_.restarted(2, 13 * kSecond);
  views_.ready(2, 14 * kSecond);
  update_view(2, 0, true, 15);
  update_view(2, 1, true, 18);
  EXPECT_EQ(figure(kDetection).count, 0U);
  EXPECT_EQ(figure(kDetection).max_censored, 3 * kSecond);
  EXPECT_EQ(figure(kMerge).max, 5 * kSecond);
}

TEST_F(BeliefsOfThree, AnOldSuspicionIsNoFalseDeathButDelaysTheMerge) {
  cut_off(2, true, 10);
  cut_off(2, false, 14);
  EXPECT_EQ(figure(kMerge).max, 0);
  EXPECT_EQ(views_.settles(), 44 * kSecond);
  update_view(0, 2, false, 16);
  EXPECT_EQ(figure(kMerge).max, kNever);
  update_view(0, 2, true, 20);
  EXPECT_EQ(figure(kFalseDeaths).sum, 0);
  update_view(0, 2, false, 44);
  update_view(0, 2, true, 50);
  EXPECT_EQ(figure(kFalseDeaths).sum, 1);
  EXPECT_EQ(figure(kMerge).max, 6 * kSecond);
  EXPECT_EQ(figure(kMerge).count, 1U);
}

TEST_F(BeliefsOfThree, APartitionExcusesOnlyTheNodesThatItSeparates) {
  cut_off(2, true, 10);
  update_view(0, 2, false, 15);
  update_view(2, 1, false, 15);
  EXPECT_EQ(figure(kFalseDeaths).sum, 0);
  update_view(0, 1, false, 16);
  EXPECT_EQ(figure(kFalseDeaths).sum, 1);
}

TEST_F(BeliefsOfThree, APausedNodeIsNotReachableAndItsWaitBeginsWhenItResumes) {
  views_.set_paused(1, true, 5 * kSecond);
  update_view(0, 1, false, 8);
  views_.went_down(2, 10 * kSecond);
  update_view(0, 2, false, 12);
  EXPECT_EQ(figure(kFalseDeaths).sum, 0);
  views_.set_paused(1, false, 20 * kSecond);
  views_.take_sample(20 * kSecond);
  update_view(1, 2, false, 23);
  EXPECT_EQ(figure(kDetection).max, 3 * kSecond);
}

TEST_F(BeliefsOfThree, TheNextPartitionBreaksAMergeOff) {
  cut_off(2, true, 10);
  update_view(0, 2, false, 15);
  cut_off(2, false, 20);
  cut_off(1, true, 24);
  EXPECT_EQ(figure(kMerge).count, 0U);
  EXPECT_EQ(figure(kMerge).censored, 1U);
  EXPECT_EQ(figure(kMerge).max_censored, 4 * kSecond);
}

TEST_F(BeliefsOfThree, ADeadNodeThatComesBackOnceWarnsAndAgainAndAgainFails) {
  views_.went_down(2, 10 * kSecond);
  for (const NodeId node : {0U, 1U}) update_view(node, 2, false, 12);
  EXPECT_EQ(views_.settles(), 42 * kSecond) << "what is right must stay right";
  for (const Tick at : {40, 60}) {
    update_view(0, 2, true, at);
    update_view(0, 2, false, at + 1);
    EXPECT_EQ(figure(kReturns).sum, at == 40 ? 1 : 2);
    EXPECT_EQ(found_.findings_of(at == 40 ? kWarning : kMembershipErrors).at(0).kind.name, "comes-back");
    EXPECT_EQ(violations_in(found_).empty(), at == 40);
  }
}

TEST_F(BeliefsOfThree, AYoungMistakeIsNotSaidToStay) {
  update_view(0, 1, false, 499);
  figure(kMembershipErrors);
  EXPECT_EQ(found_.findings_of(kMembershipErrors).at(0).kind.name, "hasty");
}

TEST_F(BeliefsOfThree, WhatARestartedNodeDoesNotTellIsUnknown) {
  views_ = MembershipViews(3, true);
  for (NodeId node = 0; node < 3; ++node) {
    views_.ready(node, 0);
    for (NodeId about = 0; about < 3; ++about) update_view(node, about, true, 0);
  }
  views_.begin();
  views_.went_down(2, 10 * kSecond);
  views_.restarted(2, 11 * kSecond);
  views_.ready(2, 11 * kSecond);
  views_.take_sample(11 * kSecond);
  update_view(2, 0, true, 14);
  EXPECT_EQ(figure(kMerge).count, 0U) << "node 2 has not shown that it sees node 1";
  EXPECT_TRUE(found_.unevaluated.contains(kMerge));
  EXPECT_EQ(found_.count_of(kMembershipErrors), 0U);
  update_view(2, 1, false, 15);
  figure(kMembershipErrors);
  EXPECT_EQ(found_.count_of(kMembershipErrors), 1U);
}

}  // namespace
}  // namespace hearsay::checks
