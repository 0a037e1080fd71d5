// The cluster must work again, and in time.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Liveness : public WithServers {
 protected:
  static constexpr const char* kBestEffort =
      "[[expect]]\nthat = 'missing == 0'\nseverity = 'warn'\n[[expect]]\nthat = 'gone == 0'\nseverity = "
      "'warn'\n";

  static std::string cut() { return fault("cut", "partition", "between = [0, '*']\nat = '1s'\nfor = '5s'"); }

  static std::string serving(const std::string& keys) {
    return "invariants.serving = { send = 'STATUS', match = '^ok', " + keys + " }\n";
  }

  /// A repair takes two seconds, and waits for an earlier one.
  static std::string repair(const std::string& keys) {
    return "actions.repair = { send = 'REPAIR 2', effect = { send = 'STATUS', match = '^ok' }, " + keys +
           " }\n";
  }

  static std::string told(const std::string& at) {
    return "[[fault]]\nkind = 'action'\ndo = 'repair'\nnodes = 0\nat = '" + at + "'\n";
  }

  Ended run(const std::string& scenario) const { return command("run", scenario, {"--repeat", "1"}); }

  nlohmann::json figures_of(const std::string& scenario) const {
    return result_of(scenario, {"--repeat", "1"})["programs"]["figures"];
  }
};

TEST_F(Liveness, NewWritesThatNeverArriveFailInRun) {
  const Ended mute = run(server("once mutes", kFromLog + cut() + kBestEffort));
  EXPECT_EQ(mute.exit_code, 1);
  EXPECT_THAT(mute.out, HasSubstr("new writes do not arrive"));
  EXPECT_EQ(run(server("once fumbles", kFromLog + cut() + kBestEffort)).exit_code, 0);
}

TEST_F(Liveness, TrySavesItsDemandWithTheFailure) {
  const Ended tried =
      command("try", server("once mutes", std::string(kFromLog) + kBestEffort), {"--only", "partition"});
  EXPECT_EQ(tried.exit_code, 1);
  EXPECT_THAT(tried.out, HasSubstr("Signature never-delivers "));
  EXPECT_EQ(
      hearsay({"run", "hearsay-failure/scenario.toml", "--repeat", "1"}, {.directory = directory_.path("")})
          .exit_code,
      1);
}

TEST_F(Liveness, AMuteNodeWarnsBesideAKnownLoss) {
  const std::string known =
      "[[known]]\nsignature = 'lost-version: it never arrives, after a fault'\nwhy = 'no repair'\n";
  const Ended tried = command("try", server("once mutes", kFromLog + known), {"--only", "partition"});
  EXPECT_EQ(tried.exit_code, 0) << tried.out;
  EXPECT_THAT(tried.out, HasSubstr("new writes do not arrive"));
}

TEST_F(Liveness, BestEffortMayLoseWritesWithoutFaults) {
  EXPECT_EQ(command("try", server("once fumbles", std::string(kFromLog) + kBestEffort), {"--only", "calm"})
                .exit_code,
            0);
}

TEST_F(Liveness, TryCountsItsRunsByPurpose) {
  const Ended tried = command("try", server("once fumbles", std::string(kFromLog) + kBestEffort),
                              {"--only", "calm", "--json", "-"});
  const nlohmann::json purposes = nlohmann::json::parse(tried.out)["purposes"];
  EXPECT_EQ(purposes["calm_test"]["runs"], 1);
  EXPECT_GT(purposes["calm_test"]["work"], 0);
  EXPECT_FALSE(purposes.contains("generated"));
}

TEST_F(Liveness, AServerMaySendItsNewsOnlyWhenWritesStop) {
  EXPECT_THAT(run(server("gathers", kFromLog + expect("undelivered == 0"))).out,
              ::testing::ContainsRegex("✓ [a-z ]+ undelivered == 0"));
}

TEST_F(Liveness, NewWritesThatWaitOnlyBrieflyDoNotWarn) {
  const Ended ended =
      command("run", server("once naps", "env.REPAIR = '10'\n" + (kFromLog + cut()) + kBestEffort),
              {"--repeat", "1", "--set", "clients.quiet=60s", "--set", "publish.versions=2"});
  EXPECT_THAT(ended.out, ::testing::AllOf(HasSubstr("✓ new writes arrive"), Not(HasSubstr("! new writes"))));
}

TEST_F(Liveness, ADeadRelayExcusesNewWritesAlsoBesideAnExpectation) {
  const Ended ended = run(server("star", kFromLog + fault("death", "kill", "nodes = 0\nat = '5s'") +
                                             kBestEffort + expect("undelivered == 0")));
  EXPECT_THAT(ended.out, HasSubstr("while node 0 stays down, new writes do not arrive"));
  EXPECT_NE(ended.exit_code, 1);
}

