// Baselines and stores that releases wrote. tests/support/released has them, with their scenarios.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "store/sqlite.hpp"
#include "tests/cli/findings.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

class OldFiles : public ::testing::Test {
 protected:
  OldFiles() {
    for (const auto& file : std::filesystem::directory_iterator(HEARSAY_SOURCE_DIR "/tests/support/released"))
      directory_.write(file.path().filename().string(), text_of(file.path()));
  }

  /// Runs in the folder of the files. No line is wrapped.
  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=400"}, .directory = directory_.path(".")});
  }

  Json json_of(std::vector<std::string> words) const {
    words.insert(words.end(), {"--json", "-"});
    return Json::parse(here(words).out);
  }

  std::string text(const std::string& name) const { return text_of(directory_.path(name)); }

  Ended check_lossy(const std::string& baseline, std::vector<std::string> words = {}) const {
    words.insert(words.begin(), {"check", "lossy.toml", "--baseline", baseline});
    return here(words);
  }

  /// The metrics of the rows, without their comparisons, which follow today's rule.
  static Json figures(const Json& rows) {
    Json all = Json::array();
    for (Json row : rows) {
      for (Json& fault : row["faults"]) fault.erase("description");  // The fixtures are older than this key.
      all.push_back({row["settings"], row["runs"], row["versions"]["committed"], row["versions"]["lost"],
                     row["commit_latency_ms"], row["coverage"], row["messages"]["sent"], row["faults"],
                     row["lost_versions"].size(), row["trace_digest"], row["learned_digest"], row["theory"]});
    }
    return all;
  }

  Folder directory_;
};

TEST_F(OldFiles, ASimulatedBaselineStaysCurrentSinceSchema3) {
  for (const std::string name :
       {"baseline-3.json", "baseline-11.json", "baseline-12.json", "baseline-13.json"}) {
    EXPECT_EQ(check_lossy(name).exit_code, 0) << name;
    EXPECT_EQ(check_lossy(name, {"--loss=0"}).exit_code, 0) << name;
    const Ended worse = check_lossy(name, {"--loss=85%"});
    EXPECT_EQ(worse.exit_code, 1) << name;
    EXPECT_THAT(worse.out, Not(HasSubstr("other rules")));
  }
}

TEST_F(OldFiles, ABaselineOfAnotherMethodPassesIfAllIsTheSame) {
  for (const std::string name : {"baseline-1.json", "baseline-2.json"}) {
    const Ended ended = check_lossy(name);
    EXPECT_EQ(ended.exit_code, 0) << name << ended.out << ended.err;
  }
}

TEST_F(OldFiles, BesideAnotherMethodAWorseOrBetterMetricIsInconclusive) {
  const auto advises_update = AllOf(HasSubstr("by other rules"), HasSubstr("measure with --update"));
  for (const std::string name : {"baseline-1.json", "baseline-2.json"}) {
    const Ended worse = check_lossy(name, {"--loss=85%"});
    EXPECT_EQ(worse.exit_code, 2) << name;
    EXPECT_THAT(worse.out, AllOf(ContainsRegex("commit rate +[0-9.]+% +8.33%"), advises_update));
  }
  const Ended better = check_lossy("baseline-2.json", {"--loss=0"});
  EXPECT_EQ(better.exit_code, 2);
  EXPECT_THAT(better.out, AllOf(ContainsRegex("p50 latency +4s +3s"), advises_update));
}

TEST_F(OldFiles, ARenewedBaselineFailsARegression) {
  for (const std::string name : {"baseline-1.json", "baseline-2.json"}) {
    ASSERT_EQ(check_lossy(name, {"--update", "--repeat=30"}).exit_code, 0);
    const Json renewed = Json::parse(text(name));
    EXPECT_EQ(renewed["schema"], "hearsay/baseline/13");
    EXPECT_FALSE(renewed["scenarios"]["lossy"].contains("schema"));
    EXPECT_THAT(check_lossy(name).out, Not(HasSubstr("not compared")));
    EXPECT_EQ(check_lossy(name, {"--loss=85%"}).exit_code, 1) << name;
  }
}

