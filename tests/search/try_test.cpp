// `hearsay try` on programs that a script stands for.

#include "search/try.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "runner/load.hpp"
#include "search/list.hpp"
#include "testgen/generate.hpp"
#include "tests/search/searching.hpp"

namespace hearsay::search {
namespace {

using metrics::Outcome;
using scenario::Scenario;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class Try : public Searching {
 protected:
  Try() { plan_ = {.program = {"./node", "broadcast"}, .is_by_clock = true, .rounds = 33}; }

  static Duration longest(const Scenario& scenario, const std::string& kind) {
    Duration most = 0;
    for (const scenario::Fault& fault : scenario.faults)
      if (fault.kind == kind) most = std::max(most, fault.window.length);
    return most;
  }

  static Duration quiet_of(const Scenario& scenario) {
    return scenario.clients.recovery_period.value_or(kDefaultRecoveryPeriod);
  }

  /// The two durations or numbers of a line "survives … A, fails from B … on".
  static std::pair<std::string, std::string> bounds_in(const record::Reproducer& failure,
                                                       const std::string& begin) {
    for (const std::string& line : failure.thresholds) {
      if (!line.starts_with(begin)) continue;
      const std::string fails = line.substr(line.find("from ") + 5);
      return {line.substr(begin.size(), line.find_first_of(" ,", begin.size()) - begin.size()),
              fails.substr(0, fails.find(' '))};
    }
    return {};
  }
};

TEST_F(Try, AShardMakesItsOwnRunsOfTheSearchAndGoesOnAfterEarlierOnes) {
  plan_.shard = Shard{2, 3};
  record::SearchRecord earlier;
  earlier.parts[2].rounds = 1;
  plan_.rounds = 4;
  tried([](const Scenario& scenario) { return outcome_with(scenario); }, earlier);
  std::vector<std::uint64_t> rounds;
  for (const Scenario& scenario : started_)
    if (scenario.seed >= testgen::seed_of_run(1, 0)) rounds.push_back(testgen::number_of_run(scenario.seed));
  EXPECT_THAT(rounds, ElementsAre(4, 7, 10));
}

TEST_F(Try, AShardNeedsVirtualTime) {
  plan_.shard = Shard{1, 2};
  const auto in_real_time = [](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.lag.emplace();
    return outcome;
  };
  EXPECT_THROW(tried(in_real_time), CannotRun);
}

TEST_F(Try, PassesAProgramThatLosesNothing) {
  const Searched trial = tried([](const Scenario& scenario) { return outcome_with(scenario); });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(trial.summary.undecided, IsEmpty());
  EXPECT_EQ(trial.summary.runs, 8U + 32U);
  EXPECT_EQ(lines_.front(), "+ calm: all 50 writes reached all nodes, p50 5ms");
  EXPECT_THAT(lines_.back(), HasSubstr("+ search: 32 runs with 2 to 25 nodes"));
}

TEST_F(Try, SaysHowLongAPartitionMustBe) {
  plan_.rounds = 100;
  for (const Duration most : {10 * kSecond, 70 * kSecond}) {
    const Searched trial = tried([most](const Scenario& scenario) {
      const bool is_two_way = std::ranges::none_of(scenario.faults, [](const auto& fault) {
        return fault.name.starts_with("one way") || fault.name.starts_with("bridge") ||
               fault.name.starts_with("link");
      });
      return outcome_with(scenario, is_two_way && longest(scenario, "partition") > most ? 1 : 0);
    });
    const Counterexample& failure = trial.failures.at(0);
    const auto [survives, fails] = bounds_in(trial.example(), "survives a partition of ");
    EXPECT_THAT(parse_duration(survives).value(),
                ::testing::AllOf(::testing::Le(most), ::testing::Ge(most * 8 / 10)));
    EXPECT_THAT(parse_duration(fails).value(),
                ::testing::AllOf(::testing::Gt(most), ::testing::Le(most * 5 / 4)));
    EXPECT_EQ(trial.example().thresholds.back() == "Maelstrom's own faults can cause this",
              most < 20 * kSecond);
    EXPECT_GE(failure.waited, 300 * kSecond);
    const search::Test again = test_named(failure.test.name, plan_.program, failure.test.test.seed);
    EXPECT_EQ(toml_of(again, plan_.program), toml_of(failure.test, plan_.program))
        << "the seed repeats the run";
    EXPECT_GE(runner::load_text(failure.smallest.value().toml, "it", {}).clients.recovery_period,
              failure.waited);
  }
}

TEST_F(Try, SaysHowManyNodesItTakes) {
  const auto script = [](const Scenario& scenario) {
    return outcome_with(scenario, scenario.cluster.nodes > 5 ? 1 : 0);
  };
  EXPECT_THAT(tried(script).example().thresholds,
              ::testing::IsSupersetOf(
                  {"fails without any fault",
                   "survives 5 nodes, fails from 6 nodes on; if it is meant for 5, add --nodes 5"}));
  plan_.program.nodes = 3;
  EXPECT_TRUE(tried(script).failures.empty());
  for (const Scenario& scenario : started_) EXPECT_EQ(scenario.cluster.nodes, 3U);
}

TEST_F(Try, SaysHowManyWritesItTakes) {
  const Searched trial = tried([](const Scenario& scenario) {
    return outcome_with(scenario, scenario.publish.versions > 300 ? 1 : 0);
  });
  const auto [survives, fails] = bounds_in(trial.example(), "survives ");
  EXPECT_THAT(std::stoi(survives), ::testing::AllOf(::testing::Le(300), ::testing::Ge(240)));
  EXPECT_THAT(std::stoi(fails), ::testing::AllOf(::testing::Gt(300), ::testing::Le(375)));
}

TEST_F(Try, FindsAProgramThatForgetsWhenItIsLeftAlone) {
  const Searched trial = tried([](const Scenario& scenario) {
    return outcome_with(scenario, quiet_of(scenario) > 100 * kSecond ? 1 : 0);
  });
  EXPECT_THAT(trial.example().thresholds, Contains(HasSubstr("survives a recovery period of ")));
}

TEST_F(Try, SaysThatMaelstromHasNoWrongClocks) {
  const Searched trial = tried(
      [](const Scenario& scenario) { return outcome_with(scenario, longest(scenario, "skew") > 0 ? 1 : 0); });
  EXPECT_THAT(trial.example().thresholds.back(), HasSubstr("Maelstrom has no fault like "));
}

TEST_F(Try, WaitsForASlowProgramAndSaysHowLong) {
  const Searched trial = tried([](const Scenario& scenario) {
    return outcome_with(scenario, quiet_of(scenario) < 60 * kSecond ? 5 : 0);
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(trial.summary.undecided, IsEmpty());
  EXPECT_THAT(
      lines_.front(),
      HasSubstr("+ calm: all writes reached all nodes, but only after more than 40s and at most 80s"));
}

// Each step of the wait costs too much to be tried without a reason.
TEST_F(Try, WaitsLongerThanFiveMinutesWhileThatShowsProgress) {
  plan_.rounds = 0;
  const auto one_version_each = [](Duration time) {
    return [time](const Scenario& scenario) {
      Outcome outcome = outcome_with(
          scenario, static_cast<std::uint64_t>(std::max<Duration>(10 - quiet_of(scenario) / time, 0)));
      outcome.programs->work = static_cast<std::uint64_t>(20 * quiet_of(scenario) / kSecond);
      return outcome;
    };
  };
  EXPECT_TRUE(tried(one_version_each(200 * kSecond)).failures.empty());
  EXPECT_FALSE(tried(one_version_each(2'000 * kSecond)).failures.empty());
}

TEST_F(Try, DoesNotWaitForANodeThatCrashed) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario, quiet_of(scenario) > kDefaultRecoveryPeriod ? 0 : 1);
    if (outcome.programs->missing > 0) add_finding(outcome, "crashes", {.text = "node 1 exited"});
    return outcome;
  });
  EXPECT_FALSE(trial.failures.empty());
  EXPECT_THAT(lines_, ElementsAre("x calm: node 1 exited"));
}

TEST_F(Try, IsNeitherFailedNorMadeUnsureByRunsThatJudgeNothing) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (scenario.name != "search") return outcome;
    for (metrics::FaultHits& fault : outcome.faults) fault.hit = 0;
    if (scenario.seed % 4 == 1) throw CannotRun("it needs real time");
    // It would need more time, which the budget does not allow.
    if (scenario.seed % 4 == 2 && quiet_of(scenario) == kDefaultRecoveryPeriod)
      return outcome_with(scenario, 1);
    outcome.programs->cut_short = scenario.seed % 4 != 0;
    if (outcome.programs->cut_short) outcome.versions.clear();
    return outcome;
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(trial.summary.undecided, IsEmpty());
  EXPECT_THAT(lines_, Contains(HasSubstr("): it needs real time")).Times(1));
  EXPECT_THAT(lines_.back(), HasSubstr("23 more ended without a verdict"));
  for (const Scenario& scenario : started_) EXPECT_TRUE(scenario.name != "search" || scenario.clients.budget);
}

TEST_F(Try, GivesUpOnNodesThatNeverComeToRest) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.programs->cut_short = scenario.clients.budget.has_value();
    outcome.versions.clear();
    return outcome;
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(trial.summary.undecided, ElementsAre("calm"));
  EXPECT_THAT(lines_, ElementsAre(HasSubstr("the nodes cause a traffic storm")));
}

TEST_F(Try, AimsAFaultAtRareTrafficAndSaysIfItStillHitsNothing) {
  plan_.rounds = 0;
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.duration = kMinute;
    if (scenario.name == "copies" ||
        (scenario.name == "partition" && longest(scenario, "partition") < kMinute))
      outcome.faults[0].hit = 0;
    return outcome;
  });
  EXPECT_THAT(trial.summary.undecided, IsEmpty());
  EXPECT_THAT(lines_, Contains(::testing::StartsWith("+ partition")));
  EXPECT_THAT(lines_, Contains("- copies: no node noticed the fault: it hit no message"));
}

