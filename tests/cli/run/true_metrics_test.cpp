// A pass means something, and metrics and causes are true.

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <filesystem>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class Answers : public WithServers {
 protected:
  static std::string split() {
    return fault("split", "partition", "between = [2, '*']\nat = '1s'\nfor = '5s'");
  }

  std::string error_of(const std::string& scenario) const {
    const Ended ended = command("run", scenario);
    EXPECT_EQ(ended.exit_code, 69) << ended.out;
    return ended.err;
  }
};

TEST_F(Answers, AKillTakesNoCommitBack) {
  const nlohmann::json result =
      result_of("run.length = '20s'\npublish.versions = 10\n" + server("", kFromLog) +
                fault("end", "kill", "nodes = 2\nat = '15s'"));
  EXPECT_EQ(result["versions"]["committed"], 10);
}

// Each node tells all that it has twice a second. So a version reaches the only other node after 250 ms, in
// the median.
TEST_F(Answers, LatencyIsThatOfATimerWhateverTheWritesDo) {
  for (const std::string& faults : {std::string(), fault("late", "delay", "delay = '1ms'\nat = '1s'")}) {
    const nlohmann::json result =
        result_of(server("ticks", kFromLog) + faults, {"--set", "cluster.nodes=2", "--repeat", "21"});
    EXPECT_NEAR(result["commit_latency_ms"]["p50"].get<double>(), 253, 75);
  }
}

TEST_F(Answers, RecoveryWaitsForANodeThatStarts) {
  std::string slow = server("", kFromLog) +
                     fault("wipe", "kill", "nodes = 2\nat = '12s'\nrestart_after = '1s'") +
                     expect("recovery <= 3s");
  EXPECT_EQ(command("run", slow).exit_code, 0);
  slow.insert(slow.find("python3"), "sleep 4; exec ");
  EXPECT_EQ(command("run", slow).exit_code, 1);
}

TEST_F(Answers, ANumberThatNobodyWroteIsNoPass) {
  const Ended any = command("run", "publish.versions = 3\n" + server("stale"));
  EXPECT_EQ(any.exit_code, 2) << "7 can stand in for none of three writes";
  EXPECT_THAT(any.out, HasSubstr("showed 7, which nobody had written"));
  EXPECT_THAT(error_of(server("stale", kFromLog)),
              AllOf(HasSubstr("the value 7 before it was written"), HasSubstr("{dir}")));
  const Ended own = command("run", server("invents", kFromLog));
  EXPECT_EQ(own.exit_code, 1);
  EXPECT_THAT(own.out, HasSubstr("shows the value 777"));
  EXPECT_THAT(error_of(server("", "read = { http = 'GET /zipped', every = '1s' }\n")),
              HasSubstr("the encoding \"gzip\""));
}

TEST_F(Answers, AServerThatTakesNoMoreWritesIsWarnedOfUnderFaultsToo) {
  const Ended ended =
      command("run", server("tires", kFromLog) + fault("loss", "drop", "probability = '10%'"));
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, HasSubstr("no node takes the last writes, and none does without faults"));
}

TEST_F(Answers, WhatTheMachineLacksIsNoFailureOfTheProgram) {
  const Ended eats =
      hearsay({"run", directory_.write("it.toml", server("eats", kFromLog))}, {.most_memory = 100 << 20});
  EXPECT_EQ(eats.exit_code, 69);
  EXPECT_THAT(eats.err, HasSubstr("uses more than 50 MiB of memory"));
  const Ended full =
      hearsay({"run", directory_.write("it.toml", server("crashes", kFromLog))}, {.most_bytes = 4'096});
  EXPECT_EQ(full.exit_code, 69);
  EXPECT_THAT(full.err, HasSubstr("has no room for the files of nodes"));
}

TEST_F(Answers, RefusedWritesAreAFigureAndAWarning) {
  const Ended ended = command("run", server("picky", kFromLog));
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("acknowledged 5 of 10 writes"), HasSubstr("too busy")));
  const nlohmann::json result = result_of(server("picky", kFromLog) + expect("refused <= 10%"));
  EXPECT_EQ(result["programs"]["figures"]["refused"], 0.5);
  EXPECT_EQ(result["verdict"], "fail");
}

