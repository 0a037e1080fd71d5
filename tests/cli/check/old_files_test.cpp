// Baselines and stores that releases wrote. tests/support/released has them, with their scenarios.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "store/sqlite.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

class OldFiles : public ::testing::Test {
 protected:
  OldFiles() {
    for (const auto& file : std::filesystem::directory_iterator(HEARSAY_SOURCE_DIR "/tests/support/released"))
      folder_.write(file.path().filename().string(), text_of(file.path()));
  }

  /// Runs in the folder of the files. No line is wrapped.
  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=400"}, .folder = folder_.path(".")});
  }

  Json json_of(std::vector<std::string> words) const {
    words.insert(words.end(), {"--json", "-"});
    return Json::parse(here(words).out);
  }

  std::string text(const std::string& name) const { return text_of(folder_.path(name)); }

  static std::vector<std::string> subjects(const Json& result) {
    std::vector<std::string> all;
    for (const Json& subject : result["check"]["subjects"]) all.push_back(subject["subject"]);
    return all;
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

  Folder folder_;
};

TEST_F(OldFiles, EveryBaselinePassesCatchesARegressionAndIsRenewed) {
  for (const std::string name : {"baseline-1.json", "baseline-2.json", "baseline-3.json"}) {
    const Ended ended = here({"check", "lossy.toml", "--baseline", name});
    EXPECT_EQ(ended.exit_code, 0) << name << ended.out << ended.err;
    EXPECT_EQ(here({"check", "lossy.toml", "--baseline", name, "--loss", "85%"}).exit_code, 1) << name;
    EXPECT_EQ(here({"check", "lossy.toml", "--baseline", name, "--update", "--repeat", "30"}).exit_code, 0);
    EXPECT_THAT(text(name), AllOf(HasSubstr("hearsay/baseline/3"), Not(HasSubstr("baseline/1")),
                                  Not(HasSubstr("baseline/2"))));
    EXPECT_THAT(here({"check", "lossy.toml", "--baseline", name}).out, Not(HasSubstr("not compared")));
  }
}

// With retries, a loss of 60 % commits as much as a loss of 30 % did without them.
TEST_F(OldFiles, TheFirstBaselinesAreComparedWithoutRetries) {
  const Json same = json_of({"check", "lossy.toml", "--baseline", "baseline-1.json"})[0];
  EXPECT_THAT(subjects(same), ElementsAre("commit_rate", "messages.sent", "commit_rate >= 50%"));
  for (const Json& subject : same["check"]["subjects"]) EXPECT_EQ(subject["baseline"], subject["now"]);
  EXPECT_THAT(same["check"]["told"].dump(),
              AllOf(HasSubstr("publish.retry = false"), HasSubstr("nodes reached, p50 latency"),
                    HasSubstr("--update")));
  const Ended worse = here({"check", "lossy.toml", "--baseline", "baseline-1.json", "--loss", "60%"});
  EXPECT_EQ(worse.exit_code, 1);
  EXPECT_THAT(worse.out, HasSubstr("--set publish.retry=false --repeat 1 "));
}

// Today, coverage shows that the nodes forgot. It was higher by the old rule, and recovery never came.
TEST_F(OldFiles, CoverageOfAnotherMeaningRaisesNoAlarm) {
  for (const std::string name : {"wiped-1.json", "wiped-2.json"}) {
    const Json result = json_of({"check", "wiped.toml", "--baseline", name})[0];
    EXPECT_EQ(result["check"]["verdict"], "pass") << result["check"];
    EXPECT_LT(result["coverage"], 0.5);
    EXPECT_THAT(subjects(result), Not(::testing::Contains(HasSubstr("coverage"))));
  }
  EXPECT_THAT(subjects(json_of({"check", "lossy.toml", "--baseline", "baseline-2.json"})[0]),
              ::testing::Contains("coverage"));
}

