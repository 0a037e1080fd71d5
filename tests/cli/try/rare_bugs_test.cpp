// Bugs that one passing run would hide: `try` and kept tests look further.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class HiddenByAPass : public ::testing::Test {
 protected:
  /// Nodes run `step` every two seconds. It sets `heard` if the peer is alive.
  void describe(const std::string& step, const std::string& more = "") const {
    directory_.write("node.py", R"(import sys, time
from _socket import *
me, peer = ((each, 7000) for each in sys.argv[1:])
udp, tcp = socket(type=SOCK_DGRAM), socket()
udp.bind(me); udp.setblocking(0); tcp.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1); tcp.bind(me); tcp.listen(999)
def beat(number):
    global newest, heard
    udp.sendto(b'%d' % number, peer)
    while 1:
        number = int(udp.recv(99))
        if number > newest: newest, heard = number, now
turn = newest = heard = was = gap = 0
print('ready')
while 1:
    turn, now = turn + 1, time.time()
    try: )" + step + R"(
    except OSError: pass
    if was != (was := now - heard < 5): print('up' if was else 'down', peer[0])
    time.sleep(2)
    gap = time.time() - now
)");
    directory_.write("it.toml", more + R"(
cluster.nodes = 2
[nodes]
command = 'python3 -Su node.py {address} {peer}'
port = 7000
ready.log = '^ready'
forbid = '^BUG'
members = { log = '^up (.+)', gone = '^down (.+)' })");
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=400"}, .directory = directory_.path("")});
  }
  std::string tried(const std::string& test) const {
    return here({"try", "--only", test, "--json=-", "it.toml"}).out;
  }

  Folder directory_;
};

TEST_F(HiddenByAPass, ACounterThatRestartsAtZeroWarns) {
  describe("beat(turn)");
  EXPECT_THAT(tried("late restart"), HasSubstr("slow-rejoin"));
  describe("beat(now)");
  EXPECT_THAT(tried("late restart"), AllOf(HasSubstr("\"pass\""), Not(HasSubstr("slow-rejoin"))));
}

TEST_F(HiddenByAPass, AFailureDuringTheLongUptimeCounts) {
  describe("turn == 250 and print('BUG old'); beat(turn)");
  EXPECT_THAT(tried("late restart"), AllOf(HasSubstr("\"fail\""), HasSubstr("BUG old")));
}

TEST_F(HiddenByAPass, ADetectorThatTrustsTheKernelWarns) {
  describe("probe = socket(); probe.settimeout(1); probe.connect(peer); heard = now");
  EXPECT_THAT(tried("frozen node"), HasSubstr("unnoticed-freeze"));
  EXPECT_EQ(here({"keep", "hearsay-warnings/unnoticed-freeze.toml", "it.toml", "--to=kept.toml"}).exit_code,
            0);
  describe("beat(now)");
  EXPECT_EQ(here({"run", "kept.toml", "--repeat=2"}).exit_code, 0);
  EXPECT_THAT(tried("frozen node"), AllOf(HasSubstr("\"pass\""), Not(HasSubstr("unnoticed-freeze"))));
}

TEST_F(HiddenByAPass, OnlyItsOwnBugFailsTheUnshrunkScenarioOfAKeptTest) {
  describe("gap > 3 and print('BUG late'); beat(now)");
  tried("frozen node");
  EXPECT_THAT(here({"keep", "hearsay-failure", "it.toml", "--to=kept.toml"}).out,
              HasSubstr(" run kept.toml kept_unshrunk.toml\n"));
  describe("gap > 25 and print('BUG late'); beat(now)");
  EXPECT_EQ(here({"run", "kept_unshrunk.toml"}).exit_code, 1);
  describe("gap > 25 and print('BUG of another kind'); beat(now)");
  EXPECT_EQ(here({"run", "kept_unshrunk.toml"}).exit_code, 0);
  describe("gap > 25 and sys.exit(3); beat(now)");
  EXPECT_THAT(
      here({"run", "kept_unshrunk.toml"}).out,
      AllOf(HasSubstr("another crash or hang has ended the run"), HasSubstr("verdict: inconclusive")));
  directory_.write("small.toml", here({"shrink", "kept_unshrunk.toml"}).out);
  EXPECT_EQ(here({"run", "small.toml"}).exit_code, 1);
  describe("beat(now)");
  EXPECT_EQ(here({"run", "small.toml"}).exit_code, 0);
}

TEST_F(HiddenByAPass, AKnownCrashInAllLongRunsIsNoPass) {
  describe("gap > 25 and sys.exit(3); beat(now)", R"(run = { exact_seed = 1, repeat = 3, stretch = '1m' }
fault = [{ kind = 'pause', nodes = 1, at = '1s', for = '3s' }]
expect = [{ absent = 'other' }]
known = [{ signature = 'crash: exited with status 3', why = 'reported' }])");
  const Ended ended = here({"run", "it.toml"});
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("has ended every run with long faults"),
                               HasSubstr("it lasted longer, up to 1m.")));
}

TEST_F(HiddenByAPass, AFixedProgramNeedNotWriteAnAssertion) {
  describe("beat(now)", "expect = [{ absent = 'assertion: it' }, { that = 'violations == 0' }]");
  EXPECT_EQ(here({"run", "it.toml", "--repeat=1"}).exit_code, 0);
}

TEST_F(HiddenByAPass, AVerySlowDetectorWarns_UnlessTheDescriptionAllowsIt) {
  const std::string step = "heard = now if now - newest < 320 else heard; beat(now)";
  describe(step);
  EXPECT_THAT(tried("dead machine"), HasSubstr("slow-detection"));
  describe(step, "clients.quiet = '6m'");
  EXPECT_THAT(tried("dead machine"), AllOf(HasSubstr("\"pass\""), Not(HasSubstr("slow-detection"))));
}

TEST_F(HiddenByAPass, AFaultLastsUntilAQuietServerSends) {
  describe("heard = now; turn % 120 or beat(now)");
  EXPECT_THAT(tried("copies"), AllOf(HasSubstr("\"pass\""), Not(HasSubstr("does not apply: nodes sent"))));
}

TEST_F(HiddenByAPass, ARequestWithoutATimeoutFails) {
  std::string node = text_of(HEARSAY_SOURCE_DIR "/examples/http_node.py");
  const std::string closes = "timeout = 30";  // A connection that closes would end the wait.
  node.replace(node.find(closes), closes.size(), "protocol_version = 'HTTP/1.1'");
  directory_.write("it.toml", "extends = '" HEARSAY_SOURCE_DIR
                              "/scenarios/servers/http.toml'\ncluster.nodes = 2\n"
                              "nodes.command = 'python3 node.py {address}:{port} {peer}:{port}'");
  directory_.write("node.py", node);
  EXPECT_EQ(here({"try", "--only=lost answers", "it.toml"}).exit_code, 0);
  const std::string timeout = ", timeout=3";
  directory_.write("node.py", node.erase(node.find(timeout), timeout.size()));
  EXPECT_EQ(here({"try", "--only=lost answers", "it.toml"}).exit_code, 1);
}

}  // namespace
}  // namespace hearsay::cli
