// Actions with `within`, the founder, and the requests that `init` drafts.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class Described : public WithServers {
 protected:
  /// Node 1 is told an action with these keys.
  Ended told(const std::string& keys, const std::string& faults = "", const std::string& at = "5s") const {
    return play(server("", kMembers + ("actions.act = { " + keys + " }\n")) + faults +
                fault("act", "action", "do = 'act'\nnodes = 1\nat = '" + at + "'"));
  }

  Ended play(const std::string& scenario) const {
    return command("run", scenario, {"--repeat", "1", "--keep", "kept"});
  }
};

TEST_F(Described, AnActionMustSucceedInTime) {
  EXPECT_EQ(told("run = 'sleep 4', within = '5s'").exit_code, 0);
  const Ended late = told("run = 'sleep 6', within = '5s'");
  EXPECT_EQ(late.exit_code, 1);
  EXPECT_THAT(late.out, HasSubstr("did not succeed within 5s"));
  EXPECT_EQ(told("run = 'false', within = '5s'").exit_code, 1);
}

TEST_F(Described, SoMustItsEffect) {
  const std::string action =
      "run = 'date +%s >{dir}/at', effect = { run = 'test $(date +%s) -ge $(($(cat {dir}/at) + 4))' }, "
      "within = ";
  EXPECT_EQ(told(action + "'5s'").exit_code, 0);
  EXPECT_THAT(told(action + "'2s'").out, HasSubstr("its effect did not show within 2s"));
}

TEST_F(Described, OneThatOnlyWarnsLeavesTheVerdictAlone) {
  const std::string action = "run = 'sleep 6', within = '5s', severity = 'warn'";
  const Ended late = told(action);
  EXPECT_EQ(late.exit_code, 0);
  EXPECT_THAT(late.out, HasSubstr("! node 1 ran \"act\""));
  EXPECT_EQ(told(action, fault("loss", "drop", "probability = '10%'")).exit_code, 0);
}

TEST_F(Described, AreJudgedOnlyInASettledClusterWithoutFaults) {
  const std::string action = "run = 'sleep 6', within = '5s'";
  const std::string split = fault("split", "partition", "between = [1, '*']\nat = '7s'\nfor = '1s'");
  EXPECT_THAT(told(action, split).out, HasSubstr("but a fault acted meanwhile"));
  EXPECT_EQ(told(action, split, "20s").exit_code, 2);
  EXPECT_EQ(told(action, split, "40s").exit_code, 1);
}

TEST_F(Described, KeysThatCannotWorkAreRefused) {
  EXPECT_THAT(told("run = 'true', effect = { run = 'true' }").err, HasSubstr("needs \"within\""));
  EXPECT_THAT(told("run = 'true', within = '1s', effect = { send = 'x' }").err, HasSubstr("needs \"match\""));
  EXPECT_THAT(play(server("", kFromLog + std::string("owned = true\n"))).err,
              HasSubstr("needs \"every\" in \"read\""));
}

TEST_F(Described, OnlyTheFirstStartOfTheFirstNodeFounds) {
  std::string description = server("", kMembers);
  description.insert(description.find("python3"), "echo it {founder:founds}{joiner:joins {first:{name}}}; ");
  const Ended ran =
      play(description + fault("restart", "kill", "nodes = 0\nat = '1s'\nrestart_after = '1s'"));
  EXPECT_EQ(ran.exit_code, 0) << ran.out << ran.err;
  EXPECT_THAT(text_of(directory_.path("kept/n0.log")),
              ::testing::ContainsRegex("it founds(.|\n)*it joins n0"));
  EXPECT_THAT(text_of(directory_.path("kept/n1.log")), Not(HasSubstr("founds")));
}

TEST_F(Described, InitTakesMembersFromTheLogsAndTriesThem) {
  const Ended drafted =
      hearsay({"init", "--node",
               "python3 -S " HEARSAY_SOURCE_DIR "/tests/programs/server.py {address} {peers}", "draft.toml"},
              {.environment = {"COLUMNS=1000"}, .directory = directory_.path("")});
  EXPECT_THAT(drafted.out, HasSubstr("\"members\" works"));
  EXPECT_THAT(text_of(directory_.path("draft.toml")),
              HasSubstr("\nmembers = { log = '(\\S+) is alive', gone = '(\\S+) is dead' }"));
  EXPECT_EQ(hearsay({"run", "draft.toml", "--repeat", "1"}, {.directory = directory_.path("")}).exit_code, 0);
}

TEST_F(Described, InitSaysThatAProgramWhichEndsAtOnceMayBeAServer) {
  const std::string script = directory_.write("daemon.sh", "echo the option --data is required; exit 3\n");
  EXPECT_THAT(hearsay({"init", "--node", "sh " + script, "-"}, {.environment = {"COLUMNS=1000"}}).err,
              AllOf(HasSubstr("If it is a server"), HasSubstr("--data is required")));
}

}  // namespace
}  // namespace hearsay::cli
