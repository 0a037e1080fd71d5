// `hearsay explain`: why versions were lost, and what would have saved them.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <regex>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

constexpr const char* kHard = R"(
cluster.nodes = 50
gossip.fanout = 2
publish.versions = 30
[[fault]]
name = "bad wifi"
kind = "drop"
probability = "45%"
[[fault]]
name = "split"
kind = "partition"
between = ["0..24", "25..49"]
at = "5s"
for = "4s"
)";

class Explain : public ::testing::Test {
 protected:
  std::string explain(std::vector<std::string> options, const std::string& text = kHard) {
    options.insert(options.begin(), {"explain", directory_.write("it.toml", text)});
    const Ended ended = hearsay(options);
    EXPECT_EQ(ended.exit_code, 0) << ended.err;
    return ended.out;
  }

  /// The versions that a run loses, as the text lists them.
  std::string lost(std::vector<std::string> options) {
    options.insert(options.begin(),
                   {"run", directory_.write("it.toml", kHard), "--world", "sim", "--json", "-"});
    const Json result = Json::parse(hearsay(options).out);
    std::vector<int> versions;
    for (const Json& version : result["lost_versions"]) versions.push_back(version["version"]);
    return fmt::format("{}", fmt::join(versions, ", "));
  }

  Folder directory_;
};

// Each remedy in the text must have the stated effect when a run uses it.
TEST_F(Explain, TellsWhatWouldHaveSavedLostVersions) {
  const std::string text = explain({});
  EXPECT_THAT(text, HasSubstr("7 of 30 versions are lost: " + lost({})));
  EXPECT_EQ(lost({"--set", "fault.bad wifi.probability=0"}), "");
  EXPECT_THAT(text, ContainsRegex("without \"bad wifi\" +all +-"));
  EXPECT_EQ(lost({"--set", "gossip.fanout=3"}), "2");
  EXPECT_THAT(text, ContainsRegex("fanout 3 +6 +- +\\+5[0-9]%"));
  EXPECT_EQ(lost({"--set", "gossip.rounds=6"}), "2, 3, 4, 10, 13, 19");
  EXPECT_THAT(text, ContainsRegex("rounds 6 +1 +-"));

  // The text also names the least values that lose nothing.
  for (const std::string parameter : {"fanout", "rounds"}) {
    std::smatch found;
    ASSERT_TRUE(std::regex_search(text, found, std::regex(parameter + " (\\d+) +all"))) << text;
    const int least = std::stoi(found[1]);
    EXPECT_EQ(lost({"--set", fmt::format("gossip.{}={}", parameter, least)}), "");
    EXPECT_NE(lost({"--set", fmt::format("gossip.{}={}", parameter, least - 1)}), "");
  }
  EXPECT_EQ(lost({"--set", "gossip.protocol=push-pull"}), "11");
  EXPECT_THAT(text, ContainsRegex("protocol push-pull +6 +-"));
}

// In these protocols, nodes go on until all have every version.
TEST_F(Explain, FindsThatVersionsNeededMoreTime) {
  const std::string slow = R"(
cluster.nodes = 10
gossip.protocol = "anti-entropy"
publish.deadline = "1500ms"
)";
  EXPECT_THAT(explain({"--loss", "20%"}, slow), ContainsRegex("publish.deadline = 3s +all +- +\\+0%"));
}

TEST_F(Explain, TriesTheParametersOfSwim) {
  const std::string serf =
      "cluster.nodes = 10\npublish.versions = 5\ngossip = { protocol = \"swim\", interval = \"200ms\" "
      "}\npublish.deadline = \"5s\"\n";
  EXPECT_THAT(explain({"--loss", "50%", "--seed", "2"}, serf),
              AllOf(ContainsRegex("retransmit 8 +all"), HasSubstr("exchange 15s")));
}

TEST_F(Explain, APassOfOneSeedSaysSoAndCompareCountsTheOthers) {
  const std::string file =
      directory_.write("it.toml", "world = 'sim'\ncluster.nodes = 10\n[[expect]]\nthat = 'lost == 0'\n");
  EXPECT_THAT(hearsay({"run", file}).out, HasSubstr("other seeds may fail"));
  EXPECT_THAT(hearsay({"run", file, "--repeat", "20"}).out, Not(HasSubstr("other seeds may fail")));
  EXPECT_THAT(hearsay({"compare", file, "--loss", "0,100%", "--repeat", "20"}).out,
              ContainsRegex("passing.* runs.* 20/20.* 0/20 "));
}