TEST_F(Try, TellsEachKindOfWarningOnceAndPasses) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (!scenario.faults.empty()) outcome.programs->add("", {.text = "reads go back", .kind = {"back", ""}});
    return outcome;
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(lines_, Contains(::testing::StartsWith("!")).Times(1));
  EXPECT_THAT(lines_, Contains("! loss: reads go back"));
}

TEST_F(Try, TheUsualSearchIsAnAmountOfWork) {
  plan_ = {plan_.program};
  const auto rounds_at = [&](std::uint64_t work) {
    return tried([=](const Scenario& scenario) {
             metrics::Outcome outcome = outcome_with(scenario);
             outcome.programs->work = work;
             return outcome;
           })
        .rounds();
  };
  EXPECT_EQ(rounds_at(5'000), 62U)
      << "the 60 runs that the work pays for, and two very long runs that are left out";
  EXPECT_EQ(rounds_at(1'000'000), 10U);
}

/// A pause crashes a node in one way, and a wrong clock in another.
Outcome with_two_bugs(const Scenario& scenario) {
  Outcome outcome = outcome_with(scenario);
  for (const char* kind : {"pause", "skew"})
    if (std::ranges::contains(scenario.faults, kind, &scenario::Fault::kind) &&
        outcome.programs->findings.empty())
      add_finding(outcome, "crashes",
                  {.text = "it crashed", .kind = {"crash", ""}, .mark = kind, .frame = ""});
  return outcome;
}

TEST_F(Try, KeepsGoingAndShrinksEachSignatureOnce) {
  plan_.keeps_going = true;
  const Searched trial = tried(with_two_bugs);
  EXPECT_EQ(trial.rounds(), 33U);
  ASSERT_EQ(trial.failures.size(), 2U);
  EXPECT_EQ(trial.failures[0].bug.name, "crash: pause");
  EXPECT_GT(trial.summary.bugs.at(0).runs, 1U);
  for (const Counterexample& failure : trial.failures) {
    const Scenario smallest = runner::load_text(failure.smallest.value().toml, "it", {});
    ASSERT_EQ(smallest.faults.size(), 1U);
    EXPECT_EQ("crash: " + smallest.faults[0].kind, failure.bug.name);
  }
}

TEST_F(Try, GoesOnPastAKnownFailureAndNamesAnEntryThatNeverCame) {
  plan_.program.file.search.known = {{"crash: pause", "reported"}, {"crash: old", "mended"}};
  EXPECT_EQ(tried(with_two_bugs).first_new()->bug.name, "crash: skew");
  EXPECT_THAT(lines_, Contains("! frozen node: known (reported): it crashed"));
  plan_.program.file.search.known["crash: skew"] = "reported, too";
  EXPECT_EQ(tried(with_two_bugs).first_new(), nullptr);
  EXPECT_THAT(lines_.back(), HasSubstr("no run showed \"crash: old\""));
}

ProgramUnderTest a_server() {
  return program_of(runner::load_text(
      "[nodes]\ncommand = 'it'\nport = 80\nwrite = { run = 'put {version}' }\nread = { log = 'got (.+)' }",
      "it", {}));
}

/// A server that loses a write in each run with one of these kinds of fault.
ScriptedRunner::Script losing_by(std::vector<std::string> kinds) {
  return [kinds = std::move(kinds)](const Scenario& scenario) {
    const auto is_cause = [&](const scenario::Fault& each) {
      return std::ranges::contains(kinds, each.kind) &&
             (each.effect != scenario::Effect::stops || each.traits().downtime || each.traits().gap);
    };
    return outcome_with(scenario, std::ranges::any_of(scenario.faults, is_cause) ? 1 : 0);
  };
}

/// Returns the kinds of fault of each different failure.
std::vector<std::string> kinds_of_bugs(const Searched& trial) {
  std::vector<std::string> all;
  for (const record::Bug& bug : trial.summary.bugs)
    if (bug.is_distinct())
      all.push_back(bug.reproducer.signature.substr(checks::without_kinds(bug.reproducer.signature).size()));
  return all;
}

TEST_F(Try, GoesOnWithoutTheFaultsOfAFailure_AndTellsThreeBugsWithOneSymptomApart) {
  plan_ = {.program = a_server(), .rounds = 8};
  const Searched trial = tried(losing_by({"power-off", "pause", "duplicate"}));
  EXPECT_THAT(kinds_of_bugs(trial), ElementsAre(" (with power-off)", " (with pause)", " (with duplicate)"));
  for (const record::Bug& bug : trial.summary.bugs) EXPECT_EQ(bug.runs, 1U) << bug.reproducer.signature;
  EXPECT_TRUE(trial.summary.has_stopped);
}

TEST_F(Try, ALossAfterAnyOutageIsOneBug_ButAPauseLosesNoMessage) {
  plan_ = {.program = a_server(), .rounds = 0};
  for (const bool keeps_going : {false, true}) {
    plan_.keeps_going = keeps_going;
    EXPECT_THAT(kinds_of_bugs(tried(losing_by({"partition", "drop", "kill", "stop", "power-off", "pause"}))),
                ElementsAre(" (with partition)", " (with pause)"));
  }
}

TEST_F(Try, AnEntryWithKindsAcceptsNoOtherBug_AndOneWithoutGetsItsNewSignature) {
  plan_ = {.program = a_server(), .rounds = 0};
  const std::string named = tried(losing_by({"pause"})).first_new()->bug.name;
  plan_.program.file.search.known = {{named, "reported"}};
  EXPECT_EQ(tried(losing_by({"pause"})).summary.verdict, verdict::Verdict::pass);
  EXPECT_THAT(kinds_of_bugs(tried(losing_by({"pause", "duplicate"}))), ElementsAre(" (with duplicate)"));
  plan_.program.file.search.known = {{std::string(checks::without_kinds(named)), "reported"}};
  tried(losing_by({"pause"}));
  EXPECT_THAT(lines_, Contains(HasSubstr("a narrower one is: signature = \"" + named + '"')));
}

TEST_F(Try, SearchesBetweenTheRowsOfAServerAndRunsTheDearOnesLast) {
  plan_ = {.program = a_server(), .rounds = 90};
  tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.programs->traffic.most_looked_up = 0;
    return outcome;
  });
  std::vector<std::string> names;
  for (const Scenario& scenario : started_)
    if (names.empty() || names.back() != scenario.name) names.push_back(scenario.name);
  EXPECT_THAT(std::vector(names.begin(), names.begin() + 12),
              ElementsAre("calm", "partition", "dead machine", "rolling restart", "power blip", "loss",
                          "leave", "crash", "frozen node", "search", "seed restart", "search"));
  EXPECT_THAT(
      std::vector(names.end() - 6, names.end()),
      ElementsAre("return and death", "backlog", "new address", "empty folder", "flapping", "search"));
}

