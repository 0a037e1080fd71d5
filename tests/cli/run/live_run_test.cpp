// Live nodes learn from their sockets, and a busy machine changes no verdict.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class LiveRun : public ::testing::Test {
 protected:
  /// The initiator tells one node, unless nodes write entries.
  void write_scenario(const std::string& toml) const {
    directory_.write("base.toml",
                     "cluster.nodes = 5\ngossip.interval = '20ms'\n"
                     "publish = { versions = 3, interval = '20ms', deadline = '500ms'" +
                         std::string(!toml.contains("entries") ? ", fanout = 1 }" : " }"));
    directory_.write("it.toml", "extends = 'base.toml'\n" + toml);
  }

  /// preload/tamper.cpp explains `tampering`.
  Ended command(const std::vector<std::string>& words, const std::string& tampering = "NONE=") const {
    return hearsay(words, {.environment = {"COLUMNS=400", "LD_PRELOAD=" + std::string(HEARSAY_TAMPER),
                                           "TAMPER_" + tampering},
                           .directory = directory_.path(".")});
  }

  nlohmann::json result(const std::string& tampering = "NONE=") const {
    const Ended ended = command({"run", "it.toml", "--json", "-"}, tampering);
    EXPECT_LE(ended.exit_code, 2) << ended.err;
    return nlohmann::json::parse(ended.out);
  }

  Folder directory_;
};

TEST_F(LiveRun, EachProtocolLearnsWhatTheRequestSays) {
  for (const std::string protocol : {"push", "push-pull", "anti-entropy", "rumor", "swim", "memberlist"}) {
    write_scenario("gossip.fanout = 5\ngossip.protocol = '" + protocol + "'");
    EXPECT_EQ(result()["versions"]["committed"], 3) << protocol;
    const nlohmann::json tampered = result("REQUESTS=\r\n\r\n2|\r\n\r\n9");
    EXPECT_EQ(tampered["versions"]["committed"], 2) << protocol;
    EXPECT_EQ(tampered["versions"]["foreign"], 1) << protocol;
    EXPECT_EQ(tampered["lost_versions"][0]["version"], 2) << protocol;
  }
}

TEST_F(LiveRun, ANodeLearnsWhatTheResponseSays) {
  write_scenario("gossip = { protocol = 'anti-entropy', direction = 'pull' }\npublish.versions = 1");
  EXPECT_EQ(result()["coverage"], 1);
  EXPECT_EQ(result("RESPONSES=\r\n\r\n1|\r\n\r\nx")["coverage"], 0.2) << "only the first node has it";
}

TEST_F(LiveRun, ARumorEndsOnlyIfResponsesSayThatItIsKnown) {
  write_scenario("gossip.protocol = 'rumor'\npublish.versions = 1");
  EXPECT_LT(result()["messages"]["sent"], 100);
  EXPECT_GT(result("RESPONSES=saw 1|saw 8")["messages"]["sent"], 300);
  write_scenario("gossip.protocol = 'rumor'\npublish = { versions = 1, entries = 1 }");
  EXPECT_LT(result()["messages"]["sent"], 100);
}

TEST_F(LiveRun, ANodeServesTheKeyThatItReceived) {
  write_scenario("publish = { entries = 1, keys = 1, writers = 0 }\nexpect = [{ that = 'converged' }]");
  EXPECT_EQ(result()["verdict"], "pass");
  const nlohmann::json tampered = result("REQUESTS=key1|key7");
  EXPECT_EQ(tampered["verdict"], "fail");
  EXPECT_EQ(tampered["served"]["apart"][0]["key"], "key1");
  EXPECT_EQ(result(R"(REQUESTS="count":0|"count":1)")["versions"]["committed"], 0)
      << "a forged stamp overtakes nothing";
}

TEST_F(LiveRun, StallsChangeNoResultAndEachFormatTellsOfThem) {
  write_scenario("expect = [{ that = 'commit_latency.max <= 110ms' }]");
  const nlohmann::json idle = result();
  const Ended ended = command(
      {"run", "it.toml", "--json", "r.json", "--markdown", "r.md", "--junit", "r.xml"}, "STALL=30000");
  EXPECT_EQ(ended.exit_code, 0) << ended.out;
  const auto stalled = nlohmann::json::parse(text_of(directory_.path("r.json")));
  EXPECT_EQ(stalled["messages"], idle["messages"]);
  EXPECT_NEAR(stalled["commit_latency_ms"]["max"].get<double>(),
              idle["commit_latency_ms"]["max"].get<double>(), 5)
      << "five nodes allow five hops";
  EXPECT_GT(stalled["clock_wait_ms"], 500);
  EXPECT_GE(stalled["lag_ms"]["max"], 30);
  for (const std::string& text :
       {ended.out, text_of(directory_.path("r.md")), text_of(directory_.path("r.xml"))})
    EXPECT_THAT(text, AllOf(HasSubstr("the clock waited"), HasSubstr("Latencies leave that wait out")));
}

