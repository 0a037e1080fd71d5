// What a baseline says of itself, and the ages of its runs.

#include <gmock/gmock.h>

#include "compare/compared_runs.hpp"
#include "runner/load.hpp"
#include "tests/cli/complaining.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class ReviewedBaseline : public Complaining {
 protected:
  std::string baseline_of(const std::string& more) {
    describe("none", more);
    const Ended ended = here({"check", "it.toml", "--update", "--repeat=2", "--baseline=it.json"});
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return file("it.json");
  }
};

TEST_F(ReviewedBaseline, BeginsWithReadableFigures_AlsoOfWhatDidNotCommit) {
  EXPECT_THAT(baseline_of(R"(fault = [{ kind = "pause", nodes = 2, at = "3.5s", for = "9s" }]
publish.deadline = "3s"
)"),
              AllOf(HasSubstr("\"commit rate: 75%\""), HasSubstr("\"latency p99: too few commits\"")));
}

TEST_F(ReviewedBaseline, EachRunHasItsOwnAge_UnlessAnOutageMeetsAColdCluster) {
  const auto settings_with = [this](const std::string& window) {
    describe("none");
    scenario::Scenario scenario = runner::load_text(
        "fault = [{ kind = 'partition', between = [0, '*'], " + window + " }]\n" + file("base.toml"),
        "it.toml", {});
    std::vector<std::string> settings;
    compare::vary_ages(scenario, settings);
    return settings;
  };
  EXPECT_THAT(settings_with("at = '1s', for = '2s'"), ::testing::ElementsAre("run.age=0s..2m"));
  EXPECT_THAT(settings_with("at = '0s', for = '2s'"), ::testing::IsEmpty());
}

TEST_F(ReviewedBaseline, ALargeJoinTellsTheNewNodeToAStaticListOfPeers) {
  describe("none");
  ASSERT_EQ(here({"init", "--node=it.toml", "--with=large-join", "join.toml"}).exit_code, 0);
  EXPECT_THAT(file("join.toml"), HasSubstr("peers = \"all\""));
}

}  // namespace
}  // namespace hearsay::cli
