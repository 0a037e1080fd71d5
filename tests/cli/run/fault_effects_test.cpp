// Drops, partitions and kills do what their file says, and the result tells what they did.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;

class AsTheFileSays : public ::testing::Test {
 protected:
  Ended command(std::vector<std::string> words, const std::string& text) const {
    words.push_back(directory_.write("it.toml", text));
    return hearsay(words, {.environment = {"COLUMNS=400"}, .directory = directory_.path("")});
  }

  static std::string six_with(const std::string& faults) {
    return "world = 'sim'\ncluster.nodes = 6\ngossip.interval = '100ms'\nfault = [" + faults + "]\n";
  }

  std::string told_of(const std::string& faults) const { return command({"run"}, six_with(faults)).out; }

  /// Runs two nodes of Python. `me` and `peer` are their addresses, and `wait` sleeps.
  Ended python(const std::string& code, const std::string& fault) const {
    directory_.write("node.py",
                     "import sys\nfrom socket import *\nfrom time import sleep as wait\nme, peer = ((each, "
                     "7000) for each in sys.argv[1:])\nprint('up', peer[0])\n" +
                         code + "\nwait(999)\n");
    return command({"run", "--repeat=1", "--json=-"},
                   "cluster.nodes = 2\nrun.length = '20s'\nfault = [" + fault + R"(]
[nodes]
command = 'python3 -Su node.py {address} {peer}'
port = 7000
logs = 'logs'
ready.log = '^up'
members = { log = '^up (.+)', gone = '^down (.+)' })");
  }

  std::string log() const { return text_of(directory_.path("logs/n0.log")); }

  Folder directory_;
};

// The option 10 is IP_MTU_DISCOVER, and its value 2 is IP_PMTUDISC_DO.
TEST_F(AsTheFileSays, ADatagramThatMustNotBeFragmentedFitsTheMtuOfItsRoute) {
  python(R"(s = socket(type=SOCK_DGRAM); s.bind(me)
def send(mode, size, to):
    s.setsockopt(IPPROTO_IP, 10, mode)
    try: return s.sendto(bytes(size), to)
    except OSError as error: return error.strerror
print(send(2, 1472, peer), send(2, 1473, peer), send(2, 3000, me), send(1, 3000, peer)))",
         "");
  EXPECT_THAT(log(), HasSubstr("1472 Message too long 3000 3000"));
}

TEST_F(AsTheFileSays, TheRandomEndsOfAFaultDifferAndAreNamed) {
  for (int seed = 1; seed <= 8; ++seed) {
    const auto told = [&](const std::string& fault) {
      return command({"run", "--repeat=1", "--seed=" + std::to_string(seed)},
                     "world = 'sim'\ncluster.nodes = 2\ngossip.fanout = 2\nfault = [{ " + fault + " }]")
          .out;
    };
    EXPECT_THAT(told("kind = 'partition', between = [{ count = 1 }, 0]"),
                ::testing::AllOf(HasSubstr("node 1 and node 0"), HasSubstr("verdict: pass")));
    EXPECT_THAT(told("kind = 'drop', probability = 1, from = { count = 1 }, to = { count = 1 }"),
                ::testing::AnyOf(HasSubstr("from node 0 to node 1"), HasSubstr("from node 1 to node 0")));
    EXPECT_THAT(told("kind = 'drop', probability = 1, from = 0, to = { count = 1 }"),
                HasSubstr("from node 0 to node 1"));
    EXPECT_THAT(told("kind = 'drop', probability = 1, from = { count = 2 }, to = 0"),
                HasSubstr("from nodes 0 and 1"));
  }
}

TEST_F(AsTheFileSays, ARandomEndMayLieWithinAWideFixedOne) {
  const std::string fault = "{ kind = 'drop', probability = 1, from = { count = 1 }";
  const std::string alone = told_of(fault + " }");
  const std::string sender = alone.substr(alone.find("from node "), 11);
  for (const char* const to : {", to = '0..4' }", ", to = '1..5' }"})
    EXPECT_THAT(told_of(fault + to), HasSubstr(sender));
}

// Three fragments arrive with a probability of 0.8 * 0.8 * 0.8. Both bounds are four standard deviations.
TEST_F(AsTheFileSays, ALargeDatagramIsLostWithAnyFragment_AndTheLossReadsAsSet) {
  const Ended ended = python(R"(s = socket(type=SOCK_DGRAM); s.bind(me); s.setblocking(False); wait(5)
for i in range(600):
    if i < 400: s.sendto(bytes(4000), peer)
    wait(0.01)
    try:
        while s.recv(9999): print('#')
    except OSError: pass)",
                             "{ kind = 'drop', probability = 0.2, protocol = 'ip' }");
  ASSERT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_NEAR(static_cast<double>(std::ranges::count(log(), '#')), 205, 40);
  EXPECT_NEAR(nlohmann::json::parse(ended.out)["measured_loss"]["packet_loss"]["rate"].get<double>(), 0.2,
              0.033);
}

TEST_F(AsTheFileSays, AWriteToASilentPeerBlocksSoon_AndSpliceFailsAtItsFirstStep) {
  python(R"(import os
server = create_server(me); wait(3)
usual, own = create_connection(peer), create_connection(peer)
own.setsockopt(SOL_SOCKET, SO_SNDBUF, 4096); wait(8)
print('took', *(s.send(bytes(2**20), MSG_DONTWAIT) for s in (usual, own)))
one, other = socketpair(); one.send(b'x')
try: os.splice(other.fileno(), os.pipe()[1], 1)
except OSError as error: print(error))",
         "{ kind = 'partition', between = [0, 1], at = '6s', for = '9s' }");
  EXPECT_THAT(log(), AllOf(HasSubstr("took 46080 8192"), HasSubstr("Invalid argument")));
}