TEST_F(OldFiles, OfAProgramOnlyWhatItLosesIsCompared) {
  const auto check = [&](const std::string& program) {
    return json_of(
        {"check", "program.toml", "--baseline", "program-2.json", "--set", "nodes.command=" + program})[0];
  };
  const Json same = check(HEARSAY_EXAMPLE_NODE);
  EXPECT_EQ(same["check"]["verdict"], "pass") << same["check"];
  EXPECT_THAT(subjects(same),
              ::testing::Each(::testing::AnyOf("commit_rate", "gone == 0", "missing == 0", "crashes == 0")));
  EXPECT_EQ(same["check"]["subjects"][0]["pairs"], nullptr);
  EXPECT_THAT(same["check"]["told"].dump(),
              HasSubstr("at all: nodes reached, acknowledged and checked writes, p50 latency"));
  EXPECT_EQ(check("python3 " HEARSAY_SOURCE_DIR "/examples/flawed.py selfish")["check"]["verdict"], "fail");
}

// That release took all commits back when a node died, and its latencies fell in step with the timers of the
// program.
TEST_F(OldFiles, FiguresOfProgramsThatHadAnotherMeaningRaiseNoAlarm) {
  const Json result = json_of({"check", "killed.toml", "--baseline", "killed-3.json", "--set",
                               std::string("nodes.command=") + HEARSAY_EXAMPLE_NODE})[0];
  EXPECT_EQ(result["check"]["verdict"], "pass") << result["check"];
  EXPECT_THAT(subjects(result),
              ::testing::UnorderedElementsAre("acknowledged", "gone == 0", "missing == 0", "crashes == 0"));
  EXPECT_THAT(result["check"]["told"].dump(), HasSubstr("commit rate, nodes reached, p50 latency"));
  const Json rows = json_of({"report", "killed-6.db"});
  EXPECT_EQ(rows[0]["verdict"], "pass") << "the store has no facts for later checks";
  EXPECT_EQ(rows[0]["expectations"].size(), 3U);
}

TEST_F(OldFiles, ABaselineInRealTimeNeedsNoWorldOnTheCommandLine) {
  std::string live = text("baseline-1.json");
  folder_.write("live.json", live.replace(live.find("\"sim\""), 5, "\"live\""));
  EXPECT_EQ(here({"check", "lossy.toml", "--baseline", "live.json", "--dry-run"}).exit_code, 0);
  EXPECT_EQ(here({"check", "lossy.toml", "--baseline", "live.json", "--dry-run", "--world", "sim"}).exit_code,
            64);
}

// serf-3.json and serf-5.db are of the time when presets had the protocol swim.
TEST_F(OldFiles, ABaselineOfAnEarlierPresetIsCheckedWithItsModel) {
  const std::vector<std::string> check = {"check",    "serf.toml", "--loss",     "30%",
                                          "--repeat", "40",        "--baseline", "serf-3.json"};
  const auto with = [&](const std::string& word) {
    std::vector<std::string> words = check;
    words.push_back(word);
    return here(words);
  };
  const Json old = json_of(check)[0];
  EXPECT_EQ(old["check"]["verdict"], "pass") << old["check"];
  EXPECT_THAT(old["check"]["told"].dump(), HasSubstr("simpler built-in protocol for serf-lan"));
  EXPECT_EQ(old["messages"], json_of({"run", "serf.toml", "--loss", "30%", "--repeat", "40", "--set",
                                      "gossip.protocol=swim", "--set", "gossip.interval=200ms"})["messages"]);
  EXPECT_THAT(with("--set=gossip.size=400").err, HasSubstr("has no gossip.size"));

  ASSERT_EQ(with("--update").exit_code, 0);
  const Json renewed = json_of(check)[0];
  EXPECT_EQ(renewed["check"]["verdict"], "pass");
  EXPECT_THAT(renewed["check"]["told"].dump(), AllOf(Not(HasSubstr("simpler")), Not(HasSubstr("gossip."))));
  EXPECT_NE(renewed["messages"], old["messages"]);
}

