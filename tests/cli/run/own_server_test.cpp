// The first hour with a server of one's own: rates get a verdict, and a first description has no traps.

#include <gmock/gmock.h>

#include <filesystem>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class OwnServer : public WithServers {
 protected:
  /// One node that logs each write. It runs `first` at its start, and `more` continues [nodes].
  static std::string echo(const std::string& first = "", const std::string& more = "") {
    return "cluster.nodes = 1\nclients.quiet = '1s'\npublish = { versions = 5, interval = '10ms' }\n[nodes]\n"
           "port = 7000\nready.log = '^up'\nwrite.stdin = \"{version}\\n\"\nread.log = '^has (\\d+)'\n"
           "command = '''" +
           first + "echo up; while read v; do echo has $v; done'''\n" + more;
  }
};

TEST_F(OwnServer, GetsTheRunsThatDecideARate_WhateverTheJobs) {
  const std::string scenario = echo("", expect("commit_rate >= 80%"));
  const auto result = result_of(scenario, {"--jobs", "1"});
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["runs"], 17);  // 16 runs prove 80%, and the runs after the first come in fours.
  EXPECT_GE(result["commit_rate"]["low"], 0.8);
  EXPECT_EQ(result_of(scenario, {"--jobs", "3"}), result);
  EXPECT_EQ(result_of(scenario, {"--repeat", "2"})["runs"], 2);
  EXPECT_EQ(result_of(scenario, {"--set", "run.repeat=3"})["runs"], 3);
}

/// A hundredth of the budget would not pay for the runs of the first scenario.
TEST_F(OwnServer, ItsBudgetDoesNotDependOnOtherScenarios) {
  std::vector<std::string> words = {
      "run", "--fail-fast",
      directory_.write("dear.toml",
                       echo("for i in $(seq 500); do echo $i; done; ", expect("commit_rate >= 90%")))};
  for (int i = 0; i < 99; ++i)
    words.push_back(
        directory_.write(std::to_string(i) + ".toml", echo("exit 1; ", expect("commit_rate >= 10%"))));
  EXPECT_THAT(hearsay(words).out, ContainsRegex("4 of 4 expectations passed|1 of 100 scenarios passed"));
}

TEST_F(OwnServer, FailsIfAnAddedRunCrashes) {
  const std::string rare = "[ $(od -An -N1 -tu1 /dev/urandom) -lt 12 ] && (sleep 2; kill -SEGV $$) & ";
  const std::string scenario = echo(rare, expect("commit_rate >= 95%"));
  ASSERT_EQ(command("run", scenario, {"--repeat", "1"}).exit_code, 2);
  const Ended ended = command("run", scenario);
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("✗ no node crashed or hung"));
}

TEST_F(OwnServer, LearnsAfterOneRunWhatADecisionWouldCost) {
  const std::string scenario = echo("", expect("commit_rate >= 99.999%"));
  const Ended ended = command("run", scenario);
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("5 of 5 writes committed"), HasSubstr("in 1 run;"),
                               HasSubstr("--set run.bounds=measured")));
  EXPECT_THAT(ended.err,
              ContainsRegex("needs about [0-9]+ runs in all, which take about .* of processor time"));

  const Ended measured = command("run", scenario, {"--set", "run.bounds=measured"});
  EXPECT_EQ(measured.exit_code, 0);
  EXPECT_THAT(measured.out, AllOf(HasSubstr("100%, as measured"), HasSubstr("apply to these runs only"),
                                  Not(HasSubstr("interval"))));
}

TEST_F(OwnServer, ASavedRunGetsNoFurtherRuns) {
  command("run", echo("", expect("commit_rate >= 80%")), {"--repeat", "1", "--keep", "saved"});
  const Ended ended = hearsay({"run", "saved/scenario.toml"}, {.directory = directory_.path("")});
  EXPECT_THAT(ended.out, HasSubstr("in 1 run;"));
}

