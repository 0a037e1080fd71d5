// `compare` answers "which setting?", and `init` fits the standard suite to built-in nodes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>

#include "tests/cli/process.hpp"
#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class WhichSetting : public ::testing::Test {
 protected:
  /// With a fanout of 1, versions get lost. With an interval of 400 ms, they are late.
  WhichSetting() {
    directory_.write("it.toml", R"(cluster.nodes = 20
network.latency = "1ms"
gossip = { fanout = 3, rounds = 8, interval = "100ms" }
publish = { versions = 50, interval = "100ms" }
fault = [{ name = "loss", kind = "drop", probability = "10%" }]
expect = [{ that = "commit_rate >= 99.5%" }, { that = "commit_latency.p99 <= 700ms" }])");
  }

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=80"}, .directory = directory_.path("")});
  }

  std::string file(std::string_view name) const { return text_of(directory_.path(name)); }

  Folder directory_;
};

TEST_F(WhichSetting, EachFileNamesTheCheapestThatMeetsTheBounds) {
  here({"compare", "it.toml", "--vary", "gossip.fanout=1,3,5", "--vary", "gossip.interval=100ms,400ms",
        "--repeat", "30", "--markdown", "it.md", "--svg", "it.svg", "--json", "it.json"});
  const std::string cheapest = "gossip.fanout=3 gossip.interval=100ms";
  EXPECT_THAT(file("it.md"), AllOf(HasSubstr(cheapest), HasSubstr("| p99 | msgs/version |"),
                                   HasSubstr("| met, cheapest |")));
  EXPECT_THAT(file("it.svg"), AllOf(HasSubstr(", cheapest<"), HasSubstr(": commit_latency.p99 &lt;= 700ms;"),
                                    HasSubstr("Cost: messages per version"), Not(HasSubstr("var("))));
  std::vector<std::string> fits;
  for (const auto& row : nlohmann::json::parse(file("it.json")))
    fits.push_back(row["bounds"].get<std::string>() + (row["cheapest"] == true ? "!" : ""));
  EXPECT_THAT(fits, ::testing::ElementsAre("missed", "missed", "met!", "missed", "met", "missed"));
}

TEST_F(WhichSetting, ABoundWithoutAUsualColumnGetsOne) {
  directory_.write(
      "max.toml",
      "extends = 'it.toml'\nexpect = [{ that = 'commit_latency.max <= 1s' }, { that = 'lost == 0' }]");
  here({"compare", "max.toml", "--vary", "gossip.fanout=3,5", "--repeat", "2", "--markdown", "it.md"});
  EXPECT_THAT(file("it.md"), HasSubstr("| max | lost (worst run) |"));
}

TEST_F(WhichSetting, LimitNamesTheTimeThatItCounts) {
  const Ended ended = here({"limit", "it.toml", "--vary", "gossip.interval=10ms..200ms", "--until",
                            "commit_latency.p90 <= 150ms", "--svg", "it.svg"});
  EXPECT_THAT(ended.out, HasSubstr("committed within"));
  EXPECT_THAT(file("it.svg"), HasSubstr(">Versions that commit within 150ms"));
}

TEST_F(WhichSetting, AListOfValuesNeedsVary) {
  EXPECT_THAT(here({"compare", "it.toml", "--fanout", "2,3,4"}).err, HasSubstr("--vary gossip.fanout=A,B,C"));
}

using BuiltinSuite = WhichSetting;

TEST_F(BuiltinSuite, FitsAFewNodes_AndFailsSlowerGossip) {
  directory_.write("few.toml", "extends = 'it.toml'\ncluster.nodes = 4\ngossip.interval = '20ms'");
  EXPECT_THAT(here({"init", "--node", "few.toml", "--with", "standard", "suite"}).out,
              HasSubstr("created 12 scenarios"));
  EXPECT_THAT(file("suite/frozen-node.toml"), HasSubstr(R"(nodes = 3, at = "200ms", for = "800ms")"));
  EXPECT_EQ(here({"check", "suite", "--update", "--repeat", "40"}).exit_code, 0);
  EXPECT_EQ(here({"check", "suite"}).exit_code, 0);
  EXPECT_EQ(here({"check", "suite", "--set", "gossip.interval=40ms"}).exit_code, 1);
}

