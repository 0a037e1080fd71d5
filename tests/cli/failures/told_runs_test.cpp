// Timelines and pages tell what has really happened in a run.

#include <gmock/gmock.h>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ToldRuns = LoneServer;

TEST_F(ToldRuns, TheTimelineOfAMapNamesItsKey) {
  directory_.write("it.toml", R"(extends = "lone.toml"
cluster.nodes = 2
publish = { versions = 1, keys = 1 }
[nodes]
write = { run = "echo k{key}={version} >{dir}/map" }
read = { run = "cat {dir}/map; true", match = 'k(\d+)=(\d+)', every = "1s" }
)");
  const Ended ended = here({"shrink", "it.toml"}, {"COLUMNS=1000"});
  EXPECT_THAT(ended.out, HasSubstr("writes 1 to key 1")) << ended.err;
}

TEST_F(ToldRuns, ALongTimelineTellsKillsFromAJoin) {
  directory_.write("it.toml", R"(extends = "lone.toml"
fault = [{ kind = "join", nodes = 2, at = "1s" },
         { kind = "kill", nodes = 2, at = "5s", every = "4s", limit = 9, restart_after = "2s" }]
nodes.invariants.starts = { run = "test $(wc -l <{dir}/starts) -lt 10" }
nodes.command = "echo >>{dir}/starts; exec sh lone.sh"
)");
  EXPECT_THAT(here({"explain", "it.toml"}, {"COLUMNS=1000"}).out, HasSubstr("goes down"));
}

TEST_F(ToldRuns, ASearchMayHaveOnlyJoins) {
  directory_.write("it.toml", R"(extends = "lone.toml"
search.without = ["action", "burst", "churn", "corrupt", "delay", "dns", "drop", "duplicate", "hold", "kill",
  "partition", "pause", "power-off", "reorder", "reset", "settle", "skew", "slow", "stale", "stall", "stop",
  "throttle", "upgrade", "disk", "http-error", "idle-timeout", "slice", "stray-connection"]
)");
  const Ended ended = here({"try", "--runs=12", "--only=search", "--keep-going", "it.toml"});
  EXPECT_THAT(ended.out, HasSubstr("Verdict: ")) << ended.err;
}

TEST_F(ToldRuns, ShrinkKeepsThePhaseOfARate) {
  directory_.write("it.toml", R"(world = "sim"
cluster.nodes = 8
gossip = { fanout = 5, rounds = 4, interval = "100ms" }
publish = { versions = 40, interval = "1s", deadline = "900ms" }
fault = [{ name = "split", kind = "partition", between = ["0..3", "*"], at = "1s", for = "5s" },
         { name = "wifi", kind = "drop", probability = "90%", at = "15s", for = "25s" }]
expect = [{ that = "commit_rate >= 99%", during = "wifi" }]
)");
  EXPECT_THAT(here({"shrink", "it.toml"}).out,
              ::testing::AllOf(HasSubstr("name = \"wifi\""), ::testing::Not(HasSubstr("name = \"split\""))));
}

TEST_F(ToldRuns, AReportMasksASecretBeforeItCutsALine) {
  directory_.write(
      "lone.sh", "printf 'up n%s\\n' 0 1 2; sleep 2; printf '%0290d%s\\n' 0 $API_TOKEN; echo end; exit 3\n");
  here({"run", "lone.toml", "--repeat=1", "--keep=k", "--set=nodes.env.API_TOKEN=Tr0ub4dor-3z",
        "--set=run.length=3s"});
  EXPECT_THAT(file("k/report.md"), ::testing::AllOf(HasSubstr("000***"), ::testing::Not(HasSubstr("Tr0ub"))));
}

}  // namespace
}  // namespace hearsay::cli
