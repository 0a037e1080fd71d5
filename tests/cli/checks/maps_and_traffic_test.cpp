// Maps, agreement, traffic, leaks, assertions and checkers, with real programs.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class MoreChecks : public WithServers {
 protected:
  static std::string map(const std::string& options, const std::string& more = "") {
    return "cluster.nodes = 3\nclients.quiet = '20s'\npublish = { versions = 60, interval = '300ms' "
           "}\n[nodes]\nport = 7000\n"
           "command = 'python3 -S " HEARSAY_SOURCE_DIR "/examples/map.py {address} {port} {peer}" +
           options + "'\n" + R"(
write = { send = "set k{key} {version}\n", match = '^ok' }
delete = { send = "del k{key}\n", match = '^ok' }
read = { send = "all\n", match = 'k(\d+)=(\d+)', every = "1s" }
)" + more;
  }

  Ended checked_by(const std::string& checker) const {
    return command("run", "publish.versions = 2\n" + server(""),
                   {"--set", "nodes.check=" + checker, "--keep", "kept"});
  }

  const std::string split_ = fault("split", "partition", "between = [2, '*']\nat = '9s'\nfor = '20s'");
};

TEST_F(MoreChecks, AMapConvergesAndKeepsItsDeletes) {
  const Ended right = command("run", map("", split_ + expect("staleness.max <= 30s")));
  EXPECT_EQ(right.exit_code, 0) << right.out << right.err;
  EXPECT_THAT(right.out, AllOf(HasSubstr("60 reached all nodes"),
                               HasSubstr("✓ all nodes serve the same values converged")));
  const Ended wrong = command("run", map(" --forget 3", split_), {"--repeat", "3"});
  EXPECT_EQ(wrong.exit_code, 1);
  EXPECT_THAT(wrong.out, HasSubstr("A deleted key comes back"));
}

TEST_F(MoreChecks, AMapNeedsAReadThatShowsAll) {
  const std::string write = "write = { send = 'set {key} {version}' }\n";
  EXPECT_THAT(command("run", server("", write + kFromLog)).err,
              HasSubstr("\"read\" in [nodes] needs \"every\""));
  EXPECT_THAT(command("run", server("", write)).err,
              HasSubstr("needs a \"match\" with a group for the version"));
  EXPECT_THAT(command("run", server("", "delete = { send = 'del {key}' }\n")).err,
              HasSubstr("and so does \"write\""));
  EXPECT_THAT(command("run", map("", expect("missing == 0"))).err, HasSubstr("a map overwrites its values"));
}

TEST_F(MoreChecks, NodesMustAgreeOnSomething) {
  const auto agreeing = [this](const std::string& match) {
    return command(
        "run", "run.length = '3s'\n" + server("", "agree = { send = 'MEMBERS', match = '" + match + "' }\n"));
  };
  EXPECT_EQ(agreeing("alive").exit_code, 0);
  EXPECT_THAT(agreeing("^[^:]+").out, HasSubstr("node 0 lacks \"127.0.1.1\""));  // no node lists itself
  EXPECT_THAT(agreeing("dead").err, HasSubstr("nodes have nothing to agree on"));
}

TEST_F(MoreChecks, AClusterWithoutVersionsIsHeldAgainstOneOfItsSize) {
  const std::string scenario = server("", kMembers) + fault("loss", "drop", "probability = 0.2\nfor = '3s'");
  EXPECT_EQ(command("run", scenario + expect("restless == 0"), {"--repeat=1"}).exit_code, 0);
}

TEST_F(MoreChecks, ACorrectServerHasNoStormAndNoLeak) {
  const std::string few = "publish.versions = 2\n";
  EXPECT_THAT(command("run", few + server("") + split_).out, Not(HasSubstr("!")));
  const std::string flaps =
      fault("flap", "partition", "between = [2, '*']\nfor = '1s'\nevery = '2s'") + expect("leaks == 0");
  const std::string many = "publish = { versions = 30, deadline = '2s' }\n";
  EXPECT_EQ(command("run", many + server("") + flaps).exit_code, 0);
}

TEST_F(MoreChecks, AnAssertionFailsUnlessTheUserTakesItsFile) {
  EXPECT_EQ(command("run", server("asserts")).exit_code, 1);
  EXPECT_EQ(command("run", server("asserts", "env.ANTITHESIS_SDK_LOCAL_OUTPUT = '{dir}/own'\n")).exit_code,
            0);
}

TEST_F(MoreChecks, ACheckerGetsTheHistoryThatTheFolderKeeps) {
  EXPECT_EQ(checked_by("cat >got; test $(grep -c '\"result\":\"ok\"' got) = 2").exit_code, 0);
  std::ifstream got(directory_.path("got"));
  std::ifstream kept(directory_.path("kept/history.jsonl"));
  std::vector<nlohmann::json> lines;
  for (std::string line, same; std::getline(got, line) && std::getline(kept, same);
       lines.push_back(nlohmann::json::parse(line)))
    EXPECT_EQ(line, same);
  EXPECT_EQ(lines.at(0).at("format"), 1);
  EXPECT_LT(lines.at(1).at("t_us"), 0);
  EXPECT_EQ(lines.back().at("phase"), "end");
}

TEST_F(MoreChecks, ACheckerThatBreaksIsNoFailureOfTheProgram) {
  for (const auto& [checker, says] : {std::pair("sh -c 'exit 3'", "it exited with status 3"),
                                      {"python3 -S -c x", "NameError"},
                                      {"yes", "writes more than 16 MiB"}}) {
    const Ended ended = checked_by(checker);
    EXPECT_EQ(ended.exit_code, 69) << checker;
    EXPECT_THAT(ended.err, HasSubstr(says));
  }
}

}  // namespace
}  // namespace hearsay::cli
