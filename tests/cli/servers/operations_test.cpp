// Knobs, roles, targets, invariants, faults that wait for a line, held connections, and the report of a
// failure.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class Operations : public WithServers {
 protected:
  /// Node 0 leads three nodes. `more` goes on in [nodes].
  std::string leaders(const std::string& faults, const std::string& more = "") const {
    return directory_.write(
        "leaders.toml",
        "cluster.nodes = 3\nrun.length = \"6s\"\nclients.quiet = \"12s\"\nfault = [" + faults + R"(]
[nodes]
command = "python3 -S )" HEARSAY_SOURCE_DIR R"(/tests/programs/leader.py {address} {first} {greeting} {peer}"
port = 7000
knobs.greeting = ["hello", "rude"]
roles.leader = { send = "role\n", match = '^leads' }
roles.follower = { send = "role\n", match = '^follows (\S+)' }
actions.follow = { send = "follow {target}\n", role = "follower" }
actions.spoil = { send = "spoil\n" }
actions.mend = { send = "mend\n" }
invariants.sound = { send = "health\n", match = '^sound' }
)" + more);
  }

  Ended play(const std::string& file, const std::vector<std::string>& more = {}) const {
    std::vector<std::string> words = {"run", file, "--repeat", "1", "--keep", directory_.path("kept")};
    words.append_range(more);
    return hearsay(words, {.environment = {"COLUMNS=1000"}});
  }

  std::string kept(const std::string& name) const { return text_of(directory_.path("kept/" + name)); }
};

constexpr const char* kSpoiled =
    R"({ name = "spoil", kind = "action", do = "spoil", nodes = 1, at = "1s" },)";
constexpr const char* kMended = R"({ name = "mend", kind = "action", do = "mend", nodes = 1, at = "4s" },)";

TEST_F(Operations, AKnobHasItsFirstChoiceUnlessAValuePinsIt) {
  EXPECT_EQ(play(leaders("")).exit_code, 0);
  EXPECT_THAT(kept("n0.log"), HasSubstr("says hello"));
  EXPECT_EQ(play(leaders(""), {"--set", "nodes.values.greeting=bye"}).exit_code, 0);
  EXPECT_THAT(kept("n0.log"), HasSubstr("says bye"));
}