TEST_F(OldFiles, AnUpdateOfAnotherScenarioKeepsTheOldBlock) {
  Json block = Json::parse(text("baseline-2.json"))["scenarios"]["lossy"];
  block["schema"] = "hearsay/baseline/2";
  ASSERT_EQ(here({"check", "serf.toml", "--baseline=baseline-2.json", "--update", "--repeat=20"}).exit_code,
            0);
  const Json both = Json::parse(text("baseline-2.json"))["scenarios"];
  EXPECT_TRUE(both.contains("serf"));
  EXPECT_EQ(both["lossy"], block);
  EXPECT_EQ(check_lossy("baseline-2.json", {"--loss=85%"}).exit_code, 2);
}

// Today, coverage shows that the nodes forgot. It was higher by the old rule, and schema 1 lacks it.
TEST_F(OldFiles, CoverageOfAnotherMeaningIsNoRegression) {
  EXPECT_EQ(here({"check", "wiped.toml", "--baseline=wiped-1.json"}).exit_code, 0);
  EXPECT_EQ(here({"check", "wiped.toml", "--baseline=wiped-2.json"}).exit_code, 2);
}

TEST_F(OldFiles, AProgramThatLosesWritesIsNoPassBesideAnotherMethod) {
  const Json result =
      json_of({"check", "program.toml", "--baseline=program-2.json",
               "--set=nodes.command=python3 " HEARSAY_SOURCE_DIR "/examples/flawed.py selfish"})[0];
  EXPECT_EQ(result["verdict"], "fail");
  EXPECT_EQ(result["check"]["verdict"], "inconclusive") << result["check"];
}

// That release took all commits back when a node died, and its latencies fell in step with the timers of the
// program.
TEST_F(OldFiles, FiguresOfProgramsThatHadAnotherMeaningAreNoRegression) {
  const Json result = json_of({"check", "killed.toml", "--baseline", "killed-3.json", "--set",
                               std::string("nodes.command=") + HEARSAY_EXAMPLE_NODE})[0];
  EXPECT_EQ(result["check"]["verdict"], "inconclusive") << result["check"];
  const Json rows = json_of({"report", "killed-6.db"});
  EXPECT_EQ(rows[0]["verdict"], "pass") << "the store has no facts for later checks";
  EXPECT_EQ(rows[0]["expectations"].size(), 3U);
}

TEST_F(OldFiles, ABaselineInRealTimeNeedsNoWorldOnTheCommandLine) {
  std::string live = text("baseline-1.json");
  directory_.write("live.json", live.replace(live.find("\"sim\""), 5, "\"live\""));
  EXPECT_EQ(here({"check", "lossy.toml", "--baseline", "live.json", "--dry-run"}).exit_code, 0);
  EXPECT_EQ(here({"check", "lossy.toml", "--baseline", "live.json", "--dry-run", "--world", "sim"}).exit_code,
            64);
}

// In serf-3.json, the preset still had the protocol swim.
TEST_F(OldFiles, ABaselineOfAnEarlierPresetIsOfAnotherMethod) {
  const auto check = [this](const std::string& option) {
    return here({"check", "serf.toml", "--repeat=40", "--baseline=serf-3.json", "--loss=30%", option});
  };
  const Ended old = check("--quiet");
  EXPECT_EQ(old.exit_code, 2);
  EXPECT_THAT(old.out, HasSubstr("by other rules"));
  ASSERT_EQ(check("--update").exit_code, 0);
  EXPECT_EQ(check("--quiet").exit_code, 0);
  EXPECT_EQ(check("--set=network.latency=300ms").exit_code, 1);
}

