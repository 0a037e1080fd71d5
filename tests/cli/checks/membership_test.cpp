// The membership of servers, in each command.

#include <gmock/gmock.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::Ge;
using ::testing::HasSubstr;
using ::testing::Le;
using ::testing::Not;

class Membership : public WithServers {
 protected:
  /// The server has a timeout of 3 s, and looks twice a second.
  static std::string members(const std::string& quirks, const std::string& more) {
    return "run.length = '10s'\npublish.deadline = '5s'\n" +
           server(quirks, kMembers + ("env.TIMEOUT = '{timeout}'\nvalues.timeout = 3\n" + more));
  }
  static std::string kill() { return fault("crash", "kill", "nodes = 2\nat = '1s..2s'"); }
  static std::string split() {
    return fault("split", "partition", "between = [2, '*']\nat = '1s'\nfor = '8s'");
  }
};

TEST_F(Membership, DetectionLastsFromAKillUntilAllSeeIt) {
  const nlohmann::json result =
      result_of(members("", kill() + expect("detection <= 2s")), {"--repeat", "2", "--trace", "trace.jsonl"});
  const nlohmann::json& detection = result["programs"]["figures"]["detection"];
  EXPECT_EQ(detection["count"], 2);
  EXPECT_THAT(detection["least_ms"].get<double>(), Ge(2'500));
  EXPECT_THAT(detection["longest_ms"].get<double>(), Le(3'510));
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_THAT(result["expectations"][0]["why"].get<std::string>(),
              ContainsRegex("\"crash\" killed node 2 at 1.*, and node . saw that last"));
  EXPECT_NE(result["faults"][0]["times_ms"][0], result["faults"][0]["times_ms"][1]);
  EXPECT_THAT(text_of(directory_.path("trace.jsonl")),
              HasSubstr(R"("event":"believes_dead","node":0,"about":2})"));
}

TEST_F(Membership, APartitionCausesNoFalseDeathAndHeals) {
  const Ended ended = command(
      "run", server("", "members = { send = \"MEMBERS\\n\", match = '^\\S+', every = '1s' }\n" + split() +
                            expect("merge <= 2s") + expect("merge > 0s") + expect("false_deaths == 0")));
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, AllOf(HasSubstr("false positives false_deaths == 0 it is 0"),
                               HasSubstr("up to 1s too long"), Not(HasSubstr("Commit"))));
}

TEST_F(Membership, ANodeThatNoPacketReachesIsNotReachable) {
  const nlohmann::json figures = result_of(
      members("", fault("deaf", "drop", "probability = 1\nto = 2\nfor = '5s'")))["programs"]["figures"];
  EXPECT_EQ(figures["false_deaths"], 0);
  EXPECT_GT(figures["merge"]["longest_ms"], 0);
}

TEST_F(Membership, APatternForDeathsThatNeverFitsGetsAWarning) {
  EXPECT_THAT(
      command("run",
              server("", "members = { log = '(\\S+) is alive', gone = '(\\S+) is dead now' }\n" + kill()),
              {"--set", "run.length=1s"})
          .out,
      HasSubstr("has matched no line. Either no node noticed the death, or the pattern is wrong; this line "
                "came closest: \"127.0.1.3 is dead\""));
}

TEST_F(Membership, AFigureThatNoRunShowsIsInconclusive) {
  const Ended ended =
      command("run", members("", fault("blink", "kill", "nodes = 2\nat = '1s'\nrestart_after = '1s'") +
                                     expect("detection <= 5s")));
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_THAT(ended.out, HasSubstr("the node restarted before all had marked it as dead"));
}

TEST_F(Membership, IsNotCheckedIfNoNodeIsLeft) {
  const Ended ended = command("run", members("", fault("all", "kill", "nodes = '*'\nat = '1s'")));
  EXPECT_EQ(ended.exit_code, 2) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("no node is up at the end"));
  // The comma stands for an empty list of peers.
  const std::string alone = members(",", fault("all", "kill", "nodes = '*'\nat = '1s'"));
  EXPECT_EQ(command("run", alone, {"--set", "cluster.nodes=1"}).exit_code, 0);
}

TEST_F(Membership, ShrinkShortensThePartitionOfASplit) {
  EXPECT_THAT(command("shrink", members("shuns", split())).out,
              AllOf(HasSubstr("for = \"4s\""), HasSubstr("marks node 1 as dead"),
                    HasSubstr("The cluster never merges")));
}

TEST_F(Membership, ASweepShowsWhatAValueBuysAndKeepsIt) {
  const nlohmann::json rows =
      result_of(members("", kill()),
                {"--vary", "nodes.values.timeout=1,4", "--repeat", "2", "--store", "it.db"}, "sweep");
  EXPECT_THAT(rows[0]["programs"]["figures"]["detection"]["longest_ms"].get<double>(), Le(1'510));
  EXPECT_THAT(rows[1]["programs"]["figures"]["detection"]["least_ms"].get<double>(), Ge(3'500));
  const std::string store = directory_.path("it.db");
  EXPECT_EQ(nlohmann::json::parse(hearsay({"report", store, "--json", "-"}).out)[1]["programs"],
            rows[1]["programs"]);
  EXPECT_THAT(hearsay({"report", store}).out, ContainsRegex("timeout +failure detection time +packets"));
}

TEST_F(Membership, CheckFindsThatDetectionGotSlower) {
  const std::string scenario = members("", fault("crash", "kill", "nodes = 1\nat = '1s..2s'"));
  const auto check = [&](std::vector<std::string> options) {
    options.insert(options.end(), {"--baseline", "it.json", "--set", "cluster.nodes=2"});
    return command("check", scenario, options);
  };
  ASSERT_EQ(check({"--update", "--repeat", "24"}).exit_code, 0);
  EXPECT_THAT(text_of(directory_.path("it.json")), HasSubstr("hearsay/baseline/13"));
  const Ended slower = check({"--set", "nodes.values.timeout=5"});
  EXPECT_EQ(slower.exit_code, 1) << slower.err;
  EXPECT_THAT(slower.out, AllOf(HasSubstr("nodes.values.timeout was 3, and is now 5"),
                                ContainsRegex("detection time [23]\\.[0-9]+s [45]\\.[0-9]+s \\+[0-9]+%")));
}

TEST_F(Membership, LimitSaysHowMuchLossOverWhichTime) {
  const Ended ended =
      command("limit", members("", ""),
              {"--until", "false_deaths == 0", "--loss", "10%,90%", "--set", "cluster.nodes=2"});
  EXPECT_THAT(ended.out,
              AllOf(HasSubstr("false_deaths == 0 holds up to a loss of 10%, and fails from 90% (measured: "),
                    HasSubstr("At 10% it held in 20 runs, over 200s in all")));
  EXPECT_THAT(command("limit", members("", "")).err, HasSubstr("such as 'false_deaths == 0'"));
  EXPECT_THAT(command("run", server("", expect("merge <= 1s"))).err,
              HasSubstr("needs a server with \"members\""));
}

}  // namespace
}  // namespace hearsay::cli
