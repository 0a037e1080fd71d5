// What Hearsay inherits from its launcher, and which processes it ends.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Guard : public ::testing::Test {
 protected:
  /// The node and its detached child keep a pipe open. Its reader keeps the test waiting until both have
  /// ended.
  static constexpr const char* kEndless =
      "exec 3<>pipe; setsid sleep infinity & sleep 1; echo running >&3; while sleep 0.01; do :; done";
  static constexpr const char* kWithReader =
      R"(mkfifo pipe; setsid cat pipe & exec env --block-signal --ignore-signal "$@")";

  /// The arguments for a run of one node with this script.
  std::vector<std::string> run_of(const std::string& script, std::vector<std::string> options = {}) const {
    directory_.write("script", "echo up\n" + script + "\nexec sleep infinity\n");
    directory_.write(
        "it.toml",
        "cluster.nodes = 1\nrun.length = '1h'\n[nodes]\nport = 1\nready = { log = '^up' }\n"
        "invariants.up = { run = 'true' }\nlogs = 'logs'\nshared = '.'\ncommand = 'sh script'\n");
    options.insert(options.begin(), {"run", "it.toml"});
    return options;
  }

  Surroundings launched_by(const std::string& script) const {
    return {.directory = directory_.path(""), .leads_group = true, .launcher = script};
  }

  std::string log() const { return text_of(directory_.path("logs/n0.log")); }

  Folder directory_;
};

TEST_F(Guard, LeavesAnInheritedChildAlone) {
  EXPECT_THAT(hearsay(run_of(""), launched_by(R"(exec "$@" > >(tac))")).out, HasSubstr("verdict: pass"));
}

TEST_F(Guard, LeavesTheOrphanOfAnInheritedChildAlone) {
  EXPECT_THAT(hearsay(run_of(""), launched_by(R"(exec "$@" > >(read -r; tac <&0 &))")).out,
              HasSubstr("verdict: pass"));
}

TEST_F(Guard, KeepsTheExitCodeIfSigchldWasIgnored) {
  EXPECT_EQ(hearsay(run_of("sleep 1; exit 3"), launched_by(R"(exec env --ignore-signal "$@")")).exit_code, 1);
}

TEST_F(Guard, PassesOnASignalThatWasBlocked) {
  Process run(run_of(kEndless), launched_by(kWithReader));
  run.wait_for("running");
  run.signal(SIGTERM);
  EXPECT_EQ(run.wait().exit_code, 130);
}

TEST_F(Guard, EndsNodesAfterSigkillWhateverItInherits) {
  for (const auto send : {&Process::signal, &Process::signal_group}) {
    Process run(run_of(kEndless), launched_by(kWithReader));
    run.wait_for("running");
    (run.*send)(SIGKILL);
    EXPECT_EQ(run.wait().exit_code, -SIGKILL);
  }
}

TEST_F(Guard, NoFileTakesThePlaceOfAClosedStream) {
  EXPECT_EQ(hearsay(run_of("", {"--stop-at=1s"}), launched_by(R"(exec "$@" <&- 2>&-)")).exit_code, 0);
  EXPECT_THAT(log(), Not(HasSubstr("debugger")));
  EXPECT_EQ(hearsay(run_of(""), launched_by(R"(exec "$@" >&-)")).exit_code, 69);
}

TEST_F(Guard, OnlyNodesKeepALowSoftLimitOnFiles) {
  const Ended ended = hearsay(run_of("echo $(ulimit -n) $(umask)", {"--set=cluster.nodes=16"}),
                              launched_by(R"(ulimit -Sn 16; umask 077; exec "$@")"));
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(log(), HasSubstr("16 0077"));
}

TEST_F(Guard, WritesNoCoreFileOfItsOwn) {
  if (text_of("/proc/sys/kernel/core_pattern") != "core\n") GTEST_SKIP() << "core files go elsewhere";
  Process process(
      run_of(std::string("ulimit -c 0; prlimit --core=0 --pid $PPID; ") + kEndless),
      launched_by(R"(ulimit -Sc hard; mkfifo pipe; setsid cat pipe & exec env --default-signal "$@")"));
  process.wait_for("running");
  process.signal(SIGQUIT);
  EXPECT_EQ(process.wait().exit_code, -SIGQUIT);
  EXPECT_FALSE(std::filesystem::exists(directory_.path("core")));
}

TEST_F(Guard, AnOrphanOfANodeLeavesNoZombie) {
  hearsay(run_of("orphan=$(sleep 1 >/dev/null & echo $!); sleep 2; kill -0 $orphan || echo gone"),
          launched_by(R"(exec "$@")"));
  EXPECT_THAT(log(), HasSubstr("gone"));
}

// Linux reuses an id only after it has given out all others. The node uses them up with threads. It
// shares all files, so it has no process table of its own, and `pid_max` applies.
using SlowGuard = Guard;
TEST_F(SlowGuard, ANodeWaitsForAChildWithAReusedId) {
  if (std::stoi(text_of("/proc/sys/kernel/pid_max")) > 32'768) GTEST_SKIP() << "there are too many ids";
  directory_.write("node.py", R"(import os, threading, time
seen = set()
while True:
    child = os.fork()
    if child == 0:
        time.sleep(0.001)
        os._exit(0)
    os.wait()
    if child in seen:
        break
    seen.add(child)
    for _ in range(50 if len(seen) > 200 else 0):
        thread = threading.Thread()
        thread.start()
        thread.join()
print("reused")
)");
  EXPECT_EQ(
      hearsay(run_of("python3 -S node.py", {"--set=nodes.shared=/"}), launched_by(R"(exec "$@")")).exit_code,
      0);
  EXPECT_THAT(log(), HasSubstr("reused"));
}

}  // namespace
}  // namespace hearsay::cli
