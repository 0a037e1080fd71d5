#include "metrics/message_outline.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace hearsay::metrics {
namespace {

struct OutlinedMessage {
  NodeId from;
  std::size_t bytes;
  Tick at;
  FaultId dropped_by = kNoFault;
};

bool matches_usual(const std::vector<OutlinedMessage>& messages) {
  const auto outline_of = [](const std::vector<OutlinedMessage>& all) {
    OutlineRecorder recorder;
    for (const auto& [from, bytes, at, dropped_by] : all) recorder.add(from, 2, bytes, dropped_by, at);
    return recorder.outline();
  };
  return outline_of(messages).matches(outline_of({{0, 10, 5'000}, {1, 10, 5'010}, {0, 30, 9'000}}));
}

TEST(MessageOutline, IgnoresSmallDifferencesAndTheOrderBetweenLinks) {
  EXPECT_TRUE(matches_usual({{1, 18, 4'900}, {0, 10, 6'000}, {0, 30, 11'000}}));
}

TEST(MessageOutline, ShowsTheTimeSizeFateAndOrderOfEachMessage) {
  EXPECT_FALSE(matches_usual({{0, 10, 5'000}, {1, 10, 5'010}, {0, 30, 11'001}}));
  EXPECT_FALSE(matches_usual({{0, 10, 5'000}, {1, 19, 5'010}, {0, 30, 9'000}}));
  EXPECT_FALSE(matches_usual({{0, 10, 5'000}, {1, 10, 5'010, 1}, {0, 30, 9'000}}));
  EXPECT_FALSE(matches_usual({{0, 30, 5'000}, {1, 10, 5'010}, {0, 10, 9'000}}));
  EXPECT_FALSE(matches_usual({{0, 10, 5'000}, {1, 10, 5'010}}));
}

}  // namespace
}  // namespace hearsay::metrics
