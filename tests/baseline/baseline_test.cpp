#include "store/baseline/baseline.hpp"

#include <gtest/gtest.h>

#include "base/errors.hpp"
#include "tests/baseline/blocks.hpp"

namespace hearsay::baseline {
namespace {

// The exact text of a baseline. Users commit such files, so later versions must still read them.
constexpr const char* kText = R"text({
 "scenarios": {
  "lossy": {
   "about": [
    "commit rate: 83.33%",
    "latency p50: 3.02s",
    "latency p90: too few commits",
    "latency p99: too few commits",
    "messages per run: 29.3"
   ],
   "commit": "all",
   "committed": "2 1 2",
   "expected": {
    "lost == 0": "1 0 1"
   },
   "keys": {
    "gossip.fanout": "3"
   },
   "latency": {
    "p50": {
     "committed": "2*1 2",
     "time": "3.02s"
    }
   },
   "learned": "9 7 8",
   "nodes": 4,
   "program": "hearsay 1.2.3 (abc)",
   "reached": "8 7 8",
   "runs": 3,
   "seed": 7,
   "sent": "2*30 28",
   "sum": 3020161,
   "versions": 2,
   "within": {
    "5s": "2*1 0"
   },
   "world": "sim"
  }
 },
 "schema": "hearsay/baseline/13"
}
)text";

TEST(Baseline, IsSortedJsonWithALineOfEachKind) { EXPECT_EQ(to_text(small_baseline()), kText); }

TEST(Baseline, IsReadBack) {
  const Baseline read = read_text(kText, "it.json");
  ASSERT_EQ(read.size(), 1U);
  const BaselineEntry& block = read.at("lossy");
  EXPECT_EQ(block.program, "hearsay 1.2.3 (abc)");
  EXPECT_EQ(block.world, "sim");
  EXPECT_EQ(block.keys.at("gossip.fanout"), "3");
  EXPECT_EQ(block.samples.nodes, 4U);
  EXPECT_EQ(block.samples.runs(), 3U);
  EXPECT_EQ(block.samples.pace.at("p50").latency, 3'020'000);
  EXPECT_EQ(to_text(read), kText);
}

TEST(Baseline, ScenariosHaveAnyNamesThatAreUtf8) {
  const std::string name = "dreißig \"Prozent\"\n";
  EXPECT_TRUE(read_text(to_text(small_baseline(name)), "it.json").contains(name));
  EXPECT_THROW(to_text(small_baseline("\xff")), InputError);
}

TEST(Baseline, NoScenarioIsABaselineToo) { EXPECT_TRUE(read_text(to_text({}), "it.json").empty()); }

}  // namespace
}  // namespace hearsay::baseline
