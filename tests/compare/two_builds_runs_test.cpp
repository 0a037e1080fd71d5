// Which runs a comparison of two builds makes.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "compare/check.hpp"
#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::compare {
namespace {

using verdict::Verdict;

class RunsOfTwoBuilds : public ::testing::Test {
 protected:
  using Change = std::function<void(const scenario::Scenario&, metrics::Outcome&)>;

  static void differ(const scenario::Scenario& /*scenario*/, metrics::Outcome& run) {
    run.trace_digest->low += 100;
  }

  static void slow_down(metrics::Outcome& run) {
    for (metrics::VersionRecord& version : run.versions) version.committed += 5 * kSecond;
  }

  /// Checks the scenarios a, b and c, and returns the worst verdict.
  Verdict checked(const Change& of_newer, const Change& of_older = {}, bool fills_cache = false) {
    ScriptedRunner runner([&](const scenario::Scenario& each) {
      metrics::Outcome run = outcome_with(each);
      run.trace_digest = Digest{.low = each.seed};
      if (const Change& change = each.programs.command == "new" ? of_newer : of_older) change(each, run);
      return run;
    });
    runner.runs_in_time = runs_in_time_;
    const auto described = [](const std::string& name, const std::string& command) {
      return runner::load_text(fmt::format("cluster.nodes = 2\nnodes.command = '{}'", command), name, {});
    };
    std::vector<CheckJob> all;
    for (const char* name : {"a", "b", "c"})
      all.push_back({.scenario = described(name, "new"),
                     .keys = {},
                     .runs = 6,
                     .against = true,
                     .older = described(name, "old"),
                     .adds_runs = true,
                     .stops_early = true,
                     .fills_cache = fills_cache});
    Verdict worst = Verdict::pass;
    for (const CheckJobResult& each : check(runner, all, {}))
      if (each.check) worst = std::min(worst, each.check->verdict);
    started_ = std::move(runner.started);
    return worst;
  }

  std::vector<std::ptrdiff_t> runs_of(const std::string& command) const {
    std::vector<std::ptrdiff_t> runs;
    for (const char* name : {"a", "b", "c"})
      runs.push_back(std::ranges::count_if(started_, [&](const scenario::Scenario& each) {
        return each.name == name && each.programs.command == command;
      }));
    return runs;
  }

