// Clusters that change: nodes join, leave, move, and lose power.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/servers.hpp"
#include "tests/support/build.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class ChangingCluster : public WithServers {
 protected:
  /// Runs the scenario once, and keeps the logs.
  Ended run(const std::string& scenario) const {
    return command("run", scenario, {"--set", "nodes.logs=logs"});
  }

  std::string log_of(int node) const {
    std::ifstream file(directory_.path(fmt::format("logs/n{}.log", node)));
    return {std::istreambuf_iterator<char>(file), {}};
  }

  static std::string members(const std::string& quirks, const std::string& more = "") {
    return "run.length = '15s'\n" + server(quirks, kMembers + more);
  }

  static std::string one_node(const std::string& program, const std::string& more) {
    return "cluster.nodes = 1\nclients.quiet = '5s'\n[nodes]\nport = 8000\ncommand = 'python3 "
           "-S " HEARSAY_SOURCE_DIR "/tests/programs/" +
           program + "'\n" + more;
  }

  const std::string late_ = fault("late", "join", "nodes = 2\nat = '5s'");
  const std::string end_ = "nodes = 2\nat = '5s'\n";
};

TEST_F(ChangingCluster, ALateNodeMustGetIn) {
  const nlohmann::json result = result_of(members("") + late_ + expect("joining <= 1s"));
  EXPECT_EQ(result["verdict"], "pass");
  const Ended closed = run(members("closed") + late_);
  EXPECT_EQ(closed.exit_code, 1);
  EXPECT_THAT(closed.out, HasSubstr("Node 2 never joins: it started at 5s"));
  EXPECT_EQ(run(server("closed", kFromLog) + late_).exit_code, 1);
}

TEST_F(ChangingCluster, VersionsFromBeforeAJoinOnlyWarnUnlessTheyAreExpected) {
  const std::string forgetful = server("once", kFromLog) + late_;
  EXPECT_EQ(run(forgetful).exit_code, 0);
  EXPECT_EQ(run(forgetful + expect("behind == 0")).exit_code, 1);
  EXPECT_THAT(run(server("", kFromLog) + late_).out, Not(HasSubstr("older")));
}

TEST_F(ChangingCluster, PeerAndCountCoverTheNodesThatHaveJoined) {
  const std::string scenario = members("", "setup = { send = 'SAY {count} of {nodes}: {peer}' }\n");
  run(scenario + late_);
  EXPECT_THAT(log_of(0), HasSubstr("2 of 127.0.1.1,127.0.1.2,127.0.1.3: 127.0.1.2\n"));
  EXPECT_THAT(log_of(2), HasSubstr("3 of 127.0.1.1,127.0.1.2,127.0.1.3: 127.0.1.1 127.0.1.2\n"));
  run(scenario + late_ + "peers = 'all'\n");
  EXPECT_THAT(log_of(0), HasSubstr("3 of 127.0.1.1,127.0.1.2,127.0.1.3: 127.0.1.2 127.0.1.3\n"));
}

TEST_F(ChangingCluster, AJoinThatLeftNoTraceIsGivenAgainAfterTheFaults) {
  std::string scenario = members("open", "join = { send = 'MEET {first}' }\n") +
                         fault("late", "join", "nodes = 1\nat = '5s'") +
                         fault("cut", "partition", "between = [0, 1]\nfor = '8s'");
  scenario.replace(scenario.find("{peers}"), 7, ",");
  EXPECT_EQ(command("run", scenario, {"--set", "cluster.nodes=2", "--set", "nodes.logs=logs"}).exit_code, 0);
  EXPECT_THAT(log_of(1), ContainsRegex("5.0+  meets 127.0.1.1.*told again to join.*127.0.1.1 is alive"));
}

TEST_F(ChangingCluster, AStopIsNoCrashAndTheRestartCountsFromTheExit) {
  const std::string stop = fault("bye", "stop", end_ + "grace = '4s'\nrestart_after = '2s'");
  EXPECT_EQ(run(members("") + stop + expect("overdue == 0")).exit_code, 0);
  EXPECT_THAT(log_of(2), ContainsRegex("5.0+  .the node gets SIGTERM.*5.0+  goodbye.*7.0+  listening"));
  const Ended stubborn = run(members("stubborn") + stop);
  EXPECT_EQ(stubborn.exit_code, 0);
  EXPECT_THAT(stubborn.out, HasSubstr("node 2 was asked to leave at 5s, and still ran 4s later"));
  EXPECT_THAT(log_of(2), ContainsRegex("11.0+  listening"));
  EXPECT_EQ(run(members("trusts") + fault("bye", "stop", end_)).exit_code, 1);
}