TEST_F(LiveRun, TheSlackIsNoRegressionAndFailsNoBound) {
  write_scenario(
      "network.latency = '0s'\ngossip = { first = 'at-once', rounds = 1, fanout = 5 }\nexpect = [{ that = "
      "'commit_latency.max <= "
      "100us' }]");
  const auto check = [&](const std::string& option, const std::string& tampering) {
    return command({"check", "it.toml", "--world", "live", "--repeat", "25", option}, tampering).exit_code;
  };
  EXPECT_EQ(result("STALL=2000")["verdict"], "inconclusive");
  ASSERT_EQ(check("--update", "NONE="), 0);
  EXPECT_EQ(check("--quiet", "STALL=2000"), 0);
  ASSERT_EQ(check("--update", "STALL=2000"), 0);
  EXPECT_EQ(check("--set=network.latency=5ms", "NONE="), 1);
  EXPECT_EQ(check("--set=gossip.rounds=2", "NONE="), 1) << "the idle machine is no gain that excuses traffic";
}

// Messages are due half a millisecond before each round.
TEST_F(LiveRun, AStallMakesNoNodeMissARound) {
  for (const std::string protocol : {"swim", "anti-entropy"}) {
    write_scenario("network.latency = '19500us'\ngossip = { timing = 'aligned', fanout = 5, protocol = '" +
                   protocol + "' }");
    const auto simulated = nlohmann::json::parse(command({"run", "it.toml", "--world=sim", "--json=-"}).out);
    EXPECT_NEAR(result("STALL=2000")["commit_latency_ms"]["max"].get<double>(),
                simulated["commit_latency_ms"]["max"].get<double>(), 5)
        << protocol;
  }
}

TEST_F(LiveRun, ADeadlineWithinTheSlackIsNoGain) {
  write_scenario("gossip = { fanout = 5, rounds = 1 }\npublish = { interval = '1ms', deadline = '19900us' }");
  ASSERT_EQ(command({"check", "it.toml", "--world=live", "--repeat=25", "--update"}).exit_code, 0);
  const auto checked = nlohmann::json::parse(command({"check", "it.toml", "--json=-"}).out);
  EXPECT_EQ(checked[0]["check"]["metrics"][0]["now"], 0);
}

TEST_F(LiveRun, TheLineAtASlowNodeTakesTheSameTimeUnderStalls) {
  write_scenario(
      "gossip.rounds = 0\npublish = { versions = 40, interval = '0s', fanout = 5 }\n"
      "fault = [{ kind = 'slow', nodes = 1, delay = '5ms' }]");
  EXPECT_NEAR(result("STALL=3000")["commit_latency_ms"]["max"].get<double>(), 40 * 5, 2);
}

TEST_F(LiveRun, ATransferThatFailsOrNeverEndsIsAnErrorThatNamesItsNode) {
  write_scenario("cluster.nodes = 1\ngossip.fanout = 1");
  const Ended failed = command({"run", "it.toml"}, "FAIL=");
  EXPECT_EQ(failed.exit_code, 69);
  EXPECT_THAT(failed.err, AllOf(HasSubstr("to node 0"), HasSubstr("failed without a fault")));
  const Ended stuck = command({"run", "it.toml"}, "SWALLOW=");
  EXPECT_EQ(stuck.exit_code, 69);
  EXPECT_THAT(stuck.err, AllOf(HasSubstr("to node 0"), HasSubstr("no whole response")));
}

TEST_F(LiveRun, AnOverloadedMachineGetsAdviceAndRunsOn) {
  write_scenario("");
  const Ended ended = command({"run", "it.toml", "--set", "publish.versions=6"}, "STALL=60000");
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.err, HasSubstr("--world sim is much faster"));
}

TEST_F(LiveRun, ThePageChangesNoVerdict) {
  write_scenario("expect = [{ that = 'commit_rate >= 70%' }]");
  const auto on_page = nlohmann::json::parse(command({"run", "it.toml", "--page", "--json", "-"}).out);
  EXPECT_EQ(on_page["verdict"], "pass");
  EXPECT_GT(on_page["runs"], 1);
  EXPECT_EQ(on_page["runs"], result()["runs"]);
}

// The body has more than 2 MiB, which an external client may not send.
TEST_F(LiveRun, OneExchangeRepairsThirtyThousandVersions) {
  for (const std::string direction : {"push", "pull"}) {
    write_scenario(
        "cluster.nodes = 2\ngossip = { protocol = 'anti-entropy', fanout = 2, interval = '100ms', timing = "
        "'aligned', direction = '" +
        direction + "' }\npublish = { versions = 30000, interval = '1us', entries = 2, writers = 0 }");
    const nlohmann::json repaired = result();
    EXPECT_EQ(repaired["versions"]["committed"], 30'000) << direction;
    EXPECT_GT(repaired["messages"]["bytes"], 2 << 20);
  }
}

TEST_F(LiveRun, ARestartedNodeCatchesUp) {
  write_scenario(
      "gossip = { protocol = 'push-pull', exchange = '5m' }\npublish = { interval = '200ms', deadline = '1h' "
      "}\n"
      "fault = [{ kind = 'kill', nodes = 1, at = '390ms', restart_after = '20ms' }]");
  EXPECT_EQ(result()["coverage"], 1);
  EXPECT_THAT(command({"run", "it.toml"}).out, Not(HasSubstr("lack")));
}

}  // namespace
}  // namespace hearsay::cli
