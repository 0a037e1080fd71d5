// A node is isolated from the processes of the real machine, and is not blamed for that machine's limits.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <string>

#include "host/isolation.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

constexpr const char* kInDocker = "exec '" HEARSAY_HOST_CONFINED "' docker \"$@\"";

/// Two servers run a shell script, and then idle.
class RealMachine : public ::testing::Test {
 protected:
  Ended run(const std::string& script, const std::string& more = "", const std::string& launcher = "") const {
    directory_.write("script", script + "\necho up\nexec sleep infinity\n");
    directory_.write("it.toml",
                     "cluster.nodes = 2\nrun.length = '5s'\nclients.quiet = '2s'\n[nodes]\nport = 1\n"
                     "ready.log = '^up'\nlogs = 'logs'\ncommand = 'sh script'\n" +
                         (more.contains("invariants") ? more : "invariants.up.run = 'true'\n" + more));
    return hearsay({"run", "it.toml", "--repeat=1"},
                   {.directory = directory_.path(""), .launcher = launcher});
  }

  /// Runs a script before a correct Maelstrom program, in real time.
  Ended run_in_real_time(const std::string& script, const std::string& launcher = "") const {
    directory_.write("script", "set -e\n" + script + "\nexec " HEARSAY_EXAMPLE_NODE "\n");
    directory_.write("it.toml",
                     "cluster.nodes = 2\npublish = { versions = 1, interval = '10ms' }\n"
                     "nodes = { time = 'real', command = 'sh script', shared = '/' }");
    return hearsay({"run", "it.toml", "--repeat=1"},
                   {.directory = directory_.path(""), .launcher = launcher});
  }

  std::string python(const std::string& program) const {
    return "python3 -S " + directory_.write("program.py", program) + " || exit";
  }

  std::string log(int node = 0) const { return text_of(directory_.path(fmt::format("logs/n{}.log", node))); }

  Folder directory_;
};

class RealMachineWithLayer : public RealMachine {
 protected:
  void SetUp() override {
    if (host::supported_isolation_level() < host::IsolationLevel::layers)
      GTEST_SKIP() << "this machine allows no layer";
  }

  /// A launcher that first runs `mount` in a mount namespace of its own.
  static std::string after(const std::string& mount) {
    return fmt::format(R"(exec unshare -Urm sh -c '{} && exec "$@"' - "$@")", mount);
  }
};

/// A process of the user, in a process group of its own.
class Bystander {
 public:
  Bystander() : id_(fork()) {
    if (id_ != 0) {
      setpgid(id_, id_);
      return;
    }
    for (;;) pause();
  }
  ~Bystander() {
    if (!is_alive()) return;
    kill(id_, SIGKILL);
    waitpid(id_, nullptr, 0);
  }
  Bystander(const Bystander&) = delete;
  Bystander& operator=(const Bystander&) = delete;

  pid_t id() const { return id_; }
  bool is_alive() const { return waitpid(id_, nullptr, WNOHANG) == 0; }

 private:
  pid_t id_;
};

TEST_F(RealMachine, NoSignalLeavesANode) {
  const Bystander bystander;
  const std::string script = python(fmt::format(R"(import os, signal
for send in (lambda: os.kill({0}, 9), lambda: os.killpg({0}, 9), lambda: signal.pidfd_send_signal(os.pidfd_open({0}), 9)):
    try: send(); exit('sent')
    except ProcessLookupError: pass)",
                                                bystander.id()));
  for (const char* const launcher : {"", kInDocker}) {
    const Ended ended = run(script + "\nkill $PPID", "", launcher);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  }
  const Ended ended = run_in_real_time(script);
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_TRUE(bystander.is_alive());
}

TEST_F(RealMachine, ARequestFindsAndSignalsItsServer) {
  for (const char* const launcher : {"", kInDocker}) {
    const Ended ended =
        run("echo $$ >$NODE_DIR/pid; trap 'echo reloads' HUP; echo up; while :; do sleep 0.5; done",
            "invariants.up.run = 'test -d /proc/$(cat {dir}/pid) && kill -HUP $(cat {dir}/pid)'", launcher);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    EXPECT_THAT(log(), HasSubstr("reloads"));
  }
}

TEST_F(RealMachineWithLayer, ANodeSeesOnlyItsOwnProcesses) {
  const std::string script =
      "sleep 1; sh -c 'echo $$ >$NODE_DIR/child' & wait; test $! = $(cat $NODE_DIR/child) && echo one id\n"
      "echo sees $(cat /proc/[0-9]*/comm /proc/1/cmdline). as $$";
  run(script);
  const std::string first = log();
  if (first.contains("guard")) GTEST_SKIP() << "this machine allows no /proc for a node";
  EXPECT_THAT(first, AllOf(HasSubstr("one id"), HasSubstr("sees init sh cat.")));
  const auto id_in = [](const std::string& text) { return std::stoi(text.substr(text.find(" as ") + 4)); };
  EXPECT_NE(id_in(first), id_in(log(1)));
  run(script);
  EXPECT_EQ(log(), first);
}

