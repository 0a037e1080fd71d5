#include "store/record/nights.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "report/search/result.hpp"
#include "store/record/files.hpp"

namespace hearsay::record {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// A search with this seed, whose generated runs show the signature "bug" so many times, first in run 10.
Night searched(std::uint64_t seed, std::uint64_t runs, std::uint64_t bugs, const std::string& build = "one") {
  SearchRecord record = {{"node.toml", " --seed " + std::to_string(seed), seed, build}, "same"};
  ShardRecord& part = record.parts[1];
  part.is_finished = true;
  part.generated = {.runs = runs, .passed = runs - bugs, .clean = runs - bugs};
  if (bugs > 0) part.generated.bugs[{CoverageItem::Category::failure, "bug"}] = {bugs, 10};
  record.count_own_runs();
  return {record};
}

Trend trend_of(const std::vector<Night>& all) {
  Nights nights;
  for (const Night& night : all) nights.add(night);
  nights.forget_details();
  EXPECT_EQ(to_json(parse_nights(to_json(nights), "it")), to_json(nights));
  return histories_of(nights).back().trends.at(0);
}

TEST(Nights, SayWhetherASignatureIsNewSeenAgainOrNotSeen) {
  EXPECT_EQ(trend_of({searched(1, 100, 2)}).word(), "new");
  EXPECT_EQ(trend_of({searched(1, 100, 2), searched(2, 100, 0)}).word(), "not seen");
  const Trend again = trend_of({searched(1, 100, 2), searched(2, 100, 0), searched(3, 100, 1)});
  EXPECT_EQ(again.word(), "seen again");
  EXPECT_EQ(again.text, "it came in 3 of 300 runs, in 2 of the 3 nights since night 1");
}

TEST(Nights, CallARareBugGoneOnlyAfterManyRuns) {
  EXPECT_THAT(trend_of({searched(1, 100, 1), searched(2, 500, 0)}).text, HasSubstr("may be chance"));
  EXPECT_EQ(trend_of({searched(1, 100, 1), searched(2, 500, 0), searched(3, 1'500, 0)}).text,
            "2000 runs were made since night 1. Until then it came in 1 of 100 runs, so it is probably gone");
}

TEST(Nights, DoNotKnowOfABugThatAnotherFailureMayHide) {
  const auto beside_another = [](Night night) {
    RunCounts& facts = night.record.parts[1].generated;
    facts.bugs[{CoverageItem::Category::failure, "another"}] = {20, 3};
    facts.passed = facts.clean -= 20;
    return night;
  };
  const auto is_hidden = [](const std::vector<Night>& all) {
    const std::vector<Trend> trends = histories_of({all}).back().trends;
    return std::ranges::find(trends, "bug", &Trend::key)->may_be_hidden;
  };
  EXPECT_TRUE(is_hidden({searched(1, 100, 20), beside_another(searched(2, 100, 0))}));
  EXPECT_FALSE(is_hidden({searched(1, 100, 20), beside_another(searched(2, 100, 0)), searched(3, 100, 0)}));
  EXPECT_FALSE(is_hidden({beside_another(searched(1, 100, 20)), beside_another(searched(2, 100, 0))}));
}

TEST(Nights, CountOnlyRunsThatCouldHaveShownABug) {
  const Night first = searched(1, 100, 1);
  Night edited = searched(2, 5'000, 0);
  edited.record.conditions = "other";
  Night crashed = searched(2, 5'000, 0);
  crashed.record.parts[1].generated.clean = 0;
  for (const Night& night : {edited, crashed})
    EXPECT_THAT(trend_of({first, night}).text, HasSubstr("0 of them could"));

  Night late = first;
  late.record.parts[1].generated.bugs.begin()->second.drawn_before = 60;
  EXPECT_THAT(trend_of({late, searched(2, 50, 0)}).text, HasSubstr("0 of them could"));
  Night asserted = first;
  asserted.record.examples[{CoverageItem::Category::failure, "bug"}].check = "assertions";
  EXPECT_THAT(trend_of({asserted, searched(2, 5'000, 0)}).text, HasSubstr("0 of them could"));

  std::vector<Night> repeated = {first};
  for (int build = 0; build < 30; ++build) repeated.push_back(searched(2, 100, 0, std::to_string(build)));
  EXPECT_THAT(trend_of(repeated).text, HasSubstr("100 of them could"));

  Night fixed = searched(1, 100, 0);
  fixed.record.tests["pause"].counts = {.runs = 1, .bugs = {{{CoverageItem::Category::failure, "bug"}, {}}}};
  EXPECT_THAT(trend_of({fixed, searched(2, 5'000, 0)}).text, Not(HasSubstr("gone")));
}

TEST(Nights, KeepDescriptionsWithDifferentNamesApart) {
  Night other = searched(2, 5'000, 0);
  other.record.identity.program = "other.toml";
  EXPECT_EQ(trend_of({searched(1, 100, 50), other}).word(), "new");
  other.record.identity.program = "/builds/17/node.toml";
  EXPECT_EQ(trend_of({searched(1, 100, 50), other}).word(), "not seen");
}

TEST(Nights, CountASearchOnceUnlessItsResultOrItsLabelDiffers) {
  Nights nights;
  Night half = searched(1, 50, 0);
  half.record.parts[1].is_finished = false;
  Night whole = searched(1, 100, 1);
  for (const Night& night : {half, whole, half, whole}) EXPECT_EQ(nights.add(night), 0U);
  EXPECT_EQ(nights.add(searched(2, 100, 0)), 1U);
  whole.label = "abc";
  EXPECT_EQ(nights.add(whole), 0U);
  EXPECT_EQ(histories_of(nights).at(0).runs, 200U);
  whole.label = "def";
  EXPECT_EQ(nights.add(whole), 2U);
  EXPECT_EQ(nights.add(searched(2, 100, 3)), 3U);
}

TEST(Nights, HaveAPageThatSaysWhetherMoreTimeWouldHelp) {
  for (const auto& [runs, outlook] :
       {std::pair(15U, "<b>Probably.</b>"), {200U, "<b>Perhaps.</b>"}, {5'000U, "<b>Probably not.</b>"}}) {
    const Nights nights = {{searched(1, runs, 1)}};
    EXPECT_THAT(report::to_html(nights, histories_of(nights), ""), HasSubstr(outlook));
  }
}

TEST(Nights, CountTheEarlierNightsOfTheSameBuild) {
  EXPECT_THAT(trend_of({searched(1, 2'000, 0), searched(2, 100, 1), searched(3, 2'000, 0)}).text,
              HasSubstr("may be chance"));
}

TEST(Nights, PlaceASignatureAmongTheRunsOfAllShards) {
  Night night = searched(1, 1'000, 1);
  const std::uint64_t alone = trend_of({night}).first_run;
  night.record.identity.shards = 2;
  night.record.parts[2] = searched(1, 1'000, 0).record.parts[1];
  EXPECT_EQ(trend_of({night}).first_run, 2 * alone);
}

TEST(Nights, IgnoreABlankInTheNameOfAFolder) {
  Night other = searched(2, 5'000, 0);
  other.record.identity.program = "'my work/node.toml'";
  EXPECT_EQ(trend_of({searched(1, 100, 50), other}).word(), "not seen");
}

}  // namespace
}  // namespace hearsay::record