TEST_F(Liveness, ASplitShowsWithoutMembers) {
  EXPECT_THAT(run(server("shuns", serving("every = '5s'") + cut())).out, HasSubstr("split into islands"));
  EXPECT_EQ(run(server("", serving("every = '5s'") + cut() + expect("islands == 0"))).exit_code, 0);
}

TEST_F(Liveness, ALastPacketAfterTheFaultsHidesNoSplit) {
  EXPECT_THAT(run(server("shuns resents",
                         serving("every = '5s'") + fault("nap", "pause", "nodes = 0\nat = '1s'\nfor = '5s'")))
                  .out,
              HasSubstr("split into islands"));
}

TEST_F(Liveness, AnInvariantMustHoldAgainInTime) {
  const auto with = [&](const std::string& keys) {
    return run(server("", "env.REPAIR = '8'\nknobs.unit = [2]\n" + serving(keys) + cut()));
  };
  EXPECT_EQ(with("within = '{unit}s + 1s'").exit_code, 1);
  EXPECT_EQ(with("within = '4 * {unit}s'").exit_code, 0);
  const Ended warned = with("within = '{unit}s', severity = 'warn'");
  EXPECT_EQ(warned.exit_code, 0);
  EXPECT_THAT(warned.out, HasSubstr("must hold within 2s"));
}

TEST_F(Liveness, ARoundAfterADeathWaitsForTheBound) {
  const std::string steps = fault("death", "kill", "nodes = 2\nat = '1s'") +
                            fault("settle", "settle", "at = '2s'") +
                            fault("nap", "pause", "nodes = 1\nat = '4s'\nfor = '1s'");
  const Ended ended = command(
      "run", server("hesitates", "env.REPAIR = '20'\n" + serving("within = '18s'") + kMembers + steps),
      {"--repeat", "1", "--set", "clients.quiet=60s"});
  EXPECT_THAT(ended.out, HasSubstr("at 19s, though it must hold within 18s"));
}

TEST_F(Liveness, ALostFileDoesNotExcuseWhatTheSilenceHasCaused) {
  const auto after = [&](const std::string& kind) {
    return run(server("holds",
                      kMembers +
                          fault("down", kind, "nodes = 2\nat = '2s'\nrestart_after = '5s'\nstate = 'keep'")))
        .out;
  };
  EXPECT_THAT(after("power-off"), ::testing::ContainsRegex("✗ [a-z ]+ mistaken == 0"));
  EXPECT_THAT(after("kill"), ::testing::ContainsRegex("✓ [a-z ]+ mistaken == 0"));
}

TEST_F(Liveness, AnExceptionEndsWhenTheClusterIsRightAgain) {
  const auto with = [&](const std::string& seconds, const std::string& steps) {
    return run(server("", "env.REPAIR = '" + seconds + "'\n" +
                              serving("always = true, except = ['partition']") + repair("within = '5s'") +
                              cut() + steps));
  };
  EXPECT_EQ(with("5", "").exit_code, 0);
  EXPECT_THAT(with("5", told("50s")).out, ::testing::ContainsRegex("✗ [a-z ]+ breaches == 0"));
  EXPECT_THAT(with("1000", "").out, ::testing::ContainsRegex("✗ [a-z ]+ broken == 0"));
}

TEST_F(Liveness, AnExceptionDoesNotHideTheBreachOfAnotherAction) {
  const auto with = [&](const std::string& seconds, const std::string& keys, const std::string& steps = "") {
    return run(server("", "env.REPAIR = '" + seconds + "'\n" + kMembers +
                              serving("always = true, except = ['partition']") + repair(keys) + cut() +
                              told("20s") + steps))
        .out;
  };
  const std::string calm = "within = '5s', calm = '3s'";
  const std::string doubt = "no verdict on the invariant \"serving\": node 0 violated it at";
  EXPECT_THAT(with("5", calm), ::testing::ContainsRegex("✗ [a-z ]+ breaches == 0"));
  EXPECT_THAT(with("5", "within = '5s'"), HasSubstr(doubt));
  EXPECT_THAT(with("0", calm), HasSubstr(doubt)) << "the partition may still break it";
  EXPECT_THAT(with("5", calm, fault("again", "partition", "between = [0, '*']\nat = '20s'\nfor = '5s'")),
              ::testing::ContainsRegex("✓ [a-z ]+ breaches == 0"));
}

TEST_F(Liveness, EachBoundThatWasNotJudgedIsNamed) {
  const std::string scenario =
      server("", kMembers + repair("within = '1s', severity = 'warn'") + cut() + told("7s"));
  EXPECT_THAT(run(scenario).out, HasSubstr("no verdict on the time of the action \"repair\""));
  EXPECT_TRUE(result_of(scenario, {"--repeat", "2"})["programs"]["bounds_not_judged"].contains(
      "the time of the action \"repair\""));
}