  using Counts = std::vector<std::ptrdiff_t>;
  std::vector<scenario::Scenario> started_;
  std::size_t runs_in_time_ = 1000;
};

TEST_F(RunsOfTwoBuilds, EqualTracesNeedTwoSeeds) {
  EXPECT_EQ(checked({}), Verdict::pass);
  EXPECT_EQ(runs_of("old"), Counts({2, 2, 2}));
  EXPECT_EQ(runs_of("new"), Counts({2, 2, 2}));
}

TEST_F(RunsOfTwoBuilds, TheJobOfTheBaseMakesAllFirstRunsOfTheOlderBuild) {
  EXPECT_EQ(checked({}, {}, true), Verdict::pass);
  EXPECT_EQ(runs_of("old"), Counts({6, 6, 6}));
  EXPECT_EQ(runs_of("new"), Counts({2, 2, 2}));
}

TEST_F(RunsOfTwoBuilds, OtherRandomNumbersOnlyCostOldRuns) {
  EXPECT_EQ(checked(differ), Verdict::pass);
  EXPECT_EQ(runs_of("old"), Counts({6, 6, 6}));
  EXPECT_EQ(runs_of("new"), Counts({2, 2, 2}));
}

TEST_F(RunsOfTwoBuilds, NoPassIfTheTimeEndsBeforeTheOldRuns) {
  runs_in_time_ = 14;
  EXPECT_EQ(checked(differ), Verdict::inconclusive);
  EXPECT_EQ(runs_of("new"), Counts({2, 2, 2}));
}

TEST_F(RunsOfTwoBuilds, ARareDifferenceGetsAllFirstRuns) {
  const auto in_one_run = [](const scenario::Scenario& each, metrics::Outcome& run) {
    if (each.name == "b" && each.seed == 2) differ(each, run);
  };
  EXPECT_EQ(checked(in_one_run), Verdict::pass);
  EXPECT_EQ(runs_of("new"), Counts({2, 6, 2}));
}

TEST_F(RunsOfTwoBuilds, OnlyTheScenarioWithAHintGoesOnToTheProof) {
  const auto slower_in_b = [](const scenario::Scenario& each, metrics::Outcome& run) {
    differ(each, run);
    if (each.name == "b") slow_down(run);
  };
  EXPECT_EQ(checked(slower_in_b), Verdict::fail);
  EXPECT_EQ(runs_of("old"), Counts({6, 13, 6}));
  EXPECT_EQ(runs_of("new"), Counts({2, 13, 2}));
}

TEST_F(RunsOfTwoBuilds, AMereHintEndsSoonerWhereRunsAreDear) {
  const auto with_work_in_b = [this](std::uint64_t work) {
    const auto older = [work](const scenario::Scenario& each, metrics::Outcome& run) {
      run.programs.value().work = each.name == "b" ? work : 1;
    };
    const auto sometimes_slow = [&](const scenario::Scenario& each, metrics::Outcome& run) {
      older(each, run);
      differ(each, run);
      if (each.name == "b" && each.seed % 5 == 1) slow_down(run);
    };
    return checked(sometimes_slow, older);
  };
  EXPECT_EQ(with_work_in_b(100), Verdict::pass);
  EXPECT_EQ(runs_of("new"), Counts({2, 13, 2}));
  EXPECT_NE(with_work_in_b(1), Verdict::pass);
}

TEST_F(RunsOfTwoBuilds, ADearBuildIsDecidedByOldRunsOfItsFirstScenario) {
  const auto ten_times_as_busy = [](const scenario::Scenario& each, metrics::Outcome& run) {
    differ(each, run);
    run.messages.sent *= 10;
    run.programs.value().work *= 11;
  };
  EXPECT_EQ(checked(ten_times_as_busy), Verdict::fail);
  EXPECT_EQ(runs_of("old"), Counts({50, 2, 2}));
  EXPECT_EQ(runs_of("new"), Counts({6, 1, 1}));
}

TEST_F(RunsOfTwoBuilds, ABuildThatNeverRestsIsDecidedInItsFirstScenario) {
  const auto with_idle_packets = [](std::int64_t packets) {
    return [packets](const scenario::Scenario& each, metrics::Outcome& run) {
      if (packets > 100) differ(each, run);
      run.programs.value().measure("traffic").add(packets);
    };
  };
  EXPECT_EQ(checked(with_idle_packets(700), with_idle_packets(100)), Verdict::fail);
  EXPECT_EQ(runs_of("new"), Counts({13, 1, 1}));
}

TEST_F(RunsOfTwoBuilds, OneBusyRunDoesNotPutOffALaterDearScenario) {
  const auto older = [](const scenario::Scenario& each, metrics::Outcome& run) {
    if (each.name == "a" && each.seed == 5) run.messages.sent *= 10;
  };
  const auto newer = [](const scenario::Scenario& each, metrics::Outcome& run) {
    differ(each, run);
    if (each.name == "b" || (each.name == "a" && each.seed == 1)) run.messages.sent *= 10;
  };
  EXPECT_EQ(checked(newer, older), Verdict::fail);
  EXPECT_GT(runs_of("new").at(1), 1);
  EXPECT_EQ(runs_of("new").at(2), 1);
}

TEST_F(RunsOfTwoBuilds, ADearBuildStillShowsTheCrashOfALaterScenario) {
  const auto busy_and_crashing = [](const scenario::Scenario& each, metrics::Outcome& run) {
    differ(each, run);
    run.messages.sent *= 10;
    if (each.name != "a") add_finding(run, checks::kCrashes, {.text = "node 0 hangs", .kind = checks::kHang});
  };
  EXPECT_EQ(checked(busy_and_crashing), Verdict::fail);
  EXPECT_EQ(runs_of("old").at(1) + runs_of("old").at(2), 50 + 2) << "one scenario proves that it is new";
  for (const scenario::Scenario& each : started_)
    EXPECT_EQ(each.clients.budget.value_or(0),
              each.programs.command == "new" && each.name != "a" ? 10'000U : 0U);
}

TEST_F(RunsOfTwoBuilds, ACrashIsNewOnlyIfFiftyOldRunsLackIt) {
  const auto crashing_with = [](std::uint64_t seed) {
    return [seed](const scenario::Scenario& each, metrics::Outcome& run) {
      if (each.name == "a" && each.seed == seed)
        add_finding(run, checks::kCrashes, {.text = "node 0 hangs", .kind = checks::kHang});
    };
  };
  EXPECT_EQ(checked(crashing_with(1)), Verdict::fail);
  EXPECT_EQ(runs_of("old"), Counts({50, 2, 2}));
  EXPECT_EQ(runs_of("new"), Counts({2, 2, 2}));
  EXPECT_EQ(checked(crashing_with(1), crashing_with(40)), Verdict::pass);
}

}  // namespace
}  // namespace hearsay::compare
