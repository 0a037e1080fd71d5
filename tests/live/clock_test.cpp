#include "http_nodes/clock.hpp"

#include <gtest/gtest.h>

namespace hearsay::http_nodes {
namespace {

TEST(ScenarioClock, FollowsTheWallClockWhileNothingIsOverdue) {
  ScenarioClock clock;
  EXPECT_EQ(clock.advance(kSecond, kNever), kSecond);
  EXPECT_EQ(clock.advance(2 * kSecond + kSlack, 2 * kSecond), 2 * kSecond + kSlack);
  EXPECT_EQ(clock.waited(), 0);
}

TEST(ScenarioClock, WaitsForOverdueWorkAndMeasuresItsLagOnTheWallClock) {
  ScenarioClock clock;
  EXPECT_EQ(clock.advance(5 * kSecond, kSecond), kSecond + kSlack);
  EXPECT_EQ(clock.advance(6 * kSecond, 0), kSecond + kSlack) << "it never goes back";
  EXPECT_EQ(clock.waited(), 5 * kSecond - kSlack);
  EXPECT_EQ(clock.lag(kSecond), 5 * kSecond);
  EXPECT_EQ(clock.advance(7 * kSecond, kNever), 2 * kSecond + kSlack);
  EXPECT_EQ(clock.lag(2 * kSecond), kSlack);
}

TEST(ScenarioClock, MakesUpOnlyForAShortWait) {
  ScenarioClock clock;
  clock.advance(4 * kSlack, 0);
  clock.make_up_for_wait(3 * kSlack);
  EXPECT_EQ(clock.waited(), kSlack);
  EXPECT_EQ(clock.advance(kSecond, 3 * kSlack), 4 * kSlack);
  clock.make_up_for_wait(kHour);
  EXPECT_EQ(clock.advance(kSecond, kNever), 4 * kSlack + kMaxMakeUp);
}

}  // namespace
}  // namespace hearsay::http_nodes
