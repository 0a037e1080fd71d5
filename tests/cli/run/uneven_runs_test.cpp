// A verdict is true also if runs differ in their phases, or one is interrupted.

#include <gmock/gmock.h>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;

using ::testing::HasSubstr;
using ::testing::Not;
using UnevenRuns = WithServers;

constexpr const char* kRandomCut = R"(world = "sim"
cluster.nodes = 3
gossip = { protocol = "push-pull", fanout = 2, interval = "500ms" }
publish = { versions = 45, interval = "1s", deadline = "10s" }
fault = [{ name = "cut", kind = "partition", between = [0, "*"], at = "1s", for = "1s..40s" }]
expect = [{ that = "commit_rate >= 35%", during = "cut" }]
)";

TEST_F(UnevenRuns, ARateBelowItsBoundIsNotProven) {
  const Ended ended = command("run", kRandomCut, {"--repeat=300"});
  EXPECT_THAT(ended.out, HasSubstr("31.25%"));
  EXPECT_EQ(ended.exit_code, 2);
}

TEST_F(UnevenRuns, AnUnchangedBuildPassesWithARateThatFailedBefore) {
  std::vector<std::string> options = {"--repeat=300", "--baseline=b.json", "--set=run.bounds=measured",
                                      "--update"};
  command("check", kRandomCut, options);
  options.pop_back();
  EXPECT_EQ(command("check", kRandomCut, options).exit_code, 0);
}

TEST_F(UnevenRuns, ARunWithoutAVersionInThePhaseIsNamed) {
  const Ended ended = command("run", R"(world = "sim"
cluster.nodes = 5
fault = [{ name = "cut", kind = "partition", between = [0, "*"], at = "1s..5s", for = "900ms" }]
expect = [{ that = "lost == 0", during = "cut" }]
)",
                              {"--repeat=20"});
  EXPECT_THAT(ended.out, HasSubstr("no version was published during \"cut\" in seed "));
}

TEST_F(UnevenRuns, ThePhaseOfAKillEndsWithItsLongestDowntime) {
  EXPECT_EQ(command("run",
                    R"(world = "sim"
cluster.nodes = 5
publish.versions = 200
expect = [{ that = "lost == 0", during = "down" }]
)" +
                        fault("down", "kill",
                              "nodes = 1\nat = '2500ms'\nrestart_after = { distribution = 'normal', mean = "
                              "'2s', jitter = '200ms' }") +
                        fault("late", "drop", "probability = 1\nat = '100s'\nfor = '60s'"),
                    {"--repeat=1"})
                .exit_code,
            0);
}

TEST_F(UnevenRuns, ThePhaseOfAnUpgradeLastsUntilItsLastRestart) {
  const Ended ended =
      command("run",
              "publish.versions = 12\nexpect = [{ that = 'commit_rate >= 1%', during = 'roll' }]\n" +
                  server("", kFromLog) +
                  fault("roll", "upgrade", "at = '2500ms'\nrestart_after = '400ms'\ngap = '3s'"),
              {"--repeat=1"});
  EXPECT_THAT(ended.out, HasSubstr("7 of 7 writes committed")) << ended.err;
}

TEST_F(UnevenRuns, AnInterruptionKeepsTheFailureOfAFinishedRun) {
  const std::string scenario = "world = 'sim'\ncluster.nodes = 50\ngossip = { fanout = 1, rounds = 1 }\n" +
                               expect("coverage >= 99.9%");
  Process running({"run", directory_.write("it.toml", scenario), "--repeat=100000", "--timeout=1s"});
  EXPECT_EQ(running.wait().exit_code, 1);
}

TEST_F(UnevenRuns, AllWritesMayComeAtOnce) {
  const Ended ended = command("run",
                              "publish.interval = '0s'\n" + server("", kFromLog) +
                                  fault("loss", "drop", "probability = 0.1\nat = '1s'\nfor = '2s'"),
                              {"--repeat=1"});
  EXPECT_THAT(ended.out, HasSubstr("verdict: ")) << ended.err;
}

TEST_F(UnevenRuns, ALongerAgeAndARemovedInvariantAreNoRegression) {
  command("check", server("", kMembers + std::string("invariants.up = { run = 'true' }\n")),
          {"--update", "--repeat=2", "--baseline=b.json", "--set=run.length=2s"});
  const Ended ended =
      command("check", server("", kMembers),
              {"--repeat=2", "--baseline=b.json", "--set=run.length=2s", "--set=run.age=10m"});
  EXPECT_THAT(ended.out,
              AllOf(HasSubstr("verdict: "), Not(HasSubstr("storm")), Not(HasSubstr("no longer checked"))));
}

TEST_F(UnevenRuns, TheReportOfAPhaseNamesAVersionOfThatPhase) {
  command("run",
          "publish = { versions = 12, deadline = '2s' }\n" + server("", kFromLog) +
              fault("early", "partition", "between = [0, '*']\nat = '0s'\nfor = '4s'") +
              fault("late", "partition", "between = [0, '*']\nat = '8s'\nfor = '4s'") + expect("lost == 0") +
              "during = 'late'\n" + expect("missing == 0") + "severity = 'warn'\n",
          {"--repeat=1", "--keep=k"});
  EXPECT_THAT(text_of(directory_.path("k/report.md")), HasSubstr("Write 8 reaches"));
}

}  // namespace
}  // namespace hearsay::cli
