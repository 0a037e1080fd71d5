// What the fixed tests of `try` inject into a server, and what they conclude from each run.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "checks/finding_kinds.hpp"
#include "runner/load.hpp"
#include "scenario/fault_times.hpp"
#include "search/list.hpp"
#include "tests/search/searching.hpp"

namespace hearsay::search {
namespace {

class FixedTestResults : public Searching {
 protected:
  using End = record::TestSummary::End;
  using Alter = std::function<void(const scenario::Scenario& scenario, metrics::Outcome& outcome)>;

  FixedTestResults() { describe(""); }

  /// Plans only the fixed tests, for a server with members and these further keys of [nodes].
  void describe(const std::string& keys) {
    plan_ = {
        .program = program_of(runner::load_text(
            "[nodes]\ncommand = 'it'\nport = 80\nmembers = { log = 'up (.+)', gone = 'down (.+)' }\n" + keys,
            "it.toml", {})),
        .rounds = 0};
  }

  /// Tries a correct server. `alter` may change the outcome of each run.
  Searched tried_with(const Alter& alter) {
    return tried([&alter](const scenario::Scenario& scenario) {
      metrics::Outcome outcome = outcome_with(scenario);
      outcome.duration = kMinute;
      outcome.messages.sent = outcome.messages.delivered = 100;
      for (const char* figure : {"false_deaths", "mistaken"}) outcome.programs.value().measure(figure).add(0);
      alter(scenario, outcome);
      return outcome;
    });
  }

  static void crash(metrics::Outcome& outcome) {
    add_finding(outcome, "crashes",
                {.text = "it crashed", .kind = {"crash"}, .node = 0, .scope = {{metrics::Symptom::crash}}});
  }

  static bool has(const scenario::Scenario& scenario, const char* kind) {
    return std::ranges::contains(scenario.faults, kind, &scenario::Fault::kind);
  }

  static std::vector<record::TestSummary> lines_of(const Searched& searched, const std::string& test) {
    std::vector<record::TestSummary> lines = searched.summary.lines;
    std::erase_if(lines, [&](const record::TestSummary& line) { return line.test != test; });
    return lines;
  }
};

TEST_F(FixedTestResults, NodesRestartBeforeAnyPeerMissesThemAndAllSeedsGoDown) {
  struct Outage {
    const char* test;
    scenario::NodeRange nodes;
    Duration length;
  };
  tried_with([](const scenario::Scenario&, metrics::Outcome& outcome) {
    outcome.programs.value().traffic.seeds = {0, 1, 2};
  });
  for (const Outage& each :
       {Outage{"quick restart", {4, 4}, kSecond}, Outage{"double restart", {3, 4}, kSecond},
        Outage{"seeds down", {0, 2}, kMinute}}) {
    const auto run = std::ranges::find(started_, each.test, &scenario::Scenario::name);
    ASSERT_NE(run, started_.end()) << each.test;
    const scenario::Fault& kill = run->faults.at(0);
    EXPECT_EQ(kill.kind, "kill");
    EXPECT_THAT(kill.get<scenario::Selector>("nodes").ranges, ::testing::ElementsAre(each.nodes))
        << each.test;
    EXPECT_EQ(scenario::longest_downtime(kill), each.length) << each.test;
  }
}

TEST_F(FixedTestResults, ThreadsStall) {
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (has(scenario, "stall")) crash(outcome);
  });
  EXPECT_EQ(searched.example().test, "slow threads");
}

TEST_F(FixedTestResults, ThoseThatDoNotFitIntoTheTimeLeaveNoPass) {
  plan_.rounds.reset();
  plan_.is_by_clock = true;
  for (const std::size_t runs : {4U, 80U}) {
    ScriptedRunner runner([](const scenario::Scenario& scenario) { return outcome_with(scenario); });
    runner.runs_in_time = runs;
    const Searched searched = tried(runner);
    EXPECT_EQ(runner.started.size(), runs);
    EXPECT_EQ(searched.summary.unfinished, "");
    EXPECT_EQ(std::ranges::contains(searched.summary.lines, record::kOutOfTime, &record::TestSummary::text),
              runs == 4);
    EXPECT_EQ(std::ranges::contains(searched.summary.undecided, "copies"), runs == 4);
  }
}

TEST_F(FixedTestResults, AFailureAtTheEndOfTheTimeIsNamed) {
  plan_.only = {"partition"};
  ScriptedRunner runner([](const scenario::Scenario& scenario) {
    metrics::Outcome outcome = outcome_with(scenario);
    if (has(scenario, "partition")) crash(outcome);
    return outcome;
  });
  runner.runs_in_time = 2;
  const Searched searched = tried(runner);
  EXPECT_EQ(searched.summary.verdict, verdict::Verdict::inconclusive);
  EXPECT_THAT(lines_, ::testing::Contains(::testing::HasSubstr("partition: a run has failed, but")));
}

TEST_F(FixedTestResults, ACrashFailsALateJoinThoughNoClusterForms) {
  plan_.only = {"late join"};
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (!has(scenario, "join")) return;
    outcome.duration = 0;
    outcome.programs.value().stats.clear();
    crash(outcome);
  });
  EXPECT_EQ(searched.summary.verdict, verdict::Verdict::fail);
  EXPECT_EQ(searched.example().test, "late join");
}

