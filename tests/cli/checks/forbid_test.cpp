// A check reaches each command by its row alone. `forbid` stands for all checks.

#include <gmock/gmock.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class ForbiddenLines : public WithServers {
 protected:
  static std::string calm() {
    return "run.length = '10s'\n" + server("", std::string(kMembers) + "forbid = 'is dead'\n");
  }
  static std::string split() {
    return calm() + fault("copies", "duplicate", "probability = 0.5") +
           fault("split", "partition", "between = [2, '*']\nat = '1s'\nfor = '8s'");
  }
};

TEST_F(ForbiddenLines, FailARun) {
  EXPECT_EQ(command("run", calm()).exit_code, 0);
  const Ended ended = command("run", split(), {"--keep", "kept"});
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_EQ(nlohmann::json::parse(text_of(directory_.path("kept/result.json")))["programs"]["findings"]
                .front()["figure"],
            "forbidden");
}

TEST_F(ForbiddenLines, FailAProgramForMaelstromToo) {
  const Ended ended = command("run",
                              "cluster.nodes = 2\n[nodes]\nspeaks = 'maelstrom'\nforbid = '^oops'\ncommand = "
                              "'echo oops >&2; " HEARSAY_EXAMPLE_NODE "'\n");
  EXPECT_EQ(ended.exit_code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("logged a forbidden line while it started: \"oops\""));
}

TEST_F(ForbiddenLines, AreShrunkAndExplained) {
  EXPECT_THAT(command("shrink", split()).out,
              AllOf(HasSubstr("forbidden line"), HasSubstr("nodes = 2"), Not(HasSubstr("copies"))));
  EXPECT_THAT(command("explain", split()).out, AllOf(HasSubstr("without \"split\", the run does not fail"),
                                                     HasSubstr("without \"copies\", it still does")));
}

TEST_F(ForbiddenLines, AreKeptInAStoreAndABaseline) {
  const nlohmann::json swept =
      result_of(calm(), {"--loss", "0,100%", "--repeat", "1", "--store", "it.db"}, "sweep");
  const Ended report = hearsay({"report", "it.db", "--json", "-"}, {.directory = directory_.path("")});
  EXPECT_EQ(nlohmann::json::parse(report.out)[1]["programs"], swept[1]["programs"]);
  EXPECT_EQ(swept[1]["programs"]["findings"].front()["kind"], "forbidden-line");
  ASSERT_EQ(command("check", calm(), {"--baseline", "it.json", "--update", "--repeat", "24"}).exit_code, 0);
  const Ended worse = command("check", calm(), {"--baseline", "it.json", "--loss", "100%"});
  EXPECT_EQ(worse.exit_code, 1);
  EXPECT_THAT(worse.out, AllOf(HasSubstr("24 of 24 runs have this failure, and none in the baseline"),
                               HasSubstr("forbidden-line: is dead 0 of 24 24 of 24 new")));
}

TEST_F(ForbiddenLines, NeedAPattern) {
  EXPECT_THAT(command("run", server("", kMembers) + expect("forbidden == 0")).err,
              HasSubstr("needs \"forbid\" in [nodes]"));
  EXPECT_THAT(command("run", server("", "forbid = '('\n")).err, HasSubstr("\"forbid\""));
}

}  // namespace
}  // namespace hearsay::cli