TEST_F(Answers, AsManyNodesMustTakeWritesAsWithoutFaults) {
  const Ended sulks = command("run", server("sulks", kFromLog) + split());
  EXPECT_EQ(sulks.exit_code, 1);
  EXPECT_THAT(sulks.out,
              AllOf(HasSubstr("still accepts no write"),
                    HasSubstr("Writes now succeed at 0 nodes; without faults, they succeed at 3")));
  const nlohmann::json leads = result_of(server("leads", kFromLog) + split());
  EXPECT_EQ(leads["verdict"], "pass") << leads["expectations"];
  EXPECT_LT(leads["versions"]["published"], 10) << "the last writes count in no figure";
}

TEST_F(Answers, ASharedFileIsNoGossip) {
  EXPECT_THAT(error_of(server("shares", kFromLog) + "shared = '.'\n"),
              AllOf(HasSubstr("no packet had reached it since"), HasSubstr("{dir}")));
}

TEST_F(Answers, CausesAreThoseThatTheRunShows) {
  EXPECT_THAT(command("run", server("narrow", kFromLog) + split()).out,
              HasSubstr("cut off datagrams: it read only 3 of"));
  const Ended shy = command("run", server("shy once", kFromLog));
  EXPECT_EQ(shy.exit_code, 1);
  EXPECT_THAT(shy.out, HasSubstr("The cluster may not have formed yet"));
}

TEST_F(Answers, AFloodEndsAtOnceAndNamesItsNode) {
  const Ended ended = command("run", server("floods", kFromLog), {"--set", "publish.versions=1"});
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, ::testing::ContainsRegex("node . hung at [0-9]+ms: it flooded the network"));
}

TEST_F(Answers, AFailedStartShowsItsReasonWhole) {
  directory_.write(
      "fail.py",
      "import sys\nsys.exit('Error: ' + 'x' * 300 + ' the reason\\n' + '    at a frame\\n' * 12)\n");
  EXPECT_THAT(error_of("[nodes]\nport = 80\ncommand = 'python3 -S fail.py'\n"), HasSubstr("x the reason"));
}

TEST_F(Answers, ALogThatCannotBeWrittenIsAnError) {
  std::filesystem::create_directory(directory_.path("logs"));
  std::filesystem::create_symlink("/dev/full", directory_.path("logs/n1.log"));
  EXPECT_THAT(error_of(server("", "logs = 'logs'\n")), HasSubstr("the logs cannot be written"));
}

TEST_F(Answers, OnlyTheUnixSocketsOfAMachineAreInReach) {
  directory_.write("reach.py", R"(import os, socket, sys
def reaches(path):
    return socket.socket(socket.AF_UNIX).connect_ex(path) == 0
own = socket.socket(socket.AF_UNIX)
own.bind("own")
own.listen()
try:
    socket.socket(socket.AF_UNIX).bind("outside")
except OSError:
    sys.exit(f"error: own {reaches(os.path.abspath('own'))}, outside {reaches('outside')}")
)");
  const int number = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (number < 0) FAIL();
  const testing::Descriptor outside(number);
  sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = {}};
  directory_.path("outside").copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(bind(number, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(listen(number, 1), 0);
  EXPECT_THAT(error_of("cluster.nodes = 1\n[nodes]\nport = 80\ncommand = 'python3 -S reach.py'\n"),
              HasSubstr("own True, outside False"));
}

TEST_F(Answers, AFailureFolderWithoutItsHiddenFilesIsStillOurs) {
  ASSERT_EQ(command("run", server("", kFromLog), {"--keep", "kept"}).exit_code, 0);
  std::filesystem::remove(directory_.path("kept/.written-by-hearsay"));
  EXPECT_EQ(command("run", server("", kFromLog), {"--keep", "kept"}).exit_code, 0);
  EXPECT_TRUE(std::filesystem::exists(directory_.path("kept/page.html.1"))) << "nothing is deleted";
}

}  // namespace
}  // namespace hearsay::cli
