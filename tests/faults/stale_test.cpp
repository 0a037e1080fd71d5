#include <gtest/gtest.h>

#include <map>
#include <string>

#include "tests/faults/stream.hpp"
#include "tests/support/exact_binomial.hpp"
#include "tests/support/uniformity.hpp"

namespace hearsay::faults {
namespace {

using testing::kFalseAlarm;

/// A stale fault, after versions 1..4 have entered.
FaultLayer layer_with(const std::string& probability) {
  FaultLayer layer = layer_of(a_fault("stale", "probability = " + probability));
  for (VersionIndex slot = 0; slot < 4; ++slot) layer.on_version_opened(slot, slot + 1);
  return layer;
}

TEST(Stale, AnOlderVersionGoesTheSameWay) {
  FaultLayer layer = layer_with("1");
  Stream stream(layer);
  const Message message = stream.message({.at = 7, .from = 3, .to = {5}, .version = 2, .round = 4});
  EXPECT_EQ(message.marks, 0);
  const MessageBatch* replayed = layer.next_copies();
  ASSERT_NE(replayed, nullptr);
  EXPECT_EQ(replayed->version(), 1);
  EXPECT_EQ(replayed->content(), 0U);
  EXPECT_EQ(replayed->round(), 4U);
  EXPECT_EQ(replayed->from()[0], 3U);
  EXPECT_EQ(replayed->to()[0], 5U);
  EXPECT_NE(replayed->copy(), 0U);
  EXPECT_EQ(layer.next_copies(), nullptr);
}

TEST(Stale, WhereThereIsNoOlderVersionNothingIsEligible) {
  FaultLayer layer = layer_with("1");
  Stream stream(layer);
  stream.send({.version = 1});
  EXPECT_EQ(layer.hits(0)[0].eligible, 0U);
  layer.on_version_settled(0);
  stream.send({.version = 2});
  EXPECT_EQ(layer.hits(0)[0].eligible, 0U) << "the only older one has settled";
  layer.on_version_settled(2);
  stream.send({.version = 4});
  EXPECT_EQ(layer.hits(0)[0].eligible, 1U);
  EXPECT_EQ(layer.next_copies()->version(), 2);
}

TEST(Stale, ANodeTellsOnlyWhatItHolds) {
  FaultLayer layer = layer_with("1");
  layer.set_holds_function([](VersionIndex slot, NodeId node) { return slot == 1 && node == 3; });
  Stream stream(layer);
  stream.send({.from = 2, .version = 4});
  EXPECT_EQ(layer.hits(0)[0].eligible, 0U);
  stream.send({.from = 3, .version = 4});
  EXPECT_EQ(layer.next_copies()->version(), 2);
  stream.send({.from = 3, .version = 2});
  EXPECT_EQ(layer.hits(0)[0].eligible, 1U) << "it holds no older one";
}

TEST(Stale, WhatIsReplayedToTwoVersionsIsToldApart) {
  FaultLayer layer = layer_with("1");
  Stream stream(layer);
  layer.on_version_settled(1);
  layer.on_version_settled(2);
  stream.send({.version = 3});
  const std::uint32_t first = layer.next_copies()->copy();
  stream.send({.version = 4});
  EXPECT_NE(layer.next_copies()->copy(), first);
}

// 1,000,000 messages. The fault must hit at its rate, and replay each of three older versions equally often.
TEST(StaleStatistics, HitsAtItsProbabilityAndChoosesUniformly) {
  FaultLayer layer = layer_with("0.3");
  Stream stream(layer);
  std::vector<std::uint64_t> chosen(3);
  for (Round round = 1; round <= 50'000; ++round) {
    stream.send({.to = everyone(), .version = 4, .round = round});
    while (const MessageBatch* replayed = layer.next_copies()) ++chosen.at(replayed->content());
  }
  const metrics::FaultHits evidence = layer.hits(0)[0];
  ASSERT_EQ(evidence.eligible, 1'000'000U);
  EXPECT_GT(testing::two_sided_p_value(evidence.hit, evidence.eligible, 0.3), kFalseAlarm);
  EXPECT_GT(testing::uniform_p_value(chosen), kFalseAlarm);
}

}  // namespace
}  // namespace hearsay::faults
