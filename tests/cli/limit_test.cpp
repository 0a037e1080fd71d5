// `hearsay limit`: the breaking point it finds, and what it refuses.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/theory/push_law.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using Json = nlohmann::json;

class LimitTest : public ::testing::Test {
 protected:
  Ended limit(std::vector<std::string> options, const std::string& more = "") {
    const std::string text =
        "world = \"sim\"\ncluster.nodes = 50\npublish = { versions = 20, deadline = \"60s\" }\n" + more;
    options.insert(options.begin(), {"limit", directory_.write("it.toml", text)});
    return hearsay(options);
  }

  Json found(std::vector<std::string> options, const std::string& more = "") {
    options.insert(options.end(), {"--json", "-"});
    return Json::parse(limit(options, more).out);
  }

  Folder directory_;
};

/// "21.35%" as 0.2135.
double share_of(const Json& value) { return std::stod(value.get<std::string>()) / 100; }

/// The loss at which `push` commits 99 % of the versions that entered, by its exact law: 50 nodes, fanout 3,
/// 5 rounds.
double exact_breaking_point() {
  double holds = 0;
  double fails = 0.7;
  for (int step = 0; step < 30; ++step) {
    const double middle = (holds + fails) / 2;
    const std::vector<double> reach = theory::push_final_reach(50, 3, 5, middle, 3);
    (reach.back() / (1 - reach.front()) >= 0.99 ? holds : fails) = middle;
  }
  return holds;
}

// Three searches with different seeds. Each search claims to miss the exact breaking point with a probability
// of 5 %. The seeds are fixed, so the result is always the same.
TEST_F(LimitTest, StatisticsOfCoverageOfTheExactBreakingPointOfPush) {
  const double exact = exact_breaking_point();
  for (int seed = 1; seed < 30'000; seed += 10'000) {
    const Json json = found({"--vary", "fault.loss.probability=0..70%:0.5%", "--until", "commit_rate >= 99%",
                             "--seed", std::to_string(seed)});
    EXPECT_LE(share_of(json["holds"]), exact) << seed;
    EXPECT_GE(share_of(json["fails"]), exact) << seed;
    EXPECT_LT(share_of(json["fails"]) - share_of(json["holds"]), 0.0401) << seed;
  }
}

TEST_F(LimitTest, FindsTheLeastFanout) {
  const Json json =
      found({"--vary", "gossip.fanout=1..9", "--until", "commit_rate >= 90%"},
            "gossip.rounds = 2\n[[fault]]\nname = \"wifi\"\nkind = \"drop\"\nprobability = \"20%\"\n");
  EXPECT_EQ(json["schema"], "hearsay/limit/1");
  EXPECT_EQ(json["key"], "gossip.fanout");
  EXPECT_EQ(json["fails"], "3");
  EXPECT_EQ(json["holds"], "4");
  for (const Json& row : json["places"]) EXPECT_LE(row["committed"], row["versions"]);
}

// This must hold for each such key, even if the range has only two numbers.
TEST_F(LimitTest, TakesWholeNumbersOneByOneWhereTheKeyTakesNoOthers) {
  const std::string queue = "[[fault]]\nname = \"narrow\"\nkind = \"throttle\"\nrate = 1000\n";
  const auto tried = [&](const std::string& vary) {
    return found({"--vary", vary, "--until", "commit_rate >= 50%", "--set", "cluster.nodes=5"},
                 queue)["places"]
        .size();
  };
  for (const char* vary : {"gossip.fanout=1..2", "fault.narrow.queue=7..8", "cluster.nodes=3..4"})
    EXPECT_EQ(tried(vary), 2U) << vary;
  for (const char* vary : {"fault.loss.probability=0..1", "fault.narrow.rate=10..11"})
    EXPECT_GT(tried(vary), 2U) << vary;
}

TEST_F(LimitTest, SaysThatThereIsNone) {
  const Ended ended = limit({"--vary", "gossip.fanout=4,5", "--until", "commit_rate >= 50%"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.out, HasSubstr("commit_rate >= 50% holds at every value that was tried, from 4\nto 5."));
}

TEST_F(LimitTest, TheTextHasALineForEachRowAndTheAnswer) {
  const Ended ended = limit({"--vary", "gossip.fanout=1..4", "--until", "commit_latency.p90 <= 30s"});
  EXPECT_THAT(ended.out, AllOf(HasSubstr("gossip.fanout  runs  committed"),
                               HasSubstr("fails up to gossip.fanout = 1, and\nholds from 2 on.")));
  EXPECT_THAT(ended.err, IsEmpty());
}

TEST_F(LimitTest, AnInterruptedSearchShowsWhatItTried) {
  Process search({"limit", directory_.write("endless.toml", endless()), "--world", "live", "--loss", "0..70%",
                  "--until", "commit_rate >= 99%"});
  search.wait_for(" to ");
  search.signal(SIGINT);
  const Ended ended = search.wait();
  EXPECT_EQ(ended.exit_code, 130);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("The search was interrupted."), Not(HasSubstr("0/0"))));
}

TEST_F(LimitTest, BadInputEndsWith64AndStartsNothing) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> bad = {
      {{"--until", "lost == 0"}, "--until takes a condition on a rate"},
      {{"--vary", "gossip.fanout=1..4", "--until", "commit_rat >= 9"}, "--until:1:1: "},
      {{"--vary", "gossip.fanout=1..4", "--until", "lost == 0"}, "--until takes a condition on a rate"},
      {{"--vary", "gossip.fanout=3", "--until", "commit_rate >= 99%"}, "needs at least two values"},
      {{"--vary", "gossip.fanout", "--until", "commit_rate >= 99%"}, "write KEY=VALUE"},
      {{"--vary", "gossip.fanot=1..4", "--until", "commit_rate >= 99%"}, "did you mean \"fanout\"?"},
  };
  for (const auto& [options, why] : bad) {
    const Ended ended = limit(options);
    EXPECT_EQ(ended.exit_code, 64) << why;
    EXPECT_THAT(ended.err, HasSubstr(why));
    EXPECT_THAT(ended.out, IsEmpty()) << why;
  }
}

TEST(LimitNotes, NameAFaultThatNeverStarted) {
  const Folder directory;
  const Ended ended = hearsay({"limit", "--loss=0,90%",
                               directory.write("it.toml",
                                            "cluster.nodes = 5\npublish.deadline = '9s'\n"
                                            "fault = [{ name = 'split', kind = 'partition', between = [0, "
                                            "1], at = '18.9s' }]\ngossip.interval = '1ms'\n")});
  EXPECT_THAT(ended.out, ::testing::AllOf(HasSubstr("fault \"split\" never hit"),
                                          ::testing::Not(HasSubstr("with the fault"))))
      << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
