// Without an option, a server with a bug gets no pass, and a correct one does not fail.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class DefaultVerdicts : public WithServers {
 protected:
  static constexpr const char* kPolled = R"({ send = "all\n", match = '^v(\d+)', every = '2s' })";
  static constexpr const char* kLogged = R"({ log = '^stored (\d+)' })";
  static constexpr const char* kSaves = "export SAVE=1";
  static constexpr const char* kNeverLoads = "export SAVE=1; rm -f {dir}/held";

  /// It follows the last of the four writes, so the node misses none.
  static constexpr const char* kRestart =
      "publish.versions = 4\nfault = [{ kind = 'kill', nodes = 1, at = '4500ms', restart_after = '100ms' }]";

  DefaultVerdicts() { std::filesystem::create_symlink(HEARSAY_TRUTHFUL, directory_.path("truthful")); }

  /// Three nodes of tests/programs/truthful.cpp. Each first runs `script`.
  static std::string nodes(const std::string& script, const std::string& top,
                           const std::string& read = kPolled) {
    return fmt::format(
        "cluster.nodes = 3\nclients.quiet = '8s'\n{}\n[nodes]\nport = 7000\n"
        "command = '{}; exec ./truthful set {{address}} {{peer}}'\n"
        "write = {{ send = \"put {{version}} {{version}}\\n\", match = '^ok' }}\nread = {}\n",
        top, script, read);
  }

  static std::string cut(const std::string& at, const std::string& length) {
    return "fault = [{ kind = 'partition', between = [0, '*'], at = '" + at + "', for = '" + length +
           "' }]\n";
  }

  Ended once(const std::string& scenario, std::vector<std::string> options = {}) const {
    options.emplace_back("--repeat=1");
    return command("run", scenario, options);
  }

  /// The scenario of a server that repairs only while its certificate is valid, or never.
  std::string with_certificate(bool repairs) const {
    directory_.write("peer.pem", text_of(HEARSAY_SOURCE_DIR "/tests/support/from-2040.pem"));
    return nodes(
        fmt::format("read -r _ <peer.pem; [ $(date +%Y) -ge 2040 ] && {}", repairs ? "export REPAIR=1" : ":"),
        cut("2500ms", "1s"));
  }
};

TEST_F(DefaultVerdicts, WritesMeetALateFault) {
  const Ended ended = once(nodes(":", cut("15s", "5s")));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("nodes lack 5 writes"));
  EXPECT_EQ(once(nodes("export REPAIR=1", cut("15s", "5s"))).exit_code, 0);
}

TEST_F(DefaultVerdicts, AWriteMeetsAFaultThatFallsBetweenTwo) {
  const Ended ended = once(nodes(":", "publish.interval = '5s'\n" + cut("61s", "100ms")));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("acknowledged it at 61.05s"));
}

/// Nobody can plan writes for it: the nodes log the death only after 30 s.
TEST_F(DefaultVerdicts, AFaultThatALogLineStartsAfterTheWritesIsNoPass) {
  const Ended ended = once("run.length = '40s'\n" + server("", std::string(kFromLog) + "env.TIMEOUT = 30\n") +
                           fault("end", "kill", "nodes = 2\nat = '1500ms'") +
                           fault("late", "drop", "probability = 1\nfor = '2s'\nwhen.log = 'is dead'"));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("no write was under way while fault \"late\" acted"),
                               HasSubstr("Raise \"versions\" in [publish]")));
}

TEST_F(DefaultVerdicts, AClusterThatNeverDeliversAgainFails) {
  const Ended ended = once("publish.versions = 1\n" + cut("3s", "5s") + server("mutes", kFromLog));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("✗ new writes arrive after the faults"), HasSubstr("1 of 5 exp")));
}

TEST_F(DefaultVerdicts, AKillTakesTheDiskOnlyIfItWipes) {
  EXPECT_EQ(once(nodes(kSaves, kRestart)).exit_code, 0);
  const Ended wiped = once(nodes(kSaves, kRestart), {"--set=fault.kill.state=wipe"});
  EXPECT_EQ(wiped.exit_code, 1);
  EXPECT_THAT(wiped.out, HasSubstr("Its data was wiped"));
}

TEST_F(DefaultVerdicts, AServerThatNeverLoadsItsFilesFailsInRunAndInTry) {
  for (const Ended& ended : {once(nodes(kNeverLoads, kRestart)),
                             command("try", nodes(kNeverLoads, ""), {"--only=quick restart"})}) {
    EXPECT_EQ(ended.exit_code, 1);
    EXPECT_THAT(ended.out, HasSubstr("It came back without any of its writes"));
  }
}

