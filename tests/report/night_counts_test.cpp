// Nights count each run once, however its parts and copies arrive.

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "store/record/nights.hpp"

namespace hearsay::record {
namespace {

class NightCounts : public ::testing::Test {
 protected:
  /// One shard of a search has made these generated runs, and so many of them show "bug".
  static Night part_of(std::uint64_t seed, std::uint32_t shard, std::uint32_t shards, std::uint64_t runs,
                       std::uint64_t bugs) {
    SearchRecord record = {{"node.toml", " --seed " + std::to_string(seed), seed, "build", shards}, "same"};
    ShardRecord& part = record.parts[shard];
    part.is_finished = true;
    part.generated = {.runs = runs, .passed = runs - bugs, .clean = runs - bugs};
    if (bugs > 0) part.generated.bugs[{CoverageItem::Category::failure, "bug"}] = {bugs, 1};
    record.count_own_runs();
    return {record};
  }

  /// Each shard repeats a fixed test, which fails only in the first of three nights.
  static Trend after_three_nights(std::uint32_t shards) {
    Nights nights;
    for (std::uint64_t seed = 1; seed <= 3; ++seed)
      for (std::uint32_t shard = 1; shard <= shards; ++shard) {
        Night night = part_of(seed, shard, shards, 0, 0);
        RunCounts& facts = night.record.tests["frozen node"].counts;
        facts = {.runs = 1, .passed = seed == 1 ? 0U : 1U, .clean = seed == 1 ? 0U : 1U};
        if (seed == 1) facts.bugs[{CoverageItem::Category::failure, "bug"}] = {};
        night.record.count_own_runs();
        nights.add(night);
      }
    return histories_of(nights).at(0).trends.at(0);
  }
};

TEST_F(NightCounts, ALaterPartBringsItsFailureIntoItsNight) {
  Nights nights;
  nights.add(part_of(1, 1, 2, 10, 0));
  nights.forget_details();
  EXPECT_EQ(nights.add(part_of(1, 2, 2, 10, 3)), 0U);
  const NightHistory history = histories_of(nights).at(0);
  EXPECT_EQ(history.runs, 20U);
  EXPECT_EQ(history.trends.at(0).is, Trend::Status::fresh);
  EXPECT_EQ(history.trends.at(0).count, 3U);
}

TEST_F(NightCounts, ACopyWithALaterDateDoesNotBringAFixedBugBack) {
  Night monday = part_of(1, 1, 1, 10, 3);
  Nights nights;
  nights.add(monday);
  nights.add(part_of(2, 1, 1, 10, 0));
  nights.forget_details();
  monday.date += 200'000;
  EXPECT_EQ(nights.add(monday), 0U);
  EXPECT_EQ(nights.all.size(), 2U);
  EXPECT_EQ(histories_of(nights).at(0).trends.at(0).is, Trend::Status::not_seen);
}

TEST_F(NightCounts, FourShardsThatRepeatAFixedTestKnowNoMoreThanOneMachine) {
  const Trend split = after_three_nights(4);
  EXPECT_EQ(split.count, 1U);
  EXPECT_EQ(split.runs_since, 2U);
  EXPECT_EQ(split.text, after_three_nights(1).text);
}

TEST_F(NightCounts, OnlyANewSeedAddsRunsThatSpeakAgainstRareBugs) {
  for (const bool has_new_seeds : {false, true}) {
    Nights nights;
    for (std::uint64_t build = 1; build <= 4; ++build) {
      Night night = part_of(has_new_seeds ? build : 1, 1, 1, 10, 0);
      night.record.identity.maker = std::to_string(build);
      nights.add(night);
    }
    EXPECT_EQ(nights.all.size(), 4U);
    EXPECT_EQ(histories_of(nights).at(0).runs_without_news, has_new_seeds ? 40U : 10U);
  }
}

}  // namespace
}  // namespace hearsay::record
