// Command lines of earlier releases.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;
using Json = nlohmann::json;

class OldCommands : public ::testing::Test {
 protected:
  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.folder = folder_.path(".")});
  }

  Json json_of(std::vector<std::string> words) const {
    words.insert(words.end(), {"--json", "-"});
    return Json::parse(here(words).out);
  }

  /// A scenario that needs several runs to show its rate.
  static constexpr const char* kRate =
      "world = 'sim'\ncluster.nodes = 10\n[[expect]]\nthat = 'commit_rate >= 90%'\n";

  Folder folder_;
  std::string file_ = folder_.write("it.toml", kRate);
};

TEST_F(OldCommands, OptionsWithoutEffectSaySoInOneLineAndAreNotInTheHelp) {
  ASSERT_EQ(here({"check", file_, "--update", "--repeat", "20"}).exit_code, 0);
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
           {"run", file_, "--alpha", "1e-3"},
           {"run", file_, "--max-lag", "20ms"},
           {"compare", file_, "--loss", "0,10%", "--repeat", "1", "--max-lag", "20ms"},
           {"sweep", file_, "--loss", "0,10%", "--max-lag", "20ms"},
           {"check", file_, "--alpha", "0.0001"},
           {"check", file_, "--max-lag", "20ms"},
           {"limit", file_, "--vary", "gossip.fanout=3,4", "--confidence", "99%"}}) {
    const std::string& option = words[words.size() - 2];
    const Ended ended = here(words);
    EXPECT_EQ(ended.exit_code, 0) << ended.err;
    EXPECT_THAT(lines_of(ended.err), ElementsAre(StartsWith(option + " has no effect: ")));
    EXPECT_THAT(here({words[0], "--help"}).out, Not(HasSubstr(option)));
  }
}

TEST_F(OldCommands, KeysWithoutEffectSaySoOnce) {
  const std::string old =
      folder_.write("old.toml", std::string(kRate) + "confidence = '99%'\nindifference = 0.8\n");
  const Ended ended = here({"run", "old.toml", "old.toml"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(lines_of(ended.err),
              ElementsAre(StartsWith("old.toml: \"confidence\" in [[expect]] has no effect: "),
                          StartsWith("old.toml: \"indifference\" in [[expect]] has no effect: ")));
  EXPECT_EQ(json_of({"run", old})["runs"], json_of({"run", file_})["runs"]);
  EXPECT_THAT(here({"list", "keys"}).out, Not(HasSubstr("indifference")));
}

TEST_F(OldCommands, RepeatAutoAddsRunsUpToMaxRuns) {
  const Json sure = json_of({"run", file_, "--repeat", "auto"});
  EXPECT_EQ(sure["verdict"], "pass");
  EXPECT_GT(sure["runs"], 2);
  EXPECT_EQ(json_of({"run", file_, "--repeat", "auto", "--check-determinism"})["runs"], sure["runs"]);
  const Ended ended = here({"run", file_, "--repeat", "auto", "--max-runs", "2", "--json", "-"});
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_EQ(Json::parse(ended.out)["runs"], 2);
  EXPECT_THAT(ended.err, HasSubstr("--repeat auto --max-runs 2"));
}

TEST_F(OldCommands, RepeatAutoAddsRunsInRealTimeToo) {
  const std::string live = folder_.write("live.toml", quick("[[expect]]\nthat = 'commit_rate >= 99%'\n"));
  const Json result = json_of({"run", live, "--repeat", "auto", "--max-runs", "2"});
  EXPECT_EQ(result["world"], "live");
  EXPECT_EQ(result["runs"], 2);
}

TEST_F(OldCommands, PlanStartsNothing) {
  const Ended ended = here({"run", folder_.write("endless.toml", endless()), "--plan", "--json", "it.json"});
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_THAT(ended.err, StartsWith("--plan only validates"));
  EXPECT_FALSE(std::filesystem::exists(folder_.path("it.json")));
}

TEST_F(OldCommands, ASearchHasAtMostMaxRunsOfEachValue) {
  for (const int most : {1, 60}) {
    const Json limit =
        json_of({"limit", file_, "--until", "commit_rate >= 70%", "--max-runs", std::to_string(most)});
    ASSERT_GT(limit["places"].size(), 2);
    for (const Json& place : limit["places"]) EXPECT_LE(place["runs"], most);
    EXPECT_TRUE(most == 1 || limit["holds"].is_string()) << limit;
  }
}

// The other hearsay is this one with another gossip interval, which it gets after all other settings.
TEST_F(OldCommands, AModelIsCheckedAgainstAnotherHearsay) {
  const std::string faster = folder_.write(
      "faster",
      "#!/bin/sh\n[ $1 = check ] && set -- \"$@\" --set gossip.interval=100ms\nexec " HEARSAY_PROGRAM
      " \"$@\"\n");
  std::filesystem::permissions(faster, std::filesystem::perms::owner_all);
  const Json same = json_of(
      {"check", file_, "--against", HEARSAY_PROGRAM, "--repeat", "20", "--loss", "30%", "--seed", "5"})[0];
  EXPECT_EQ(same["check"]["verdict"], "pass");
  for (const Json& subject : same["check"]["subjects"]) EXPECT_EQ(subject["baseline"], subject["now"]);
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
  const std::string other =
      folder_.write("other", "#!/bin/sh\n[ $1 = check ] && echo unknown key && exit 64\necho hearsay 0.0\n");
  std::filesystem::permissions(other, std::filesystem::perms::owner_all);
  const Ended ended = here({"check", file_, "--against", other});
  EXPECT_EQ(ended.exit_code, 64);
  EXPECT_THAT(ended.err, HasSubstr("refuses this scenario:\nunknown key"));
}

TEST_F(OldCommands, IntegersAreDecimal) {
  const Json result = json_of({"run", file_, "--seed", "010", "--repeat", "011", "--jobs", "09"});
  EXPECT_EQ(result["seed"], 10);
  EXPECT_EQ(result["runs"], 11);
  EXPECT_EQ(json_of({"run", file_, "--seed=0812", "--max-runs", "02"})["seed"], 812);
  EXPECT_EQ(json_of({"run", file_, "--seed", "00"})["seed"], 0);
  EXPECT_EQ(here({"explain", file_, "--version", "010"}).out,
            here({"explain", file_, "--version", "10"}).out);
  EXPECT_THAT(here({"up", "--nodes", "010", "--start-port", "065530"}).err, HasSubstr("node 9 port 65539"));
}

}  // namespace
}  // namespace hearsay::cli
