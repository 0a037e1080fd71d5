#include "models/live/clock.hpp"

#include <gtest/gtest.h>

namespace hearsay::live {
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
  EXPECT_EQ(clock.advance(7 * kSecond, kNever), 2 * kSecond + kSlack) << "it does not make up for the wait";
  EXPECT_EQ(clock.lag(2 * kSecond), kSlack);
}

}  // namespace
}  // namespace hearsay::live
