// A found failure repeats, and the output claims only what a run has shown.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

#include "tests/cli/two_servers.hpp"
#include "tests/support/wait_until.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class FoundFailures : public WithPair {
 protected:
  static constexpr const char* kShared =
      "nodes.shared = '.'\n";  // So a run can leave a mark for the next one.
  static constexpr const char* kInvariants =
      "nodes.invariants = { a = { send = '?', match = 'a' }, b = { send = '?', match = 'b' } }\n";
};

TEST_F(FoundFailures, TwoCommandsGiveANodeTheSameSeeds) {
  const std::string it = pair(
      "due or print(posix.getppid(), posix.kill(posix.getppid(), 0), posix.sysconf('SC_AVPHYS_PAGES'), "
      "open('/proc/sys/kernel/random/uuid').read())");
  for (const std::string name : {"one", "two"}) EXPECT_EQ(command("run", it, {"--keep", name}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("one/n0.log")),
              ContainsRegex("[0-9a-f]{8}-.{4}-4.{3}-[89ab].{3}-[0-9a-f]{12}"));
  EXPECT_EQ(text_of(directory_.path("one/n0.log")), text_of(directory_.path("two/n0.log")));
}

TEST_F(FoundFailures, ADifferenceDeepInAMessageIsShown) {
  const std::string it =
      pair("due or (beat := bytes(300) + b'run %d' % (open('runs', 'a').write('x') * posix.stat('runs')[6]))",
           kShared);
  EXPECT_THAT(command("run", it, {"--check-determinism"}).err,
              ContainsRegex("from byte 289 on: .*x00run [0-9] .*from byte 289 on: .*x00run [0-9]"));
}

TEST_F(FoundFailures, AReplayThatPassesIsNamed) {
  const std::string it =
      pair("if back and not posix.access('seen', 0): posix.mkdir('seen'); print('BUG once')", kShared);
  EXPECT_THAT(command("try", it, {"--only=partition"}).out, HasSubstr("did not show this failure"));
  EXPECT_THAT(text_of(directory_.path("hearsay-failure/report.md")),
              AllOf(HasSubstr("did not show this failure"), HasSubstr("BUG once")));
}

TEST_F(FoundFailures, AReportAcceptsAllThatItShows) {
  const std::string it = pair("if back: status = '-'", kInvariants);
  EXPECT_EQ(command("try", it, {"--only=partition"}).exit_code, 1);
  const std::string report = text_of(directory_.path("hearsay-failure/report.md"));
  std::string entries;
  for (auto at = report.find("[[known]]\n"); at != std::string::npos; at = report.find("[[known]]\n", at + 1))
    entries += report.substr(at, report.find("```", at) - at);
  EXPECT_EQ(command("try", it + entries, {"--only=partition"}).exit_code, 0);
}

TEST_F(FoundFailures, ShrinkKeepsTheSavedSignature) {
  const std::string it = pair("if not due or back == now: print('BUG', 'late' if back else 'early')", kCut);
  EXPECT_THAT(command("shrink", it).out, Not(HasSubstr("partition")));
  directory_.write("it.signature", "forbidden-line: BUG late\n");
  EXPECT_THAT(command("shrink", it).out, HasSubstr("kind = \"partition\""));
}

TEST_F(FoundFailures, AnInterruptedShrinkPrintsItsBestRun) {
  const std::string it = pair(
      "if back == now: open('ran', 'a'); print('BUG')\n"
      "    if not due and posix.access('ran', 0) and not posix.access('again', 0): "
      "posix.mkdir('again'); all(iter(lambda: 1, 0))",
      std::string(kShared) + kCut);
  Process shrink({"shrink", directory_.write("it.toml", it)}, {.directory = directory_.path("")});
  ASSERT_TRUE(testing::wait_until([&] { return std::filesystem::exists(directory_.path("again")); }));
  shrink.signal(SIGTERM);
  const Ended ended = shrink.wait();
  EXPECT_EQ(ended.exit_code, 130);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("Shrinking was interrupted"), HasSubstr("kind = \"partition\"")));
}

TEST_F(FoundFailures, TheAdvisedRecoveryPeriodLetsASlowDetectorPass) {
  const char* const slow =
      "lease = 4500; due = due and (due if now < due else udp.sendto(beat, peer) * 0 + now + 60)";
  const Ended failed = command("try", pair(slow), {"--only=dead machine"});
  EXPECT_THAT(failed.out, AllOf(HasSubstr("after a wait of 1h; \"quiet\" in [clients]"),
                                Not(HasSubstr("never detected"))));
  EXPECT_EQ(command("try", pair(slow), {"--only=dead machine", "--set=clients.quiet=80m"}).exit_code, 0);
}

TEST_F(FoundFailures, AnEndlessExchangeBesideAFailureHasItsRate) {
  const std::string it =
      pair("if back == now or got == b'ask': status = '-'; udp.sendto(b'ask', peer)",
           std::string(kCut) + kInvariants + "clients.quiet = '15s'\nnetwork.latency = '20ms'");
  EXPECT_THAT(command("run", it).out, HasSubstr("nodes 0 and 1 still exchange 52 packets a second"));
}

TEST_F(FoundFailures, AnInvariantThatBreaksAgainWarns) {
  const auto with_period = [this](const std::string& seconds) {
    return command("run", pair("status = 'b' if back and (now - back) % " + seconds + " < 20 else 'a b'",
                               std::string(kCut) + kInvariants))
        .out;
  };
  EXPECT_THAT(with_period("60"),
              AllOf(HasSubstr("violates the invariant \"a\" again"), HasSubstr("verdict: pass")));
  EXPECT_THAT(with_period("1e9"), AllOf(Not(HasSubstr("breaks")), HasSubstr("verdict: pass")));
}

