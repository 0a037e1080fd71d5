// Builds with sanitizers, threads that stall, and the stacks of a node that no longer answers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Threads : public WithServers {
 protected:
  /// Builds tests/host/programs/locks.cpp with these options, and returns its description. `more` continues
  /// [nodes].
  std::string built(const std::string& options, const std::string& more = "") const {
    const std::string line = "c++ -g -pthread " + options + " -o '" + directory_.path("locks") +
                             "' " HEARSAY_SOURCE_DIR "/tests/host/programs/locks.cpp";
    EXPECT_EQ(std::system(line.c_str()), 0);  // NOLINT(concurrency-mt-unsafe,bugprone-command-processor)
    return R"(cluster.nodes = 2
run.length = "10s"
clients.quiet = "10s"
[nodes]
command = "./locks"
port = 8000
agree = { send = "ping\n", every = "1s" }
invariants.answers = { send = "ping\n", match = "ok", always = true, every = "330ms" }
actions.free = { send = "free\n" }
actions.overflow = { send = "overflow\n" }
)" + more;
  }

  Ended play(const std::string& scenario) const {
    return command("run", scenario, {"--repeat", "1", "--keep", "kept"});
  }
  std::string report() const { return text_of(directory_.path("kept/report.md")); }
};

TEST_F(Threads, EachReportOfASanitizerFailsAlsoUnderARestartPolicy) {
  const std::string scenario = built("-fsanitize=address,undefined", "restart = 'always'\n") +
                               fault("one", "action", "do = 'overflow'\nnodes = 0\nat = '1s'") +
                               fault("other", "action", "do = 'free'\nnodes = 0\nat = '2s'");
  EXPECT_EQ(play(scenario).exit_code, 1);
  EXPECT_THAT(report(), AllOf(HasSubstr("runtime error: signed integer overflow"), HasSubstr("in main")));
  EXPECT_THAT(result_of(scenario, {"--repeat", "1"}).dump(),
              AllOf(HasSubstr("undefined-behaviour: signed integer overflow in serve"),
                    HasSubstr("memory-error: heap-use-after-free in serve")));
}

TEST_F(Threads, TheCheckForLeaksHoldsNoStopUp) {
  const Ended ran = play(built("-fsanitize=address", "env.ASAN_OPTIONS = 'detect_leaks=1'\n") +
                         fault("stop", "stop", "nodes = 1\nat = '1s'"));
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("✓ no sanitizer reports a bug reports == 0"));
  EXPECT_THAT(text_of(directory_.path("kept/history.jsonl")), HasSubstr("has left"));
}

TEST_F(Threads, TheCheckForLeaksHoldsNoStopUpIfAScriptTurnsItOn) {
  const std::string scenario = built("-fsanitize=address") + fault("stop", "stop", "nodes = 1\nat = '1s'");
  const Ended ran = command("run", scenario,
                            {"--repeat", "1", "--set", "nodes.command=LSAN_OPTIONS=detect_leaks=1 ./locks"});
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
}

TEST_F(Threads, AReportFailsBehindAnyWrapperAndInSpiteOfALogPath) {
  const std::string scenario = built("-fsanitize=undefined", "env.UBSAN_OPTIONS = 'log_path=hidden'\n") +
                               fault("one", "action", "do = 'overflow'\nnodes = 0\nat = '1s'");
  for (const std::string wrapper : {"", " 2>&1 | sed -u 's/^/n0 | /'", " 2>&1 | sort", " 2>$NODE_DIR/log"}) {
    const nlohmann::json result =
        result_of(scenario, {"--repeat", "1", "--set", "nodes.command=./locks" + wrapper});
    std::vector<std::string> signatures;
    for (const nlohmann::json& finding : result["programs"]["findings"])
      signatures.push_back(finding["signature"]);
    // "machine" is the hint that this server listens only on 127.0.0.1.
    EXPECT_THAT(signatures,
                ::testing::ElementsAre("undefined-behaviour: signed integer overflow in serve", "machine"))
        << wrapper;
  }
}

TEST_F(Threads, AStallShowsADeadlockAndTheReportHasTheStacks) {
  EXPECT_EQ(play(built("")).exit_code, 0);
  const Ended ran = play(built("") + fault("late", "stall", "nodes = 1\nprobability = '50%'\nfor = '10s'"));
  EXPECT_EQ(ran.exit_code, 1) << ran.out << ran.err;
  EXPECT_THAT(report(), HasSubstr("Signature: deadlock in serve and tick"));
  EXPECT_THAT(report(), AllOf(HasSubstr("Node 1 runs, but no longer answers"), HasSubstr("serve("),
                              HasSubstr("tick("), Not(HasSubstr("Node 0 runs, but"))));
}

TEST_F(Threads, ATestOfADeadlockSeesItAlsoIfAllOtherBugsOnlyWarn) {
  const std::string scenario =
      built("") + fault("late", "stall", "nodes = 1\nprobability = '50%'\nfor = '10s'");
  const auto without = [&](const std::string& signature) {
    return play(scenario + "[[expect]]\nothers = 'warn'\nabsent = '" + signature + "'\n").exit_code;
  };
  EXPECT_EQ(without("deadlock in serve and tick"), 1);
  EXPECT_EQ(without("deadlock in compact"), 2) << "the blocked node may hide that one";
}

TEST_F(Threads, AnIdleNodeThatRefusesWritesIsNoDeadlock) {
  directory_.write("idle.py", R"py(import os, select, socket
door = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
door.bind(("", 7000))
print("ready")
while select.select([0], [], []):
    version = int(os.read(0, 99))
    print("no" if version > 2 else f"ok, has {version}"))py");
  const Ended ran = command("run", R"toml(cluster.nodes = 2
[nodes]
command = "python3 -Su idle.py"
port = 7000
ready = { log = '^ready' }
write = { stdin = "{version}\n", match = '^ok' }
read = { log = 'has (\d+)' }
)toml",
                            {"--repeat", "1"});
  EXPECT_NE(ran.exit_code, 0);
  EXPECT_THAT(ran.out + ran.err, AllOf(HasSubstr("lack"), Not(HasSubstr("is blocked in"))));
}

TEST_F(Threads, GoOnAfterASignalHasInterruptedTheirAnswer) {
  const Ended ran = hearsay(
      {"run", directory_.write("it.toml", "run.length = '2s'\n" + server("", kMembers)), "--repeat", "1"},
      {.environment = {"LD_PRELOAD=" + std::string(HEARSAY_TAMPER), "TAMPER_INTERRUPT=1"}});
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
}

TEST_F(Threads, AStallEndsWithItsFault) {
  const Ended ran =
      command("run",
              server("", kMembers) +
                  fault("late", "stall", "nodes = 1\nprobability = '100%'\ndelay = '1h'\nfor = '5s'"),
              {"--repeat", "1"});
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
}

TEST_F(Threads, TrySaysHowToBuildWithADetector) {
  const std::string only_calm =
      "[search]\nwithout = ['stall', 'kill', 'stop', 'join', 'power-off', 'upgrade', 'partition', 'drop', "
      "'pause']\n";
  EXPECT_THAT(command("try", built("", only_calm), {"--runs", "0"}).out,
              HasSubstr("-fsanitize=address,undefined"));
  EXPECT_THAT(command("try", built("-fsanitize=undefined", only_calm), {"--runs", "0"}).out,
              Not(HasSubstr("-fsanitize")));
}

}  // namespace
}  // namespace hearsay::cli
