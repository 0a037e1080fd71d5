#include "gossip/engine/queue.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <span>
#include <utility>

namespace hearsay::engine {
namespace {

using ::testing::Pair;

/// When the next events happen, and how many there are at that instant; {}: there are none.
std::pair<Tick, std::size_t> next(EventQueue& queue, Tick last = kNever) {
  const std::span<const Event> due = queue.take(last);
  return due.empty() ? std::pair<Tick, std::size_t>() : std::pair(due.front().at, due.size());
}

TEST(Queue, GivesTheEventsOfOneInstantTogether) {
  EventQueue queue;
  for (const Tick at : {70'000, 5, 70'000, 300}) queue.push({.at = at});
  EXPECT_THAT(next(queue), Pair(5, 1));
  EXPECT_THAT(next(queue), Pair(300, 1));
  queue.push({.at = 70'000});
  EXPECT_THAT(next(queue), Pair(70'000, 3));
  EXPECT_THAT(next(queue), Pair(0, 0));
}

TEST(Queue, GivesNothingThatComesAfterTheLastInstant) {
  EventQueue queue;
  queue.push({.at = 1'000'000});
  EXPECT_THAT(next(queue, 999'999), Pair(0, 0));
  queue.push({.at = 999'999});
  EXPECT_THAT(next(queue, 1'000'000), Pair(999'999, 1));
  EXPECT_THAT(next(queue, 1'000'000), Pair(1'000'000, 1));
}

TEST(Queue, GivesALateEventAtOnce) {
  EventQueue queue;
  queue.push({.at = 500});
  queue.push({.at = 600});
  EXPECT_THAT(next(queue), Pair(500, 1));
  queue.push({.at = 20});
  EXPECT_THAT(next(queue), Pair(20, 1));
  EXPECT_THAT(next(queue), Pair(600, 1));
}

TEST(Queue, GivesWhatNobodyTookOut) {
  EventQueue queue;
  for (NodeId node = 0; node < 1'000; ++node) queue.push({.at = Tick{node} * node * node, .node = node});
  for (int i = 0; i < 10; ++i) queue.take(kNever);
  EXPECT_EQ(queue.take_if([](const Event& event) { return event.node % 2 == 1; }).size(), 495U);
  for (NodeId node = 10; node < 1'000; node += 2) ASSERT_EQ(queue.take(kNever).front().node, node);
  EXPECT_TRUE(queue.take(kNever).empty());
}

/// Events must come in the same order as from a sorted map, whatever is pushed in between.
TEST(Queue, IsInOrder) {
  std::mt19937_64 random(1);
  EventQueue queue;
  std::multimap<Tick, NodeId> expected;
  Tick now = 0;
  for (NodeId step = 0; step < 100'000; ++step) {
    const Tick at = now + static_cast<Tick>(random() >> (24 + random() % 40));
    queue.push({.at = at, .node = step});
    expected.emplace(at, step);
    if (random() % 3 == 0) continue;
    now = expected.begin()->first;
    ASSERT_THAT(next(queue), Pair(now, expected.count(now)));
    expected.erase(now);
    if (expected.empty()) continue;
    ASSERT_LE(queue.next(), expected.begin()->first);
  }
}

}  // namespace
}  // namespace hearsay::engine
