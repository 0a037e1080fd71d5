// `hearsay try` on servers, and on two releases, that a script stands for.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "runner/load.hpp"
#include "search/coverage.hpp"
#include "search/list.hpp"
#include "search/try.hpp"
#include "testgen/generate.hpp"
#include "tests/search/searching.hpp"

namespace hearsay::search {
namespace {

using metrics::Outcome;
using scenario::Scenario;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

constexpr const char* kMembersByLog = "members = { log = 'up (.+)', gone = 'down (.+)' }\n";
constexpr const char* kVersionsByLog = "write = { run = 'put {version}' }\nread = { log = 'got (.+)' }\n";

ProgramUnderTest server_with(const std::string& keys) {
  return program_of(runner::load_text("[nodes]\ncommand = 'new'\nport = 80\n" + keys, "server", {}));
}

std::string warning(const std::string& that) {
  return "[[expect]]\nthat = '" + that + "'\nseverity = 'warn'\n";
}

ProgramUnderTest best_effort() {
  return server_with(std::string(kMembersByLog) + kVersionsByLog + warning("missing == 0") +
                     warning("gone == 0"));
}

Duration longest_of(const Scenario& scenario, const std::string& kind) {
  Duration most = 0;
  for (const scenario::Fault& fault : scenario.faults)
    if (fault.kind == kind) most = std::max(most, fault.window.length);
  return most;
}

/// All see a kill after 6.15 s, and merge 12 s after a partition.
Outcome server_outcome(const Scenario& scenario, std::uint64_t lost = 0) {
  Outcome outcome = outcome_with(scenario, lost);
  outcome.duration = kMinute;
  outcome.messages.sent = outcome.messages.delivered = 100;
  metrics::ProgramResult& found = outcome.programs.value();
  for (const char* count : {"false_deaths", "mistaken"}) found.measure(count).add(0);
  for (const char* wait : {"detection", "merge"}) found.measure(wait);
  if (longest_of(scenario, "kill") > 0) found.measure("detection").add(6'150 * kMillisecond);
  if (longest_of(scenario, "partition") > 0) found.measure("merge").add(12 * kSecond);
  return outcome;
}

class TryServers : public Searching {
 protected:
  TryServers() {
    plan_ = {.program = server_with(std::string(kMembersByLog) + kVersionsByLog),
             .is_by_clock = true,
             .rounds = 11};
  }
};

TEST_F(TryServers, AServerMaySendOnlyBetweenTheFlaps) {
  plan_.rounds = 0;
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    outcome.duration = 10 * kMinute;
    if (scenario.name == "flapping") outcome.faults[0].hit = 0;
    return outcome;
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(lines_, Contains("- flapping: no node noticed the fault: it hit no message"));
}

TEST_F(TryServers, AFaultThatNoMemberNoticesLastsLonger) {
  plan_ = {.program = server_with(kMembersByLog), .is_by_clock = true, .rounds = 0};
  tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    outcome.programs.value()
        .measure("declared_deaths")
        .add(longest_of(scenario, "partition") > 80 * kSecond ? 4 : 0);
    return outcome;
  });
  EXPECT_THAT(lines_, Contains(::testing::ContainsRegex("^\\+ partition: .*The fault lasted 10m")));
  EXPECT_THAT(lines_, Contains(::testing::ContainsRegex("^- frozen node: .*no node noticed the fault")));
}

TEST_F(TryServers, ResetsWaitForTheRareConnectionsOfABusyServer) {
  plan_.only = {"resets"};
  tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    outcome.messages.sent = outcome.messages.delivered = 1'000;
    if (scenario.name == "resets" && longest_of(scenario, "reset") < 2 * kMinute)
      outcome.faults[0].eligible = outcome.faults[0].hit = 0;
    return outcome;
  });
  EXPECT_THAT(lines_, Contains(StartsWith("+ resets")));
}

class HealedFaults : public TryServers {
 protected:
  /// Both scripts get the time of the death, and whether a pause came before it. Returns the warnings.
  using Time = std::function<Duration(Tick death, bool was_paused)>;
  std::vector<std::string> warnings_with(const Time& detection, const Time& delivery = quick) {
    plan_.only = {"dead machine", "return and death"};
    const Searched trial = tried([&](const Scenario& scenario) {
      Outcome outcome = server_outcome(scenario);
      if (scenario.faults.empty()) return outcome;
      const Tick death = scenario.faults.back().window.at;
      const bool was_paused = longest_of(scenario, "pause") > 0;
      outcome.programs.value().measure("detection").add(detection(death, was_paused));
      for (metrics::VersionRecord& write : outcome.versions) {
        write.published = (write.version - 1) * scenario.publish.interval;
        write.committed = write.published + delivery(death, was_paused);
      }
      return outcome;
    });
    return trial.record.examples | std::views::keys | std::views::transform(&record::CoverageItem::name) |
           std::ranges::to<std::vector>();
  }

