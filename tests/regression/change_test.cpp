// What counts as worse.

#include "regression/decide.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "regression/differences.hpp"
#include "tests/regression/sides.hpp"

namespace hearsay::regression {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr std::uint32_t kRuns = 200;
constexpr double kAlarm = 1e-5;

/// Runs of 10 versions each, which `shape` may change run by run.
metrics::Outcome runs(const std::function<void(std::uint32_t run, metrics::Outcome&)>& shape = {},
                      std::uint32_t count = kRuns) {
  metrics::Outcome all;
  for (std::uint32_t run = 0; run < count; ++run) {
    metrics::Outcome one = outcome_of(0, 0);
    one.seed = 1;
    for (int i = 0; i < 10; ++i) {
      one.versions.push_back(committed_after(kSecond + i * 100 * kMillisecond));
      one.versions.back().sent = 100;
    }
    if (shape) shape(run, one);
    for (const metrics::VersionRecord& version : one.versions) one.messages.sent += version.sent;
    one.run_values = run_values_of(expecting({"lost == 0"}), one);
    run == 0 ? void(all = one) : metrics::merge(all, std::move(one));
  }
  return all;
}

std::vector<std::string> worse(const metrics::Outcome& before, const metrics::Outcome& now) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  std::vector<std::string> all;
  for (const Change& change : changes(samples_of(scenario, before), scenario, now, kAlarm))
    if (change.is_worse()) all.push_back(change.name);
  return all;
}

void lose(metrics::VersionRecord& version) {
  version.end = metrics::VersionEnd::lost;
  version.committed = kNever;
  version.holding = 9;
}

auto slower_by(double factor) {
  return [factor](std::uint32_t, metrics::Outcome& run) {
    for (metrics::VersionRecord& version : run.versions)
      version.committed = static_cast<Tick>(static_cast<double>(version.committed) * factor);
  };
}

auto sends(std::uint64_t messages) {
  return [messages](std::uint32_t, metrics::Outcome& run) {
    for (metrics::VersionRecord& version : run.versions) version.sent = messages;
  };
}

TEST(Change, NothingIsWorseWhereNothingChanged) { EXPECT_THAT(worse(runs(), runs()), IsEmpty()); }

TEST(Change, FewerRunsAreShownBesideTheSameRunsOfTheBaseline) {
  const auto late_loss = [](std::uint32_t run, metrics::Outcome& one) {
    if (run == kRuns - 1) lose(one.versions.front());
  };
  const scenario::Scenario scenario = expecting({"lost == 0"});
  for (const Change& change :
       changes(samples_of(scenario, runs(late_loss)), scenario, runs({}, 50), kAlarm)) {
    EXPECT_EQ(change.runs_before > change.runs_now, change.kind == Kind::latency) << change.name;
    EXPECT_TRUE(change.runs_before > change.runs_now || change.before == change.now) << change.name;
  }
}

// The allowed chance of a false alarm is divided by this count, so it must match the number of judged
// changes.
TEST(Change, AsManyAreCountedAsAreJudged) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  const metrics::Outcome outcome = runs();
  const Samples before = samples_of(scenario, outcome);
  EXPECT_EQ(parts_of_error(before, outcome), changes(before, scenario, outcome, kAlarm).size());
}

TEST(Change, LossesAreFoundAndTheirAbsenceIsNoRegression) {
  const metrics::Outcome lossy = runs([](std::uint32_t run, metrics::Outcome& one) {
    if (run % 5 == 0) lose(one.versions[run % 10]);
  });
  EXPECT_THAT(worse(runs(), lossy),
              ElementsAre("commit_rate", "coverage", "commit_latency.p99", "lost == 0"));
  EXPECT_THAT(worse(lossy, runs()), IsEmpty());
}

Change change_of(const std::string& subject, const metrics::Outcome& before, const metrics::Outcome& now) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  const std::vector<Change> all = changes(samples_of(scenario, before), scenario, now, kAlarm);
  return *std::ranges::find(all, subject, &Change::name);
}