TEST_F(OwnServer, MakesOneNewWriteOfEachNode_UnlessAFaultHasEndedOrAnExpectationAsks) {
  const auto log_with = [this](const std::string& more) {
    const std::string loss = fault("loss", "drop", "probability = '5%'\nprotocol = 'ip'\n" + more);
    const auto result = result_of(
        "cluster.nodes = 2\nclients.quiet = '10s'\n[nodes]\nport = 8000\ncommand = '" HEARSAY_SOURCE_DIR
        "/examples/pusher.py'\nenv = { LISTEN = '{address}:8000', PEERS = '{peer}:8000' }\nlogs = 'logs'\n"
        "write = { http = 'PUT /items', body = '[{version}]' }\nread.log = 'stored (\\d+)'\n" +
        loss);
    EXPECT_EQ(result["programs"]["figures"]["undelivered"], 0);
    return text_of(directory_.path("logs/n0.log"));
  };
  EXPECT_THAT(log_with(""), ::testing::AllOf(HasSubstr("stored 12"), ::testing::Not(HasSubstr("stored 13"))));
  EXPECT_THAT(log_with("for = '5s'"), HasSubstr("stored 20"));
  EXPECT_THAT(log_with(expect("undelivered == 0")), HasSubstr("stored 20"));
}

TEST_F(OwnServer, NodesThatListenOnlyOnLocalhostGetAHint) {
  const Ended ended =
      command("run",
              "cluster.nodes = 2\nclients.quiet = '1s'\npublish.deadline = '1s'\n[nodes]\nport = "
              "8000\ncommand = '" HEARSAY_SOURCE_DIR
              "/examples/pusher.py'\nenv = { LISTEN = '127.0.0.1:8000', PEERS = '{peer}:8000', RETRY = 60 }\n"
              "write = { http = 'PUT /items', body = '[{version}]' }\nread.log = 'stored (\\d+)'\n");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("each node listens only on 127.0.0.1"));
}

TEST_F(OwnServer, AVariableMayBeANumberOrABoolean) {
  const Ended ended =
      command("run", echo("echo got $A $B $C; ", "env = { A = 2, B = true }\nlogs = 'logs'\n"),
              {"--set", "nodes.env.C=0.5"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(text_of(directory_.path("logs/n0.log")), HasSubstr("got 2 true 0.5\n"));
}

TEST_F(OwnServer, APortAfterAListGetsANotice) {
  const auto notice = [this](const std::string& peers) {
    return command("run", echo("", "env.PEERS = '" + peers + "'\n"), {"--dry-run"}).err;
  };
  EXPECT_THAT(notice("{peers}:7946"), HasSubstr("write {peers:{address}:7946}"));
  EXPECT_THAT(notice("{nodes( ):{name}}:{port}"), HasSubstr("write {nodes( ):{name}:{port}}"));
  EXPECT_EQ(notice("{peers:{address}:7946} {peers}:"), "");
}

TEST_F(OwnServer, ANodeThatCannotStartShowsItsCommand_WithoutSecrets) {
  const Ended ended = command(
      "run", echo("exit 3 {address}; ", "env = { AT = '{name}:{port}', API_TOKEN = 'x7Kq92mPzw' }\n"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err,
              AllOf(HasSubstr("AT=n0:7000 exit 3 127.0.1.1; echo up"), Not(HasSubstr("x7Kq92mPzw"))));
}

TEST_F(OwnServer, InitDoesNotDoubtPeersThatGotTheWrites) {
  const Ended ended =
      hearsay({"init", "--node", HEARSAY_SOURCE_DIR "/examples/http_node.py {address}:{port} {peer}:{port}",
               "it.toml"},
              {.directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out + ended.err, Not(HasSubstr("may not name their peers")));
}

TEST_F(OwnServer, ALateWriteIsNotCalledLost) {
  const Ended ended =
      command("run", echo("echo up; sleep 3; ", expect("commit_latency.p50 <= 1s")),
              {"--set", "publish.deadline=500ms", "--set", "clients.quiet=10s", "--repeat", "1"});
  EXPECT_THAT(ended.out, AllOf(HasSubstr("p50 2.99s"), HasSubstr("it is 2.99s, beyond the deadline")));
}

TEST_F(OwnServer, ATerminalGetsTheBarOfTheWholeCommand) {
  directory_.write("it.toml", echo());
  const Ended ended =
      hearsay({"compare", "it.toml", "--loss", "0,10%", "--repeat", "3"},
              {.environment = {"TERM=xterm"}, .directory = directory_.path(""), .terminal = true});
  EXPECT_THAT(ended.out, HasSubstr("[--------------------]   0%  0 of 6 runs done"));
}

}  // namespace
}  // namespace hearsay::cli