TEST_F(OldFiles, AStoreOfAnEarlierPresetGoesOnWithItsModel) {
  const auto sweep = [&](const std::string& store) {
    return std::vector<std::string>{"sweep",    "serf.toml", "--loss",  "0,30%,30.0%",
                                    "--repeat", "3",         "--store", store};
  };
  const Json rows = json_of(sweep("serf-5.db"));
  EXPECT_EQ(rows[2]["messages"], rows[1]["messages"]) << "the new row repeats a stored one";
  EXPECT_THAT(here({"report", "serf-5.db"}).out, HasSubstr("the simpler protocol swim"));
  EXPECT_NE(json_of(sweep("new.db"))[1]["messages"], rows[1]["messages"]);
  EXPECT_THAT(here(sweep("new.db")).out,
              AllOf(HasSubstr("3 of 3 rows were measured"), Not(HasSubstr("simpler"))));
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
    EXPECT_EQ(rows[0]["programs"]["members"]["detection"]["longest_ms"], 5938.021);
    EXPECT_EQ(rows[1]["programs"]["members"]["false_deaths"], 4);
    EXPECT_GT(rows[1]["faults"][1]["hit"], 0);
    const Ended again = here({"sweep", "members.toml", "--loss", "0,50%", "--repeat", "2", "--store", name});
    EXPECT_EQ(again.exit_code, 0) << again.err;
    EXPECT_EQ(json_of({"report", name}), rows) << "a sweep migrates " << name;
    EXPECT_EQ(here({"report", name}).out.find("without the signatures") == std::string::npos,
              name == "store-8.db");
  }
}

TEST_F(OldFiles, ASweepContinuesEveryStore) {
  for (const std::string name : {"store-1", "store-4", "store-5"}) {
    const Ended ended =
        here({"sweep", "wiped.toml", "--loss", "0,60%,60.0%", "--repeat", "3", "--store", name + ".db"});
    EXPECT_EQ(ended.exit_code, 0) << ended.err;
    EXPECT_THAT(ended.out,
                AllOf(HasSubstr("Another release, hearsay 0."), HasSubstr("measured 2 of 3 rows")));
    Json rows = json_of({"report", name + ".db"});
    EXPECT_EQ(rows[2]["messages"]["sent"], rows[1]["messages"]["sent"])
        << name << ": the new row has the defaults of the old ones";
    rows.erase(2);
    EXPECT_EQ(figures(rows), Json::parse(text(name + ".json"))) << name;
  }
}

TEST_F(OldFiles, AStoreThatIsRefusedIsNotMigrated) {
  for (const std::string name : {"store-1.db", "store-4.db"}) {
    const auto sweep = [&](const char* runs) {
      return here({"sweep", "wiped.toml", "--loss", "0,60%", "--repeat", runs, "--store", name});
    };
    const std::string whole = text(name);
    EXPECT_THAT(sweep("4").err, HasSubstr("is the store of another sweep"));
    EXPECT_TRUE(text(name) == whole);
    store::Database(folder_.path(name), store::Database::Access::write)
        .run("UPDATE versions SET sent = sent + 1 WHERE cell = 1");
    const std::string damaged = text(name);
    EXPECT_THAT(sweep("3").err, HasSubstr("is damaged: the results of row 1"));
    EXPECT_TRUE(text(name) == damaged);
  }
}

TEST_F(OldFiles, ASweepInRealTimeContinuesWithoutAWorldOnTheCommandLine) {
  const Ended ended =
      here({"sweep", "short.toml", "--vary", "gossip.fanout=1,2,3", "--store", "live-1.db", "--json", "-"});
  ASSERT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.err, HasSubstr("measured 2 of 3 rows"));
  EXPECT_EQ(Json::parse(ended.out)[2]["world"], "live");
}

TEST_F(OldFiles, OnlyALiveBaselineOfAnEarlierReleaseMayHoldLag) {
  for (const std::string name : {"live-3.json", "baseline-8.json"}) {
    const Ended ended = here({"check", "short.toml", "--baseline", name});
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    EXPECT_EQ(ended.out.find("may hold the machine's lag") != std::string::npos, name == "live-3.json");
  }
}

TEST_F(OldFiles, AStoreKeepsTheWaitAndNamesItsRowsWithoutOne) {
  EXPECT_GT(json_of({"report", "store-9.db"})[0]["clock_wait_ms"], 100);
  EXPECT_THAT(here({"sweep", "short.toml", "--vary", "gossip.fanout=1,2,3", "--repeat", "2", "--store",
                    "live-8.db", "--world=live"})
                  .out,
              AllOf(HasSubstr("measured 2 of 3 rows"), HasSubstr("may hold the machine's lag")));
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
  ASSERT_FALSE(programs["missing"].empty()) << programs;
  EXPECT_EQ(programs["missing"][0]["kind"], "not-sent");
  EXPECT_EQ(json_of({"report", "program.db"})[1]["programs"], programs);
}

}  // namespace
}  // namespace hearsay::cli