TEST(Change, AStormInFewRunsIsNoPass_AndItsAdviceDecides) {
  const auto storms = [](std::uint32_t run, metrics::Outcome& one) {
    if (run % 25 == 7) sends(5'000 + run)(run, one);
  };
  const Change few = change_of("messages.sent", runs({}, 50), runs(storms, 50));
  EXPECT_FALSE(few.is_worse());
  EXPECT_TRUE(few.is_undecided());
  EXPECT_THAT(few.seeds, ElementsAre(33, 8));
  const auto advised = static_cast<std::uint32_t>(few.statistics.runs_to_decide);
  EXPECT_TRUE(change_of("messages.sent", runs({}, advised), runs(storms, advised)).is_worse());
}

TEST(Change, ATailOfFewRunsIsNoPass) {
  const metrics::Outcome slow = runs(
      [](std::uint32_t run, metrics::Outcome& one) {
        if (run % 25 == 0) slower_by(10)(run, one);
      },
      50);
  EXPECT_TRUE(change_of("commit_latency.p99", runs({}, 50), slow).is_undecided());
  EXPECT_FALSE(change_of("commit_latency.p50", runs({}, 50), slow).is_undecided());
}

TEST(Change, NoGainExcusesTraffic) {
  EXPECT_THAT(worse(runs(), runs([](std::uint32_t run, metrics::Outcome& one) {
                      slower_by(0.1)(run, one);
                      sends(150)(run, one);
                    })),
              ElementsAre("messages.sent"));
}

TEST(Change, VersionsWithoutARecordAreNoLosses) {
  const auto some = [](std::uint32_t run, metrics::Outcome& one) {
    if (run % 2 == 0) one.versions.pop_back();
  };
  scenario::Scenario scenario = expecting({"lost == 0"});
  scenario.publish.versions = 10;
  const Samples before = samples_of(scenario, runs(some));
  EXPECT_EQ(before.versions, 10U);
  EXPECT_EQ(before.committed, Samples::PerRun(kRuns, 10));
  for (const Change& change : changes(before, scenario, runs(), kAlarm))
    EXPECT_EQ(change.is_worse(), change.kind == Kind::messages) << change.name;
}

TEST(Change, ATenthOfLatencyIsAllowed) {
  EXPECT_THAT(worse(runs(), runs(slower_by(1.09))), IsEmpty());
  EXPECT_THAT(worse(runs(), runs(slower_by(1.2))),
              ElementsAre("commit_latency.p50", "commit_latency.p90", "commit_latency.p99"));
  EXPECT_THAT(worse(runs(slower_by(4)), runs()), IsEmpty());
}

// An expectation that held exactly at its bound held.
TEST(Change, AnExpectationHeldWhereItsBoundWasMet) {
  const metrics::Outcome outcome = runs([](std::uint32_t, metrics::Outcome& one) { lose(one.versions[3]); });
  const auto held_before = [&](const char* that) {
    const scenario::Scenario scenario = expecting({that});
    return held(samples_of(scenario, outcome), scenario.expectations[0]);
  };
  EXPECT_TRUE(held_before("commit_rate >= 90%"));
  EXPECT_FALSE(held_before("commit_rate >= 91%"));
}

TEST(Change, MoreMessagesAreWorse) {
  EXPECT_THAT(worse(runs(), runs(sends(110))), ElementsAre("messages.sent"));
  EXPECT_THAT(worse(runs(), runs(sends(101))), IsEmpty()) << "one in a hundred does not matter";
  EXPECT_THAT(worse(runs(sends(110)), runs()), IsEmpty());
  const metrics::Outcome lossy = runs([](std::uint32_t, metrics::Outcome& one) { lose(one.versions[3]); });
  EXPECT_THAT(worse(lossy, runs(sends(200))), ElementsAre("messages.sent")) << "although more commit";
}

// Forty versions in 80,000 are a sure gain, but only 0.05 points.
TEST(Change, ASureButTinyGainDoesNotExcuseMoreMessages) {
  constexpr std::uint32_t kMany = 8'000;
  const metrics::Outcome before = runs(
      [](std::uint32_t run, metrics::Outcome& one) {
        if (run % 200 == 0) lose(one.versions.back());
      },
      kMany);
  EXPECT_THAT(worse(before, runs(sends(150), kMany)), ElementsAre("messages.sent"));
}

// Some quantile is a little lower in most pairs of measurements. That is chance, and no gain.
TEST(Change, ChanceIsNoGainThatWouldExcuseMoreMessages) {
  std::mt19937 random(1);
  std::exponential_distribution<double> seconds(1);
  const auto late_by_chance = [&](std::uint64_t messages) {
    return runs(
        [&](std::uint32_t, metrics::Outcome& one) {
          for (metrics::VersionRecord& version : one.versions) {
            version = committed_after(static_cast<Tick>(1e6 * seconds(random)));
            version.sent = messages;
          }
        },
        100);
  };
  int found = 0;
  for (int pair = 0; pair < 100; ++pair)
    if (!worse(late_by_chance(100), late_by_chance(200)).empty()) ++found;
  EXPECT_GE(found, 95);
}

// A program may refuse what its clients write. Then no node has to hold it, but that is no progress.
TEST(Change, FewerAcknowledgedVersionsAreWorse) {
  const auto acknowledging = [](std::size_t versions) {
    return runs([versions](std::uint32_t, metrics::Outcome& one) {
      one.versions.assign(versions, committed_after(kSecond));
      one.programs.emplace();
    });
  };
  scenario::Scenario scenario = expecting({"lost == 0"});
  scenario.publish.versions = 10;
  const auto worse_than = [&](std::size_t before, std::size_t now) {
    std::vector<std::string> all;
    const Samples figures = samples_of(scenario, acknowledging(before));
    const std::vector<Change> found = changes(figures, scenario, acknowledging(now), kAlarm);

    for (const Change& change : found)
      if (change.is_worse()) all.push_back(change.name);
    return all;
  };
  EXPECT_THAT(worse_than(9, 9), IsEmpty());
  EXPECT_THAT(worse_than(5, 9), IsEmpty());
  EXPECT_THAT(worse_than(9, 5), ElementsAre("acknowledged"));
}

TEST(Change, ARegressionNamesTheRunThatShowsItMost) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  const Samples before = samples_of(scenario, runs());
  const metrics::Outcome lossy = runs([](std::uint32_t run, metrics::Outcome& one) {
    for (std::uint32_t i = 0; i < (run == 42 ? 5U : 1U); ++i) lose(one.versions[i]);
  });
  const std::vector<Change> all = changes(before, scenario, lossy, kAlarm);
  EXPECT_EQ(all.front().name, "commit_rate");
  EXPECT_EQ(all.front().seeds.at(0), 43U);
  EXPECT_DOUBLE_EQ(all.front().before, 1);
  EXPECT_DOUBLE_EQ(all.front().now, 1 - 204.0 / 2000);
  EXPECT_LE(all.front().statistics.interval->low, -0.102);
  EXPECT_GE(all.front().statistics.interval->high, -0.102);
}

