// What a baseline says of itself, and the ages of its runs.

#include <gmock/gmock.h>

#include "tests/cli/complaining.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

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
              AllOf(HasSubstr("\"commit rate: 50%\""), HasSubstr("\"latency p99: too few commits\"")));
}

TEST_F(ReviewedBaseline, EachRunHasItsOwnAge) {
  EXPECT_THAT(baseline_of(R"(fault = [{ kind = "partition", between = [0, "*"], at = "1s", for = "2s" }])"),
              HasSubstr("run.age"));
}

TEST_F(ReviewedBaseline, AnOutageFromTheStartMeetsAColdCluster) {
  EXPECT_THAT(baseline_of(R"(fault = [{ kind = "partition", between = [0, "*"], at = "0s", for = "2s" }])"),
              Not(HasSubstr("run.age")));
}

TEST_F(ReviewedBaseline, ALargeJoinTellsTheNewNodeToAStaticListOfPeers) {
  ASSERT_EQ(here({"init", "--node=" HEARSAY_SOURCE_DIR "/examples/udp_node.toml", "--with=large-join", "join.toml"}).exit_code, 0);
  EXPECT_THAT(file("join.toml"), HasSubstr("peers = \"all\""));
}

}  // namespace
}  // namespace hearsay::cli