TEST_F(Liveness, TheRequestForAnEffectMayWaitForIt) {
  const auto with = [&](const std::string& within) {
    return run(server("",
                      "actions.repair = { send = 'STATUS', effect = { send = 'SLEEP 8', match = '^ok' }, "
                      "within = '" +
                          within + "' }\n" + told("1s")))
        .out;
  };
  EXPECT_THAT(with("10s"), ::testing::ContainsRegex("✓ [a-z ]+ late_actions == 0"));
  EXPECT_THAT(with("7s"), ::testing::ContainsRegex("✗ [a-z ]+ late_actions == 0"));
}

TEST_F(Liveness, AStepThatRepeatsAnActionKeepsToItsCalm) {
  const auto with = [&](const std::string& within, const std::string& at, const std::string& every) {
    return run(server("", kMembers + repair("calm = '3s', within = '" + within + "'") + told(at) +
                              "limit = 2\nevery = '" + every + "'\n"));
  };
  EXPECT_EQ(with("1s", "1s", "2.5s").exit_code, 2);
  EXPECT_EQ(with("1s", "1s", "4s").exit_code, 1);
  EXPECT_THAT(with("2.9s", "5s", "1s").out, HasSubstr("(another action overlapped it)"));
}

TEST_F(Liveness, CalmSaysHowSoonAnActionIsJudged) {
  const auto with = [&](const std::string& calm) {
    return run(server("", kMembers + repair("within = '1s', calm = '" + calm + "'") + cut() + told("11s")))
        .exit_code;
  };
  EXPECT_EQ(with("3s"), 1);
  EXPECT_EQ(with("6s"), 2);
}

TEST_F(Liveness, CoverageKeepsTheCountersOfEachNodeAndRun) {
  const std::string node = directory_.write(
      "node.sh", "trap 'echo 1 >$GOCOVERDIR/covcounters.ab.1.1; exit' TERM\nsleep 1000 & wait\n");
  const std::string scenario =
      "cluster.nodes = 2\nrun.length = '1s'\nclients.quiet = '1s'\n[nodes]\nport = 8000\nready = { run = "
      "'true' }\ncommand = 'sh " +
      node + "'\ncoverage = 'counters'\ninvariants.well = { run = 'true' }\n";
  for (int i = 0; i < 2; ++i) EXPECT_EQ(run(scenario).exit_code, 0);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(directory_.path("counters")), {}), 4);
}

TEST_F(Liveness, ASteadyFaultDoesNotStopTheClockOfABound) {
  const std::string keys =
      "env.REPAIR = '8'\n" + serving("within = '3s'") + kMembers + fault("lag", "delay", "delay = '10ms'");
  EXPECT_GT(figures_of(server("", keys + cut()))["late_invariants"], 0);
  EXPECT_EQ(figures_of(server("", keys))["late_invariants"], nullptr);
  EXPECT_GT(figures_of(server("", keys + cut() + fault("rest", "settle", "at = '30s'")))["late_invariants"],
            0);
}

// The second look at the invariant is the last one of the run, and the first bad one.
TEST_F(Liveness, ABadLastLookGetsAWait) {
  const auto broken = [&](const std::string& last_bad_look) {
    return figures_of(server("",
                             "invariants.serving = { run = 'echo >>{dir}/looks; looks=$(wc -l <{dir}/looks); "
                             "test $looks = 1 -o $looks -gt " +
                                 last_bad_look + "', every = '8s' }\n" + cut()))["broken"];
  };
  EXPECT_EQ(broken("2"), 0);
  EXPECT_EQ(broken("1000"), 3);
}

TEST_F(Liveness, AnExceptionLastsWhileItsNodeIsDown) {
  const auto breaches = [&](const std::string& restart) {
    return figures_of(
        server("", kMembers + serving("always = true, except = ['kill']") + repair("within = '5s'") +
                       fault("death", "kill", "nodes = 2\nat = '1s'\n" + restart) + told("70s")))["breaches"];
  };
  EXPECT_EQ(breaches(""), 0);
  EXPECT_EQ(breaches("restart_after = '5s'"), 1);
}

TEST_F(Liveness, ACheckThatNothingCouldHaveRaisedDoesNotApply) {
  const auto after = [&](const std::string& step) {
    return result_of(server("", kMembers + step + expect("damaged == 0")), {"--repeat", "1"});
  };
  const auto idle = after(fault("stop", "stop", "nodes = 2\nat = '1s'\nrestart_after = '100ms'"));
  EXPECT_EQ(idle["verdict"], "pass");
  EXPECT_EQ(idle["expectations"][0]["observed"], nullptr);
  for (const char* metric : {"damaged", "outside", "behind", "returns"})
    EXPECT_TRUE(idle["programs"]["not_applicable"].contains(metric)) << metric;
  const auto moved =
      after(fault("move", "stop", "nodes = 2\nat = '1s'\nrestart_after = '9s'\naddress = 'new'"));
  for (const char* metric : {"outside", "returns"})
    EXPECT_FALSE(moved["programs"]["not_applicable"].contains(metric)) << metric;
}

}  // namespace
}  // namespace hearsay::cli