TEST_F(Operations, ARoleIsAskedWhenItsFaultOpens) {
  const Ended ran = play(leaders(R"(
    { name = "move", kind = "action", do = "follow", nodes = [0, 2], target = 1, at = "1s" },
    { name = "death", kind = "kill", nodes = { role = "follower", of = 1 }, at = "2s" })"));
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
  EXPECT_THAT(kept("n2.log"), HasSubstr("now follows 127.0.1.2"));
  EXPECT_THAT(kept("history.jsonl"), HasSubstr(R"("node":2,"event":"killed")"));
  EXPECT_THAT(kept("n0.log"), Not(HasSubstr("now follows"))) << "it is no follower";
  EXPECT_THAT(kept("history.jsonl"), Not(HasSubstr(R"("node":1,"event":"killed")")));
}

TEST_F(Operations, AFaultWaitsForItsLine) {
  const std::string death =
      R"({ name = "death", kind = "kill", nodes = 2, when = { log = 'spoiled', on = 1, after = "20ms" } })";
  EXPECT_EQ(play(leaders(std::string(kSpoiled) + kMended + death)).exit_code, 0);
  EXPECT_THAT(kept("history.jsonl"),
              ::testing::ContainsRegex(R"(:1020[0-9]{3},"type":"node","node":2,"event":"killed")"));
  const Ended never = play(leaders(death));
  EXPECT_EQ(never.exit_code, 2);
  EXPECT_THAT(never.out, HasSubstr("no log line matched \"when\""));
}

TEST_F(Operations, AnInvariantMayMendUnlessItMustAlwaysHold) {
  const std::string faults = std::string(kSpoiled) + kMended;
  EXPECT_EQ(play(leaders(faults)).exit_code, 0);
  const Ended always =
      play(leaders(faults, R"(invariants.ever = { send = "health\n", match = '^sound', always = true })"));
  EXPECT_EQ(always.exit_code, 1);
  EXPECT_THAT(always.out, HasSubstr("node 1 violates the invariant \"ever\" at "));
}

TEST_F(Operations, OnlyExitCodeOneBreaksAnInvariant) {
  const Ended broken = play(leaders("", R"(invariants.own = { run = "echo slot 7 is lost; exit 1" })"));
  EXPECT_EQ(broken.exit_code, 1);
  EXPECT_THAT(kept("report.md"), HasSubstr("Signature: invariant: own: slot \\# is lost"));
  const Ended silent = play(leaders("", R"(invariants.own = { run = "echo unsure; exit 3" })"));
  EXPECT_EQ(silent.exit_code, 2);
  EXPECT_THAT(silent.out, HasSubstr("gave no answer to the invariant \"own\""));
}

TEST_F(Operations, OneOfTwoConnectionsIsHeldBack) {
  const Ended ran = play(
      leaders(R"({ name = "held", kind = "hold", from = 0, to = 1, opened_by = 0, at = "1s", for = "3s" })"));
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
  EXPECT_THAT(kept("n1.log"), HasSubstr("silence on the connection that 127.0.1.1 opened"));
  EXPECT_THAT(kept("n1.log"), Not(HasSubstr("silence on the connection that 127.0.1.2 opened")));
}

TEST_F(Operations, TheReportHasAllThatAMaintainerNeeds) {
  EXPECT_EQ(play(leaders(kSpoiled)).exit_code, 1);
  for (const char* part :
       {"- Program: python3 (Python 3.", "- Found by: hearsay ", "## Expected", "its data is spoiled",
        "leader.py 127.0.1.2 127.0.1.1 hello", "| 1s | Run the action \"spoil\" on node 1. | spoil |",
        "1.000  spoiled", "## To reproduce"})
    EXPECT_THAT(kept("report.md"), HasSubstr(part));
}

TEST_F(Operations, TheReportOfACrashOrAHangHasItsStack) {
  for (const std::string verb : {"crash", "spin", "complain"}) {
    const Ended ran = play(leaders(R"({ name = "end", kind = "action", do = "end", nodes = 1, at = "1s" })",
                                   "hangs_after = \"1s\"\nactions.end = { send = \"" + verb + "\\n\" }"));
    EXPECT_EQ(ran.exit_code, 1) << ran.out << ran.err;
    EXPECT_THAT(kept("report.md"), HasSubstr("The stack of node 1")) << verb;
    EXPECT_THAT(kept("report.md"), HasSubstr("PyEval_EvalCode")) << verb;
  }
}

TEST_F(Operations, WrongWordsAreRefused) {
  const auto error_of = [this](const std::string& fault, const std::string& more = "") {
    const Ended ran = play(leaders(fault, more));
    EXPECT_EQ(ran.exit_code, 64) << fault << more;
    return ran.err;
  };
  EXPECT_THAT(error_of(R"({ name = "a", kind = "kill", nodes = { role = "leeder" } })"),
              HasSubstr("\"leader\""));
  EXPECT_THAT(error_of(R"({ name = "a", kind = "kill", nodes = { role = "leader", of = 1 } })"),
              HasSubstr("no group"));
  EXPECT_THAT(error_of(R"({ name = "a", kind = "action", do = "follow" })"), HasSubstr("needs \"target\""));
  EXPECT_THAT(error_of(R"({ name = "a", kind = "hold" })"), HasSubstr("needs \"for\""));
  EXPECT_THAT(error_of(R"({ name = "a", kind = "kill", nodes = 1, when = { on = 1 } })"),
              HasSubstr("\"log\""));
  EXPECT_THAT(error_of("", "knobs.idle = [1, 2]"), HasSubstr("uses the knob \"idle\""));
  EXPECT_THAT(error_of("", "knobs.idle = []"), HasSubstr("1 to 100 choices"));
}

TEST_F(Operations, ShrinkTakesOutRolesCuesAndKnobsThatDoNotMatter) {
  const Ended shrunk = hearsay({"shrink", leaders(R"(
    { name = "spoil", kind = "action", do = "spoil", nodes = { role = "follower", count = 1 }, at = "1s", when = { log = 'beat' } })",
                                                  "values.greeting = \"rude\"")});
  EXPECT_EQ(shrunk.exit_code, 0) << shrunk.err;
  EXPECT_THAT(shrunk.out, HasSubstr("greeting = \"hello\""));
  EXPECT_THAT(shrunk.out, Not(HasSubstr("when")));
  EXPECT_THAT(shrunk.out, Not(HasSubstr("count = 1")));
}

TEST_F(Operations, TheSearchOfAServerWithoutMembersHasSteps) {
  const Ended written = hearsay({"init", "--node", "examples/udp_node.toml", "--with", "search", "-"},
                                {.directory = HEARSAY_SOURCE_DIR});
  EXPECT_THAT(written.out, HasSubstr("[[fault]]")) << written.err;
}

}  // namespace
}  // namespace hearsay::cli
