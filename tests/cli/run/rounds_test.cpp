// Rounds, and steps whose end is drawn or tied to another step.

#include <gtest/gtest.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

class Rounds : public WithServers {
 protected:
  /// A node is cut off for good. Later all nodes restart, and so forget their grudges.
  static std::string two_rounds(const std::string& quirks, const std::string& between) {
    return "publish.versions = 0\n" + server(quirks, kMembers) +
           fault("cut", "partition", "between = [2, '*']\nat = '1s'\nfor = '6s'") + between +
           fault("restart", "kill", "nodes = '*'\nat = '12s'\nrestart_after = '1s'");
  }
  const std::string settle_ = fault("settle", "settle", "at = '8s'");
};

TEST_F(Rounds, ShowAFailureThatALaterStepWouldHide) {
  EXPECT_EQ(command("run", two_rounds("shuns", ""), {"--repeat", "1"}).exit_code, 0);
  const Ended judged = command("run", two_rounds("shuns", settle_), {"--repeat", "1"});
  EXPECT_EQ(judged.exit_code, 1) << judged.out << judged.err;
}

TEST_F(Rounds, GoOnInTheSameCluster) {
  const nlohmann::json result = result_of(two_rounds("", settle_), {"--repeat", "1"});
  EXPECT_EQ(result["verdict"], "pass") << result;
  EXPECT_EQ(result["faults"][2]["hit"], 3) << result["faults"];
}

TEST_F(Rounds, EndSoonerWithRecheckAndStillShowAFailure) {
  const std::string recheck = "clients.recheck = '200ms'\n";
  const auto restarts_at = [&](const std::string& more) {
    return result_of(more + two_rounds("", settle_), {"--repeat", "1"})["faults"][2]["times_ms"][0]
        .get<double>();
  };
  EXPECT_LT(restarts_at(recheck), restarts_at("") - 3'000);
  EXPECT_EQ(command("run", recheck + two_rounds("shuns", settle_), {"--repeat", "1"}).exit_code, 1);
}

TEST_F(Rounds, OfASearchGiveTheSameResultWithAnyNumberOfJobs) {
  const auto result_with = [&](const char* jobs) {
    const std::string file =
        directory_.write("it.toml", "publish.versions = 0\n" + server("shuns", kMembers));
    const Ended ended = hearsay({"try", "--jobs", jobs, "--runs", "8", "--json", "-", file},
                                {.directory = directory_.path("")});
    EXPECT_EQ(ended.exit_code, 1) << ended.err;
    return ended.out;
  };
  EXPECT_EQ(result_with("1"), result_with("4"));
}

TEST_F(Rounds, EndTheFaultsThatHaveNoEnd) {
  const std::string cut = "publish.versions = 0\n" + server("", kMembers) +
                          fault("cut", "partition", "between = [2, '*']\nat = '1s'");
  const nlohmann::json result = result_of(cut + settle_ + expect("merge <= 2s"), {"--repeat", "1"});
  EXPECT_EQ(result["verdict"], "pass") << result;
}

TEST_F(Rounds, AnOptionalStepMayHitNothing) {
  const std::string file = "publish.versions = 0\n" + server("", kMembers) +
                           fault("reset", "reset", "probability = 1.0\nfor = '2s'");
  EXPECT_EQ(command("run", file, {"--repeat", "1"}).exit_code, 2);
  EXPECT_EQ(command("run", file + "optional = true\n", {"--repeat", "1"}).exit_code, 0);
}

TEST_F(Rounds, ARestartMayComeAfterARangeOfTimes) {
  const std::string file = "publish.versions = 0\n" + server("", kMembers) +
                           fault("restart", "kill", "nodes = 2\nat = '1s'\nrestart_after = '4s..6s'");
  const Ended ended = command("run", file, {"--repeat", "2"});
  EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
