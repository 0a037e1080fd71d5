// Simulations that do not fit in memory are refused before they start. Each refused scenario needs more than
// a terabyte, so no machine that runs these tests has room for it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

constexpr const char* kHugeCluster = "world = \"sim\"\ncluster.nodes = 100000000\n";
constexpr const char* kManyAtOnce =
    "publish.versions = 1\ngossip = { protocol = \"anti-entropy\", timing = \"aligned\", fanout = 100 }\n";

void expect_too_large(const std::string& text, std::vector<std::string> command = {"run"}) {
  const Folder folder;
  command.push_back(folder.write("huge.toml", kHugeCluster + text));
  const Ended ended = hearsay(command);
  EXPECT_EQ(ended.exit_code, 69) << command.front();
  EXPECT_THAT(ended.err,
              ::testing::ContainsRegex("100000000 nodes need (about|more than) [0-9]{3,} GiB of memory"));
}

TEST(TooLarge, IsASimulationWithTooManyMessagesOnTheirWay) { expect_too_large(kManyAtOnce); }

TEST(TooLarge, IsToldByADryRun) { expect_too_large(kManyAtOnce, {"run", "--dry-run"}); }

TEST(TooLarge, IsNotExplained) { expect_too_large(kManyAtOnce, {"explain"}); }

/// The fault names its nodes by their ids in the large cluster.
TEST(TooLarge, IsASimulationWhereMessagesWaitAtPausedNodes) {
  expect_too_large(R"(
publish = { versions = 1, deadline = "100s" }
gossip = { protocol = "anti-entropy", interval = "200ms" }
fault = [{ name = "frozen", kind = "pause", nodes = "50000000..99999999", for = "99s" }]
)");
}

/// Each node tells only one other node, so a version reaches few nodes, and needs little memory.
TEST(LargeSimulation, RunsIfItsVersionsHardlySpread) {
  const Folder folder;
  const std::string file = folder.write("thin.toml", R"(
world = "sim"
cluster.nodes = 1000000
gossip = { fanout = 1, rounds = 1, interval = "5s" }
publish = { versions = 3000, interval = "1ms" }
)");
  EXPECT_EQ(hearsay({"run", file, "--dry-run"}).exit_code, 0);
}

}  // namespace
}  // namespace hearsay::cli
