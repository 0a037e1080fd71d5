// Servers as nodes: each way to write and read, the errors for wrong descriptions, and blame.

#include "tests/cli/servers.hpp"
#include "tests/support/needs.hpp"

#include <gmock/gmock.h>

#include <string>

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class Servers : public WithServers {
 protected:
  static std::string split() {
    return fault("split", "partition", "between = [2, '*']\nat = '2500ms'\nfor = '3s'");
  }
  static std::string crash() {
    return fault("crash", "kill", "nodes = 2\nat = '2500ms'\nrestart_after = '2s'");
  }

  std::string refusal_of(const std::string& scenario) const {
    const Ended ended = command(
        "run", scenario,
        {"--set", "nodes.start_within=2s", "--set", "publish.versions=2", "--set", "publish.deadline=1s"});
    EXPECT_EQ(ended.exit_code, 69) << ended.out;
    return ended.err;
  }
};

TEST_F(Servers, SpeakOurOwnProtocolByDefault) {
  const nlohmann::json result = result_of(server("", split()));
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["versions"]["committed"], 10);
  EXPECT_EQ(result["programs"]["read"], "http");
  EXPECT_GT(result["commit_latency_ms"]["max"], 2'500) << "version 3 waits for the partition to heal";
  EXPECT_LT(result["duration_ms"], 21'000) << "the run ends when all has been well for ten seconds";
}

TEST_F(Servers, AreWrittenAndReadByEachForm) {
  for (const std::string asks : {
           R"(write = { send = "SET {version}\n", match = '^OK$' }
              read = { send = "SUBSCRIBE\n", match = 'news (\d+)$' })",
           R"(write = { run = "curl -sf -X PUT -d {version} http://{address}:{port}/gossip", on = "first" }
              read = { log = 'got version (\d+)' }
              ready = { log = '^listening$' })",
           R"(read = { wire = '\d+' }
              ready = { http = "GET /versions", match = 'versions' }
              setup = { run = "test -f {dir}/peers" }
              files = { peers = "{peer}" })"}) {
    const nlohmann::json result = result_of(server("", asks), {"--set", "publish.versions=3"});
    EXPECT_EQ(result["versions"]["committed"], 3) << asks;
    EXPECT_LE(result["commit_latency_ms"]["max"], 6) << asks;
  }
}

TEST_F(Servers, ASeedGivesTheSamePackets) {
  const std::string scenario = server("", kFromLog + fault("loss", "drop", "probability = 0.3") + crash());
  const nlohmann::json first = result_of(scenario)["trace_digest"];
  EXPECT_EQ(result_of(scenario)["trace_digest"], first);
  EXPECT_NE(result_of(scenario, {"--seed", "2"})["trace_digest"], first);
}

TEST_F(Servers, OnlyAReadThatShowsAllSeesWhatARestartLost) {
  const std::string wipe = crash() + "state = 'wipe'\n";
  const Ended polled = command("run", server("once", "durable = true\n" + wipe));
  EXPECT_EQ(polled.exit_code, 1);
  EXPECT_THAT(polled.out, HasSubstr("node 2 lacks version 1 at the end: \"crash\" killed node 2 at 2.5s, "
                                    "1.495s after that node served the write. Its data was wiped"));
  const Ended followed = command("run", server("once", kFromLog + wipe));
  EXPECT_EQ(followed.exit_code, 2);
  EXPECT_THAT(followed.out,
              AllOf(HasSubstr("10 acknowledged: 8 reached all nodes in time, 0 did not, 2 not checked"),
                    HasSubstr("node 2 restarted at 4.5s, and has not shown 4 older writes")));
}

TEST_F(Servers, AWriteThatIsNotAcknowledgedIsNotJudged) {
  const nlohmann::json result =
      result_of(server("", "write = { http = 'PUT /gossip', body = '{version}', on = 'first' }\n" +
                               fault("nap", "pause", "nodes = 0\nat = '1500ms'\nfor = '6s'")));
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["programs"]["unanswered"], 1);
  EXPECT_EQ(result["versions"]["published"], 9);
}

