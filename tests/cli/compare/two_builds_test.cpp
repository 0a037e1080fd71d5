// `compare` shows how two builds or settings of a server differ.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class TwoBuilds : public ::testing::Test {
 protected:
  /// Each first send is dropped, so a write takes as long as a node waits to send it again.
  TwoBuilds() {
    std::filesystem::create_symlink(std::filesystem::path(HEARSAY_PROGRAM).replace_filename("beacon"),
                                    directory_.path("beacon"));
    directory_.write(
        "it.toml", "extends = '" HEARSAY_SOURCE_DIR
                   "/tools/study/beacon/beacon.toml'\n"
                   "nodes.command = './beacon {salt} {timeout} {tries} {resend} {address} {peer}'\n"
                   "nodes.values = { tries = 6, resend = 700 }\npublish = { versions = 4, interval = '2s' }\n"
                   "expect = [{ that = 'commit_latency.max <= 9s' }]\n"
                   "fault = [{ name = 'blink', kind = 'drop', probability = 1, protocol = 'udp', "
                   "at = '1.95s', for = '100ms', every = '2s' }]");
  }

  Ended compare(std::vector<std::string> words) const {
    words.insert(words.begin(), {"compare", "it.toml"});
    return hearsay(words, {.environment = {"COLUMNS=80"}, .directory = directory_.path("")});
  }

  static constexpr const char* kOld = "--against=./beacon 0 4000 6 200 {address} {peer}";

  Folder directory_;
};

TEST_F(TwoBuilds, TheTableAndTheChartGiveTheRatio) {
  const Ended ended = compare({kOld, "--vary=network.latency=1ms,2ms", "--repeat=2", "--svg=it.svg"});
  ASSERT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.out,
              AllOf(HasSubstr(" p50 "), HasSubstr("3.5×"), HasSubstr("slower"), HasSubstr("likely"),
                    Not(HasSubstr("connections")), Not(HasSubstr("Better, worse"))));
  EXPECT_THAT(
      text_of(directory_.path("it.svg")),
      AllOf(HasSubstr(">old build<"), HasSubstr(">Cost: bytes per write<"), Not(HasSubstr("connections"))));
}

TEST_F(TwoBuilds, TheGateComparesEachRowOnlyWithItsOldBuild) {
  const std::string latencies = "--vary=network.latency=1ms,300ms";
  EXPECT_EQ(compare({"--against=./beacon", latencies, "--gate", "--repeat=20"}).exit_code, 0);
  const Ended red = compare({kOld, "--gate", "--repeat=20", "--json=it.json"});
  EXPECT_EQ(red.exit_code, 1) << red.out;
  const nlohmann::json rows = nlohmann::json::parse(text_of(directory_.path("it.json")));
  EXPECT_EQ(rows[0]["settings"]["build"], "old");
  EXPECT_EQ(rows[1]["versus_reference"]["standing"], "worse");
  EXPECT_EQ(rows[1]["bounds"], "met");
}

TEST_F(TwoBuilds, TheChartSaysWhichBuildFails) {
  compare({"--against=./beacon 0 4000 1 200 {address} {peer}", "--repeat=2", "--svg=it.svg", "--gate",
           "--set=expect.that=missing == 0"});
  EXPECT_THAT(text_of(directory_.path("it.svg")),
              AllOf(HasSubstr(">✗ old build<"), HasSubstr(R"(class="alert">fails)")));
}

TEST_F(TwoBuilds, BuiltInNodesHaveNoOlderBuild) {
  directory_.write("it.toml", "cluster.nodes = 3");
  const Ended ended = compare({kOld});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("--against needs a program"));
}

/// The second setting refuses three of the four writes.
TEST_F(TwoBuilds, ASettingThatTakesFewerWritesIsNotTheCheapest) {
  const Ended ended = compare(
      {"--vary=nodes.values.most=4,1", "--repeat=2",
       "--set=nodes.write={ run = 'test {version} -le {most} -o {version} -gt 4 && echo v{version} | bash -c "
       "\"cat >/dev/tcp/{address}/7000\"' }"});
  EXPECT_THAT(std::regex_replace(ended.out + ended.err, std::regex("\\s+"), " "),
              AllOf(HasSubstr("most=1 takes only 25% of the writes that most=4 takes"),
                    ContainsRegex("meets all bounds is most=4, with [0-9]+ bytes per write")));
}

}  // namespace
}  // namespace hearsay::cli
