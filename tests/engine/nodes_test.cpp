#include "gossip/engine/nodes.hpp"

#include <gtest/gtest.h>

namespace hearsay::engine {
namespace {

TEST(Nodes, AllAreUpAndAttendAtFirst) {
  const NodeStates nodes(3);
  EXPECT_TRUE(nodes.is_up(2));
  EXPECT_TRUE(nodes.all_handle_immediately());
  EXPECT_TRUE(nodes.handles_immediately(2));
  EXPECT_FALSE(nodes.is_paused(2));
  EXPECT_FALSE(nodes.is_slow(2));
}

TEST(Nodes, GoDownAndComeUp) {
  NodeStates nodes(3);
  nodes.take_down(1);
  EXPECT_FALSE(nodes.is_up(1));
  EXPECT_TRUE(nodes.is_up(2));
  nodes.bring_up(1);
  EXPECT_TRUE(nodes.is_up(1));
}

TEST(Nodes, GoOnOnceAllTheirPausesHaveEnded) {
  NodeStates nodes(3);
  nodes.pause(1);
  nodes.pause(1);
  EXPECT_TRUE(nodes.is_up(1));
  EXPECT_FALSE(nodes.all_handle_immediately());
  EXPECT_TRUE(nodes.handles_immediately(0));
  nodes.resume(1);
  EXPECT_TRUE(nodes.is_paused(1));
  EXPECT_FALSE(nodes.handles_immediately(1));
  nodes.resume(1);
  EXPECT_FALSE(nodes.is_paused(1));
  EXPECT_TRUE(nodes.handles_immediately(1));
  EXPECT_TRUE(nodes.all_handle_immediately());
}

TEST(Nodes, APauseStaysOnANodeThatIsDown) {
  NodeStates nodes(3);
  nodes.pause(1);
  nodes.take_down(1);
  nodes.bring_up(1);
  EXPECT_TRUE(nodes.is_paused(1));
}

/// How long a timer of 1 s takes if node 1 sets it at `at`.
Duration second_of_node_1(const NodeStates& nodes, Tick at) {
  return nodes.when(1, nodes.local_time(1, at) + static_cast<double>(kSecond)) - at;
}

TEST(Nodes, AClockRunsAtTheProductOfAllFactorsThatLieOnIt) {
  NodeStates nodes(3);
  EXPECT_EQ(second_of_node_1(nodes, 7), kSecond);
  nodes.skew(1, 0.5, 10);
  EXPECT_EQ(second_of_node_1(nodes, 10), 2 * kSecond);
  nodes.skew(1, 4, 20);
  EXPECT_EQ(second_of_node_1(nodes, 20), kSecond / 2);
  nodes.unskew(1, 0.5, 30);
  EXPECT_EQ(second_of_node_1(nodes, 30), kSecond / 4);
  nodes.unskew(1, 4, 40);
  EXPECT_EQ(second_of_node_1(nodes, 40), kSecond);
  EXPECT_EQ(nodes.local_time(2, 40), 40) << "node 2 has no skew";
}

// With floating-point numbers, 0.1 * 3 * 0.7 and 0.7 * 3 * 0.1 differ.
TEST(Nodes, TheOrderOfTheFactorsDoesNotMatter) {
  NodeStates nodes(3);
  for (const double factor : {0.1, 3.0, 0.7}) nodes.skew(1, factor, 0);
  for (const double factor : {0.7, 3.0, 0.1}) nodes.skew(2, factor, 0);
  EXPECT_EQ(nodes.local_time(1, kHour), nodes.local_time(2, kHour));
}

TEST(Nodes, AClockNeverJumps) {
  NodeStates nodes(3);
  nodes.skew(1, 2, 100);
  nodes.skew(1, 3, 200);
  nodes.unskew(1, 2, 300);
  for (const auto& [at, shows] :
       {std::pair{50, 50}, {100, 100}, {150, 200}, {200, 300}, {300, 900}, {310, 930}})
    EXPECT_EQ(nodes.local_time(1, at), shows) << at;
}

TEST(Nodes, WhatAClockShowedTellsWhenItDid) {
  NodeStates nodes(3);
  nodes.skew(1, 2, 100);
  nodes.skew(1, 3, 200);
  nodes.unskew(1, 2, 300);
  for (const Tick at : {0, 50, 100, 150, 200, 250, 300, 1'000})
    EXPECT_EQ(nodes.when(1, nodes.local_time(1, at)), at);
}

TEST(Nodes, ATimerThatRunsGoesOnAtTheNewSpeed) {
  NodeStates nodes(3);
  nodes.skew(1, 2, 100);
  EXPECT_EQ(nodes.retimed(1, 300), 200);
  nodes.unskew(1, 2, 150);
  EXPECT_EQ(nodes.retimed(1, 200), 250) << "half of it was left, at half the speed";
}

}  // namespace
}  // namespace hearsay::engine