/// Of `count` runs, the first `worse` lose a version.
Change commits_of(std::uint32_t count, std::uint32_t worse) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  const auto shape = [worse](std::uint32_t run, metrics::Outcome& one) {
    if (run < worse) lose(one.versions[0]);
  };
  return changes(samples_of(scenario, runs({}, count)), scenario, runs(shape, count), kAlarm).front();
}

// 17 differences that all point one way have a chance of 2^-17, which is below 1 in 100,000.
TEST(Change, ACollapseIsFoundInAFewRuns) {
  EXPECT_TRUE(commits_of(17, 17).is_worse());
  EXPECT_FALSE(commits_of(16, 16).is_worse());
}

// By chance, ten changed runs all get worse with probability 2^-10, below 1 in 1,000. With as many runs as
// the result asks for, they prove it.
TEST(Change, WhatMattersAndIsNotSureEnoughIsNotSureYet) {
  const Change change = commits_of(50, 10);
  EXPECT_FALSE(change.is_worse());
  EXPECT_TRUE(change.is_undecided());
  EXPECT_EQ(change.statistics.runs_to_decide, 84U) << "17 worse ones of 84";
  EXPECT_TRUE(commits_of(84, 17).is_worse());
  EXPECT_FALSE(commits_of(50, 9).is_undecided());
}