TEST_F(DefaultVerdicts, AServerInMemoryIsToldOfDurable_AlsoWithAPidFile) {
  for (const char* script : {":", "echo $$ >{dir}/pid"}) {
    const Ended ended = once(nodes(script, kRestart));
    EXPECT_EQ(ended.exit_code, 2) << script;
    EXPECT_THAT(ended.out, HasSubstr("set durable = false in [nodes], and this run passes"));
  }
  EXPECT_EQ(once(nodes(":", kRestart) + "durable = false").exit_code, 0);
  EXPECT_EQ(once(nodes(":", kRestart) + "durable = true").exit_code, 1);
}

TEST_F(DefaultVerdicts, ALogFileMakesNoServerDurable) {
  const Ended ended = once(nodes("exec >>{dir}/log", kRestart));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("Nothing shows that the nodes store"));
}

TEST_F(DefaultVerdicts, AMaelstromProgramInMemoryGetsAWholeSecondRun) {
  const Ended ended = once("cluster.nodes = 3\n" + std::string(kRestart) +
                           "\n[nodes]\nworkload = 'broadcast'\ncommand = 'python3 -S " HEARSAY_SOURCE_DIR
                           "/examples/broadcast.py'");
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("durable = false"), HasSubstr("4 acknowledged"),
                               Not(HasSubstr("interrupted"))));
}

TEST_F(DefaultVerdicts, TryFailsAServerInMemoryOnlyWithCrash) {
  const Ended plain = command("try", nodes(":", ""), {"--only=quick restart"});
  EXPECT_EQ(plain.exit_code, 2);
  EXPECT_THAT(plain.out, HasSubstr("durable = false"));
  EXPECT_EQ(command("try", nodes(":", ""), {"--only=quick restart", "--crash"}).exit_code, 1);
}

TEST_F(DefaultVerdicts, ALossWithoutTheRestartStillFailsAServerInMemory) {
  const std::string faults =
      "publish.versions = 4\nfault = [{ kind = 'kill', nodes = 1, at = '4500ms', restart_after = '100ms' },"
      "{ kind = 'partition', between = [0, 2], for = '4200ms' }]";
  const Ended ended = once(nodes(":", faults));
  EXPECT_EQ(ended.exit_code, 1) << ended.out;
}

TEST_F(DefaultVerdicts, ALogMustShowOlderWritesAgain) {
  EXPECT_EQ(once(nodes(kSaves, kRestart, kLogged)).exit_code, 0);
  const Ended ended = once(nodes(kNeverLoads, kRestart, kLogged));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out,
              AllOf(HasSubstr("node 1 restarted at 4.6s, and has not shown 4 older writes"),
                    HasSubstr("\"every\""), HasSubstr("log what it loads"), HasSubstr("durable = false")));
  EXPECT_EQ(once(nodes(":", kRestart, kLogged) + "durable = false").exit_code, 0);
}

TEST_F(DefaultVerdicts, ALogMustShowThemAtANewAddressToo) {
  const std::vector<std::string> moves = {"--set=fault.kill.address=new", "--set=publish.versions=8"};
  const Ended ended = once(nodes(kNeverLoads, kRestart, kLogged), moves);
  EXPECT_EQ(ended.exit_code, 2) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("older writes since"));
}

TEST_F(DefaultVerdicts, CheckPassesNoBuildThatStopsShowingOlderWrites) {
  const std::string scenario = nodes(". ./build", kRestart, kLogged);
  directory_.write("build", kSaves);
  ASSERT_EQ(command("check", scenario, {"--update", "--repeat=20"}).exit_code, 0);
  const nlohmann::json same = result_of(scenario, {}, "check").at(0).at("check");
  EXPECT_EQ(same["verdict"], "pass");
  EXPECT_TRUE(same.at("told").is_array());
  directory_.write("build", "export SAVE=1; rm -f $NODE_DIR/held");
  EXPECT_THAT(command("check", scenario).exit_code, ::testing::AnyOf(1, 2));
}

TEST_F(DefaultVerdicts, AWriteFromAfterAKillIsNotExplainedAsAnEarlierOne) {
  const Ended ended = once(
      nodes("export HUB=1", "fault = [{ kind = 'kill', nodes = 0, at = '2500ms', restart_after = '3s' }]") +
      "durable = false");
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out,
              HasSubstr("node 0 was down from 2.5s to 5.5s, and writes of that time need not spread "
                        "without it. Node 2 lacks version 3"));
}

