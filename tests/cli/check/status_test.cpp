// What `check` calls worse, excused or not compared, from the runs to the exit code.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/two_servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class CheckStatus : public WithPair {
 protected:
  /// Measures a baseline of one build of the pair, and returns the status of each metric for another build.
  std::map<std::string, std::string> statuses(const std::string& before, const std::string& now,
                                              const std::string& keys) const {
    EXPECT_EQ(command("check", pair(before, keys), {"--update", "--repeat=6"}).exit_code, 0);
    const nlohmann::json result = result_of(pair(now, keys), {"--repeat=6"}, "check");
    std::map<std::string, std::string> all;
    for (const nlohmann::json& each : result.at(0)["check"]["metrics"]) all[each["metric"]] = each["status"];
    return all;
  }

  /// Six runs a side show a clear loss, but do not prove it.
  static constexpr const char* kNoPass = "undecided";
  static constexpr const char* kNoFailover = "status = 'a' if was else '-'";
};

TEST_F(CheckStatus, ABoundDuringAFaultIsComparedInItsPhase) {
  const std::string it = R"(cluster.nodes = 8
gossip = { fanout = 4, interval = "50ms" }
publish = { versions = 30, interval = "100ms" }
fault = [{ name = "early", kind = "delay", delay = "500ms", for = "1s" },
         { name = "late", kind = "delay", delay = "1ms", at = "2s", for = "400ms" }]
expect = [{ that = "commit_latency.p50 <= 150ms", during = "late" }])";
  ASSERT_EQ(command("check", it, {"--update", "--repeat=40"}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("baseline.json")), HasSubstr("hearsay/baseline/13"));
  EXPECT_THAT(text_of(directory_.path("baseline.json")),
              HasSubstr("\"it\": {\n   \"about\": [\n    \"commit rate: 100%\",\n"));
  EXPECT_EQ(command("check", it).exit_code, 0);
  const Ended traded = command("check", it, {"--set=fault.late.delay=150ms", "--set=fault.early.delay=1ms"});
  EXPECT_EQ(traded.exit_code, 1);
  EXPECT_THAT(traded.out, ::testing::ContainsRegex("✗ it commit_latency.p50 <= 150ms.* 100% 0% "));
}

TEST_F(CheckStatus, ADetectorMaySitOutShortPausesOnly) {
  const std::string pause = "fault = [{ kind = 'pause', nodes = 1, at = '1s', for = ";
  EXPECT_EQ(statuses("lease = 2", "lease = 9", pause + "'6s' }]").at("unnoticed_pause"), "excused");
  EXPECT_EQ(statuses("lease = 2", "lease = 99", pause + "'40s' }]").at("unnoticed_pause"), kNoPass);
}

TEST_F(CheckStatus, ANodeThatIsDeadToAllHasNoUnnoticedPause) {
  EXPECT_EQ(command("run", pair("pass") + fault("cut", "partition", "between = [0, 1]\nfor = '12s'") +
                               fault("nap", "pause", "nodes = 1\nat = '10s'\nfor = '20s'") +
                               expect("unnoticed_pause < 1s"))
                .exit_code,
            0);
}

TEST_F(CheckStatus, ASlowerStartIsMeasured) {
  const std::string it =
      pair("pass") + fault("nap", "kill", "nodes = 1\nrestart_after = '9s'") + expect("startup < 1s");
  EXPECT_EQ(command("run", it).exit_code, 0);
  EXPECT_EQ(command("run", it, {"--set=nodes.command=sleep 2; exec python3 -Su node.py {address} {peer}"})
                .exit_code,
            1);
}

TEST_F(CheckStatus, AWaivedInvariantGetsNoCheckMarkAndIsCompared) {
  const std::string keys =
      "fault = [{ kind = 'kill', nodes = 1 }]\nnodes.invariants.a = { send = '?', match = 'a', needs_all = "
      "'*' }";
  const auto all = statuses("pass", kNoFailover, keys);
  EXPECT_EQ(all.at("waived"), kNoPass);
  EXPECT_EQ(all.at("broken"), "not compared");
  EXPECT_EQ(all.at("broken == 0"), "not compared");
  const Ended run = command("run", pair(kNoFailover, keys));
  EXPECT_EQ(run.exit_code, 0);
  EXPECT_THAT(run.out, Not(::testing::ContainsRegex("✓ (broken|invariants)")));
}

TEST_F(CheckStatus, OnlyAFaultThatCanBlockAQuorumWaivesAFailover) {
  const auto exit_with = [this](const std::string& kind, const std::string& keys) {
    return command(
               "run",
               pair(
                   kNoFailover,
                   "clients.quiet = '20s'\nnodes.invariants.a = { send = '?', match = 'a', needs_any = 0 }") +
                   fault("death", "kill", "nodes = 1\nat = '3s'") + fault("other", kind, keys))
        .exit_code;
  };
  EXPECT_EQ(exit_with("delay", "delay = '1ms'"), 1);
  EXPECT_EQ(exit_with("duplicate", "probability = '100%'"), 1);
  EXPECT_EQ(exit_with("delay", "delay = '2s'"), 0);
}

TEST_F(CheckStatus, AWholeOlderCommandReachesGroupsOrPassesNoFailureOfThem) {
  pair("pass");
  std::filesystem::rename(directory_.path("node.py"), directory_.path("old.py"));
  const std::string it =
      pair("if now > start + 9 and status: status = print('BUG')",
           "nodes.group = [{ nodes = 1, command = 'python3 -S -u node.py {address} {peer}' }]");
  EXPECT_EQ(command("check", it, {"--repeat=1", "--against=python3 -Su old.py {address} {peer}"}).exit_code,
            1);
  EXPECT_THAT(command("check", it, {"--repeat=1", "--against=python3 -BSu node.py {address} {peer}"}).out,
              ::testing::AllOf(HasSubstr("of their group: node 1"), HasSubstr("this failure may be new")));
}

TEST_F(CheckStatus, AStormEndsItsFirstRun_ButNoUpdate) {
  const std::string keys = "run.length = '2s'\nclients = { quiet = '2s', watch = '1s' }";
  ASSERT_EQ(command("check", pair("pass", keys), {"--update", "--repeat=3"}).exit_code, 0);
  const std::string storm = pair("got and udp.sendto(beat, peer)", keys);
  const Ended red = command("check", storm);
  EXPECT_EQ(red.exit_code, 1);
  EXPECT_THAT(red.out, HasSubstr("traffic-storm 0 of 3 1 of 1 new"));
  EXPECT_THAT(command("check", storm, {"--repeat=1", "--set=run.length=3s"}).out,
              Not(HasSubstr("ended the run")));
  EXPECT_EQ(command("check", storm, {"--update", "--repeat=1"}).exit_code, 0);
}

TEST_F(CheckStatus, ASavedBaselineKeepsTheRateOfAPhase) {
  const std::string saved = HEARSAY_SOURCE_DIR "/tests/support/released/during-8";
  const Ended ended = hearsay({"check", saved + ".toml", "--baseline", saved + ".json", "--json=-"});
  EXPECT_EQ(ended.exit_code, 0);
  const nlohmann::json bound = nlohmann::json::parse(ended.out).at(0)["check"]["metrics"].back();
  EXPECT_EQ(bound["metric"], "commit_latency.p50 <= 150ms during late");
  EXPECT_EQ(bound["baseline"], 1);
}

}  // namespace
}  // namespace hearsay::cli
