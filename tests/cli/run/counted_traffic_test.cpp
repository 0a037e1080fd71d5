// A run counts what nodes send, and says what it could not read.

#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

class WhatARunSees : public SingleRuns {
 protected:
  /// One machine that runs this script, and then rests.
  static std::string lone_shell(const std::string& script) {
    return "cluster.nodes = 1\nrun.length = '1s'\nclients.quiet = '1s'\n[nodes]\nport = 1\nready = { log = "
           "'^up' }\n"
           "invariants.up = { run = 'true' }\ncommand = '" +
           script + "; echo up; exec sleep infinity'\n";
  }
};

TEST_F(WhatARunSees, TheBytesPacketsAndClosesOfTcp) {
  directory_.write("node.py", R"(import socket, sys, time
door = socket.create_server((sys.argv[1], 8000))
while True:
    client = door.accept()[0]
    if client.recv(9, socket.MSG_PEEK) == b"call":
        with socket.create_connection((sys.argv[2], 8000)) as peer:
            for _ in range(5):
                peer.send(bytes(700))
                time.sleep(1)
        client.close()
)");
  command("run",
          "run.length = '10s'\n" +
              pair_of("python3 -S node.py {address} {peer}",
                      "invariants.up = { run = 'true' }\nactions.call = { send = 'call' }\n") +
              fault("call", "action", "do = 'call'\nnodes = 1\nat = '1230ms'"),
          {"--repeat=1", "--keep=kept"});
  const Json result = Json::parse(file("kept/result.json"));
  EXPECT_EQ(figure_of(result, "bytes"), 5 * 700 + 52 * Json(figure_of(result, "packets")).get<double>());
  EXPECT_EQ(figure_of(result, "connections"), 1);
  EXPECT_GE(figure_of(result, "packets"), 5);

  std::vector<double> closes;
  for (const std::string& line : lines_of(file("kept/messages.jsonl")))
    if (Json message = Json::parse(line); message["connection"] == "closes" && message["from"] == "n1")
      closes.push_back(message["t_us"].get<double>() / 1e6);
  EXPECT_THAT(closes, ::testing::ElementsAre(::testing::DoubleNear(6.23, 0.02)));
}

TEST_F(WhatARunSees, TheVersionsOfAServerThatCompressesUnlessItIsAskedNotTo) {
  EXPECT_EQ(once("publish.versions = 2\n" + server("zips"), {"cluster.nodes=2"})["versions"]["committed"], 2);
}

TEST_F(WhatARunSees, APatternForDeathsIsNotDoubtedIfItFitsAtAnotherNode) {
  const Json result = once("run.length = '1s'\n" + server("", kMembers) +
                           "[[nodes.group]]\nnodes = 0\nenv.TIMEOUT = '9999'\n" +
                           fault("death", "kill", "nodes = 2\nat = '1s'"));
  EXPECT_THAT(kinds_in(result), ::testing::Contains("never-seen-dead"));
  EXPECT_THAT(kinds_in(result), ::testing::Not(::testing::Contains("unseen-death")));
}

TEST_F(WhatARunSees, ALineOfAssertionsThatIsTooLongLeavesThemUnjudged) {
  directory_.write("lines", R"({"antithesis_assert": {"message": "short", "condition": true}})"
                            "\n"
                            R"({"antithesis_assert": {"message": "long", "condition": false, "details": ")" +
                                std::string(1 << 20, 'x') + "\"}}\n");
  const Json result =
      once(lone_shell("cat lines >>$ANTITHESIS_SDK_LOCAL_OUTPUT") + expect("violations == 0"));
  EXPECT_EQ(result["verdict"], "inconclusive");
  EXPECT_EQ(figure_of(result, "violations"), nullptr);
}

TEST_F(WhatARunSees, TheFolderOfANodeIsEmptyInEachRun) {
  const std::string scenario = lone_shell("echo finds [$(ls -A {dir})]; touch {dir}/old");
  for (int run = 0; run < 2; ++run) {
    once(scenario);
    EXPECT_EQ(times_of("finds []", 0).size(), 1U) << run;
  }
}

TEST_F(WhatARunSees, ANodeThatFloodsAServiceIsNamedWithThatService) {
  directory_.write("node.py", R"(import json, sys, time
def say(to, **body): print(json.dumps({"src": "n0", "dest": to, "body": body}), flush=True)
for got in map(json.loads, sys.stdin):
    say(got["src"], type=got["body"]["type"] + "_ok", in_reply_to=got["body"]["msg_id"], value=0)
    while got["body"]["type"] == "add":
        for _ in range(500): say("seq-kv", type="read", key="sum", msg_id=1)
        time.sleep(0.001)
)");
  const Json result = once(
      "cluster.nodes = 1\npublish.versions = 1\nnetwork.latency = '1s'\n"
      "nodes = { command = 'python3 -S node.py', workload = 'g-counter' }\n");
  const Json& flood = result["programs"]["findings"].at(0);
  EXPECT_EQ(flood["kind"], "flood");
  EXPECT_THAT(flood["text"].get<std::string>(), ::testing::HasSubstr("seq-kv"));
}

TEST_F(WhatARunSees, AnErrorAboutConvergedAdvisesNoKeyThatProgramsRefuse) {
  const std::string program = "cluster.nodes = 2\nnodes.command = 'true'\n" + expect("converged");
  const Ended ended = command("run", program, {"--dry-run"});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, ::testing::Not(::testing::HasSubstr("entries")));
}

}  // namespace
}  // namespace hearsay::cli
