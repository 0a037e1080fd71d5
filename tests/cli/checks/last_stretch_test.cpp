// A cluster must stay right for a stretch of time, so one lucky look at its end is no pass.

#include <gmock/gmock.h>

#include <string>

#include "tests/cli/findings.hpp"
#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

using LastStretch = SingleRuns;
using SlowLastStretch = SingleRuns;

// The spells come every 7 s and last 2 s. So at most one of these quiet times ends in one.
TEST_F(LastStretch, ANodeThatDropsALivePeerAgainAndAgainFails) {
  for (const std::string quiet : {"20s", "23s"}) {
    const Json result =
        once("run.length = '1s'\n" + moody("flaps", kMembers + short_cut()), {"clients.quiet=" + quiet});
    EXPECT_EQ(result["verdict"], "fail") << quiet;
    EXPECT_GT(figure_of(result, "mistaken"), 0) << quiet;
  }
}

TEST_F(LastStretch, ANodeThatForgetsAgainAndAgainFails) {
  for (const std::string quiet : {"20s", "23s"}) {
    const Json result =
        once("publish = { versions = 2, deadline = '6s' }\n" + moody("blanks", kMoodyVersions + short_cut()),
             {"clients.quiet=" + quiet});
    EXPECT_EQ(result["verdict"], "fail") << quiet;
    EXPECT_THAT(kinds_in(result), ::testing::Contains("not-kept")) << quiet;
  }
}

TEST_F(LastStretch, AClusterThatWobblesAndThenSettlesPasses) {
  const Json result =
      once("run.length = '1s'\n" + moody("wobbles", kMembers + short_cut()), {"clients.quiet=90s"});
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(times_of("is dead", 1).size(), 3U);
}

TEST_F(SlowLastStretch, TryFindsADeadNodeThatComesBackAgainAndAgain) {
  const Json result = result_of(moody("revives", kMembers), {"--only", "dead node"}, "try");
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_EQ(result["failure"]["kind"], "comes-back");
}

TEST_F(LastStretch, TheLastReadAsksEachNodeHoweverRareReadsAre) {
  const std::string rare =
      "publish.versions = 2\n" + moody("",
                                       "write = { send = 'SET {version}', match = '^ok' }\n"
                                       "read = { send = 'GET', match = 'v(\\d+)', every = '5m' }\n");
  const Json right = once(rare);
  EXPECT_EQ(right["verdict"], "pass");
  EXPECT_EQ(figure_of(right, "missing"), 0);

  const Json apart = once(rare + fault("cut", "partition", "between = [0, 1]"), {"clients.quiet=1ms"});
  EXPECT_EQ(figure_of(apart, "missing"), 2);
  EXPECT_EQ(figure_of(apart, "crashes"), 0);
}

// The nodes miss each other at about 4 s, and serve their versions again 28 s after the partition.
TEST_F(LastStretch, RecoveryLastsUntilNodesServeAgainWhatTheyHadDropped) {
  const Json result = once("publish = { versions = 1, interval = '100ms' }\n" +
                               moody("drops", kMoodyVersions + short_cut() + expect("recovery <= 20s") +
                                                  expect("recovery <= 35s")),
                           {"clients.quiet=1m"});
  EXPECT_EQ(result["expectations"][0]["verdict"], "fail");
  EXPECT_EQ(result["expectations"][1]["verdict"], "pass");
}

TEST_F(LastStretch, ANodeThatListedItselfMustStillDoSo) {
  const std::string asked = "members = { send = 'MEMBERS', match = '^\\S+', every = '1s' }\n" + short_cut();
  EXPECT_THAT(kinds_in(once("run.length = '1s'\n" + moody("evicts", asked))),
              ::testing::Contains("evicts-itself"));
  const Json right = once("run.length = '1s'\n" + moody("", asked));
  EXPECT_EQ(right["verdict"], "pass");
  EXPECT_THAT(findings_of(right, nullptr), ::testing::IsEmpty());
}

TEST_F(SlowLastStretch, AWarningDoesNotEndARunBeforeItsStormShows) {
  const Json result =
      once("run.length = '1s'\n" + server("storms", std::string(kMembers) + "forbid = 'listening'\n") +
               short_cut() + expect("restless == 0") + expect("forbidden == 0") + "severity = 'warn'\n",
           {"cluster.nodes=2"});
  EXPECT_EQ(figure_of(result, "forbidden"), 2);
  EXPECT_EQ(figure_of(result, "restless"), 1);
}

}  // namespace
}  // namespace hearsay::cli
