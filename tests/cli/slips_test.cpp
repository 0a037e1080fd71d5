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
  const Folder folder;
  options.insert(options.begin(),
                 {"run", folder.write("it.toml", "cluster.nodes = 5\n" + scenario), "--dry-run"});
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
  const Folder folder;
  const std::string base = folder.write("base.toml", "gossip = { like = 'consul', fanout = 0 }");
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

}  // namespace
}  // namespace hearsay::cli
