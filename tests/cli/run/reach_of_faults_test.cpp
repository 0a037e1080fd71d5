// A fault acts on its own nodes, in its own time, and on all that these nodes send.

#include <gmock/gmock.h>

#include <set>
#include <string>

#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

class ReachOfFaults : public SingleRuns {
 protected:
  /// Three machines that run this Python for 8 s. `more` continues [nodes].
  std::string machines(const std::string& code, const std::string& more) const {
    directory_.write("node.py",
                     "import os, select, socket, sys, time\nme = sys.argv[1]\nprint('up')\n" + code);
    return "cluster.nodes = 3\nrun.length = '8s'\nclients.quiet = '1s'\n[nodes]\nport = 9\n"
           "ready = { log = '^up' }\ninvariants.up = { run = 'true' }\ncommand = 'python3 -S node.py "
           "{address}'\n" +
           more;
  }

  static auto between(double first, double last) {
    return ::testing::AllOf(::testing::Ge(first), ::testing::Le(last));
  }

  /// It cuts node 0 off from 2 s to 5 s.
  static std::string cut(const std::string& more = "") {
    return fault("cut", "partition", "between = [0, '*']\nat = '2s'\nfor = '3s'\n" + more);
  }
};

TEST_F(ReachOfFaults, SendsFailOnlyAcrossAPartitionWithoutARouteAndOnlyWhileItLasts) {
  once(machines(R"(it = socket.socket(type=socket.SOCK_DGRAM)
while time.sleep(1) is None:
    for peer in "127.0.1.1", "127.0.1.3":
        try: it.sendto(b"x", (peer, 9))
        except OSError as error: print(peer, "fails with", error.errno)
)",
                cut("how = 'unreachable'")));
  EXPECT_THAT(times_of("127.0.1.1 fails with 101", 1),
              ::testing::AllOf(::testing::SizeIs(3), ::testing::Each(between(2, 5))));
  EXPECT_THAT(times_of("127.0.1.3 fails", 1), ::testing::IsEmpty());
}

TEST_F(ReachOfFaults, ABroadcastOnLoopbackReachesAllNodesOfItsSide) {
  once(machines(R"(it = socket.socket(type=socket.SOCK_DGRAM)
it.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
it.bind(("", 9))
while me == "127.0.1.3":
    time.sleep(1)
    it.sendto(b"x", ("127.255.255.255", 9))
while it.recv(9): print("heard")
)",
                cut()));
  const auto in_the_partition = ::testing::Contains(between(2.1, 5));
  EXPECT_THAT(times_of("heard", 1), in_the_partition);
  EXPECT_THAT(times_of("heard", 0), ::testing::Not(in_the_partition));
  EXPECT_THAT(times_of("heard", 0), ::testing::Contains(::testing::Gt(5)));
}

TEST_F(ReachOfFaults, AStepMovesOnlyTheWallClockOfItsNodeEitherWay) {
  const std::string watching = R"(import ctypes, struct
libc = ctypes.CDLL(None)
timer, absolute_and_cancelled = libc.timerfd_create(time.CLOCK_REALTIME, 0), 3
offset = time.time() - time.monotonic()
libc.timerfd_settime(timer, absolute_and_cancelled, struct.pack("4q", 0, 0, int(time.time()) + 999, 0), None)
try: os.read(timer, 8)
except OSError: print("stepped by", round(time.time() - time.monotonic() - offset))
time.sleep(999)
)";
  for (const std::string step : {"40", "-40"}) {
    once(machines(watching, fault("ntp", "skew", "nodes = 1\nat = '2s'\nstep = '" + step + "s'")),
         {"cluster.nodes=2"});
    EXPECT_THAT(times_of("stepped by " + step, 1), ::testing::ElementsAre(between(2, 2.1)));
    EXPECT_THAT(times_of("stepped", 0), ::testing::IsEmpty());
  }
}

// All clients write to node 0. A forbidden line spares the run the many writes that follow a pass.
TEST_F(ReachOfFaults, AClientReachesAnotherMachineOnlyWithoutAPartition) {
  const std::string keys = R"(write = { run = 'timeout 0.5 bash -c "printf {version} >/dev/tcp/127.0.1.1/9"' }
read = { log = 'version (\d+)' }
forbid = 'abroad'
)";
  once(machines(R"(door = socket.create_server((me, 9))
while True:
    client, (sender, _) = door.accept()
    print("version", client.recv(9).decode(), "from", "home" if sender == me else "abroad")
)",
                keys + cut()),
       {"cluster.nodes=2", "publish.versions=6", "publish.deadline=1s"});
  const auto in_the_partition = ::testing::Contains(between(2.1, 5));
  EXPECT_THAT(times_of("from home", 0), in_the_partition);
  EXPECT_THAT(times_of("from abroad", 0), ::testing::Not(in_the_partition));
  EXPECT_THAT(times_of("from abroad", 0), ::testing::Contains(::testing::Gt(5)));
}

TEST_F(ReachOfFaults, MessagesNameTheOneOfTwoFaultsThatHitThem) {
  command("run",
          "cluster.nodes = 2\npublish.versions = 3\nnodes.command = '" HEARSAY_EXAMPLE_NODE "'\n" +
              fault("off", "corrupt", "probability = 0") +
              fault("on", "corrupt", "probability = 1\nlimit = 2"),
          {"--repeat=1", "--keep=kept"});
  std::set<std::string> named;
  for (const std::string& line : lines_of(file("kept/messages.jsonl")))
    if (const Json name = Json::parse(line)["fault"]; name.is_string()) named.insert(name.get<std::string>());
  EXPECT_THAT(named, ::testing::ElementsAre("on"));
}

TEST_F(ReachOfFaults, DamageExcusesANumberThatNobodyWroteAlsoAmongTheFirstWrites) {
  for (const std::string at : {"0s", "5s"}) {
    const Json result =
        once("publish.versions = 4\n" + moody("", kMoodyVersions) +
             fault("noise", "corrupt", "probability = 1\nfrom = 0\nfor = '6s'\nat = '" + at + "'"));
    EXPECT_EQ(result["verdict"], "pass") << at;
    EXPECT_THAT(kinds_in(result), ::testing::Contains("trusts-bytes")) << at;
  }
}

TEST_F(ReachOfFaults, DamageExcusesNoNumberThatANodeHadInventedBefore) {
  const Json result = once("publish.versions = 2\nrun.length = '10s'\n" + server("invents", kFromLog) +
                               fault("noise", "corrupt", "probability = 1\nlimit = 1\nat = '8s'"),
                           {"cluster.nodes=2"});
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(kinds_in(result), ::testing::Contains("wrong-value"));
}

}  // namespace
}  // namespace hearsay::cli
