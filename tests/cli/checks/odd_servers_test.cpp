// The checks stay true for servers that start, log and exit in unusual ways.

#include <gmock/gmock.h>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using OddServers = LoneServer;

TEST_F(OddServers, ANodeMayListAPeerThatHasNotStarted) {
  directory_.write("it.toml", R"(extends = "lone.toml"
nodes.group = [{ name = "seed", nodes = 0 }, { name = "rest", nodes = "1..2", after = "seed" }]
)");
  const Ended ended = here({"run", "it.toml", "--repeat=1"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST_F(OddServers, ALineAfterABacktraceMayBeForbidden) {
  directory_.write(
      "lone.sh",
      "printf '%s\\n' 'up n0' 'up n1' 'up n2' 'stack backtrace:' '   0: app::work' 'ERROR shard 3: "
      "lost quorum'; exec sleep 1000\n");
  EXPECT_EQ(here({"run", "lone.toml", "--repeat=1", "--set=nodes.forbid=lost quorum"}).exit_code, 1);
}

TEST_F(OddServers, ALoopOfLongAndShortLivesFailsWheneverTheRunEnds) {
  directory_.write(
      "lone.sh",
      "printf 'up n%s\\n' 0 1 2; if rm $1/long; then sleep 15; else touch $1/long; sleep 1; fi; exit 1\n");
  directory_.write(
      "it.toml",
      "extends = 'lone.toml'\ncluster.nodes = 2\nnodes.command = 'sh lone.sh {dir}'\nnodes.restart "
      "= 'on-failure'\n");
  for (const std::string length : {"50s", "58s"})
    EXPECT_THAT(here({"run", "it.toml", "--repeat=1", "--set=run.length=" + length}, {"COLUMNS=1000"}).out,
                HasSubstr("exits again and again"));
}

TEST_F(OddServers, CutsWithoutACommonNodeDoNotPassTheCheckOfBystanders) {
  directory_.write("lone.sh", "printf 'up n%s\\n' 0 1 2 3 4; exec sleep 1000\n");
  directory_.write("it.toml", R"(extends = "lone.toml"
cluster.nodes = 5
expect = [{ that = "bystanders == 0" }]
fault = [{ name = "a", kind = "partition", between = [[0, 3]], at = "1s", for = "1s", optional = true },
         { name = "b", kind = "partition", between = [[1, 2]], at = "3s", for = "1s", optional = true }]
)");
  EXPECT_THAT(here({"run", "it.toml", "--repeat=1"}, {"COLUMNS=1000"}).out, HasSubstr("no node in common"));
}

TEST_F(OddServers, CheckNamesAChangeAtTheEndOfALongValue) {
  const std::string command = "--set=nodes.command=sh lone.sh " + std::string(70, 'x');
  here({"check", "lone.toml", "--baseline=b.json", "--repeat=2", "--update", command + 'a'});
  EXPECT_THAT(here({"check", "lone.toml", "--baseline=b.json", "--repeat=2", command + 'b'}).out,
              HasSubstr("nodes.command has changed"));
}

TEST_F(OddServers, LimitRefusesALaterRowWithoutWrites) {
  directory_.write(
      "it.toml",
      "extends = 'lone.toml'\nnodes.write = { run = 'echo {version}' }\nnodes.read = { log = 'v(\\d+)' }\n");
  EXPECT_EQ(here({"limit", "it.toml", "--vary=publish.versions=2,1,0"}).exit_code, 64);
}

}  // namespace
}  // namespace hearsay::cli
