// Simulations that do not fit in memory are refused before they start, and those that fit are not.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/process.hpp"
#include "tests/support/build.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;

constexpr const char* kHugeCluster = "world = \"sim\"\ncluster.nodes = 100000000\n";
constexpr const char* kManyAtOnce =
    "publish.versions = 1\ngossip = { protocol = \"anti-entropy\", timing = \"aligned\", fanout = 100 }\n";

/// Each of these scenarios needs more than a terabyte. The limit is 2 GiB, so that trials stay small on any
/// machine.
void expect_too_large(const std::string& text) {
  const Folder directory;
  const Ended ended =
      hearsay({"run", directory.write("huge.toml", kHugeCluster + text)}, {.most_memory = 2ULL << 30});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, ContainsRegex("100000000 nodes need about [0-9]{4,} GiB of memory"));
}

TEST(TooLarge, IsASimulationWithTooManyMessagesOnTheirWay) { expect_too_large(kManyAtOnce); }

TEST(TooLarge, IsToldByOtherCommandsAndByDryRuns) {
  const Folder directory;
  const std::string file = directory.write("huge.toml", std::string(kHugeCluster) + kManyAtOnce);
  const std::vector<std::vector<std::string>> commands = {
      {"explain", file},
      {"run", file, "--dry-run"},
      {"compare", file, "--loss=0,0.1", "--dry-run"},
      {"sweep", file, "--loss=0,0.1", "--store", directory.path("it.db"), "--dry-run"},
      {"check", file, "--update", "--baseline", directory.path("it.json"), "--dry-run"}};
  // A low limit makes the answer quick, but a sanitizer needs much memory of its own.
  const Surroundings limited = {.most_memory = testing::kSanitized ? 2ULL << 30 : 128ULL << 20};
  for (const auto& command : commands) {
    const Ended ended = hearsay(command, limited);
    EXPECT_EQ(ended.exit_code, 69) << command.front();
    EXPECT_THAT(ended.err, ContainsRegex("100000000 nodes need about [0-9]{4,} GiB of memory"))
        << command.front();
  }
}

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
  const Folder directory;
  const std::string file = directory.write("thin.toml", R"(
world = "sim"
cluster.nodes = 1000000
gossip = { fanout = 1, rounds = 1, interval = "5s" }
publish = { versions = 3000, interval = "1ms" }
)");
  EXPECT_EQ(hearsay({"run", file, "--dry-run"}).exit_code, 0);
}

/// With a low limit, tests can come near it. If one of them fails, it still needs only a few GiB.
class With256MiB : public ::testing::Test {
 protected:
  void SetUp() override {
    if (testing::kSanitized) GTEST_SKIP() << "a sanitizer needs much memory of its own";
  }

  Ended run(const std::string& text, std::vector<std::string> options = {}) const {
    options.insert(options.begin(), {"run", directory_.write("it.toml", "world = \"sim\"\n" + text)});
    return hearsay(options, {.most_memory = 256 << 20});
  }

 private:
  Folder directory_;
};

/// One version only, but each node has hundreds of messages on their way: 125 MiB for 600 nodes, 3 GiB for
/// 20,000.
constexpr const char* kSlowLinks = R"(
network.latency = "10s"
gossip = { protocol = "anti-entropy", interval = "100ms" }
publish = { versions = 1, deadline = "120s" }
)";

TEST_F(With256MiB, SlowLinksAreRefusedWithTheFigure) {
  const Ended ended = run(kSlowLinks, {"--set=cluster.nodes=20000"});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(
      ended.err,
      ContainsRegex("20000 nodes need about [2-4]\\.[0-9] GiB of memory, and Hearsay may use 256 MiB"));
}

/// One run fits. Three at the same time would not.
TEST_F(With256MiB, RunsTakeTurns) {
  const Ended ended = run(kSlowLinks, {"--set=cluster.nodes=600", "--repeat=3", "--jobs=3"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

/// A trial cannot have fewer nodes than the fanout, so the fanout must shrink, too.
TEST_F(With256MiB, AFanoutOfAllNodesIsRefused) {
  const Ended ended = run(R"(
cluster.nodes = 4000
publish.versions = 1
gossip = { protocol = "anti-entropy", timing = "aligned", fanout = 4000 }
)");
  EXPECT_THAT(ended.err, ContainsRegex("4000 nodes need .* of memory"));
}

/// Among few nodes, the fault remembers few links: they grow by the square of the nodes.
TEST_F(With256MiB, AFaultOnMillionsOfLinksIsRefused) {
  const Ended ended = run(R"(
cluster.nodes = 8000
publish.versions = 200
fault = [{ name = "bursts", kind = "burst", probability = 0.1, burst_length = 3, scope = "link" }]
)");
  EXPECT_THAT(ended.err, ContainsRegex("8000 nodes need .* of memory"));
}

/// All nodes share the rate. A small cluster would stay below it, and no message would wait.
TEST_F(With256MiB, AGrowingQueueIsRefused) {
  const Ended ended = run(R"(
cluster.nodes = 20000
gossip = { protocol = "anti-entropy", interval = "100ms" }
publish = { versions = 1, deadline = "60s" }
fault = [{ name = "narrow", kind = "throttle", scope = "all", rate = "160000/s", queue = 100000000 },
         { name = "never committed", kind = "kill", nodes = 7, at = "1ms" }]
)",
                          {"--dry-run"});
  EXPECT_THAT(ended.err, ContainsRegex("20000 nodes need .* of memory"));
}

TEST_F(With256MiB, TooManyResultsAreRefused) {
  const Ended ended = run("cluster.nodes = 5\npublish.versions = 20000\n", {"--repeat=300", "--dry-run"});
  EXPECT_THAT(ended.err, ContainsRegex("the results of 300 runs of 20000 versions need about 2\\.[0-9] GiB"));
}

/// The copies need about 190 MiB, however many nodes there are.
TEST_F(With256MiB, ACostThatDoesNotGrowIsNotScaledUp) {
  const Ended ended = run(R"(
cluster.nodes = 1000000
network.latency = "50ms"
gossip = { fanout = 1, rounds = 0 }
publish = { versions = 100, interval = "0s", fanout = 60, retry = false }
fault = [{ name = "copies", kind = "duplicate", from = "initiator", probability = 1, copies = 1000 }]
)",
                          {"--dry-run"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

/// No cluster is smaller than one node, so there is no estimate.
TEST_F(With256MiB, ARunThatOutgrowsTheLimitEndsWithAnError) {
  const Ended ended = run(R"(
cluster.nodes = 1
network.latency = "10s"
gossip = { protocol = "rumor", fanout = 1 }
publish = { versions = 30, fanout = 1, interval = "1ms", retry = false }
fault = [{ name = "one", kind = "duplicate", probability = 1, copies = 1000, for = "1s" },
         { name = "two", kind = "duplicate", probability = 1, copies = 1000, for = "1s" }]
)");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("the runs need more than the 256 MiB of memory"));
}

}  // namespace
}  // namespace hearsay::cli
