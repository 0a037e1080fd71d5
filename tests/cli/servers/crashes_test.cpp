// A crash fails at any time and behind any wrapper. Other ends of processes are no crashes.

#include <gmock/gmock.h>

#include <filesystem>
#include <string>

#include "host/isolation.hpp"
#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

using EndsOfProcesses = SingleRuns;

TEST_F(EndsOfProcesses, ASegmentationFaultFailsThoughALoopStartsTheServerAgain) {
  const Json result = once("run.length = '5s'\n" +
                           pair_of("while :; do " + std::string(kMoody) + "; sleep 1; done",
                                   std::string(kMembers) + "actions.crash = { send = 'CRASH' }\n") +
                           fault("crash", "action", "do = 'crash'\nnodes = 1\nat = '1s'"));
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_EQ(figure_of(result, "crashes"), 1);
}

TEST_F(EndsOfProcesses, ASegmentationFaultFailsBeforeTheClusterHasFormed) {
  const Json result = once(moody("brittle", kMembers));
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(kinds_in(result), ::testing::Contains("crash"));
}

TEST_F(EndsOfProcesses, CommandsOfAScriptMayFailOrDieOfHarmlessSignals) {
  const std::string script =
      "seq 999999 | head -n 1; sleep 50 & kill $!; wait; false; " + std::string(kMoody);
  const Json result = once("run.length = '5s'\n" + pair_of(script + "; exit 1", kMembers) +
                           fault("stop", "stop", "nodes = 0\nat = '1s'\nrestart_after = '1s'") +
                           fault("kill", "kill", "nodes = 1\nat = '3s'\nrestart_after = '1s'"));
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(figure_of(result, "crashes"), 0);
}

TEST_F(EndsOfProcesses, ANodeThatAnsweredInitCrashesWhileAnotherOneStillStarts) {
  directory_.write("node.py", R"(import json, sys, time
for got in map(json.loads, sys.stdin):
    if got["dest"] == "n1": time.sleep(2)
    body = {"type": got["body"]["type"] + "_ok", "in_reply_to": got["body"]["msg_id"]}
    print(json.dumps({"src": got["dest"], "dest": got["src"], "body": body}), flush=True)
    if got["dest"] == "n0" and body["type"] == "topology_ok":
        time.sleep(0.5)
        raise LookupError("no peer")
)");
  const Json result = once("cluster.nodes = 2\nnodes.command = 'python3 -S node.py'\n");
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(result["programs"]["findings"][0]["signature"].get<std::string>(),
              ::testing::StartsWith("crash: LookupError: no peer"));
}

TEST_F(EndsOfProcesses, APrivateTemporaryFolderIsNoLostDataThatExcusesAFailedStart) {
  if (host::supported_isolation_level() == host::IsolationLevel::none)
    GTEST_SKIP() << "this machine allows no mount namespace";
  const std::string temporary = std::filesystem::canonical(directory_.path("")) / "tmp";
  std::filesystem::create_directory(temporary);
  directory_.write("it.toml",
                   "cluster.nodes = 1\nclients.quiet = '2s'\n[nodes]\nport = 1\nready = { log = '^up' }\n"
                   "invariants.up = { run = 'true' }\nprivate = ['" +
                       temporary +
                       "']\n"
                       "command = 'mkdir {dir}/old || exit 3; sync; echo up; exec sleep infinity'\n" +
                       fault("off", "power-off", "nodes = 0\nat = '1s'\nrestart_after = '1s'"));
  const Ended ended = hearsay({"run", "it.toml", "--repeat=1", "--json=-"},
                              {.environment = {"TMPDIR=" + temporary}, .directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_EQ(figure_of(Json::parse(ended.out), "unsynced"), 0);
}

}  // namespace
}  // namespace hearsay::cli
