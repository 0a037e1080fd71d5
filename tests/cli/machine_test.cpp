// What the machine of a node does as Linux does, and what it keeps a node from doing.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/capability.h>

#include <cstdint>
#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;

class OneMachine : public WithServers {
 protected:
  /// Runs one node, whose shell has this script. `more` continues [nodes].
  Ended run(const std::string& script, const std::string& more = "") const {
    return command(
        "run",
        "cluster.nodes = 1\nclients.quiet = '2s'\nrun.length = '10s'\n[nodes]\nport = 1\nlogs = 'logs'\n"
        "ready = { run = 'true' }\ninvariants.up = { run = 'true' }\ncommand = 'sh "
        "{dir}/script'\nfiles.'script' = '''mkdir -p {dir}/own; cd {dir}/own; " +
            script + "\nsleep infinity'''\n" + more,
        {"--repeat=1"});
  }

  std::string log_of(const std::string& script, const std::string& more = "") const {
    const Ended ended = run(script, more);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return text_of(folder_.path("logs/n0.log"));
  }

  static std::string python(const std::string& code) {
    return "python3 -S - <<'END'\nimport ctypes, mmap, os, select, socket, struct, time\n" + code + "\nEND";
  }

  static std::string power_off(const std::string& at) {
    return fault("off", "power-off", "nodes = 0\nrestart_after = '1s'\nat = '" + at + "'");
  }

  static constexpr const char* kFalse = R"({"antithesis_assert": {"message": "m", "condition": false}})";
};

TEST_F(OneMachine, LacksTheFilesThatAreAbsent) {
  const std::string log = log_of("cat /proc/self/stat /proc/self/comm", "absent = '/proc/self/stat'\n");
  EXPECT_THAT(log, ::testing::AllOf(HasSubstr("/proc/self/stat: No such file"), ContainsRegex(" cat\n")));
  EXPECT_THAT(run("", "absent = ['stat']\n").err, HasSubstr("an absolute path"));
}

TEST_F(OneMachine, ANodeCannotChangeTheRealMachine) {
  const std::string log = log_of("grep Cap /proc/self/status");
  for (const char* set : {"CapPrm:", "CapEff:", "CapAmb:"}) {
    const std::uint64_t has = std::stoull(log.substr(log.find(set) + 7), nullptr, 16);
    for (const int right :
         {CAP_SYS_TIME, CAP_SYS_ADMIN, CAP_SYS_BOOT, CAP_SYS_MODULE, CAP_NET_ADMIN, CAP_NET_RAW})
      EXPECT_EQ(has >> right & 1, 0U) << set << right;
  }
}

TEST_F(OneMachine, TimeoutEndsItsCommand) {
  EXPECT_THAT(log_of("for _ in $(seq 20); do timeout 0.1 sleep 9; done; echo status $?"),
              HasSubstr("status 124"));
}

TEST_F(OneMachine, AStopReachesAProcessInAnotherSession) {
  EXPECT_THAT(log_of("setsid --wait sh -c 'trap \"echo leaves; exit\" TERM; sleep infinity & wait'",
                     fault("stop", "stop", "nodes = 0\nat = '1s'\nrestart_after = '1s'")),
              HasSubstr("leaves"));
}

TEST_F(OneMachine, AWriterWaitsUntilItsReaderMakesRoom) {
  EXPECT_THAT(log_of("seq 100000 | { sleep 2; tail -n 1; }; yes | head -n 1; seq 50000 >/dev/stdout"),
              ContainsRegex(" 100000\n.* y\n.* 50000\n"));
}

TEST_F(OneMachine, AStepOfTheClockCancelsATimerThatAsksForThat) {
  const std::string log = log_of(python(R"(libc = ctypes.CDLL(None)
timers = [libc.timerfd_create(time.CLOCK_REALTIME, 0) for _ in range(2)]
for timer, flags in zip(timers, (3, 1)):
    libc.timerfd_settime(timer, flags, struct.pack("4q", 0, 0, int(time.time()) + 5, 0), None)
print("ready", select.select(timers, [], [])[0] == timers[:1])
try:
    os.read(timers[0], 8)
except OSError as error:
    print(error.strerror)
print("later", os.read(timers[0], 8)[0]))"),
                                 fault("ntp", "skew", "nodes = 0\nat = '1s'\nstep = '-1s'"));
  EXPECT_THAT(log, ContainsRegex("ready True\n.*Operation canceled\n.*later 1\n"));
}

TEST_F(OneMachine, ASyncedWriteKeepsOnlyWhatItWrote) {
  const std::string log = log_of(python(R"(if os.listdir():
    print("left:", *(name + "=" + str(os.stat(name).st_size) for name in sorted(os.listdir())))
else:
    def made(name):
        file = os.open(name, os.O_CREAT | os.O_RDWR)
        os.write(file, bytes(10))
        os.fsync(file)
        os.write(file, bytes(100_000))
        return file, os.open(name, os.O_RDWR | os.O_DSYNC)
    made("idle")
    os.pwrite(made("head")[1], b"x", 0)
    os.pwrite(made("middle")[1], b"x", 19)
    os.sendfile(made("sent")[1], os.open("idle", os.O_RDONLY), 0, 30)
    file = made("sized")[1]
    os.ftruncate(file, 500)
    os.write(file, b"x")
    mmap.mmap(made("private")[0], 0, mmap.MAP_PRIVATE).flush()
    ctypes.CDLL(None).syncfs(os.open("/proc", os.O_RDONLY))
    print("links", os.stat("idle").st_nlink))"),
                                 power_off("2s"));
  EXPECT_THAT(log, HasSubstr("left: head=10 idle=10 middle=20 private=10 sent=30 sized=500\n"));
  EXPECT_THAT(log, HasSubstr("links 1\n"));
}

TEST_F(OneMachine, LinuxWritesBackWhatIsAMinuteOld) {
  const std::string script = "echo left: $(ls); test -e old || { touch old; sleep 55; touch young; }";
  EXPECT_THAT(log_of(script, power_off("61s")), HasSubstr("left: old\n"));
}

TEST_F(OneMachine, AnAssertionInABufferIsNotJudged) {
  const Ended ended = run(": >$ANTITHESIS_SDK_LOCAL_OUTPUT", expect("violations == 0"));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("may keep them in a buffer"));
}

TEST_F(OneMachine, ALaterProcessDoesNotWipeTheAssertionsOfAnEarlierOne) {
  const std::string file = " >$ANTITHESIS_SDK_LOCAL_OUTPUT\n";
  EXPECT_EQ(run(std::string("echo '") + kFalse + "'" + file + "echo {}" + file).exit_code, 1);
}

TEST_F(OneMachine, AnErrorNamesTheTargetOfARedirect) {
  const Ended ended =
      command("run", server("", "write = { http = 'PUT /moved', body = '{version}' }\n") + kFromLog);
  EXPECT_THAT(ended.out + ended.err, HasSubstr(R"(status 307, and redirects to "/gossip")"));
}

TEST_F(OneMachine, PlaceholdersHaveLimits) {
  std::string nested = "{id}";
  for (int depth = 0; depth < 40; ++depth) nested.insert(0, "{first:").push_back('}');
  const Ended ended = run("echo " + nested);
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("nested more than 32 deep"));
}

}  // namespace

}  // namespace hearsay::cli
