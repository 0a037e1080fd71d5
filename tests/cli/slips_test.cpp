// Mistakes that people make. Each error must say what to type instead.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

std::string advice_on(const std::string& scenario, std::vector<std::string> options = {}) {
  const Folder directory;
  options.insert(options.begin(),
                 {"run", directory.write("it.toml", "cluster.nodes = 5\n" + scenario), "--dry-run"});
  const Ended ended = hearsay(options);
  EXPECT_EQ(ended.exit_code, 64);
  return ended.err;
}

TEST(Slips, InAScenario) {
  EXPECT_THAT(advice_on("[fault]\nname = 'a'"), HasSubstr("[[fault]]"));
  EXPECT_THAT(advice_on("[expect]\nthat = 'a'\n[expect]\nthat = 'b'"), HasSubstr("write [[expect]]"));
  EXPECT_THAT(advice_on("[[fault]]\nname = 'a'\nkind = 'loss'"), HasSubstr("did you mean \"drop\""));
  EXPECT_THAT(advice_on("[[fault]]\nkind = partition"), HasSubstr("need quotes: \"partition\""));
  EXPECT_THAT(advice_on("[[fault]]\r\nfor = 30s # long\r\n"), HasSubstr("need quotes: \"30s\""));
  EXPECT_THAT(advice_on("[[expect]]\nthat = 'latency <= 3s'"), HasSubstr("\"commit_latency.p99\""));
  EXPECT_THAT(advice_on("name = \"a"), HasSubstr("write \" at its end"));
  EXPECT_THAT(advice_on("gossip.interval = 5"), HasSubstr("such as \"1s\""));
  EXPECT_THAT(advice_on("gossip.protocol = 'serf'"), HasSubstr("write like = \"serf-lan\""));
}

TEST(Slips, ARepeatedPresetKeepsTheParametersOfTheExtendedFile) {
  const Folder directory;
  const std::string base = directory.write("base.toml", "gossip = { like = 'consul', fanout = 0 }");
  EXPECT_THAT(advice_on("extends = '" + base + "'\ngossip.like = 'consul'"), HasSubstr("\"fanout\""));
}

TEST(Slips, InOptions) {
  EXPECT_THAT(advice_on("", {"--set", "fanout=3"}), HasSubstr("gossip.fanout"));
  EXPECT_THAT(advice_on("", {"--fanout", "3"}), HasSubstr("--set gossip.fanout="));
  EXPECT_THAT(advice_on("", {"--set", "loss=30%"}), HasSubstr("write --loss"));
  EXPECT_THAT(advice_on("", {"--start-port", "0"}), HasSubstr("--set cluster.start_port="));
  EXPECT_THAT(hearsay({"compare", HEARSAY_SCENARIOS "/loss-30.toml", "--set", "gossip.fanout=3,4"}).err,
              HasSubstr("write --vary gossip.fanout=3,4"));
}

void expect_valid_scenario(const std::string& scenario) {
  const Folder directory;
  const Ended ended =
      hearsay({"run", directory.write("it.toml", "cluster.nodes = 5\n" + scenario), "--dry-run"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST(Slips, TheWordsOfOtherToolsLeadToAValidFault) {
  struct Slip {
    std::string others;
    std::string wrong;
    std::string advice;
    std::string right = advice;
  };
  const std::vector<Slip> slips = {
      {"kind = 'drop', probability = 0.2", "nodes = [1, 2]", R"("from")", "from = [1, 2]"},
      {"kind = 'drop', probability = 0.2", "stream = 'upstream'", R"("to")", "to = 1"},
      {"kind = 'drop', probability = 0.2", "duration = '3s'", R"("for")", "for = '3s'"},
      {"kind = 'drop', probability = 0.2", "mode = 'one'", "from = { count = 1 }"},
      {"kind = 'drop'", "toxicity = 0.2", R"("probability")", "probability = 0.2"},
      {"kind = 'kill', nodes = 1", "for = '3s'", R"(restart_after = "3s")"},
      {"kind = 'kill', nodes = 1", "duration = '3s'", R"(restart_after = "3s")"},
      {"kind = 'kill'", "selector = 1", R"("nodes")", "nodes = 1"},
      {"kind = 'kill'", "mode = 'one'", "nodes = { count = 1 }"},
      {"kind = 'delay'", "latency = '1s'", R"("delay")", "delay = '1s'"},
      {"kind = 'delay'", "jitter = '1s'", R"(delay = "80ms..120ms")"},
      {"kind = 'partition'", "target = 1", R"("between")", "between = [0, 1]"},
      {"kind = 'partition', between = [0, 1]", "stream = 'upstream'", R"(direction = "one-way")"},
      {"delay = '1s'", "kind = 'delay', probability = 0.2", R"(kind = "reorder", probability = "20%")"},
      {"delay = '1s'", "action = 'delay'", R"(mean "kind")", "kind = 'delay'"},
      {"probability = 0.2", "kind = 'drop', correlation = 0.5", R"(kind = "burst", burst_length = 3)"},
      {"probability = 0.2", "kind = 'reset_peer'", R"(mean "reset")", "kind = 'reset'"},
      {"nodes = 1", "kind = 'pod-kill'", R"(mean "kill")", "kind = 'kill'"},
      {"at = '1s'", "kind = 'timeout'", R"(kind = "drop", probability = "100%")"},
      {"at = '1s'", "kind = 'bandwidth'", R"(kind = "throttle", bytes = "10000/s")"},
  };
  for (const Slip& slip : slips) {
    const auto with = [&](const std::string& keys) {
      return "fault = [{" + slip.others + ", " + keys + "}]";
    };
    EXPECT_THAT(advice_on(with(slip.wrong)), HasSubstr(slip.advice));
    EXPECT_THAT(advice_on(with(slip.wrong)), ::testing::Not(HasSubstr("known names")));
    expect_valid_scenario(with(slip.right));
  }
  EXPECT_THAT(advice_on("[[toxics]]"), HasSubstr("[[fault]]"));
}

TEST(Slips, TheThresholdsOfK6LeadToAValidExpectation) {
  const auto that = [](const std::string& text) { return "expect = [{ that = '" + text + "' }]"; };
  for (const auto& [wrong, right] :
       {std::pair<std::string, std::string>{"p(95)<200", "commit_latency.p95 < 200ms"},
        {"http_req_duration: p(95)<200", "commit_latency.p95 < 200ms"},
        {"http_req_failed<0.01", "commit_rate > 99%"}}) {
    EXPECT_THAT(advice_on(that(wrong)), HasSubstr(right));
    expect_valid_scenario(that(right));
  }
  EXPECT_THAT(advice_on(that("avg<200")), HasSubstr("commit_latency.p50"));
  EXPECT_THAT(advice_on(that("commit_latency.med<200")), HasSubstr(R"(the median is "p50")"));
  EXPECT_THAT(advice_on(that("commit_latency.p(95)<200")), HasSubstr("without parentheses"));
  EXPECT_THAT(advice_on("[thresholds]"), HasSubstr("[[expect]]"));
}

}  // namespace
}  // namespace hearsay::cli
