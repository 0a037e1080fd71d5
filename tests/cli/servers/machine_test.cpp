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
using ::testing::Not;

class OneMachine : public WithServers {
 protected:
  /// Describes one node, whose shell has this script. `more` continues [nodes].
  static std::string description(const std::string& script, const std::string& more) {
    return "cluster.nodes = 1\nclients.quiet = '2s'\nrun.length = '10s'\n[nodes]\nport = 1\nlogs = 'logs'\n"
           "ready = { run = 'true' }\ninvariants.up = { run = 'true' }\ncommand = 'sh "
           "{dir}/script'\nfiles.'script' = '''mkdir -p {dir}/own; cd {dir}/own; " +
           script + "\nsleep infinity'''\n" + more;
  }

  Ended run(const std::string& script, const std::string& more = "") const {
    return command("run", description(script, more), {"--repeat=1"});
  }

  std::string log_of(const std::string& script, const std::string& more = "") const {
    const Ended ended = run(script, more);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return text_of(directory_.path("logs/n0.log"));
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
  EXPECT_THAT(log_of("cat /proc/self/./stat", "absent = '/proc/self/stat'\n"), HasSubstr("(cat)"));
  EXPECT_THAT(run("", "absent = ['stat']\n").err, HasSubstr("an absolute path"));
}

TEST_F(OneMachine, InheritsVariablesAndGetsItsOwn) {
  const std::string scenario = description("env; test $NODE_DIR = {dir} && echo its folder", "");
  hearsay({"run", directory_.write("it.toml", scenario), "--repeat=1", "--set=nodes.pass_env=INHERITED"},
          {.environment = {"INHERITED=yes", "UBSAN_OPTIONS=verbosity=0", "LSAN_OPTIONS=", "RUST_BACKTRACE="},
           .directory = directory_.path("")});
  for (const char* line :
       {" INHERITED=yes\n", " its folder\n", " no_proxy=*\n", " NO_PROXY=*\n", " PYTHONUNBUFFERED=1\n",
        " LSAN_OPTIONS=:detect_leaks=0 log_path=stderr\n", " RUST_BACKTRACE=1\n", " RUST_LIB_BACKTRACE=0\n",
        " UBSAN_OPTIONS=print_stacktrace=1:verbosity=0 log_path=stderr\n"})
    EXPECT_THAT(text_of(directory_.path("logs/n0.log")), HasSubstr(line));
}

TEST_F(OneMachine, StartsAtTheBeginningOf2026ByDefault) {
  EXPECT_THAT(log_of("date -u '+%F %R'"), HasSubstr(" 2026-01-01 00:00\n"));
}

TEST_F(OneMachine, TheResultNamesSixteenOutsideAddresses) {
  const Ended ended =
      run(python("for port in range(101, 121): socket.socket().connect_ex(('127.0.1.77', port))"));
  EXPECT_THAT(ended.out, HasSubstr("127.0.1.77:116"));
  EXPECT_THAT(ended.out, Not(HasSubstr("127.0.1.77:117")));
}

TEST_F(OneMachine, NamesWhatItLacksIfAProgramFails) {
  const Ended ended = run(python(R"(import fcntl
from socket import *
def attempt(name, call):
    try:
        call()
        print(name, "works")
    except OSError:
        print(name, "fails")
door = create_server(("127.0.0.1", 80))
stream = create_connection(("127.0.0.1", 80))
attempt("raw", lambda: socket(AF_INET, SOCK_RAW, IPPROTO_ICMP))
attempt("SCTP", lambda: socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP))
attempt("DCCP", lambda: socket(AF_INET, 6))
attempt("TUN", lambda: os.open("/dev/net/tun", os.O_RDWR))
attempt("netlink", lambda: socket(AF_NETLINK, SOCK_RAW, 16))
attempt("IPv6", lambda: getaddrinfo("n0", 80, AF_INET6))
attempt("urgent", lambda: stream.send(b"!", MSG_OOB) and door.accept()[0].recv(1, MSG_OOB))
attempt("errors", lambda: stream.recv(1, MSG_ERRQUEUE))
attempt("MTU", lambda: fcntl.ioctl(stream, 0x8922, struct.pack("16si20x", b"none0", 1400)))
attempt("ptrace", lambda: os.close(min(ctypes.CDLL(None).ptrace(16, os.getppid(), 0, 0), 0)))
print("ERROR"))"),
                          "forbid = '^ERROR'\n");
  EXPECT_EQ(ended.exit_code, 1);
  for (const std::string name :
       {"raw", "SCTP", "DCCP", "TUN", "netlink", "IPv6", "urgent", "errors", "MTU", "ptrace"})
    EXPECT_THAT(text_of(directory_.path("logs/n0.log")), HasSubstr(name + " fails"));
  for (const char* words : {"raw sockets", "ptrace", "protocols other than UDP and TCP", "SCTP or DCCP",
                            "TUN and TAP", "netlink for anything but routes", "urgent data",
                            "the queue of a socket's errors", "changes of interfaces, addresses or routes"})
    EXPECT_THAT(ended.out, HasSubstr(words));
}