TEST_F(Try, RunsAllCheapRowsFirstIfTheServerIsSlow) {
  plan_ = {.program = a_server()};
  tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.programs->work = 20'000;
    return outcome;
  });
  EXPECT_LT(std::ranges::find(started_, "copies", &Scenario::name),
            std::ranges::find(started_, kSearch, &Scenario::name));
}

TEST_F(Try, RunsOnlyTheChosenTests) {
  plan_ = {.program = a_server(), .rounds = 0, .only = {"leave", "loss"}};
  const Searched trial = tried([](const Scenario& scenario) { return outcome_with(scenario); });
  EXPECT_THAT(lines_, ElementsAre(HasSubstr("it ran only to measure"), ::testing::StartsWith("+ loss"),
                                  ::testing::StartsWith("+ leave")));
  EXPECT_EQ(started_.size(), 3U);
  EXPECT_EQ(trial.summary.verdict, verdict::Verdict::pass);
  EXPECT_EQ(tried([](const Scenario& scenario) {
              return outcome_with(scenario, scenario.name == "calm" ? 1 : 0);
            }).summary.verdict,
            verdict::Verdict::fail);
  plan_.only = {"los"};
  EXPECT_THROW(tried([](const Scenario& scenario) { return outcome_with(scenario); }), InputError);
}

