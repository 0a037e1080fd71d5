// What a server costs: its traffic, its latency behind a polled read, and the ways to name it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

using ServerCosts = WithServers;

TEST_F(ServerCosts, APolledReadGivesTheLatenciesOfTheLog) {
  const std::string polled = "read = { http = 'GET /versions', json = '/versions', every = '2s' }\n";
  const auto slowest = [this](const std::string& read, const std::string& timed) {
    return result_of(server("", read),
                     {"--repeat", "1", "--set", "clients.timed=" + timed})["commit_latency_ms"]["max"]
        .get<double>();
  };
  const double truth = slowest(kFromLog, "true");
  EXPECT_NEAR(slowest(polled, "true"), truth, truth / 20);
  EXPECT_GT(slowest(polled, "false"), 2 * truth);
}

TEST_F(ServerCosts, TrafficIsCountedForAsLongAsTheScenarioSays) {
  const auto packets = [this](const std::string& quiet) {
    return result_of(server("", kMembers), {"--repeat", "1", "--set", "run.length=10s", "--set",
                                            "clients.quiet=" + quiet})["programs"]["figures"]["packets"];
  };
  EXPECT_EQ(packets("10s"), 3 * 2 * 2 * 10);  // each node tells two peers twice a second
  EXPECT_EQ(packets("40s"), packets("10s"));
  EXPECT_EQ(command("run", server("", kMembers) + expect("packets <= 100"), {"--repeat", "1"}).exit_code, 1);
}

TEST_F(ServerCosts, AKnownServerHasACommonNameButAFileWins) {
  const Surroundings here = {.directory = directory_.path("")};
  EXPECT_THAT(hearsay({"run", "redis", "--dry-run"}, here).out, HasSubstr("servers"));
  directory_.write("redis", quick());
  EXPECT_THAT(hearsay({"run", "redis", "--dry-run"}, here).out, ::testing::Not(HasSubstr("servers")));
}

TEST_F(ServerCosts, TryRefusesASettingThatItWouldIgnore) {
  const Ended ended = hearsay({"try", "--set", "publish.versions=3", "serf"});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("publish.versions=3"), HasSubstr("\"nodes\"")));
}

}  // namespace
}  // namespace hearsay::cli
