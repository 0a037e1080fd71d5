// A late write, a shared view and an invariant have their measured times.

#include <gmock/gmock.h>

#include "tests/cli/complaining.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class MeasuredTimes : public Complaining {};

/// The cut ends at 9.5 s, and each node pushes all that it has once a second.
constexpr const char* kCut =
    R"(fault = [{ kind = "partition", between = [0, "1..2"], at = "500ms", for = "9s" }]
)";

TEST_F(MeasuredTimes, AgreementAndInvariantsCountFromTheEndOfTheFaults) {
  const Ended ended =
      run("none", kCut + std::string(R"(nodes.agree = { send = "count\n", match = '^ok (\d+)' }
nodes.invariants.all = { send = "count\n", match = '^ok 4' }
expect = [{ that = "agreement_time <= 2s" }, { that = "invariant_time <= 2s" }]
)"),
          {"--json=it.json"});
  ASSERT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  for (const char* metric : {"agreement_time", "invariant_time"}) {
    const double ms = json("it.json")["programs"]["figures"][metric]["longest_ms"];
    EXPECT_GT(ms, 0) << metric;
    EXPECT_LE(ms, 1400) << metric;
  }
}

TEST_F(MeasuredTimes, ABoundBeyondTheDeadlineTakesInTheLateWrites) {
  const std::string late = kCut + std::string("publish.deadline = '2s'\nrun.bounds = 'measured'\n");
  EXPECT_EQ(run("none", late + "expect = [{ that = 'commit_latency.p50 <= 20s' }]", {"--repeat=1"}).exit_code,
            0);
  EXPECT_EQ(run("none", late + "expect = [{ that = 'commit_latency.p50 <= 3s' }]", {"--repeat=1"}).exit_code,
            1);
}

TEST_F(MeasuredTimes, AStoreKeepsWhenLateWritesArrived) {
  describe("none", kCut + std::string("publish.deadline = '2s'"));
  ASSERT_EQ(here({"sweep", "it.toml", "--loss=0,1%", "--repeat=1", "--store=it.db"}).exit_code, 0);
  const Ended shown = here({"report", "it.db", "--json=it.json"});
  EXPECT_THAT(shown.out, AllOf(HasSubstr("6.97s"), Not(HasSubstr(" lost "))));
  const nlohmann::json row = json("it.json")[0];
  EXPECT_EQ(row["versions"]["late"], 4);
  EXPECT_GT(row["commit_latency_ms"]["max"], 8500);
}

}  // namespace
}  // namespace hearsay::cli