TEST_F(FixedTestResults, ATestWhoseInvariantGetsNoAnswerIsUndecidedAndNoOtherIs) {
  describe("invariants.whole = { run = 'look' }");
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (has(scenario, "kill"))
      outcome.programs.value().cannot_evaluate("broken", "no answer");
    else
      outcome.programs.value().measure("broken").add(0);
  });
  EXPECT_EQ(searched.summary.verdict, verdict::Verdict::inconclusive);
  EXPECT_THAT(searched.summary.undecided, ::testing::Contains("quick restart"));
  EXPECT_EQ(lines_of(searched, "partition").at(0).end, End::passed);
  for (const std::string& test : searched.summary.undecided)
    EXPECT_EQ(lines_of(searched, test).at(0).end, End::untested) << test;
}

TEST_F(FixedTestResults, APassQuotesHowManyWritesNodesTook) {
  describe("write = { run = 'put {version}' }\nread = { log = 'got (.+)' }");
  plan_.only = {"backlog"};
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (scenario.name != "backlog") return;
    outcome.versions.resize(123);
    outcome.programs.value().unanswered = 877;
    outcome.programs.value().add("refused", {.text = "123 of 1000", .kind = {"writes-refused"}});
  });
  const record::TestSummary line = lines_of(searched, "backlog").at(0);
  for (const std::string& text : {line.text, line.brief})
    EXPECT_THAT(text, ::testing::ContainsRegex("123 .*1,?000"));
}

TEST_F(FixedTestResults, AFailureInALargerClusterIsAWarningWithItsSignature) {
  plan_.only = {"turnover"};
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (scenario.cluster.nodes > 8) add_finding(outcome, "mistaken", {.text = "too soon", .kind = {"hasty"}});
  });
  EXPECT_EQ(searched.summary.verdict, verdict::Verdict::pass);
  EXPECT_EQ(lines_of(searched, "turnover").at(0).signature, "hasty");
  EXPECT_NE(searched.summary.warning("hasty"), nullptr);
}

TEST_F(FixedTestResults, APauseHasTheLengthsThatPassAndFail) {
  plan_.only = {"frozen node"};
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (has(scenario, "pause") && scenario.faults.front().window.length > 13 * kSecond) crash(outcome);
  });
  const std::vector<testgen::Threshold>& all = searched.failures.at(0).smallest.value().thresholds;
  const auto length = std::ranges::find(all, testgen::Threshold::Category::length, &testgen::Threshold::of);
  ASSERT_NE(length, all.end());
  EXPECT_LE(length->passes, 13 * kSecond);
  EXPECT_GT(length->fails, 13 * kSecond);
  EXPECT_THAT(searched.example().thresholds, ::testing::Not(::testing::IsEmpty()));
}

TEST_F(FixedTestResults, AnActionThatNoNodeWasToldIsAGap) {
  describe("roles.boss = { run = 'ask' }\nactions.resign = { run = 'tell', role = 'boss' }");
  plan_.only = {std::string(kSearch)};
  plan_.rounds = 8;
  const Searched searched = tried_with([](const scenario::Scenario&, metrics::Outcome& outcome) {
    for (metrics::FaultHits& fault : outcome.faults)
      if (fault.kind == "action") fault.hit = 0;
  });
  EXPECT_THAT(
      searched.summary.gaps,
      ::testing::Contains(::testing::Field(
          &record::Gap::item, record::CoverageItem{record::CoverageItem::Category::action, "resign"})));
}

TEST_F(FixedTestResults, TheSearchVariesAKnobAndTheSmallestRunKeepsItsChoice) {
  describe("env.CACHE = '{cache}'\nknobs.cache = ['large', 'tiny']");
  plan_.only = {std::string(kSearch)};
  plan_.rounds = 12;
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (scenario.programs.values.at("cache") == "tiny") crash(outcome);
  });
  EXPECT_EQ(runner::load_text(searched.failures.at(0).smallest.value().toml, "small.toml", {})
                .programs.values.at("cache"),
            "tiny");
}

TEST_F(FixedTestResults, TheSearchVariesAKnobOfAGroup) {
  describe("[[nodes.group]]\nnodes = 1\ncommand = 'it {cache}'\nknobs.cache = ['large', 'tiny']");
  plan_.only = {std::string(kSearch)};
  plan_.rounds = 8;
  tried_with([](const scenario::Scenario&, metrics::Outcome&) {});
  std::set<std::string> choices;
  for (const scenario::Scenario& scenario : started_)
    choices.insert(scenario.programs.groups.at(0).values.at("cache"));
  EXPECT_THAT(choices, ::testing::ElementsAre("large", "tiny"));
}

TEST_F(FixedTestResults, AMedianThatMissedTheDeadlineIsShown) {
  describe("write = { stdin = '{version}' }\nread = { log = 'has (.+)' }");
  plan_.only = {"calm"};
  const Searched searched = tried_with([](const scenario::Scenario&, metrics::Outcome& outcome) {
    for (metrics::VersionRecord& version : outcome.versions) {
      version.end = metrics::VersionEnd::lost;
      version.committed = kNever;
    }
  });
  EXPECT_THAT(lines_of(searched, "calm").at(0).text, ::testing::HasSubstr("p50 latency over "));
}

TEST_F(FixedTestResults, WrongKeysAreNoPassThoughAClockExcusesThem) {
  plan_.only = {"partition"};
  const Searched searched = tried_with([](const scenario::Scenario& scenario, metrics::Outcome& outcome) {
    if (!has(scenario, "partition")) return;
    const metrics::Finding undone = {.text = "an old value is back", .kind = {"trusts-clock"}};
    add_finding(outcome, "misordered", undone);
    outcome.programs->add(checks::kWarning, undone);
  });
  ASSERT_EQ(lines_of(searched, "partition").size(), 1U);
  EXPECT_EQ(lines_of(searched, "partition").front().signature, "trusts-clock");
}

}  // namespace
}  // namespace hearsay::search