TEST_F(DefaultVerdicts, ABusyNodeStaysDownAsLongAsTheFaultSays) {
  once(nodes(
           kSaves,
           "fault = [{ kind = 'kill', nodes = 1, at = '4200ms', moment = 'busy', restart_after = '100ms' }]"),
       {"--keep=kept"});
  std::vector<Tick> times;
  for (const std::string& line : lines_of(text_of(directory_.path("kept/history.jsonl"))))
    if (const nlohmann::json record = nlohmann::json::parse(line);
        record.value("event", "") == "killed" || (record.value("event", "") == "starts" && !times.empty()))
      times.push_back(record["t_us"].get<Tick>());
  ASSERT_EQ(times.size(), 2U);
  EXPECT_GT(times[0], 4'200 * kMillisecond) << "the kill has waited";
  EXPECT_EQ(times[1] - times[0], 100 * kMillisecond);
}

TEST_F(DefaultVerdicts, TheIdsOfRowsHideNoLostWrite) {
  const std::string rows = cut("2500ms", "1s") + server("once", "read = { http = 'GET /rows', every = '1s'");
  const Ended ended = once(rows + " }");
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("which no client had written"), Not(HasSubstr("Commit rate"))));
  EXPECT_EQ(once(rows + R"(, match = ': (\d+)' })").exit_code, 1);
}

TEST_F(DefaultVerdicts, ANumberOfAnEarlierRunGivesNoRateAndNoPass) {
  const Ended ended = once(server("stale"));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("showed the number 7"), HasSubstr("left from an earlier run"),
                               Not(HasSubstr("Commit rate"))));
}

TEST_F(DefaultVerdicts, ACertificateThatIsNotYetValidIsNoBugOfTheServer) {
  const Ended ended = once(with_certificate(true));
  EXPECT_EQ(ended.exit_code, 69);
  const std::string date = "date = 2040-01-01T00:01:00Z";
  EXPECT_THAT(ended.err, HasSubstr("Set " + date + " in [nodes]"));
  EXPECT_EQ(once(with_certificate(true) + date).exit_code, 0);
}

TEST_F(DefaultVerdicts, SuchACertificateHidesNoBug) { EXPECT_EQ(once(with_certificate(false)).exit_code, 1); }

/// Twelve nodes need more than 64 files of Hearsay, but each needs only a few.
TEST_F(DefaultVerdicts, TheLimitOfOpenFilesIsNoCrashOfANode) {
  directory_.write("it.toml", nodes("echo limit $(ulimit -n)", "publish.versions = 2") + "logs = 'logs'");
  const std::vector<std::string> words = {"run", "it.toml", "--repeat=1", "--set=cluster.nodes=12"};
  const Ended soft =
      hearsay(words, {.directory = directory_.path(""), .launcher = "ulimit -Sn 64; exec \"$@\""});
  EXPECT_EQ(soft.exit_code, 0) << soft.out << soft.err;
  EXPECT_THAT(text_of(directory_.path("logs/n11.log")), HasSubstr("limit 64\n"));
  const Ended hard = hearsay(words, {.directory = directory_.path(""), .most_files = 64});
  EXPECT_EQ(hard.exit_code, 69);
  EXPECT_THAT(hard.err, AllOf(HasSubstr("limit of 64 open files"), HasSubstr("ulimit -Hn")));
}

TEST_F(DefaultVerdicts, AKeptTestOfAnEarlierReleaseStillShowsItsBug) {
  const Ended ended = hearsay({"run", HEARSAY_SOURCE_DIR "/tests/support/released/kept-1.toml"},
                              {.directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("the bug occurs"));
}

TEST_F(DefaultVerdicts, AKeptTestSpellsOutItsFaults_AndInheritsNoExpectation) {
  const std::string description = nodes(kNeverLoads, "expect = [{ that = 'commit_latency.max <= 1h' }]");
  directory_.write("node.toml", description);
  once(std::string("extends = 'node.toml'\ninherit_expect = false\n") + kRestart, {"--keep=failure"});
  EXPECT_THAT(text_of(directory_.path("failure/scenario.toml")),
              AllOf(HasSubstr("format = 2\n"), HasSubstr("state = \"keep\"")));
  ASSERT_EQ(hearsay({"keep", "failure", "node.toml", "--to=kept.toml"}, {.directory = directory_.path("")})
                .exit_code,
            0);
  const std::string kept = text_of(directory_.path("kept.toml"));
  EXPECT_THAT(kept, AllOf(HasSubstr("format = 2\n"), HasSubstr("state = \"keep\"")));
  EXPECT_THAT(once(kept).out, AllOf(HasSubstr("the bug occurs"), Not(HasSubstr("commit_latency"))));
}

TEST_F(DefaultVerdicts, InitDraftsDurableForAServerWhoseFilesDoNotGrow) {
  const auto draft = [this](const std::string& quirk) {
    return hearsay(
               {"init", "--node",
                "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/server.py {address} {peers} " + quirk, "-"},
               {.directory = directory_.path("")})
        .out;
  };
  EXPECT_THAT(draft(""), HasSubstr("\ndurable = false"));
  EXPECT_THAT(draft("rewrites"), AllOf(HasSubstr("\nwrite = "), Not(HasSubstr("\ndurable"))));
}

}  // namespace
}  // namespace hearsay::cli