TEST(Change, WhatALateMachineMayHaveCostIsNotSure) {
  const scenario::Scenario scenario = expecting({"lost == 0"});
  metrics::Outcome late = runs([](std::uint32_t, metrics::Outcome& one) { lose(one.versions[3]); });
  EXPECT_TRUE(changes(samples_of(scenario, runs()), scenario, late, kAlarm).front().is_worse());
  late.lag = metrics::DurationQuantiles{.max = kSecond};
  for (metrics::VersionRecord& version : late.versions)
    version.unsure = version.end == metrics::VersionEnd::lost;
  const Change change = changes(samples_of(scenario, runs()), scenario, late, kAlarm).front();
  EXPECT_FALSE(change.is_worse());
  EXPECT_TRUE(change.is_undecided());
  EXPECT_EQ(change.statistics.runs_to_decide, 0U) << "more runs of such a machine do not help";
}

// If nothing changed, a difference is as likely to be -d as d. So at most 1 % of 100,000 such sets may show a
// fall. More than 1,145 would have a probability below one in a million.
TEST(DifferencesStatistics, ErrNoMoreOftenThanPromised) {
  constexpr int kSets = 100'000;
  std::mt19937 random(1);
  std::uniform_int_distribution<int> size(-4, 4);
  int falls = 0;
  for (int set = 0; set < kSets; ++set) {
    Differences differences;
    for (int pair = 0; pair < 50; ++pair) {
      const double by = size(random) / 20.0;
      differences.add(by * by * by);
    }
    falls += differences.show_fall(0.01) ? 1 : 0;
  }
  EXPECT_LE(falls, 1'145);
  EXPECT_GE(falls, 100) << "it must find something";
}

TEST(Differences, OnePairHasNoInterval) {
  Differences one;
  one.add(-0.5);
  EXPECT_FALSE(one.interval());
}

// Of 10,000 sets of normal differences, 95 % must have an interval with the true mean, 0. A count outside of
// 9,400 to 9,600 would be 4.5 standard deviations away.
TEST(DifferencesStatistics, TheirIntervalHasTheTrueMeanAsOftenAsItSays) {
  std::mt19937 random(1);
  std::normal_distribution<double> by;
  for (const int pairs : {2, 3, 5, 20}) {
    int covered = 0;
    for (int set = 0; set < 10'000; ++set) {
      Differences differences;
      for (int pair = 0; pair < pairs; ++pair) differences.add(by(random));
      const verdict::Interval interval = differences.interval().value();
      covered += interval.low <= 0 && interval.high >= 0 ? 1 : 0;
    }
    EXPECT_GE(covered, 9'400) << pairs;
    EXPECT_LE(covered, 9'600) << pairs;
  }
}

TEST(Differences, SoManyPairsAreTheLeastThatShowAnything) {
  for (const double error : {0.05, 1e-3, 1e-6}) {
    const std::uint64_t least = Differences::min_count(error);
    Differences differences;
    for (std::uint64_t pair = 1; pair < least; ++pair) differences.add(-1);
    EXPECT_FALSE(differences.show_fall(error));
    differences.add(-1);
    EXPECT_TRUE(differences.show_fall(error));
  }
}

TEST(StrictBounds, DidNotHoldInABaselineThatOnlyReachesThem) {
  const auto has_held = [](const std::string& that) {
    const scenario::Scenario scenario = expecting({that});
    return held(samples_of(scenario, runs()), scenario.expectations[0]);
  };
  EXPECT_TRUE(has_held("commit_latency.p50 <= 1400ms"));
  EXPECT_FALSE(has_held("commit_latency.p50 < 1400ms"));
  EXPECT_TRUE(has_held("commit_latency.p50 < 1401ms"));
  EXPECT_TRUE(has_held("commit_rate(within = 1400ms) >= 50%"));
  EXPECT_FALSE(has_held("commit_rate(within = 1400ms) > 50%"));
  EXPECT_TRUE(has_held("commit_rate(within = 1400ms) > 49%"));
}

}  // namespace
}  // namespace hearsay::regression
