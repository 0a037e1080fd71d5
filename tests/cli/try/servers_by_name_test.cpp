// Commands take the name of a known server, and the fixed tests take the seeds from a server's command.

#include <gmock/gmock.h>

#include <filesystem>
#include <string>
#include <utility>

#include "tests/cli/single_runs.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::cli {
namespace {

using ServersByName = SingleRuns;
using SlowOutages = SingleRuns;
using SlowRedis = SingleRuns;

TEST_F(ServersByName, TryKnowsTheProgramBehindEachCommonName) {
  for (const auto& [name, program] : {std::pair("redis", "redis-server"), std::pair("nats", "nats-server"),
                                      std::pair("alertmanager", "prometheus-alertmanager")}) {
    const Ended ended = hearsay(
        {"try", name}, {.environment = {"PATH=" + directory_.path("")}, .directory = directory_.path("")});
    EXPECT_EQ(ended.exit_code, 69) << name;
    EXPECT_THAT(ended.err, ::testing::HasSubstr(program));
  }
}

TEST_F(ServersByName, ANameMeansTheServer_UnlessTheCommandIsComplete) {
  const auto install = [&](const char* name) {
    std::filesystem::permissions(directory_.write(name, "#!/bin/sh\n"), std::filesystem::perms::owner_all);
  };
  const auto described = [&](const char* node) {
    return hearsay(
        {"init", "--node", node, "-"},
        {.environment = {"PATH=" + directory_.path(""), "COLUMNS=1000"}, .directory = directory_.path("")});
  };
  for (const char* name : {"nats", "nats-server", "alertmanager"}) install(name);
  EXPECT_THAT(described("nats").out, ::testing::HasSubstr("\"nats-server "));
  EXPECT_THAT(described("nats").err,
              ::testing::AllOf(::testing::HasSubstr(directory_.path("nats-server.")),
                               ::testing::HasSubstr(directory_.path("nats {port} {peers}"))));
  EXPECT_THAT(
      hearsay({"run", "nats", "--dry-run"}, {.environment = {"PATH=" + directory_.path(""), "COLUMNS=1000"}})
          .err,
      ::testing::HasSubstr("nats means the known server nats-server"));
  EXPECT_EQ(described("nats-server").err.find("means the known server"), std::string::npos);
  EXPECT_THAT(described("nats {port} {peer}").err, ::testing::HasSubstr("listened on no port"));
  EXPECT_THAT(described("alertmanager").out, ::testing::HasSubstr("\"alertmanager --config"));
  install("prometheus-alertmanager");
  EXPECT_THAT(described("alertmanager").out, ::testing::HasSubstr("\"prometheus-alertmanager --config"));
  EXPECT_THAT(described("./alertmanager").out, ::testing::HasSubstr("/alertmanager --config"));
}

TEST_F(ServersByName, CompareDropsThePacketsOfAKnownServer) {
  HEARSAY_NEEDS("serf");
  const Ended ended = here({"compare", "serf", "--loss=0,20%", "--repeat=1", "--set=cluster.nodes=2",
                            "--set=publish.versions=1", "--set=clients.quiet=2s", "--json=-"});
  ASSERT_EQ(ended.exit_code, 0) << ended.err;
  const Json rows = Json::parse(ended.out);
  EXPECT_EQ(rows[0]["messages"]["dropped"], 0);
  EXPECT_GT(rows[1]["messages"]["dropped"], 0);
}

// Only the first two of three nodes are named, so the test of seeds applies.
TEST_F(SlowOutages, ACorrectServerPassesQuickRestartsAndTheOutageOfItsSeeds) {
  std::string description = server("open", kMembers);
  description.replace(description.find("{peers}"), 7, "127.0.1.1,127.0.1.2");
  const Json result = result_of(description, {"--only=seeds down", "--only=double restart"}, "try");
  EXPECT_EQ(result["verdict"], "pass") << result["rows"];
  EXPECT_EQ(result["tested"]["faults"]["kill"], 2);
}

// The partition cuts the handshake of the newcomer. No request of the description may mend that.
TEST_F(SlowRedis, FailsAOneSidedJoinAlsoAfterAReset) {
  const Json result = once(
      "extends = 'redis'\ncluster.nodes = 5\nnetwork.latency = '50ms'\nclients.quiet = '20s'\n"
      "publish = { versions = 0, deadline = '5s' }\nnodes.values.timeout = 3000\nexpect = []\n" +
      fault("reset", "action", "do = 'reset-hard'\nnodes = 3\nat = '1s'") +
      fault("late", "join", "nodes = 4\nat = '10s'") +
      fault("cut", "partition", "between = [4, '*']\nat = '10270ms'\nfor = '10s'"));
  EXPECT_THAT(kinds_in(result), ::testing::Contains("never-joins"));
}

}  // namespace
}  // namespace hearsay::cli