TEST_F(RealMachine, TheCrashOfAnOrphanIsSeen) {
  const Ended ended = run("(sh -c 'sleep 3; kill -SEGV $$' &)");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("signal 11"));
}

TEST_F(RealMachine, ASignalInterruptsNoRenameInRealTime) {
#ifndef __x86_64__
  GTEST_SKIP() << "a tracer cannot restart a call on this processor";
#endif
  const Ended ended = run_in_real_time(python(R"(import os, signal
os.chdir(os.environ['NODE_DIR'])
open('0', 'w').close()
signal.signal(signal.SIGALRM, lambda *_: None)
signal.setitimer(signal.ITIMER_REAL, 0.0005, 0.0005)
for i in range(500): os.rename(str(i), str(i + 1))
signal.setitimer(signal.ITIMER_REAL, 0))"));
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

TEST_F(RealMachine, ALogOfTheCLibraryIsLineBuffered) {
  const Ended ended = run("(echo down; exec sleep infinity) | sed s/down/up/");
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

TEST_F(RealMachine, NoFileOfTheUserIsFromTheFuture) {
  for (const char* const launcher : {"exec \"$@\"", kInDocker}) {
    run("echo times $(stat -c %Y older newer lib.jar) $(stat -c %Y - <newer)", "date = 2020-01-01",
        std::string("touch -d @1587836800 older; touch -d @1597836800 newer lib.jar; ") + launcher);
    EXPECT_THAT(log(), HasSubstr("times 1577833210 1577833220 1597836800 1577833220"));
  }
}

TEST_F(RealMachine, ARequestDoesNotReadAHalfWrittenFile) {
  const Ended ended =
      run("cd $NODE_DIR; echo whole >status; echo up\n"
          "while :; do (echo longer than before; sleep 0.2; echo whole) >status; sleep 0.1\n"
          "rm status; (sleep 0.2; echo whole) >status; sleep 0.1; done",
          "invariants.whole = { run = 'grep -q whole {dir}/status || touch marks/half', every = '130ms' }\n"
          "shared = 'marks'",
          "mkdir marks; exec \"$@\"");
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path("marks")));
}

TEST_F(RealMachine, AServerThatDropsRootReachesItsDirectories) {
  if (geteuid() != 0) GTEST_SKIP() << "this needs root";
  run(python(R"(import os
os.chown(os.environ['NODE_DIR'], 65534, 65534)
os.setuid(65534)
for name in 'NODE_DIR', 'TMPDIR': open(os.environ[name] + '/data', 'w').close()
print('has written'))"));
  EXPECT_THAT(log(), HasSubstr("has written"));
}

TEST_F(RealMachineWithLayer, AStaleMappingIsRefused) {
  directory_.write("table", "0");
  for (const char* const steps : {"view = mapped(); write()", "write(); mapped()"}) {
    const Ended ended = run(python(std::string(R"(import mmap, os
old = os.open('table', os.O_RDONLY)
def mapped(): return mmap.mmap(old, 1, prot=mmap.PROT_READ)
def write(): os.write(os.open('table', os.O_WRONLY), b'1')
)") + steps));
    EXPECT_EQ(ended.exit_code, 69);
    EXPECT_THAT(ended.err, HasSubstr("./table"));
  }
}

TEST_F(RealMachineWithLayer, ADiskThatIsFullForAMomentIsNamed) {
  const Ended ended =
      run("sleep 1; head -c 2M /dev/zero >$NODE_DIR/big || { rm $NODE_DIR/big; exit 3; }", "",
          after("mkdir small; mount -t tmpfs -o size=1m none small && export TMPDIR=$PWD/small"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("TMPDIR"));
}

TEST_F(RealMachineWithLayer, ATemporaryDirectoryWithoutAttributesIsNamed) {
  const Ended ended = run(
      "rmdir old && mkdir old || exit", "",
      after("mkdir old bare; mount -t ramfs none bare && export TMPDIR=$PWD/bare && mkdir work && cp script "
            "it.toml work && mv old work && cd work"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("attributes"));
}

TEST_F(RealMachineWithLayer, AMountThatPreventsTheLayerIsNamed) {
  const Ended ended = run(": >pid", "", after("mkdir volume; mount -t tmpfs none volume"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("./volume"));
}

TEST_F(RealMachine, AddressRandomizationIsNamedIfARunDoesNotRepeat) {
  const std::string crashes_once = "echo up; sleep 3; if mkdir marks/crashed; then kill -SEGV $$; fi";
  const std::string prepare = "rm -rf marks; mkdir marks; ";
  EXPECT_THAT(run(crashes_once, "shared = 'marks'", prepare + kInDocker).out, HasSubstr("randomization"));
}

TEST_F(RealMachine, AnotherSeccompListenerIsNamed) {
  const Ended ended = run("", "", "exec '" HEARSAY_HOST_CONFINED "' wsl \"$@\"");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("networkingMode"));
}

}  // namespace
}  // namespace hearsay::cli
