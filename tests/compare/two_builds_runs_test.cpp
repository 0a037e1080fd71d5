// Which runs a comparison of two builds makes.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "base/errors.hpp"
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
    run.outline.value().shape.low += 100;
  }

  static void slow_down(metrics::Outcome& run) {
    for (metrics::VersionRecord& version : run.versions) version.committed += 5 * kSecond;
  }

  static Change crashing_with(std::uint64_t seed) {
    return [seed](const scenario::Scenario& each, metrics::Outcome& run) {
      if (each.name == "a" && each.seed == seed)
        add_finding(run, checks::kCrashes, {.text = "node 0 hangs", .kind = checks::kHang});
    };
  }

  /// Checks the scenarios a, b and c, and returns the worst verdict.
  Verdict checked(const Change& of_newer, const Change& of_older = {}, bool fills_cache = false) {
    ScriptedRunner runner([&](const scenario::Scenario& each) {
      metrics::Outcome run = outcome_with(each);
      run.outline = {{.low = each.seed}, {}};
      if (const Change& change = each.programs.command == "new" ? of_newer : of_older) change(each, run);
      return run;
    });
    runner.runs_in_time = runs_in_time_;
    runner.concurrent_runs = workers_;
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
    evaluated_runs_.clear();
    for (const CheckJobResult& each : check(runner, all, {})) {
      worst = std::min(worst, each.check ? each.check->verdict : Verdict::inconclusive);
      evaluated_runs_.push_back(each.check ? each.check->result.outcome.runs : 0);
    }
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
  Counts evaluated_runs_;  // The newer runs in the result of each scenario.
  std::size_t runs_in_time_ = 1000;
  std::uint32_t workers_ = 1;
};

TEST_F(RunsOfTwoBuilds, PairsThatAgreeNeedOneSeed) {
  EXPECT_EQ(checked({}), Verdict::pass);
  EXPECT_EQ(runs_of("old"), Counts({1, 1, 1}));
  EXPECT_EQ(runs_of("new"), Counts({1, 1, 1}));
}

TEST_F(RunsOfTwoBuilds, TheJobOfTheBaseMakesAllFirstRunsOfTheOlderBuild) {
  EXPECT_EQ(checked({}, {}, true), Verdict::pass);
  EXPECT_EQ(runs_of("old"), Counts({6, 6, 6}));
  EXPECT_EQ(runs_of("new"), Counts({1, 1, 1}));
}

TEST_F(RunsOfTwoBuilds, OtherMessagesNeedTheFirstRuns) {
  EXPECT_EQ(checked(differ), Verdict::pass);
  EXPECT_EQ(runs_of("old"), Counts({6, 6, 6}));
  EXPECT_EQ(runs_of("new"), Counts({6, 6, 6}));
}

TEST_F(RunsOfTwoBuilds, OnePairThatDisagreesGivesTheOtherScenariosASecondOne) {
  const auto in_two_runs = [](const scenario::Scenario& each, metrics::Outcome& run) {
    if ((each.name == "c" && each.seed == 1) || (each.name == "b" && each.seed == 2)) differ(each, run);
  };
  EXPECT_EQ(checked(in_two_runs), Verdict::pass);
  EXPECT_EQ(runs_of("new"), Counts({2, 6, 6}));
}

TEST_F(RunsOfTwoBuilds, ATimeLimitKeepsTheFinishedPairsAndIsNoPass) {
  runs_in_time_ = 5;
  EXPECT_EQ(checked(differ), Verdict::inconclusive);
  EXPECT_EQ(evaluated_runs_, Counts({1, 1, 0}));
  runs_in_time_ = 15;
  EXPECT_EQ(checked(differ), Verdict::inconclusive);
  EXPECT_EQ(evaluated_runs_, Counts({5, 1, 1}));
}

TEST_F(RunsOfTwoBuilds, OnlyTheScenarioWithEvidenceContinuesToTheProof) {
  const auto slower_in_b = [](const scenario::Scenario& each, metrics::Outcome& run) {
    if (each.name == "b") slow_down(run);
  };
  EXPECT_EQ(checked(slower_in_b), Verdict::fail) << "the same messages, but a worse metric";
  EXPECT_EQ(runs_of("old"), Counts({1, 13, 1}));
  EXPECT_EQ(runs_of("new"), Counts({1, 13, 1}));
}

TEST_F(RunsOfTwoBuilds, TheCheapestScenarioProvesARegressionOfAll) {
  const auto slower = [](const scenario::Scenario& each, metrics::Outcome& run) {
    slow_down(run);
    run.programs.value().work = each.name == "c" ? 500 : 1'000;
  };
  EXPECT_EQ(checked(slower), Verdict::fail);
  EXPECT_EQ(runs_of("new"), Counts({1, 1, 13}));
}

TEST_F(RunsOfTwoBuilds, TheNumberOfWorkersChangesNoResult) {
  const auto sometimes_slow = [](const scenario::Scenario& each, metrics::Outcome& run) {
    differ(each, run);
    if (each.name == "c" ? each.seed > 2 : each.seed % 3 == 1) slow_down(run);
  };
  const Verdict verdict = checked(sometimes_slow);
  const Counts runs = evaluated_runs_;
  for (const std::uint32_t workers : {2U, 3U, 64U}) {
    workers_ = workers;
    EXPECT_EQ(checked(sometimes_slow), verdict);
    EXPECT_EQ(evaluated_runs_, runs) << workers;
  }
}

TEST_F(RunsOfTwoBuilds, ACrashIsNewOnlyIfFiftyOldRunsDoNotHaveIt) {
  EXPECT_EQ(checked(crashing_with(1)), Verdict::fail);
  EXPECT_EQ(runs_of("old"), Counts({50, 0, 0}));
  EXPECT_EQ(runs_of("new"), Counts({1, 0, 0}));
  EXPECT_EQ(checked(crashing_with(1), crashing_with(40)), Verdict::pass);
  runs_in_time_ = 10;
  EXPECT_EQ(checked(crashing_with(1)), Verdict::inconclusive);
}

TEST_F(RunsOfTwoBuilds, ACrashIsTheSameWithAndWithoutItsFrame) {
  const auto crashing_in = [](const std::optional<std::string>& frame) {
    return [frame](const scenario::Scenario&, metrics::Outcome& run) {
      add_finding(run, checks::kCrashes, {.kind = checks::kCrash, .frame = frame});
    };
  };
  EXPECT_EQ(checked(crashing_in("merge"), crashing_in({})), Verdict::pass);
  EXPECT_EQ(checked(crashing_in({}), crashing_in("merge")), Verdict::pass);
  EXPECT_EQ(checked(crashing_in("merge"), crashing_in("parse")), Verdict::fail);
}

TEST_F(RunsOfTwoBuilds, WithoutAnOlderClusterOnlyAFailureIsAResult) {
  const auto never_starts = [](const scenario::Scenario&, metrics::Outcome&) {
    throw ClusterDoesNotStart("exited");
  };
  EXPECT_EQ(checked({}, never_starts), Verdict::inconclusive);
  EXPECT_EQ(runs_of("new"), Counts({6, 6, 6}));
  EXPECT_EQ(checked(crashing_with(2), never_starts), Verdict::fail);
}

}  // namespace
}  // namespace hearsay::compare
