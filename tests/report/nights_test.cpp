#include "results/report/nights.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/report/search.hpp"

namespace hearsay::report {
namespace {

using ::testing::HasSubstr;

/// A search with this seed, whose runs show the signature "bug" so many times, first in run 10.
Tried searched(int seed, std::uint64_t runs, std::uint64_t bugs) {
  Tried tried = {.command = "try", .program = "node", .runs = runs, .coverage = Tried::Coverage()};
  tried.options = " --seed " + std::to_string(seed);
  if (bugs > 0) tried.failures.push_back({.signature = "bug", .row = "search", .count = bugs});
  if (bugs > 0) tried.first_runs["bug"] = 10;
  return tried;
}

TEST(Nights, SayWhetherASignatureIsNewSeenAgainOrNotSeen) {
  Nights nights;
  std::vector<std::string_view> words;
  for (int night = 0; const std::uint64_t bugs : {2U, 0U, 1U}) {
    nights.add(searched(++night, 100, bugs), 0);
    words.push_back(nights.trends().at(0).word());
  }
  EXPECT_THAT(words, ::testing::ElementsAre("new", "not seen", "seen again"));
  EXPECT_EQ(nights.trends().at(0).text, "it came in 3 of 300 runs, in 2 of the 3 nights since night 1");
  EXPECT_EQ(to_json(parse_nights(to_json(nights), "it")), to_json(nights));
}

TEST(Nights, CallARareBugGoneOnlyAfterManyRuns) {
  Nights nights;
  nights.add(searched(1, 100, 1), 0);
  nights.add(searched(2, 500, 0), 0);
  EXPECT_THAT(nights.trends().at(0).text, HasSubstr("may be chance"));
  nights.add(searched(3, 1'500, 0), 0);
  EXPECT_THAT(
      nights.trends().at(0).text,
      HasSubstr(
          "2000 runs were made since night 1. Until then it came in 1 of 100 runs, so it is probably gone"));
}

TEST(Shards, CallAnEntryUnusedOnlyIfNoneOfThemShowedIt) {
  Search search;
  search.shards = 2;
  const auto lacks = [&](std::uint32_t shard, const std::string& entry) {
    Tried& tried = search.parts[shard].tried;
    tried.rows.push_back({Tried::Row::End::warning, "known", entry, std::string(kUnusedEntry)});
    ++tried.warnings[std::string(kUnusedEntry)];
    search.parts[shard].is_finished = true;
  };
  lacks(1, "rare");
  lacks(2, "other");
  EXPECT_THAT(search.merged().rows, ::testing::IsEmpty());
  EXPECT_THAT(search.merged().warnings, ::testing::IsEmpty());

  lacks(1, "mended");
  lacks(2, "mended");
  EXPECT_THAT(search.merged().rows, ::testing::ElementsAre(::testing::Field(&Tried::Row::text, "mended")));
  Nights nights;
  nights.add(search.merged(), 0);
  EXPECT_THAT(nights.trends(), ::testing::IsEmpty());  // it is no finding of a run
}

TEST(Nights, CountASearchOnce) {
  Nights nights;
  Tried half = searched(1, 50, 0);
  half.unfinished = "part 2 of 2";
  for (const Tried& tried : {half, searched(1, 100, 1), half, searched(1, 100, 1)})
    EXPECT_EQ(nights.add(tried, 1), 1U);
  nights.add(searched(2, 100, 0), 2);
  EXPECT_EQ(nights.add(searched(1, 100, 1), 1), 1U);
  EXPECT_EQ(nights.runs(), 200U);
  EXPECT_EQ(nights.add(searched(1, 100, 1), 3), 3U);  // the old build is back
}

TEST(Nights, HaveAPageThatSaysWhetherMoreTimeWouldHelp) {
  for (const auto& [runs, outlook] :
       {std::pair(15U, "<b>Probably.</b>"), {200U, "<b>Perhaps.</b>"}, {5'000U, "<b>Probably not.</b>"}}) {
    Nights nights;
    nights.add(searched(1, runs, 1), 0);
    EXPECT_THAT(to_html(nights, {}), HasSubstr(outlook));
  }
}

}  // namespace
}  // namespace hearsay::report