TEST_F(Servers, ACrashIsNamedWithItsLastWords) {
  EXPECT_THAT(command("run", server("crashes")).out,
              ::testing::ContainsRegex(
                  "exited with status 1 at 2.[0-9]+s; its log ends: \"ValueError: three is too many\""));
}

TEST_F(Servers, LogsHaveVirtualTimesAndTheEndThatSigtermGives) {
  ASSERT_EQ(command("run", server("phones", "logs = 'logs'\nstop_within = '1s'\n" + crash())).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("logs/n2.log")),
              ContainsRegex("[0-9]  listening\n.*  1\\.00[0-9]+  got version 1\n.*  2\\.500000  \\(a fault "
                            "kills the server.*goodbye\n"));
}

TEST_F(Servers, TheResultNamesWhatTheyTriedToReachOutside) {
  EXPECT_THAT(command("run", server("phones")).out,
              HasSubstr("programs tried to reach \"localhost:443\" outside of the cluster"));
}

TEST_F(Servers, AnAddressThatServersAreKnownToTryGivesNoWarning) {
  const Ended ended = command("run", R"(
cluster.nodes = 2
run.length = "1s"
[nodes]
command = "bash -c '(: </dev/tcp/127.0.0.1/8500); (: </dev/tcp/127.0.0.1/443); echo started; exec sleep 999'"
port    = 4646
outside = "localhost:8500"
ready   = { log = 'started' }
invariants.up = { run = "true" }
)");
  EXPECT_THAT(ended.out, HasSubstr("tried to reach \"localhost:443\" outside of the cluster"));
}

TEST_F(Servers, OneProcessMayHoldAllNodes) {
  const std::string scenario =
      "clients.quiet = '1s'\n[nodes]\nport = 9000\none_process = true\nread = { wire = '^(\\d+)$' }\n"
      "command = 'python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/one_process.py {port} {count}'\n";
  EXPECT_THAT(command("run", scenario).out,
              AllOf(HasSubstr("10 reached all nodes"), HasSubstr("by \"wire\"")));
  const Ended deaf =
      command("run", scenario + fault("deaf", "drop", "probability = 1\nto = 3\nprotocol = 'http'"));
  EXPECT_EQ(deaf.exit_code, 1);
  EXPECT_THAT(deaf.out, ContainsRegex("node 3 lacks version .* \"deaf\" dropped [0-9]+ messages to node 3"));
}

TEST_F(Servers, ThatNeverGetReadySayWhy) {
  EXPECT_THAT(refusal_of("[nodes]\nport = 1\ncommand = 'no-such-server {name}'"),
              AllOf(HasSubstr("\"command\" in [nodes] cannot be started"), HasSubstr("no-such-server")));
  std::string wrong_port = server("");
  wrong_port.replace(wrong_port.find("8000"), 4, "9000");
  EXPECT_THAT(refusal_of(wrong_port),
              HasSubstr("node 0 was not ready within 2s: it does not listen on port 9000, but on TCP 8000 "
                        "and UDP 8000; its log ends: | listening"));
  EXPECT_THAT(refusal_of(server("", "ready = { log = 'Listening on' }")),
              HasSubstr("matches 'Listening on'; these lines came closest: | listening"));
  EXPECT_THAT(refusal_of(server("", "setup = { http = 'POST /join' }")),
              HasSubstr("\"setup\" in [nodes] failed on node 0: the answer has status 404; its last line is "
                        "\"no such path\""));
  EXPECT_THAT(refusal_of(server(
                  "", "members = { log = '(\\S+) is dead', gone = 'x' }\nwrite = { send = '{version}' }")),
              HasSubstr("the cluster did not form within 2s: the pattern of \"members\""));
}