TEST_F(Try, IsInconclusiveIfAChosenTestDoesNotApply) {
  plan_ = {.program = a_server(), .rounds = 0, .only = {"loss"}};
  plan_.program.file.search.without = {"drop"};
  EXPECT_EQ(tried([](const Scenario& scenario) { return outcome_with(scenario); }).summary.verdict,
            verdict::Verdict::inconclusive);
}

TEST_F(Try, ConfirmsAFailureOfAShortEndingWithAFullOne) {
  plan_ = {.program = a_server(), .rounds = 10};
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.programs->waits.is_short = scenario.plan.limits.ending != scenario::RunEnding::full;
    if (outcome.programs->waits.is_short)
      add_finding(outcome, "crashes", {.text = "too soon", .kind = {"crash", ""}});
    return outcome;
  });
  EXPECT_TRUE(std::ranges::any_of(
      started_, [](const Scenario& each) { return each.plan.limits.ending != scenario::RunEnding::full; }));
  EXPECT_THAT(trial.failures, IsEmpty());
}

TEST_F(Try, DoesNotSearchInRealTime) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    outcome.lag.emplace();
    return outcome;
  });
  EXPECT_EQ(started_.size(), 8U);
  EXPECT_FALSE(trial.has_virtual_time);
}

TEST_F(Try, StartsNoRunAndBlamesNobodyAfterAnInterruption) {
  for (const std::size_t runs : {1U, 3U, 9U, 12U}) {
    ScriptedRunner runner([](const Scenario& scenario) {
      return outcome_with(scenario, quiet_of(scenario) < 60 * kSecond && !scenario.faults.empty() ? 1 : 0);
    });
    runner.interrupt_after = runs;
    tried(runner);
    EXPECT_EQ(runner.started.size(), runs);
    EXPECT_THAT(lines_, Not(Contains(::testing::StartsWith("x"))));
  }
}

}  // namespace
}  // namespace hearsay::search