TEST_F(BuiltinSuite, IsTheShippedOneForTwelveNodes) {
  const std::filesystem::path shipped = HEARSAY_SOURCE_DIR "/scenarios/resilience";
  ASSERT_EQ(here({"init", "--node", shipped / "calm.toml", "--with", "standard", "suite"}).exit_code, 0);
  const auto keys_in = [](const std::string& text) {
    return std::regex_replace(text.substr(text.find("extends =")), std::regex("1500ms"), "1.5s");
  };
  for (const std::filesystem::path& path : std::filesystem::directory_iterator(shipped)) {
    if (path.filename() == "calm.toml") continue;
    EXPECT_EQ(keys_in(file("suite/" + path.filename().string())), keys_in(text_of(path))) << path;
  }
}

using RowsAndBounds = WithServers;

constexpr const char* kTenNodes = "cluster.nodes = 10\npublish = { versions = 20, interval = '100ms' }\n";

TEST_F(RowsAndBounds, ABoundHidesNeitherAnotherOneNorTheCost) {
  const std::string table = command("compare",
                                    kTenNodes + fault("wifi", "drop", "probability = 0.3\nfor = '1s'") +
                                        expect("commit_rate >= 90%") + expect("commit_rate >= 80%") +
                                        "during = 'wifi'\n" + expect("messages.sent <= 100000"),
                                    {"--vary=gossip.fanout=1,2", "--repeat=10", "--markdown=-"})
                                .out;
  EXPECT_THAT(table, HasSubstr("| commit rate |"));
  EXPECT_THAT(table, HasSubstr("| msgs/version |"));
  EXPECT_THAT(table, HasSubstr("80% during wifi"));
}

TEST_F(RowsAndBounds, AMissedBoundShowsItsOwnWorstRun) {
  const std::string table =
      command("compare",
              "cluster.nodes = 10\npublish.versions = 20\n" + fault("loss", "drop", "probability = 0.1") +
                  expect("messages.dropped <= 300") + expect("messages.dropped >= 1"),
              {"--loss=5%,10%", "--repeat=20", "--markdown=-"})
          .out;
  EXPECT_THAT(table, HasSubstr("| 345 |"));
}

TEST_F(RowsAndBounds, AVersionBeyondItsDeadlineHasItsTime) {
  const std::string late =
      "cluster.nodes = 2\nnetwork.latency = '1s'\ngossip.rounds = 1\n"
      "publish = { versions = 100, interval = '100ms', deadline = '1500ms', fanout = 1 }\n";
  EXPECT_THAT(command("compare", late, {"--loss=0,1%", "--repeat=1"}).out,
              AllOf(HasSubstr(" 3s "), HasSubstr("the deadline of 1.5s")));
  EXPECT_THAT(command("explain", late, {}).out, HasSubstr("on all nodes only after the deadline"));
}

TEST_F(RowsAndBounds, FilesWithOtherNetworksDoNotCompete) {
  const std::string bounded = kTenNodes + std::string("expect = [{ that = 'commit_latency.max <= 60s' }]\n");
  EXPECT_THAT(command("compare", bounded + "network.latency = '1ms'",
                      {directory_.write("wan.toml", bounded + "network.latency = '1s'"), "--repeat=40"})
                  .out,
              ::testing::Not(HasSubstr("cheapest")));
}

TEST_F(RowsAndBounds, NoIntervalBeginsAtAll) {
  EXPECT_THAT(command("compare", "cluster.nodes = 2\npublish = { versions = 1000, interval = '1ms' }",
                      {"--vary=gossip.rounds=1,2", "--repeat=100", "--details", "--markdown=-"})
                  .out,
              HasSubstr("99.99..100%"));
}

TEST_F(RowsAndBounds, TheChartOfALimitCountsNoUndecidedValue) {
  EXPECT_THAT(
      command("limit", "cluster.nodes = 2\ngossip = { fanout = 1, rounds = 1 }\npublish.versions = 100",
              {"--vary=gossip.rounds=1,4,8", "--until=commit_rate >= 50.2%", "--svg=-"})
          .out,
      ::testing::Not(HasSubstr("that was tried")));
}

}  // namespace
}  // namespace hearsay::cli