TEST_F(AsTheFileSays, TwoRandomHalvesDoNotOverlap) {
  EXPECT_THAT(
      told_of(
          "{ kind = 'partition', between = [{ share = 0.5 }, { share = 0.5 }], for = '1s', every = '2s' }"),
      ContainsRegex("order: (nodes ., . and . against nodes ., . and .[;.] ?){5}"));
}

TEST_F(AsTheFileSays, ARandomKillHitsANodeThatRuns_AndNamesIt) {
  EXPECT_THAT(
      told_of("{ kind = 'kill', nodes = { count = 1 }, at = '1.1s', every = '1s', limit = 5 }"),
      AllOf(ContainsRegex("order: (node ., ){4}node .\\."), HasSubstr("at 1.1s, 2.1s, 3.1s, … 5 in all")));
}

TEST_F(AsTheFileSays, AResultTellsWhatAKillCost) {
  EXPECT_THAT(told_of("{ kind = 'kill', nodes = 3, at = '5.9s', restart_after = '10ms' }"),
              ContainsRegex("node 3 lacks 5[ \n]+versions\n"));
  EXPECT_THAT(told_of("{ name = 'nap', kind = 'kill', nodes = 3, at = '0.9s', restart_after = '600ms', state "
                      "= 'keep' }, { kind = 'drop', to = 3, probability = 1, for = '1.9s' }"),
              HasSubstr("node 3 was down for a while (fault \"nap\")"));
}

TEST_F(AsTheFileSays, AKillIsNotBlamedForAPause) {
  EXPECT_THAT(told_of("{ kind = 'pause', nodes = 3, at = '100ms' }, "
                      "{ kind = 'kill', nodes = 3, at = '2s', restart_after = '10ms', state = 'keep' }"),
              AllOf(HasSubstr("lost version"), ::testing::Not(HasSubstr("down for a while"))));
}

TEST_F(AsTheFileSays, ALaterKillDoesNotHideAPartition) {
  EXPECT_THAT(told_of("{name = 'cut', kind = 'partition', between = [3, '*'], at = '1.5s', for = '3s'}, "
                      "{kind = 'kill', nodes = 3, at = '8.01s', restart_after = '10ms', state = 'keep'}"),
              HasSubstr("\"cut\" dropped"));
}

TEST_F(AsTheFileSays, ChurnNamesItsVictims) {
  EXPECT_THAT(told_of("{kind = 'churn', rate = '1/s', for = '8s'}"),
              HasSubstr("It chose, in this order: node "));
}

TEST_F(AsTheFileSays, AnActionWithoutItsNameIsBadInput) {
  const Ended ended =
      command({"run", "--dry-run"}, "extends = 'serf'\nfault = [{kind = 'action', nodes = 1}]");
  EXPECT_THAT(ended.err, AllOf(HasSubstr("it.toml:2"), HasSubstr("\"do\"")));
}

TEST_F(AsTheFileSays, AThrottleNamesItsScope) {
  EXPECT_THAT(told_of("{ kind = 'throttle', rate = '5/s', from = 1 }"),
              HasSubstr("separately for each receiver"));
}

TEST_F(AsTheFileSays, APartitionIsNoLossRate_WhereverItStands) {
  for (const std::string first : {"", "{ name = 'loss', kind = 'drop', probability = 0 }, "})
    EXPECT_THAT(command({"compare", "--loss=0,20%", "--repeat=50"},
                        six_with(first + "{ kind = 'partition', between = ['0..2', '3..5'] }"))
                    .out,
                ContainsRegex("\n +0 +0% [^\n]*\n +20% +(19|20)\\..%"));
}

TEST_F(AsTheFileSays, AGridComparesSettingsAtEqualLoss) {
  const auto rows = nlohmann::json::parse(
      command({"compare", "--loss=0,60%", "--vary=gossip.fanout=1,2", "--reference=gossip.fanout=1",
               "--reference=fault.loss.probability=0", "--repeat=99", "--json=-"},
              six_with(""))
          .out);
  EXPECT_EQ(rows[3]["versus_reference"]["standing"], "worse");
  EXPECT_EQ(rows[3]["at_equal_loss"], "worse") << "it sends more messages";
}

TEST_F(AsTheFileSays, ABoundThatHoldsAddsNoStricterTest) {
  const std::string text = six_with("{ kind = 'drop', probability = 0.3 }") +
                           "expect = [{ that = 'commit_latency.p50 <= 410ms' }]";
  ASSERT_EQ(command({"check", "--update"}, text).exit_code, 0);
  EXPECT_EQ(command({"check", "--set=gossip.interval=104ms"}, text).exit_code, 0);
}

TEST_F(AsTheFileSays, LiveNodesGetTheRunsThatDecide) {
  const std::string text =
      "cluster.nodes = 2\ngossip = { fanout = 1, interval = '5ms' }\npublish.interval = '2ms'\nexpect = [{ "
      "that = 'commit_rate >= 90%' }]";
  EXPECT_EQ(command({"run", "--repeat=1"}, text).exit_code, 2);
  EXPECT_EQ(command({"run"}, text).exit_code, 0);
}

}  // namespace
}  // namespace hearsay::cli