// This scenario writes only what differs from the defaults.
std::string drop_named(const std::string& name, const std::string& keys) {
  return fmt::format("[[fault]]\nname = \"{}\"\nkind = \"drop\"\n{}\n", name, keys);
}

TEST_F(Explain, NamesFaultsThatEachLoseEverything) {
  const std::string two = "world = \"sim\"\ncluster.nodes = 5\npublish.versions = 3\n" +
                          drop_named("a", "probability = 1\nto = 1") +
                          drop_named("harmless", "probability = 0.01") +
                          drop_named("b", "probability = 1\nto = 2");
  const std::string text = explain({}, two);
  EXPECT_THAT(text, ContainsRegex("without \"a\" and \"b\" +all"));
  EXPECT_THAT(text, ContainsRegex("without \"a\" +- "));
  EXPECT_THAT(explain({}, two + drop_named("c", "probability = 1\nto = 3")),
              ContainsRegex("without \"a\", \"b\" and \"c\" +all"));
}

TEST_F(Explain, TriesFaultsTogetherOnlyIfOneIsNotEnough) {
  EXPECT_THAT(explain({}), Not(HasSubstr("\" and \"")));
}

TEST_F(Explain, ShrinksAScenarioWithoutVersions) {
  const Ended ended =
      hearsay({"shrink", directory_.write("small.toml", "cluster.nodes = 20\n"), "--loss", "90%"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("versions = 1\n"));
}

TEST_F(Explain, FollowsAVersion) {
  const std::string text = explain({"--version", "3"});
  EXPECT_THAT(text,
              AllOf(HasSubstr("version 3 reached 49 of 50 nodes; node 19 learned it last, from node 12"),
                    HasSubstr("node 0 to node 25: dropped by \"bad wifi\""),
                    HasSubstr("node 16 to node 25: dropped by \"split\"")));
}

TEST_F(Explain, WhereNothingIsLostItNamesASeedThatLosesSome) {
  const std::string mild = "cluster.nodes = 30\n";
  const std::string text = explain({"--loss", "30%"}, mild);
  ASSERT_THAT(text, HasSubstr("no version is lost; seed "));
  const std::size_t at = text.rfind("--seed ") + 7;
  EXPECT_THAT(explain({"--loss", "30%", "--seed", text.substr(at, text.find_first_of(" \n", at) - at)}, mild),
              ContainsRegex("versions (is|are) lost: "));
}

TEST_F(Explain, ALiveRunIsSetAgainstTheSimulation) {
  const std::string text =
      explain({"--world", "live", "--loss", "100%", "--set", "publish.retry=false"}, quick());
  EXPECT_THAT(text, AllOf(HasSubstr("the live run and the simulation lost the same versions"),
                          HasSubstr("5 of 5 versions are lost"), Not(HasSubstr("about the simulation"))));
}

// In virtual time its runs repeat exactly.
TEST_F(Explain, AProgramOfTheUserIsRunAgain) {
  const std::string program = fmt::format(R"(
cluster = {{ nodes = 3, commit = "alive" }}
publish = {{ versions = 10, interval = "20ms", deadline = "2s" }}
network.latency = "1ms"
nodes = {{ command = "python3 {}/examples/flawed.py never-again", topology = "line" }}
[[fault]]
name = "wifi"
kind = "drop"
probability = "100%"
limit = 1
[[fault]]
name = "copies"
kind = "duplicate"
probability = "100%"
)",
                                          HEARSAY_SOURCE_DIR);
  const std::string text = explain({"--version", "1"}, program);
  EXPECT_THAT(text, AllOf(HasSubstr("1 of 10 writes is lost: 1\n"), HasSubstr("learned it last, from "),
                          ContainsRegex("write 1 reached [12] of 3 nodes"),
                          ContainsRegex("node . to node .: dropped by \"wifi\""),
                          ContainsRegex("without \"wifi\" +all +- +\\+"),
                          ContainsRegex("without \"copies\" +- +- +-"),
                          HasSubstr("nodes.topology = \"total\""), Not(HasSubstr("fanout"))));
}

TEST_F(Explain, AVersionThatIsNotPublishedIsRefused) {
  EXPECT_EQ(hearsay({"explain", directory_.write("it.toml", kHard), "--version", "31"}).exit_code, 64);
}

}  // namespace
}  // namespace hearsay::cli
