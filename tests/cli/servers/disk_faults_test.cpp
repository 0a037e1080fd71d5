// The fault `disk`, and torn writes: what a server sees, and what it may do then.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/cli/scripted_servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class FaultyDisks : public ScriptedServers {
 protected:
  static std::string disk(const std::string& keys) {
    return "{ name = 'bad', kind = 'disk', at = '1s', for = '3s', " + keys + " }";
  }

  /// A server that writes a file every 1.5 s, and runs `on_error` if that fails.
  std::string writer(const std::string& on_error) const {
    return script(R"(
print('started')
file = os.open('journal', os.O_WRONLY | os.O_CREAT)
while True:
    sleep(1.5)
    if attempt(os.write, file, b'x') != 'ok': )" +
                  on_error);
  }
};

// The expected lines are those of the same script on a small tmpfs.
TEST_F(FaultyDisks, AFullDiskFailsOnlyTheCallsThatNeedSpace) {
  const Ended ended = play(1, program("disk_calls.py {dir}"), disk("error = 'full'"));
  EXPECT_THAT(ended.out, HasSubstr("verdict: pass")) << ended.err;
  EXPECT_THAT(
      printed_by(0),
      ElementsAre("append: short", "append again: ENOSPC", "append to another file: ENOSPC",
                  "allocate: ENOSPC", "overwrite: 100", "write nothing: 0", "sync: ok", "free blocks: 0",
                  "pipe: 1", "create: ok", "rename: ok", "truncate: ok", "delete: ok", "read: fa"));
}

TEST_F(FaultyDisks, ErrorsHitTheSelectedCallsAndFilesWhileTheFaultLasts) {
  const std::string line = script(R"(
files = [os.open(name, os.O_WRONLY | os.O_CREAT) for name in ('a.wal', 'b.txt')]
for pause in (2, 3):
    sleep(pause)
    print(*(result for file in files for result in (attempt(os.write, file, b'x'), attempt(os.fsync, file)))))");
  for (const auto& [keys, results] : {std::pair("error = 'io'", "EIO EIO EIO EIO"),
                                      {"error = 'io', calls = 'write'", "EIO ok EIO ok"},
                                      {"error = 'io', path = '*.wal'", "EIO EIO ok ok"},
                                      {"error = 'full', calls = 'sync'", "ok ENOSPC ok ENOSPC"}}) {
    play(1, line, disk(keys));
    EXPECT_THAT(printed_by(0), ElementsAre(results, "ok ok ok ok")) << keys;
  }
}

TEST_F(FaultyDisks, OnlyTheCallingThreadWaitsForASlowDisk) {
  play(1, script(R"(
file = os.open('journal', os.O_WRONLY | os.O_CREAT)
sleep(1.5)
threading.Timer(0.1, print, ['meanwhile']).start()
print(elapsed(os.write, file, b'x'), elapsed(os.fsync, file), elapsed(os.fstat, file)))"),
       disk("delay = '300ms'"));
  EXPECT_THAT(printed_by(0), ElementsAre("meanwhile", "300 300 0"));
}

TEST_F(FaultyDisks, AServerMayExitAfterAnErrorAndRestartsWhenTheFaultEnds) {
  for (const char* exit : {"sys.exit(1)", "os.abort()", "raise RuntimeError('disk')"}) {
    const Ended ended = play(1, writer(exit), disk("error = 'io'"));
    EXPECT_THAT(ended.out, AllOf(HasSubstr("which is tolerated, since \"bad\" gave it a disk error"),
                                 HasSubstr("verdict: pass")));
    EXPECT_THAT(text_of(directory_.path("kept/n0.log")), ::testing::ContainsRegex(" 4\\.[0-9]+  started"))
        << exit;
  }
}

TEST_F(FaultyDisks, AMemoryErrorIsNotTolerated) {
  const Ended ended = play(1, writer("os.kill(os.getpid(), 11)"), disk("error = 'io'"));
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("signal 11"));
}

TEST_F(FaultyDisks, AnExitIsToleratedOnlyIfADiskErrorCausesIt) {
  const auto exit_code = [&](const std::string& rest, const std::string& keys) {
    return play(1, script("file = os.open('journal', os.O_WRONLY | os.O_CREAT)\nsleep(2)\n" + rest),
                disk(keys))
        .exit_code;
  };
  EXPECT_EQ(exit_code("if elapsed(os.write, file, b'x'): sys.exit(1)", "delay = '1s'"), 1);
  EXPECT_EQ(exit_code("attempt(os.write, file, b'x'); os.abort()", "error = 'io'"), 1);
  EXPECT_EQ(exit_code(R"(if attempt(os.write, file, b'x') != 'ok':
    sleep(3); open('log', 'w').write('goodbye'); sys.exit('corrupted journal'))",
                      "error = 'io'"),
            0);
}

TEST_F(FaultyDisks, AServerThatStaysBrokenFailsUnlessItNeedsARestartByDesign) {
  const std::string line = writer("print('gone n0'); break");
  const Ended stuck = play(2, line, disk("error = 'io', nodes = 1"));
  EXPECT_EQ(stuck.exit_code, 1);
  EXPECT_THAT(stuck.out, HasSubstr("set restart_after_disk_error = true"));

  const Ended restarted = play(2, line, disk("error = 'io', nodes = 1"), "restart_after_disk_error = true");
  EXPECT_EQ(restarted.exit_code, 0) << restarted.out;
  EXPECT_THAT(printed_by(0), ElementsAre("started"));
  EXPECT_THAT(printed_by(1), ElementsAre("started", "gone n0", "started"));
}

TEST_F(FaultyDisks, DataWhoseSyncFailedIsDurableOnlyIfItIsWrittenAgain) {
  const auto after_retry = [&](const std::string& retry) {
    play(1, script(R"(
if os.path.exists('journal'): print(open('journal').read()); sleep(100000)
file = os.open('journal', os.O_WRONLY | os.O_CREAT)
os.write(file, b'old'); os.fsync(file); sleep(2)
os.pwrite(file, b'new', 0); attempt(os.fsync, file); sleep(3)
)" + retry + "os.fsync(file)"),
         disk("error = 'io', calls = 'sync'") +
             ", { kind = 'power-off', nodes = 0, at = '6s', restart_after = '1s' }");
    return printed_by(0);
  };
  EXPECT_THAT(after_retry(""), ElementsAre("old"));
  EXPECT_THAT(after_retry("os.pwrite(file, b'new', 0); "), ElementsAre("new"));
}

TEST_F(FaultyDisks, ATornAppendKeepsWholeBlocksFromItsStart) {
  const std::string line = script(R"(
if os.path.exists('journal'): data = open('journal').read(); print(len(data) if data.strip('x') == '' else data); sleep(100000)
file = os.open('journal', os.O_WRONLY | os.O_CREAT)
os.write(file, b'x' * 100); os.fsync(file); os.write(file, b'x' * 1400))");
  std::set<std::string> sizes;
  for (int seed = 1; seed <= 12; ++seed) {
    play(1, line, "{ kind = 'power-off', nodes = 0, at = '1s', restart_after = '1s', unsynced = 'torn' }", "",
         std::to_string(seed));
    sizes.insert(printed_by(0).at(0));
  }
  EXPECT_THAT(sizes, ::testing::UnorderedElementsAre("100", "512", "1024", "1500"));
}

TEST_F(FaultyDisks, AFaultThatMeetsNoCallIsInconclusive) {
  const Ended ended = play(1, script(""), disk("error = 'io'"));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("its nodes made no such call on their own disks"));
}

}  // namespace
}  // namespace hearsay::cli