// Each file store-N.json is what the release reported of its store.
TEST_F(OldFiles, ReportShowsTheRowsOfEveryStoreAndLeavesItAsItIs) {
  for (const std::string name : {"store-1", "store-4", "store-5"}) {
    const std::string before = text(name + ".db");
    EXPECT_EQ(figures(json_of({"report", name + ".db"})), Json::parse(text(name + ".json"))) << name;
    EXPECT_THAT(here({"report", name + ".db"}).out, HasSubstr("measured 2 of 2 rows"));
    EXPECT_TRUE(text(name + ".db") == before) << name;
  }
}

TEST_F(OldFiles, AStoreOfServersKeepsTheirMembership) {
  for (const std::string name : {"store-6.db", "store-7.db", "store-8.db"}) {
    const Json rows = json_of({"report", name});
    EXPECT_EQ(rows[0]["programs"]["figures"]["detection"]["longest_ms"], 5938.021);
    EXPECT_EQ(rows[1]["programs"]["figures"]["false_deaths"], 4);
    EXPECT_GT(rows[1]["faults"][1]["hit"], 0);
    EXPECT_EQ(!here({"report", name}).out.contains("without the signatures"), name == "store-8.db");
  }
}

TEST_F(OldFiles, ASweepAddsNoRowToAnOldStore_AndReportStillShowsIt) {
  const std::vector<std::string> wiped = {"wiped.toml", "--loss=0,60%,70%", "--repeat=3"};
  const std::vector<std::string> members = {"members.toml", "--loss=0,50%,60%", "--repeat=2"};
  const std::vector<std::string> live = {"short.toml", "--vary=gossip.fanout=1,2,3", "--world=live",
                                         "--repeat=2"};
  for (auto [name, words] : std::map<std::string, std::vector<std::string>>{
           {"store-1.db", wiped},
           {"store-4.db", wiped},
           {"store-5.db", wiped},
           {"store-6.db", members},
           {"store-7.db", members},
           {"store-8.db", members},
           {"live-1.db", live},
           {"live-8.db", live},
           {"store-9.db", live},
           {"serf-5.db", {"serf.toml", "--loss=0,30%,40%", "--repeat=3"}}}) {
    SCOPED_TRACE(name);
    const std::string before = text(name);
    words.insert(words.begin(), {"sweep", "--store", name});
    const Ended refused = here(words);
    EXPECT_EQ(refused.exit_code, 64);
    EXPECT_THAT(refused.err, AllOf(HasSubstr("by other rules"), HasSubstr("--store")));
    EXPECT_TRUE(text(name) == before);
    const Ended shown = here({"report", name});
    EXPECT_EQ(shown.exit_code, 0) << shown.err;
    EXPECT_THAT(shown.out, HasSubstr("with other rules, measured"));
  }
}

TEST_F(OldFiles, ReportShowsAStoreWhoseScenarioHasRetiredKeys) {
  store::Database(directory_.path("store-1.db"), store::Database::Access::write)
      .run(
          "UPDATE sweep SET scenario = replace(scenario, '[[expect]]\nthat', "
          "'[[expect]]\nconfidence = 0.99\nindifference = 0.01\nthat')");
  ASSERT_TRUE(text("store-1.db").contains("indifference"));
  EXPECT_EQ(figures(json_of({"report", "store-1.db"})), Json::parse(text("store-1.json")));
}

TEST_F(OldFiles, ReportRefusesADamagedRow) {
  for (const std::string name : {"store-1.db", "store-4.db"}) {
    store::Database(directory_.path(name), store::Database::Access::write)
        .run("UPDATE versions SET sent = sent + 1 WHERE cell = 1");
    EXPECT_THAT(here({"report", name}).err, HasSubstr("is damaged: the results of row 1"));
  }
}

TEST_F(OldFiles, AStoreKeepsTheTimesOfLateVersions) {
  const Json row = json_of({"report", "store-10.db"})[0];
  EXPECT_EQ(row["versions"]["late"], 1);
  EXPECT_EQ(row["commit_latency_ms"]["min"], 3000);
}