TEST_F(FoundFailures, TryWatchesInvariantsForAWholeMinute) {
  const std::string it = pair("status = 'b' if back and (now - back) % 60 > 50 else 'a b'", kInvariants);
  EXPECT_THAT(command("try", it, {"--only=partition"}).out, HasSubstr("relapses"));
}

TEST_F(FoundFailures, AFailureThatOnlyTheFirstRunShowsDoesNotRepeatExactly) {
  const std::string it =
      pair("if not posix.access('seen', 0): posix.mkdir('seen'); print('BUG once')", kShared);
  EXPECT_THAT(command("run", it).out, HasSubstr("does not repeat exactly"));
}

TEST_F(FoundFailures, AnInvariantMustHoldOnlyWithTheNodesThatItNeeds) {
  const auto exit_with = [this](const std::string& needs, const std::string& more = "") {
    return command("run",
                   pair("status = 'a' if was else '-'",
                        "clients.quiet = '20s'\nnodes.invariants.a = { send = '?', match = 'a', needs_" +
                            needs + " }") +
                       fault("death", "kill", "nodes = 1\nat = '9s'") + more)
        .exit_code;
  };
  for (const char* met : {"all = 0", "any = '*'", "quorum = 0"}) EXPECT_EQ(exit_with(met), 1) << met;
  for (const char* unmet : {"all = '*'", "any = 1", "quorum = '*'"}) EXPECT_EQ(exit_with(unmet), 0) << unmet;
  EXPECT_EQ(exit_with("any = '*'", fault("cut", "partition", "between = [0, 1]\nfor = '3s'")), 0);
  EXPECT_EQ(exit_with("any = '*'", fault("loss", "drop", "probability = '10%'\nfor = '8s'")), 1);
  EXPECT_EQ(exit_with("any = { count = 1 }"), 64);
}

TEST_F(FoundFailures, AnInvariantWaitsForANeededNodeThatJoinsLate) {
  const auto exit_with = [this](const std::string& voters) {
    return command(
               "run",
               pair("status = 'a' if was else '-'",
                    "clients.quiet = '20s'\nnodes.invariants.a = { send = '?', match = 'a', needs_quorum = " +
                        voters + " }") +
                   fault("round", "settle", "at = '1s'") +
                   fault("late", "join", "nodes = 1\nat = '2s'\npeers = 'all'"))
        .exit_code;
  };
  EXPECT_EQ(exit_with("'*'"), 0);
  EXPECT_EQ(exit_with("0"), 1);
}

TEST_F(FoundFailures, FalsePositivesWithoutAFaultWarn) {
  const std::string it = pair("lease = 0 if 40 < now - start < 42 else 5", "run.length = '1m'");
  EXPECT_THAT(command("run", it).out,
              AllOf(HasSubstr("false positives without any fault"), HasSubstr("verdict: pass")));
  EXPECT_THAT(command("run", it + fault("loss", "drop", "probability = '10%'")).out,
              Not(HasSubstr("without any fault")));
}

TEST_F(FoundFailures, FalsePositivesLongAfterAFaultWarn) {
  const std::string it = pair("lease = 0 if 120 < now - start < 122 else 5", "run.length = '130s'");
  EXPECT_THAT(command("run", it + fault("loss", "drop", "probability = '10%'\nfor = '9s'")).out,
              HasSubstr("2 false positives came more than a minute after"));
  EXPECT_THAT(command("run", it + fault("loss", "drop", "probability = '10%'") +
                                 fault("nap", "pause", "nodes = 1\nfor = '1s'"))
                  .out,
              Not(HasSubstr("came more than")));
}

TEST_F(FoundFailures, ARelapseThatLastsSaysHowToMakeItFail) {
  const std::string it =
      pair("status = 'b' if back and not 60 < now - back < 110 else 'a b'", std::string(kCut) + kInvariants);
  EXPECT_THAT(command("run", it, {"--json=-"}).out, HasSubstr("was still broken at"));
  EXPECT_EQ(command("run", it, {"--set=run.length=3m", "--set=clients.quiet=10s"}).exit_code, 1);
}

TEST_F(FoundFailures, AnErrorOfTheDefaultPatternNamesMatch) {
  const std::string it =
      pair("status = 'port 7000'",
           "nodes.write = { send = '{version}' }\nnodes.read = { send = '?', every = '1s' }");
  EXPECT_THAT(command("run", it).err, HasSubstr("add \"match\", a pattern"));
}

TEST_F(FoundFailures, TheSendBufferReadsAsOnLinux) {
  const std::string it =
      pair("due or print('BUG', *(each.getsockopt(SOL_SOCKET, SO_SNDBUF) for each in (tcp, udp)))");
  EXPECT_THAT(command("run", it, {"--json=-"}).out, HasSubstr("BUG 16384 212992"));
}

TEST_F(FoundFailures, InitShowsACrash) {
  directory_.write(
      "falls.py",
      "import _socket\nit = _socket.socket(); it.bind(('', 7000)); it.listen()\nraise KeyError('colour')");
  EXPECT_THAT(hearsay({"init", "--node", "python3 -S falls.py"}, {.directory = directory_.path("")}).out,
              HasSubstr("KeyError: 'colour'"));
}

}  // namespace
}  // namespace hearsay::cli