TEST_F(ChangingCluster, LeaveTakesThePlaceOfSigtermUnlessItFails) {
  run(members("", "leave = { send = 'QUIT' }\n") + fault("bye", "stop", end_));
  EXPECT_THAT(log_of(2),
              AllOf(HasSubstr("is asked to leave"), HasSubstr("has left"), Not(HasSubstr("SIGTERM"))));
  const Ended failed = run(members("", "leave = { run = 'false' }\n") + fault("bye", "stop", end_));
  EXPECT_THAT(failed.out, HasSubstr("\"leave\" in [nodes] failed on node 2"));
  EXPECT_THAT(log_of(2), ContainsRegex("5.0+  goodbye"));
}

TEST_F(ChangingCluster, ARollingRestartWaitsUntilEachNodeIsReady) {
  std::string scenario = members("") + fault("deploy", "upgrade", "by = 'stop'\nwait = 'ready'\ngap = '1s'");
  scenario.insert(scenario.find("python3"), "sleep 3; exec ");
  EXPECT_EQ(run(scenario).exit_code, 0);
  EXPECT_THAT(log_of(2), ContainsRegex("10.00[0-9]*  goodbye"));
}

TEST_F(ChangingCluster, ALossOfPowerLeavesAllThatPosixPromises) {
  const std::string scenario = one_node("syncs.py", "members = { log = 'a', gone = 'b' }\n");
  run(scenario + fault("off", "power-off", "nodes = 0\nat = '1s'\nrestart_after = '1s'"));
  EXPECT_THAT(log_of(0), HasSubstr("left: O_DSYNC O_SYNC RWF_DSYNC fdatasync fsync msync sync syncfs\n"));
  run(scenario + fault("off", "kill", "nodes = 0\nat = '1s'\nrestart_after = '1s'\nstate = 'keep'"));
  EXPECT_THAT(log_of(0), HasSubstr("msync nothing sync"));
}

TEST_F(ChangingCluster, AStepMovesTheWallClockAndWaitsForADate) {
  run(one_node("syncs.py", "members = { log = 'a', gone = 'b' }\n") +
      fault("ntp", "skew", "nodes = 0\nat = '1s'\nstep = '70s'"));
  EXPECT_THAT(log_of(0), HasSubstr("woke after 30.0 s, and the date is 100.0 s later"));
}

TEST_F(ChangingCluster, SqliteKeepsEveryCommitOnlyIfItSyncs) {
  const std::string more =
      "write = { send = '{version}', match = '^ok' }\nread = { send = 'all', every = '1s' }\nforbid = "
      "'integrity: [^o]|Error'\n"
      "[publish]\nversions = 100\ninterval = '300ms'\n" +
      fault("off", "power-off",
            "nodes = 0\nat = '1s'\nevery = '3s'\nlimit = 10\nmoment = 'busy'\nrestart_after = '2100ms'");
  EXPECT_EQ(run(one_node("database.py {address} FULL", more) + expect("unsynced == 0")).exit_code, 0);
  const Ended normal = run(one_node("database.py {address} NORMAL", more));
  EXPECT_EQ(normal.exit_code, 2);
  EXPECT_THAT(normal.out, ContainsRegex("node 0 lost power at .* of \"db-wal\". Node 0 acknowledged write"));
}

TEST_F(ChangingCluster, OnlyABusyKillFallsBetweenTwoChangesOfAFile) {
  const std::string kills =
      "publish = { versions = 40, interval = '500ms' }\n" + server("rewrites", kFromLog) +
      fault("crash", "kill", "nodes = '*'\nevery = '3s'\nlimit = 15\nstate = 'keep'\nrestart_after = '2s'");
  EXPECT_THAT(run(kills).out, Not(HasSubstr("ValueError")));
  EXPECT_THAT(run(kills + "moment = 'busy'\n").out, HasSubstr("ValueError"));
}

TEST_F(ChangingCluster, ANodeThatStaysOutsideAtANewAddressOnlyWarns) {
  const std::string move =
      fault("move", "kill", end_ + "restart_after = '1s'\nstate = 'keep'\naddress = 'new'");
  EXPECT_EQ(run(members("open") + move + expect("outside == 0")).exit_code, 0);
  EXPECT_THAT(log_of(0), AllOf(HasSubstr("127.0.2.3 is alive"), HasSubstr("127.0.1.3 is dead")));
  const Ended closed = run(members("closed") + move);
  EXPECT_EQ(closed.exit_code, 0);
  EXPECT_THAT(closed.out, HasSubstr("node 2 came back at a new address at 6s, and stays outside"));
}