TEST_F(OldFiles, AStoreKeepsTheWaitOfTheClock) {
  EXPECT_GT(json_of({"report", "store-9.db"})[0]["clock_wait_ms"], 100);
}

TEST_F(OldFiles, ASearchOfShardsKeepsItsFailure) {
  const Json old = Json::parse(text("search-1.json"))["parts"][0];
  for (const char* from : {"search-1.json", "new.json"}) {
    const Json merged =
        json_of({"merge", from, "--store", std::string(from) == "new.json" ? "newer.json" : "new.json"});
    EXPECT_EQ(merged["verdict"], "fail");
    EXPECT_EQ(merged["runs"], 16);
    for (const char* key : {"kind", "thresholds", "story"})
      EXPECT_EQ(merged["failure"][key], old["result"]["failure"][key]) << key;
  }
  EXPECT_THAT(text("newer.json"), HasSubstr(old["scenario"].dump()));
  EXPECT_THAT(text("newer.json"), HasSubstr(old["result"]["failure"]["repeat"].dump()));
}

TEST_F(OldFiles, ASearchOfRelease05KeepsItsFailuresAndItsUnfinishedPart) {
  const Json old = Json::parse(text("search-2.json"))["parts"];
  for (const char* from : {"search-2.json", "new.json"}) {
    const Json merged =
        json_of({"merge", from, "--store", std::string(from) == "new.json" ? "newer.json" : "new.json"});
    EXPECT_EQ(merged["runs"], old[0]["result"]["runs"].get<int>() + old[1]["survived"].get<int>());
    ASSERT_EQ(merged["failures"].size(), old[0]["result"]["failures"].size());
    for (const char* key : {"signature", "thresholds", "story", "count"})
      EXPECT_EQ(merged["failures"][0][key], old[0]["result"]["failures"][0][key]) << key;
    EXPECT_THAT(merged["rows"].dump(), HasSubstr("missing or unfinished: part 2 of 2"));
  }
}

TEST_F(OldFiles, PartsAndNightsWithAndWithoutARecordKeepTheirFailure) {
  const std::string signature = "lost-version: it never arrives, without faults";
  for (const char* part : {"search-3.json", "search-4.json"}) {
    const Json merged = json_of({"merge", part, "--nights", "nights-2.json"});
    EXPECT_EQ(merged["failure"]["signature"], signature) << part;
    EXPECT_FALSE(merged["failure"]["story"].empty()) << part;
    EXPECT_EQ(merged["nights"][0]["status"], "seen again") << part;
  }
  EXPECT_THAT(here({"merge", "--nights", "nights-2.json"}).out, HasSubstr("2 runs in 2 nights"));
}

TEST_F(OldFiles, APartAndNightsWithPairsKeepTheirFailure) {
  const std::string signature = "lost-version: it never arrives, without faults";
  const Json merged = json_of({"merge", "search-5.json", "--store", "new.json"});
  EXPECT_EQ(merged["failure"]["signature"], signature);
  EXPECT_FALSE(merged["failure"]["story"].empty());
  EXPECT_THAT(here({"merge", "--nights", "nights-3.json"}).out, HasSubstr(signature));
}

TEST_F(OldFiles, ASweepKeepsWhatAProgramDidWrong) {
  const std::string program = "nodes.command=python3 " HEARSAY_SOURCE_DIR "/examples/flawed.py selfish";
  const Json swept = json_of({"sweep", "program.toml", "--set", program, "--loss", "0,10%"});
  const Json& programs = swept[1]["programs"];
  EXPECT_EQ(findings_of(swept[1], "missing").at(0)["kind"], "not-sent") << programs;
  EXPECT_EQ(json_of({"report", "program.db"})[1]["programs"], programs);
}

}  // namespace
}  // namespace hearsay::cli