TEST_F(Servers, ADescriptionThatSeesNothingIsWrongEvenUnderFaults) {
  EXPECT_THAT(refusal_of(server("", "read = { log = 'got versions (\\d+)' }\n" +
                                        fault("loss", "drop", "probability = 0.1"))),
              HasSubstr("no read showed any write: the pattern of \"read\" in [nodes], 'got versions "
                        "(\\d+)', matches no line; these lines came closest: | got version"));
  EXPECT_THAT(refusal_of(server("", "read = { log = 'version \\d+' }")),
              HasSubstr("finds \"version 2\", which is not a value that was written; put parentheses"));
  EXPECT_THAT(refusal_of(server("", "read = { http = 'GET /all', every = '1s' }")),
              HasSubstr("the answer has status 404"));
  EXPECT_THAT(refusal_of(server("", "read = { http = 'GET /versions' }")), HasSubstr("add every = "));
  EXPECT_THAT(refusal_of(server("buffers", kFromLog)), HasSubstr("the log of node 0 is buffered"));
  EXPECT_THAT(refusal_of(server("", "write = { run = 'no-such-client {version}' }")),
              HasSubstr("the command of \"write\" in [nodes] cannot be started"));
  EXPECT_THAT(refusal_of(server("", "write = { send = \"SET {version}\\n\" }")),
              HasSubstr("add \"until\", a pattern for the last line of the answer; its last line is \"OK\""));
}

TEST_F(Servers, ShrinkAndExplainTellWhatMatters) {
  const std::string scenario =
      server("once", kFromLog + fault("slow", "skew", "nodes = 0\nfactor = 0.9") + split());
  const Ended small = command("shrink", scenario);
  EXPECT_THAT(small.out, AllOf(HasSubstr("nodes = 2"), HasSubstr("versions = 1"),
                               HasSubstr("the partition drops it"), Not(HasSubstr("slow"))));
  EXPECT_THAT(command("explain", scenario).out,
              AllOf(HasSubstr("3 of 10 writes are lost: 3, 4, 5"), HasSubstr("without \"split\" all"),
                    Not(HasSubstr("topology"))));
}

TEST_F(Servers, SerfSpreadsEventsAndSeesAKill) {
  HEARSAY_NEEDS("serf");
  const Ended ended = command("run", R"(
[nodes]
command = "serf agent -node={name} -bind={address} -retry-join={peer} -retry-interval=1s"
port    = 7373
write   = { run = "serf event -coalesce=false v{version}" }
read    = { log = 'user-event: v(\d+)' }
members = { log = 'EventMemberJoin: (\S+)', gone = 'EventMember(?:Failed|Leave): (\S+)' }
[cluster]
commit = "alive"
)" + fault("crash", "kill", "nodes = 4\nat = '15s..20s'") +
                                         expect("detection >= 4s") + expect("detection <= 9s") +
                                         expect("false_deaths == 0") + expect("lost == 0"));
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

TEST_F(Servers, RedisLosesWhatIsPublishedInALongPartition) {
  HEARSAY_NEEDS("redis-server");
  const Ended ended = command("run", R"(
cluster.nodes = 3
clients.quiet = "10s"
publish.deadline = "10s"
[nodes]
command = "redis-server --bind {address} --dir {dir} --cluster-enabled yes --protected-mode no --cluster-node-timeout 3000"
port    = 6379
setup   = { run = "redis-cli --cluster create {address}:6379 {peer}:6379 --cluster-yes", on = "first" }
write   = { send = "PUBLISH news v{version}\r\nQUIT\r\n" }
read    = { send = "SUBSCRIBE news\r\n", match = '^v(\d+)' }
)" + fault("split", "partition", "between = [2, '*']\nat = '5500ms'\nfor = '15s'"));
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("6 reached all nodes in time, 15 did not"),
                               HasSubstr("lacks version 6 at the end")));
}

}  // namespace
}  // namespace hearsay::cli