TEST_F(OneMachine, NamesOptionsWithoutAnEffectOnlyIfAProgramFails) {
  const std::string script = python(R"(from socket import *
it = socket(AF_INET, SOCK_DGRAM)
it.bind(("127.0.0.1", 9))
drops_all = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
it.setsockopt(SOL_SOCKET, 26, struct.pack("HP", 1, ctypes.addressof(drops_all)))
for level, option, value in (SOL_SOCKET, SO_RCVLOWAT, 9), (SOL_SOCKET, 37, 24), (SOL_IP, 13, 1), (SOL_IP, 20, 1):
    it.setsockopt(level, option, value)
it.setsockopt(SOL_IP, 39, inet_aton("232.1.1.1") + bytes(4) + inet_aton("127.0.1.9"))
it.sendto(b"x", ("127.0.0.1", 9))
print("got", *it.recvmsg(9, 999)[:2]))");
  EXPECT_THAT(run(script).out, Not(HasSubstr("machines lack")));
  const Ended ended = run(script, "forbid = '^got'\n");
  for (const char* words : {"got b'x' []", "SO_RCVLOWAT", "SO_TIMESTAMPING", "IP_RECVTOS",
                            "IP_RECVORIGDSTADDR", "filters on sockets", "multicast from chosen sources"})
    EXPECT_THAT(ended.out, HasSubstr(words));
}

TEST_F(OneMachine, ALineHasAtMostSixteenMebibytes) {
  EXPECT_EQ(run(python("print('x' * (15 << 20))")).exit_code, 0);
  EXPECT_THAT(run(python("print('x' * (17 << 20), end='')")).out, HasSubstr("a line of more than 16 MiB"));
}

TEST_F(OneMachine, KeepsSixtyFourMebibytesOfALog) {
  const std::string log = log_of(python("for _ in range(130): print('x' * (1 << 19)), time.sleep(0.01)"));
  EXPECT_NEAR(static_cast<double>(log.size()), 64 << 20, 1 << 20);
  EXPECT_TRUE(log.ends_with("(Hearsay keeps only 64 MiB of a log)\n"));
}

/// Node 0 of two sends datagrams, and node 1 prints those that it gets.
class MachinesThatSend : public OneMachine {
 protected:
  Ended sending(const std::string& code, const std::string& faults = "") const {
    return command("run",
                   description(python(R"(from socket import *
it = socket(AF_INET, SOCK_DGRAM)
it.setsockopt(SOL_SOCKET, SO_BROADCAST, 1)
it.setsockopt(SOL_IP, IP_ADD_MEMBERSHIP, inet_aton("239.1.2.3") + bytes(4))
it.bind(("", 9))
while {id} == 1: print("got", it.recv(9).decode())
time.sleep(2)
)" + code),
                               faults),
                   {"--repeat=1", "--set", "cluster.nodes=2"});
  }

  static std::string slow_link() { return "[network]\nlatency = '5s'\n"; }
};

TEST_F(MachinesThatSend, FaultsHitBroadcastAndMulticast) {
  sending(R"(for when in "early", "late":
    for kind, to in ("all", "127.0.255.255"), ("group", "239.1.2.3"): it.sendto(f"{when} {kind[0]}".encode(), (to, 9))
    time.sleep(4))",
          fault("loss", "drop", "probability = 1\nfor = '4s'"));
  const std::string log = text_of(directory_.path("logs/n1.log"));
  EXPECT_THAT(log,
              ::testing::AllOf(HasSubstr("got late a"), HasSubstr("got late g"), Not(HasSubstr("early"))));
}

TEST_F(MachinesThatSend, TooManyBytesWithoutAPauseEndARun) {
  const Ended ended = sending("for _ in range(1100): it.sendto(bytes(65000), ('127.0.1.2', 8))");
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("64 MiB without a pause"));
}

TEST_F(MachinesThatSend, TooManyBytesOnTheirWayEndARun) {
  const Ended ended = sending(
      "for _ in range(9000): it.sendto(bytes(65000), ('127.0.1.2', 8)), time.sleep(0.0001)", slow_link());
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("more than 512 MiB"));
}

TEST_F(MachinesThatSend, TooManyPacketsOnTheirWayEndARun) {
  const Ended ended = sending(R"(it.connect(("127.0.1.2", 8))
messages = ctypes.create_string_buffer(64 * 1000)  # These are a thousand empty ones.
for _ in range(210): ctypes.CDLL(None).sendmmsg(it.fileno(), messages, 1000, 0), time.sleep(0.001))",
                              slow_link());
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, ContainsRegex("20.,?... packets"));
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

TEST_F(OneMachine, ASyncedFileThatCannotBeRestoredIsAnError) {
  const std::string big = directory_.write("big", std::string(200'000, 'x'));
  // Without mounts, the file moves without a copy.
  directory_.write("it.toml",
                   description("mv " + big + " .; sync; rm big", "shared = '/'\n" + power_off("1s")));
  const Ended ended =
      hearsay({"run", "it.toml", "--repeat=1"}, {.directory = directory_.path(""), .most_bytes = 100'000});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("cannot restore the synced file \"big\""));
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
  EXPECT_THAT(ended.out, HasSubstr("may wait in a buffer"));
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