  static Duration quick(Tick /*death*/, bool /*was_paused*/) { return kSecond; }
};

TEST_F(HealedFaults, ThatLeaveTheClusterSlowWarn) {
  const auto damaged = [](Tick, bool was_paused) { return was_paused ? 20 * kSecond : kSecond; };
  EXPECT_THAT(warnings_with(damaged), ::testing::ElementsAre("stays-slow: detection"));
  EXPECT_THAT(warnings_with(quick, [](Tick, bool was_paused) { return was_paused ? 8 * kSecond : kSecond; }),
              ::testing::ElementsAre("stays-slow: delivery"));
}

TEST_F(HealedFaults, CostAQuickClusterNoFurtherRun) {
  EXPECT_THAT(warnings_with(quick), IsEmpty());
  EXPECT_EQ(std::ranges::count(started_, "return and death", &Scenario::name), 1);
}

TEST_F(HealedFaults, MayMakeADetectorBackOffForAWhile) {
  EXPECT_THAT(warnings_with([](Tick death, bool was_paused) {
                return was_paused && death < 8 * kMinute ? kMinute : kSecond;
              }),
              IsEmpty());
}

TEST_F(HealedFaults, MayShiftThePhaseOfATimer) {
  for (Duration phase = 0; phase < kMinute; phase += 10 * kSecond)
    EXPECT_THAT(warnings_with([phase](Tick death, bool was_paused) {
                  if (death < kMinute) return kSecond;
                  return was_paused ? kMinute : kMinute - (death + phase) % kMinute;
                }),
                IsEmpty());
}

TEST_F(TryServers, ASecondStepComesHalfwayToTheDetection) {
  plan_.only = {"death and join"};
  Duration gap = 0;
  tried([&gap](const Scenario& scenario) {
    if (scenario.name == "death and join")
      gap = scenario.faults.at(1).window.at - scenario.faults.at(0).window.at;
    return server_outcome(scenario);
  });
  EXPECT_EQ(gap, 3'076 * kMillisecond);
}

TEST_F(TryServers, ARowDoesNotClaimALongerFaultThatHadNoResult) {
  plan_ = {.program = server_with(kMembersByLog), .is_by_clock = true, .rounds = 0};
  tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    outcome.programs.value().measure("declared_deaths").add(0);
    outcome.interrupted = longest_of(scenario, "partition") >= 3 * kMinute;
    return outcome;
  });
  EXPECT_THAT(lines_, Contains(::testing::AllOf(StartsWith("- partition: "), Not(HasSubstr("lasted")))));
}

TEST_F(TryServers, EveryRunIsAValidScenarioWithoutAWordOfMaelstrom) {
  for (ProgramUnderTest subject :
       {plan_.program, server_with(kMembersByLog), server_with(""), server_with("one_process = true")})
    for (const int variant : {0, 1, 2, 3}) {
      const bool is_one = subject.has_one_process();
      subject.crash = variant % 2 == 1 && !is_one;
      subject.from = variant > 1 && !is_one ? "old" : "";
      subject.nodes = variant == 3 ? std::optional<NodeId>(1) : std::nullopt;
      std::vector<search::Test> all = fixed_tests(subject, 7);
      std::erase_if(all, [](const search::Test& row) { return !row.why_not.empty(); });
      const testgen::FaultCatalog menu = catalog_of(subject, {{80}, {80, 81}});
      for (std::uint64_t round = 0; round < 24; ++round)
        all.push_back(generated_test(subject, menu, testgen::seed_of_run(7, round)));
      for (const search::Test& row : all) {
        EXPECT_NO_THROW(scenario_of(row, subject)) << toml_of(row, subject);
        EXPECT_THAT(toml_of(row, subject), Not(HasSubstr("maelstrom")));
        const scenario::ProgramConfig programs = scenario_of(row, subject).programs;
        EXPECT_TRUE(programs.durable) << row.name;
        EXPECT_EQ(programs.is_durable_by_default, !subject.crash) << row.name;
      }
    }
}

