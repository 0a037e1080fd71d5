// Command lines of earlier releases.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;
using Json = nlohmann::json;

class OldCommands : public ::testing::Test {
 protected:
  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.directory = directory_.path(".")});
  }

  Json json_of(std::vector<std::string> words) const {
    words.insert(words.end(), {"--json", "-"});
    return Json::parse(here(words).out);
  }

  /// A scenario that needs several runs to show its rate.
  static constexpr const char* kRate =
      "world = 'sim'\ncluster.nodes = 10\n[[expect]]\nthat = 'commit_rate >= 90%'\n";

  Folder directory_;
  std::string file_ = directory_.write("it.toml", kRate);
};

TEST_F(OldCommands, RetiredOptionsAreUnknown) {
  for (const auto& [command, option] : {std::pair<std::string, std::string>("run", "--alpha"),
                                        {"run", "--max-lag"},
                                        {"run", "--max-runs"},
                                        {"run", "--plan"},
                                        {"compare", "--max-lag"},
                                        {"sweep", "--max-lag"},
                                        {"check", "--alpha"},
                                        {"check", "--max-lag"},
                                        {"limit", "--max-runs"},
                                        {"limit", "--confidence"}}) {
    const Ended ended = here({command, file_, option + "=1"});
    EXPECT_EQ(ended.exit_code, 64);
    EXPECT_THAT(ended.err, HasSubstr(fmt::format("{}: there is no option \"{}\"", command, option)));
  }
}

TEST_F(OldCommands, RetiredKeysAreUnknown) {
  for (const std::string key : {"confidence", "indifference"}) {
    const Ended ended = here({"run", directory_.write("old.toml", kRate + key + " = 0.8\n")});
    EXPECT_EQ(ended.exit_code, 64);
    EXPECT_THAT(ended.err, HasSubstr("unknown key \"" + key + '"'));
  }
}

TEST_F(OldCommands, RepeatAutoAddsRunsUntilTheRateIsSure) {
  const Json sure = json_of({"run", file_, "--repeat", "auto"});
  EXPECT_EQ(sure["verdict"], "pass");
  EXPECT_GT(sure["runs"], 2);
  EXPECT_EQ(json_of({"run", file_, "--repeat", "auto", "--check-determinism"})["runs"], sure["runs"]);
}

TEST_F(OldCommands, RepeatAutoAddsRunsInRealTimeToo) {
  const std::string live = directory_.write("live.toml", quick("[[expect]]\nthat = 'commit_rate >= 80%'\n"));
  const Json result = json_of({"run", live, "--repeat", "auto"});
  EXPECT_EQ(result["world"], "live");
  EXPECT_GT(result["runs"], 1);
}

// The other hearsay is this one with another gossip interval, which it gets after all other settings.
TEST_F(OldCommands, AModelIsCheckedAgainstAnotherHearsay) {
  const std::string faster = directory_.write(
      "faster",
      "#!/bin/sh\n[ $1 = check ] && set -- \"$@\" --set gossip.interval=100ms\nexec " HEARSAY_PROGRAM
      " \"$@\"\n");
  std::filesystem::permissions(faster, std::filesystem::perms::owner_all);
  const Json same = json_of(
      {"check", file_, "--against", HEARSAY_PROGRAM, "--repeat", "20", "--loss", "30%", "--seed", "5"})[0];
  EXPECT_EQ(same["check"]["verdict"], "pass");
  for (const Json& metric : same["check"].at("metrics")) EXPECT_EQ(metric["baseline"], metric["now"]);
  EXPECT_EQ(here({"check", file_, "--against", faster, "--repeat", "30"}).exit_code, 1);

  ASSERT_EQ(here({"check", file_, "--update", "--repeat", "30"}).exit_code, 0);
  const Json both =
      json_of({"check", file_, "--baseline", "baseline.json", "--against", faster, "--repeat", "30"});
  ASSERT_EQ(both.size(), 2);
  EXPECT_EQ(both[0]["check"]["verdict"], "pass");
  EXPECT_EQ(both[1]["check"]["verdict"], "fail");
  EXPECT_EQ(both[1]["check"]["against"], faster);
}

TEST_F(OldCommands, WhatTheOtherHearsayRefusesIsShown) {
  const std::string other = directory_.write(
      "other", "#!/bin/sh\n[ $1 = check ] && echo unknown key && exit 64\necho hearsay 0.0\n");
  std::filesystem::permissions(other, std::filesystem::perms::owner_all);
  const Ended ended = here({"check", file_, "--against", other});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("refuses this scenario:\nunknown key"));
}

TEST_F(OldCommands, IntegersAreDecimal) {
  const Json result = json_of({"run", file_, "--seed", "010", "--repeat", "011", "--jobs", "09"});
  EXPECT_EQ(result["seed"], 10);
  EXPECT_EQ(result["runs"], 11);
  EXPECT_EQ(json_of({"run", file_, "--seed=0812"})["seed"], 812);
  EXPECT_EQ(json_of({"run", file_, "--seed", "00"})["seed"], 0);
  EXPECT_EQ(here({"explain", file_, "--version", "010"}).out,
            here({"explain", file_, "--version", "10"}).out);
  EXPECT_THAT(here({"up", "--nodes", "010", "--start-port", "065530"}).err, HasSubstr("node 9 port 65539"));
}

}  // namespace
}  // namespace hearsay::cli
