// The timeline of a failure has each step of its run.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runner/load.hpp"
#include "triage/failure_timeline.hpp"

namespace hearsay::triage {
namespace {

TEST(StepsOfAStory, IncludeAnEarlyActionOnAnotherNodeAmongManyLaterEvents) {
  using Kind = metrics::Event::Kind;
  const scenario::Scenario scenario = runner::load_text(
      "[nodes]\ncommand = 'it'\nport = 80\nmembers = { log = 'up (.+)', gone = 'down (.+)' }", "it", {});
  FailureTimeline story;
  story.happened({.at = kSecond, .kind = Kind::change, .to = 1, .type = "is told \"rebalance\""});
  for (int second = 5; second < 65; ++second)
    story.happened({.at = second * kSecond,
                    .kind = second % 2 == 0 ? Kind::sees_alive : Kind::sees_dead,
                    .from = 0,
                    .to = 2});
  EXPECT_THAT(story.lines(scenario, {.node = 0, .at = 70 * kSecond, .metric = "crashes"}),
              ::testing::Contains(::testing::HasSubstr("rebalance")));
}

}  // namespace
}  // namespace hearsay::triage