TEST_F(TryServers, ALateJoinThatCannotApplyLeavesTheVerdictAlone) {
  const auto has_late_node = [](const Scenario& scenario) {
    return std::ranges::contains(scenario.faults, "join", &scenario::Fault::kind);
  };
  const Searched trial = tried([&](const Scenario& scenario) {
    if (has_late_node(scenario)) throw CannotRun("the cluster did not form");
    return server_outcome(scenario);
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(trial.summary.undecided, IsEmpty());
  EXPECT_THAT(lines_, Contains(StartsWith("- late join: does not apply: the other nodes form no cluster")));
  plan_.program = server_with("setup = { run = 'create', on = 'first' }\n");
  tried([](const Scenario& scenario) { return server_outcome(scenario); });
  EXPECT_THAT(lines_, Contains(StartsWith("- late join: does not apply: \"setup\" forms")));
}

TEST_F(TryServers, AClusterThatNeverStartsIsNoPass) {
  plan_.only = {std::string(kSearch)};
  plan_.rounds = 24;
  const Searched large = tried([](const Scenario& scenario) {
    if (scenario.cluster.nodes > kUsualNodes) throw CannotRun("too many nodes");
    return server_outcome(scenario);
  });
  EXPECT_THAT(large.summary.undecided, ::testing::ElementsAre("search"));
  EXPECT_THAT(lines_, Contains(HasSubstr(R"(even without faults; set "nodes" in [cluster])")));

  plan_.program =
      server_with(std::string(kVersionsByLog) + "env.SIZE = '{size}'\nknobs.size = ['wide', 'tiny']\n");
  const Searched tiny = tried([](const Scenario& scenario) {
    const scenario::Member* const size = (*scenario.written)["nodes"]["values"].table().find("size");
    if (size != nullptr && scenario::describe(size->node).contains("tiny")) throw CannotRun("too small");
    return server_outcome(scenario);
  });
  EXPECT_THAT(tiny.summary.undecided, ::testing::ElementsAre("search"));
  EXPECT_THAT(lines_, Contains(HasSubstr(R"(out of the knob "size")")));
}

TEST_F(TryServers, SomeRunMustJudgeAWrittenExpectation) {
  plan_.program = server_with(std::string(kVersionsByLog) + "[[expect]]\nthat = 'violations == 0'\n");
  plan_.rounds = 0;
  for (const bool is_seen : {false, true}) {
    const Searched trial = tried([is_seen](const Scenario& scenario) {
      Outcome outcome = server_outcome(scenario);
      if (is_seen && scenario.name == "loss") outcome.programs->measure("violations").add(0);
      return outcome;
    });
    EXPECT_EQ(std::ranges::contains(trial.summary.undecided, "promises"), !is_seen);
  }
}

TEST_F(TryServers, ARequestThatHasFailedMustSucceedInSomeRun) {
  plan_.only = {"calm", "loss"};
  for (const bool succeeds : {false, true}) {
    const Searched trial = tried([succeeds](const Scenario& scenario) {
      Outcome outcome = server_outcome(scenario);
      outcome.programs->requests["leave"] = succeeds && scenario.name == "loss";
      return outcome;
    });
    EXPECT_EQ(std::ranges::contains(trial.summary.undecided, "promises"), !succeeds);
  }
}

TEST_F(TryServers, TwoNodesShowWhatAThirdOneHides) {
  plan_.rounds = 0;
  const Searched trial = tried([](const Scenario& scenario) {
    return server_outcome(scenario, scenario.cluster.nodes == 2 && longest_of(scenario, "reset") > 0 ? 1 : 0);
  });
  ASSERT_EQ(trial.failures.size(), 1U);
  EXPECT_EQ(trial.failures.front().test.name, "two-node resets");
}

TEST_F(TryServers, AProgramMayNeedMoreThanTwoNodes) {
  plan_.rounds = 0;
  for (const bool starts : {true, false}) {
    const Searched trial = tried([starts](const Scenario& scenario) {
      if (scenario.cluster.nodes == 2 && !starts) throw CannotRun("the cluster did not form");
      return server_outcome(scenario, scenario.cluster.nodes == 2 ? 1 : 0);
    });
    EXPECT_TRUE(trial.failures.empty());
    EXPECT_THAT(trial.summary.undecided, IsEmpty());
    EXPECT_THAT(
        lines_,
        Contains(StartsWith("- two-node loss: does not apply: two nodes do not pass without faults: ")));
  }
  const Searched trial = tried([](const Scenario& scenario) {
    const bool gives_up = scenario.cluster.nodes == 2 && scenario.name != "calm";  // That test is short.
    return server_outcome(scenario, gives_up ? 1 : 0);
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(lines_, Contains(StartsWith("- two-node loss: does not apply: ")));
}

TEST_F(TryServers, GroupsRolesASetupOrAFixedSizeLeaveThePairOut) {
  const auto has_pair = [](const ProgramUnderTest& program) {
    return std::ranges::any_of(fixed_tests(program, 1), &search::Test::is_pair);
  };
  const std::string versions = kVersionsByLog;
  EXPECT_TRUE(has_pair(server_with(versions + "[cluster]\nnodes = 3\n")));
  EXPECT_FALSE(has_pair(server_with(versions + "setup = { run = 'create' }\n")));
  EXPECT_FALSE(has_pair(server_with(versions + "roles.leader = { run = 'who', match = '(leader)' }\n")));
  EXPECT_FALSE(has_pair(server_with(versions + "[[nodes.group]]\nnodes = 0\ncommand = 'seed'\n")));
  EXPECT_FALSE(has_pair(server_with("one_process = true")));
  plan_.program.has_fixed_size = true;
  EXPECT_FALSE(has_pair(plan_.program));
}

TEST_F(TryServers, ANewNodeThatGivesUpOnlyWarns) {
  plan_.rounds = 0;
  const Searched trial = tried([](const Scenario& scenario) {
    return server_outcome(scenario, scenario.name == "isolated join" ? 3 : 0);
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(lines_, Contains(::testing::AllOf(StartsWith("! isolated join: "), HasSubstr("supervisor"))));
}

TEST_F(TryServers, ACutThatEndsBeforeTheFirstCallIsNoPass) {
  plan_.rounds = 0;
  tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    if (scenario.name == "isolated join") outcome.faults[0].hit = 0;
    return outcome;
  });
  EXPECT_THAT(lines_, Contains("- isolated join: no node noticed the fault: it hit no message"));
}

TEST_F(TryServers, OnlyTakesEachTestOfTheStandardSuite) {
  for (const search::Test& test : standard_tests(plan_.program, 1)) {
    plan_.only = {test.name};
    tried([](const Scenario& scenario) { return server_outcome(scenario); });
    EXPECT_THAT(lines_, Contains(StartsWith("+ " + test.name)));
  }
  EXPECT_EQ(test_spelled("Two-node-loss"), "two-node loss");
  plan_.only = {test_spelled("missing-route")};
  const Searched trial = tried([](const Scenario& scenario) {
    return server_outcome(scenario, scenario.name == "missing route" ? 3 : 0);
  });
  EXPECT_EQ(trial.failures.size(), 1U);
}

TEST_F(TryServers, AFixedListOfPeersOnlyWarns) {
  plan_.program = server_with("env.PEERS = '{peer}'\n");
  const Searched trial = tried([](const Scenario& scenario) {
    const bool is_stranger = std::ranges::any_of(scenario.faults, [](const scenario::Fault& fault) {
      return fault.kind == "join" && fault.is("peers", "joined");
    });
    return server_outcome(scenario, is_stranger ? 3 : 0);
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(lines_,
              Contains(StartsWith("! late join: the nodes take in only peers that they were started with")));
}

TEST_F(TryServers, ARowThatSpendsItsBudgetIsNoPassAndGapsAreNamed) {
  plan_.rounds = 0;
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    outcome.programs->cut_short = scenario.name == "flapping";
    return outcome;
  });
  EXPECT_THAT(trial.summary.undecided, ::testing::ElementsAre("flapping"));
  std::vector<std::string> gaps;
  const record::Summary& coverage = trial.summary;
  gaps.reserve(coverage.gaps.size());
  for (const auto& gap : coverage.gaps) gaps.push_back(gap.what + ": " + gap.needs);
  EXPECT_THAT(gaps,
              ::testing::AllOf(Contains("a partition of 20 minutes: more --runs"),
                               Contains(HasSubstr("\"remove\"")), Not(Contains(HasSubstr("\"members\"")))));
  EXPECT_GT(coverage.counts.at({record::CoverageItem::Category::fault, "partition"}), 0U);
  EXPECT_THAT(coverage.checks, Contains("who is believed alive"));
}

TEST_F(TryServers, MostRunsHaveRoundsAndSomeAreVeryLong) {
  plan_.rounds = 48;
  std::vector<Scenario> runs;
  tried([&](const Scenario& scenario) {
    if (scenario.name == kSearch) runs.push_back(scenario);
    return server_outcome(scenario);
  });
  const auto count = [&](auto is_of_kind) { return std::ranges::count_if(runs, is_of_kind); };
  EXPECT_GT(count([](const Scenario& run) { return longest_of(run, "settle") > 0; }), 36);
  EXPECT_GT(count([](const Scenario& run) { return longest_of(run, "partition") >= 18 * kMinute; }), 0);
  EXPECT_GT(count([](const Scenario& run) { return run.publish.versions >= 2'000; }), 0);
}

TEST_F(TryServers, RowsHaveTheFiguresOfMembership) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    outcome.programs.value().measure("false_deaths").add(longest_of(scenario, "drop") > 0 ? 2 : 0);
    if (scenario.name == "copies") outcome.faults[0].eligible = outcome.faults[0].hit = 0;
    return outcome;
  });
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(trial.summary.undecided, IsEmpty());
  EXPECT_THAT(lines_, Contains("+ dead node: failure detected in 6.2s; no false positive"));
  EXPECT_THAT(lines_, Contains("+ loss: all 20 writes reached all nodes, p50 5ms; 2 false positives"));
  EXPECT_THAT(lines_, Contains(AllOf(StartsWith("+ partition"), HasSubstr("membership converged in 12s"))));
  EXPECT_THAT(lines_, Contains("- copies: does not apply: nodes sent each other no datagrams in 10m"));
}

TEST_F(TryServers, AFalseDeathWithoutAnyFaultIsAFailure) {
  const Searched trial = tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    add_finding(outcome, "false_deaths",
                {.text = "node 1 declared node 2 dead", .kind = {"false_deaths", ""}});
    return outcome;
  });
  EXPECT_FALSE(trial.failures.empty());
  EXPECT_THAT(lines_, ::testing::ElementsAre("x calm: without any fault, node 1 declared node 2 dead"));
}

TEST_F(TryServers, ALostVersionFailsOnlyAServerThatPromisesDelivery) {
  const auto loses = [](const Scenario& scenario) {
    return server_outcome(scenario, longest_of(scenario, "partition") > 15 * kSecond ? 3 : 0);
  };
  const Searched promised = tried(loses);
  ASSERT_FALSE(promised.failures.empty());
  EXPECT_THAT(promised.example().thresholds, Not(Contains(HasSubstr("Maelstrom"))));
  plan_.program = best_effort();
  const Searched trial = tried(loses);
  EXPECT_TRUE(trial.failures.empty());
  EXPECT_THAT(lines_,
              Contains(StartsWith("! partition: 3 of 20 acknowledged writes were missing on a node")));
}

TEST_F(TryServers, KeepsTheExpectationsOnFindingsEachWithItsSeverity) {
  plan_.program = server_with(std::string(kMembersByLog) + kVersionsByLog + warning("missing == 0") +
                              warning("crashes == 0") + "[[expect]]\nthat = 'detection <= 1ms'\n");
  EXPECT_THAT(plan_.program.left_out, ::testing::ElementsAre("detection <= 1ms"));
  const auto with = [](const char* figure) {
    return [figure](const Scenario& scenario) {
      Outcome outcome = server_outcome(scenario);
      if (scenario.name == "loss")
        add_finding(outcome, figure, {.text = "it went wrong", .kind = {"wrong", ""}});
      return outcome;
    };
  };
  EXPECT_TRUE(tried(with("missing")).failures.empty());
  EXPECT_TRUE(tried(with("crashes")).failures.empty());
  EXPECT_THAT(lines_, Contains("! loss: it went wrong"));
  EXPECT_FALSE(tried(with("gone")).failures.empty());
}

TEST_F(TryServers, ASlowMergeIsNoFailureButNoneIs) {
  for (const Duration needed : {200 * kSecond, kNever}) {
    const Searched trial = tried([needed](const Scenario& scenario) {
      Outcome outcome = server_outcome(scenario);
      if (longest_of(scenario, "partition") > 0 && scenario.clients.recovery_period < needed)
        add_finding(outcome, "mistaken", {.text = "they stay apart", .kind = {"never-merges", "try again"}});
      return outcome;
    });
    EXPECT_EQ(!trial.failures.empty(), needed == kNever);
    if (needed == kNever) continue;
    EXPECT_THAT(lines_, Contains(AllOf(StartsWith("+ partition"),
                                       HasSubstr("the cluster recovered only after more than"))));
  }
  EXPECT_THAT(lines_, Contains("x partition: they stay apart. Try again"));
}

TEST_F(TryServers, ARowThatOnlyWarnsAlsoWaitsForASlowServer) {
  plan_.rounds = 0;
  tried([](const Scenario& scenario) {
    Outcome outcome = server_outcome(scenario);
    if (scenario.name == "turnover" && scenario.clients.recovery_period < 200 * kSecond)
      add_finding(outcome, "mistaken", {.text = "it seems alive", .kind = {"never-seen-dead", "see it"}});
    return outcome;
  });
  EXPECT_THAT(lines_,
              Contains(AllOf(StartsWith("+ turnover"), HasSubstr("the cluster recovered only after"))));
}

std::set<std::string> releases_in(Scenario scenario) {
  std::set<std::string> all;
  const auto& groups = scenario.programs.groups;
  const bool has_only_the_group =
      !groups.empty() && groups.front().nodes.ranges.at(0).last + 1 == scenario.cluster.nodes;
  for (const std::string* command : scenario::commands_in(scenario))
    if (!has_only_the_group || command != &scenario.programs.command) all.insert(*command);
  return all;
}

TEST_F(TryServers, AFailureOfTwoReleasesSaysHowEachDoesAlone) {
  plan_.program = {.command = "new", .workload = "broadcast", .from = "old"};
  const auto first_failure = [&](auto loses) {
    lines_.clear();
    tried([&](const Scenario& scenario) { return outcome_with(scenario, loses(scenario) ? 1 : 0); });
    const auto failed =
        std::ranges::find_if(lines_, [](const std::string& line) { return line.starts_with('x'); });
    return failed == lines_.end() ? "" : *failed;
  };
  EXPECT_EQ(first_failure([](const Scenario&) { return false; }), "");
  EXPECT_EQ(first_failure([](const Scenario& run) { return releases_in(run).size() == 2; }),
            "x old and new: node 0 lacks a version; each release passes alone");
  EXPECT_EQ(first_failure(
                [](const Scenario& run) { return releases_in(run).contains("old") && run.name == "loss"; }),
            "x loss: node 0 lacks a version; alone, the old release fails, and the new one passes");
  EXPECT_EQ(first_failure([](const Scenario& run) { return longest_of(run, "upgrade") > 0; }),
            "x upgrade: node 0 lacks a version; each release fails alone, with the same restarts");
}

TEST_F(TryServers, ReleasesThatFormNoClusterTogetherFailButOneThatCannotStartIsAnError) {
  plan_.program.from = "old";
  const auto refusing = [](auto refuses) {
    return [refuses](const Scenario& scenario) {
      if (refuses(releases_in(scenario))) throw CannotRun("the cluster did not form\nits log");
      return server_outcome(scenario);
    };
  };
  EXPECT_FALSE(tried(refusing([](const auto& releases) { return releases.size() == 2; })).failures.empty());
  EXPECT_EQ(lines_.back(), "x old and new: the cluster did not form. Each release passes alone");
  EXPECT_THROW(tried(refusing([](const auto& releases) { return releases.contains("old"); })), CannotRun);
}

TEST_F(TryServers, OnlyAKnownServerMustDeliverWithoutFaultsIfLossesWarn) {
  plan_.program = best_effort();
  EXPECT_TRUE(tried([](const Scenario& scenario) { return server_outcome(scenario, 1); }).failures.empty());
  plan_.program.is_known_server = true;
  EXPECT_FALSE(tried([](const Scenario& scenario) { return server_outcome(scenario, 1); }).failures.empty());
}

TEST_F(TryServers, TheSearchOfTwoReleasesMixesUpgradesAndGoesBack) {
  const ProgramUnderTest subject = {.command = "new", .workload = "broadcast", .from = "old"};
  std::set<std::string> seen;
  for (std::uint64_t round = 0; round < 33; ++round) {
    const Scenario run = scenario_of(test_named(kSearch, subject, testgen::seed_of_run(1, round)), subject);
    EXPECT_EQ(releases_in(run).size(), 2);
    const auto roll = std::ranges::find(run.faults, "upgrade", &scenario::Fault::kind);
    seen.insert(roll == run.faults.end() ? "stays" : "to " + roll->get<std::string>("command"));
  }
  EXPECT_THAT(seen, ::testing::ElementsAre("stays", "to new", "to old"));
  EXPECT_THROW(test_named("upgrade", {"new", "broadcast"}, 1), InputError);
}

}  // namespace
}  // namespace hearsay::search