TEST_F(ChangingCluster, OperatorsActAndARemovedNodeIsToldToJoin) {
  const std::string scenario =
      members("",
              "join = { send = 'SAY join {first}' }\nremove = { send = 'SAY forget {target:{name}} at "
              "{target}' }\nactions.poke = { send = 'SAY ouch' }\n") +
      fault("end", "kill", "nodes = 0\nat = '1s'\nrestart_after = '9s'\nstate = 'keep'") +
      fault("tidy", "action", "do = 'remove'\ntarget = 0\nat = '6s'");
  EXPECT_EQ(run(scenario + fault("poke", "action", "do = 'poke'\nnodes = 1\nat = '2s'")).exit_code, 0);
  EXPECT_THAT(log_of(1), ContainsRegex("2.0+  ouch.*6.0+  forget n0 at 127.0.1.1"));
  EXPECT_THAT(log_of(0), HasSubstr("join 127.0.1.2"));
}

TEST_F(ChangingCluster, WithoutARouteSendsFail) {
  const std::string cut =
      members("") + fault("cable", "partition", "between = [0, '*']\nat = '5s'\nfor = '5s'");
  EXPECT_EQ(run(cut).exit_code, 0);
  EXPECT_THAT(run(cut + "how = 'unreachable'\n").out, HasSubstr("Network is unreachable"));
}

TEST_F(ChangingCluster, MaelstromProgramsAreStoppedLosePowerAndSeeSteps) {
  const std::string nodes =
      "cluster.nodes = 3\n[nodes]\ncommand = 'python3 -S " HEARSAY_SOURCE_DIR "/examples/durable.py'\n";
  const nlohmann::json result = result_of(
      nodes + fault("bye", "stop", "nodes = 0\nat = '2500ms'\nrestart_after = '1s'") +
          fault("off", "power-off", "nodes = '*'\nat = '5500ms'\nrestart_after = '1s'") +
          fault("ntp", "skew", "nodes = 1\nstep = '-1h'") + expect("unsynced == 0") + expect("overdue == 0"),
      {"--check-determinism"});
  EXPECT_EQ(result["verdict"], "pass");
}

TEST_F(ChangingCluster, ARunThatDoesNotRepeatIsShown) {
  EXPECT_EQ(command("run", members("") + late_, {"--check-determinism"}).exit_code, 0);
  const Ended ended =
      command("run",
              "publish.versions = 2\n" +
                  server("",
                         "read = { log = 'version (\\d+)' }\nwrite = { run = 'echo {version} >> count; echo "
                         "$(cat count) > {dir}/all; python3 -S -c \"import socket,sys; "
                         "socket.socket(type=2).sendto(sys.stdin.buffer.read()[-4:], (sys.argv[1], 8000))\" "
                         "{peer} < {dir}/all' }\nshared = '.'\n"),
              {"--check-determinism"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("is the first that differs"));
}

TEST_F(ChangingCluster, AFaultThatCannotApplyIsRefusedWithTheReason) {
  const std::string model = "world = 'sim'\ncluster.nodes = 3\n";
  const std::string maelstrom = "cluster.nodes = 3\nnodes.command = 'true'\n";
  const std::vector<std::pair<std::string, std::string>> all = {
      {model + fault("f", "stop", "nodes = 1"),
       "needs programs in [nodes]; built-in nodes have no graceful shutdown"},
      {model + fault("f", "skew", "nodes = 1\nstep = '1s'"), "built-in nodes have no wall clock"},
      {maelstrom + late_, "needs servers"},
      {maelstrom + fault("f", "partition", "between = [0, 1]\nhow = 'unreachable'"),
       "only their sends can fail"},
      {members("") + fault("f", "join", "nodes = '*'"), "at least one must be there from the start"},
      {members("") + late_ + fault("f", "join", "nodes = 2"), "a node joins only once"},
      {members("") + fault("f", "kill", "nodes = 1\naddress = 'new'"), "needs \"restart_after\""},
      {members("") + fault("f", "skew", "nodes = 1\nstep = '1s'\nfor = '1s'"), "\"step\" acts at one moment"},
      {members("") + fault("f", "action", "do = 'remove'\ntarget = 1"), "needs \"remove\" in [nodes]"},
      {members("", "actions.poke = { run = 'true' }\n") + fault("f", "action", "do = 'pok'"),
       "did you mean \"poke\""},
      {members("", "leave = { run = 'bye {target}' }\n"), "only \"remove\" and actions have a target"}};
  for (const auto& [scenario, why] : all) {
    const Ended ended = command("run", scenario);
    EXPECT_EQ(ended.exit_code, 64) << scenario;
    EXPECT_THAT(ended.err, HasSubstr(why));
  }
}

TEST(ShippedChanges, Pass) {
  if (testing::kSanitized) GTEST_SKIP() << "the other tests cover the same code";
  EXPECT_EQ(hearsay({"run", "scenarios/changes"}, {.directory = HEARSAY_SOURCE_DIR}).exit_code, 0);
}

}  // namespace

}  // namespace hearsay::cli
