// `hearsay sweep` and `hearsay report`: a grid measured into a store, also if the sweep is cut short.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sched.h>

#include <charconv>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <vector>

#include "runner/progress.hpp"
#include "store/sqlite.hpp"
#include "tests/cli/process.hpp"
#include "tests/support/build.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;
using SweepJson = nlohmann::json;

constexpr const char* kThirty =
    "world = \"sim\"\ncluster.nodes = 30\npublish = { versions = 5, deadline = \"60s\" }\n";

class Sweep : public ::testing::Test {
 protected:
  std::vector<std::string> command(const std::vector<std::string>& options,
                                   const std::string& text = kThirty) const {
    std::vector<std::string> all = {"sweep", directory_.write("it.toml", text), "--store", store()};
    all.insert(all.end(), options.begin(), options.end());
    return all;
  }

  Ended sweep(const std::vector<std::string>& options, const std::string& text = kThirty,
              const Surroundings& surroundings = {}) const {
    return hearsay(command(options, text), surroundings);
  }

  std::string store() const { return directory_.path("it.db"); }

  std::string json_of_report() const { return hearsay({"report", store(), "--json", "-"}).out; }

  Folder directory_;
};

/// The server logs its token, and aborts.
TEST_F(Sweep, GivesWhatCompareGivesForACrash_AndNeitherKeepsNorNeedsItsSecret) {
  const std::string variables = directory_.write("it.env", "API_TOKEN=made-up-token-4711\n");
  const std::string text = "nodes.secrets.API_TOKEN = ['" + variables + R"(']
cluster.nodes = 2
nodes.command = 'echo ready; echo up n0; echo up n1; sleep {life}; echo fatal: $API_TOKEN; kill -ABRT $$'
nodes.values.life = 9
nodes.env.API_TOKEN = '<secret:API_TOKEN>'
nodes.port = 7000
nodes.ready.log = 'ready'
nodes.members = { log = '^up (.+)', gone = '^down (.+)' }
)";
  const std::string vary = "--vary=nodes.values.life=9999,1";
  const Ended swept = sweep({vary, "--repeat=2", "--markdown=-"}, text);
  EXPECT_THAT(swept.out,
              HasSubstr("life=1: it is worse than the reference row: a new failure in 2 runs: crash"))
      << swept.err;
  EXPECT_EQ(hearsay({"compare", directory_.path("it.toml"), vary, "--repeat=2", "--markdown=-"}).out, swept.out);
  EXPECT_EQ(text_of(store()).find("made-up"), std::string::npos);

  std::filesystem::remove(variables);
  EXPECT_EQ(hearsay({"report", store(), "--markdown=-"}).out, swept.out);
  EXPECT_THAT(
      hearsay({"report", store(), "--csv=-"}).out,
      ::testing::AllOf(HasSubstr(",failing_runs,clock_wait_ms,unacknowledged,bytes_per_write\r\n"), ::testing::EndsWith(",2,0,0,\r\n")));
  EXPECT_EQ(hearsay({"run", directory_.path("it.toml")}).exit_code, 64);
}

TEST_F(Sweep, AFindingWithASecretStaysAcceptedInItsStore) {
  const auto gates_with = [this](const std::string& signature) {
    std::filesystem::remove(store());
    const Ended swept = sweep({"--loss=0", "--repeat=1", "--gate", "--set=nodes.env.API_TOKEN=swordfishes"},
                              "known = [{ why = 'later', signature = '" + signature + R"(' }]
expect = [{ absent = 'crash' }]
cluster.nodes = 2
run.length = '1s'
clients.quiet = '1s'
nodes.command = 'echo up n0; echo up n1; echo refused $API_TOKEN; exec sleep 100000'
nodes.forbid = 'refused.*'
nodes.port = 7000
nodes.ready.log = '^up'
nodes.members = { log = '^up (.+)', gone = '^down (.+)' }
)");
    return std::pair(swept.exit_code, hearsay({"report", store(), "--gate"}).exit_code);
  };
  EXPECT_EQ(gates_with("forbidden-line: refused ***"), std::pair(0, 0));
  EXPECT_EQ(text_of(store()).find("swordfishes"), std::string::npos);
  EXPECT_EQ(gates_with("forbidden-line: refused swordfishes"), std::pair(0, 0));
  EXPECT_EQ(gates_with("forbidden-line: another bug"), std::pair(1, 1));
}

// A sweep writes the same as `compare` in each format. Only JUnit differs: it has the command that repeats a
// row.
TEST_F(Sweep, GivesWhatCompareGives) {
  const auto with = [&](std::vector<std::string> all, const std::string& stem) {
    for (const std::string format : {"json", "csv", "markdown", "junit"})
      all.insert(all.end(), {"--" + format, directory_.path(stem + format)});
    return all;
  };
  const std::string text = std::string(kThirty) + "[[expect]]\nthat = \"commit_rate >= 90%\"\n";
  const std::vector<std::string> grid = {"--vary", "gossip.fanout=2,3", "--loss", "0,40%", "--repeat", "3"};
  const Ended swept = sweep(with(grid, "swept."), text);
  EXPECT_EQ(swept.exit_code, 0);
  std::vector<std::string> compare = with(grid, "compared.");
  compare.insert(compare.begin(), {"compare", directory_.path("it.toml")});
  ASSERT_EQ(hearsay(compare).exit_code, 0);
  const Ended shown = hearsay(with({"report", store()}, "shown."));
  EXPECT_EQ(shown.exit_code, 0);
  EXPECT_EQ(shown.out, swept.out);
  for (const std::string format : {"json", "csv", "markdown", "junit"}) {
    const std::string written = text_of(directory_.path("swept." + format));
    EXPECT_THAT(written, Not(IsEmpty()));
    EXPECT_EQ(text_of(directory_.path("shown." + format)), written);
    if (format == "junit") continue;
    EXPECT_EQ(text_of(directory_.path("compared." + format)), written);
  }
}

TEST_F(Sweep, OfOneRowIsAnArrayToo) {
  const SweepJson all = SweepJson::parse(sweep({"--json", "-"}).out);
  ASSERT_THAT(all, SizeIs(1));
  EXPECT_EQ(all[0]["settings"], SweepJson::object());
  EXPECT_EQ(all[0]["reference"], true);
}

TEST_F(Sweep, DoesNotDependOnItsThreads) {
  sweep({"--loss", "0..80%:10%", "--repeat", "5", "--jobs", "1"});
  const std::string one = json_of_report();
  std::filesystem::remove(store());
  sweep({"--loss", "0..80%:10%", "--repeat", "5", "--jobs", "7"});
  EXPECT_EQ(json_of_report(), one);
}

// The program fails, so the table quotes its expectations. Then the program changes.
TEST_F(Sweep, OfAProgramEndsWhenTheProgramChanges) {
  const std::string node = directory_.write(
      "my node.py", "import runpy, sys\nsys.argv = ['', 'selfish']\nrunpy.run_path('" HEARSAY_SOURCE_DIR
                    "/examples/flawed.py', run_name='__main__')\n");
  const std::string text =
      "cluster.nodes = 2\npublish = { versions = 2, interval = \"20ms\", deadline = \"1s\" }\n"
      "nodes.command = 'cd / && python3 \"" +
      node + "\"'\n";
  const Ended ended = Process(command({"--vary", "cluster.nodes=2,3"}, text)).wait();
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("lost"));
  directory_.write("my node.py", "import sys\n");
  const Ended changed = Process(command({"--vary", "cluster.nodes=2,3,4"}, text)).wait();
  EXPECT_EQ(changed.exit_code, 64);
  EXPECT_THAT(changed.err, HasSubstr("my node.py has changed"));
}

TEST_F(Sweep, GrowsWithItsGrid) {
  sweep({"--loss", "0..40%:20%"});
  const Ended grown = sweep({"--loss", "0..40%:10%"});
  EXPECT_THAT(grown.out,
              HasSubstr("5 rows, seed 1, world sim, 5 versions\n3 of 5 rows were measured before\n"));
  const std::string in_two_steps = json_of_report();
  std::filesystem::remove(store());
  sweep({"--loss", "0..40%:10%"});
  EXPECT_EQ(json_of_report(), in_two_steps);
}

TEST_F(Sweep, IsAGateIfItIsToBe) {
  EXPECT_EQ(sweep({"--loss", "0,90%", "--repeat", "50"}).exit_code, 0);
  EXPECT_EQ(sweep({"--loss", "0,90%", "--repeat", "50", "--gate"}).exit_code, 1);
  EXPECT_EQ(hearsay({"report", store(), "--gate"}).exit_code, 1);
  EXPECT_THAT(hearsay({"report", store(), "--gate", "--reference", "fault.loss.probability=90%"}).out,
              HasSubstr("trade: commits"));
}

/// How many rows a sweep found in its store.
int there_already(const std::string& out) {
  const std::size_t at = out.find('\n');
  int rows = 0;
  if (at != std::string::npos) std::from_chars(out.data() + at + 1, out.data() + out.size(), rows);
  return rows;
}

std::uintmax_t size_of(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  return error ? 0 : size;
}

// The sweep is killed up to 20 times, each time after its log grew by a random amount: a part of a
// transaction, or a few of them. Even if kills come late, at least three must come before the end.
TEST_F(Sweep, SurvivesKills) {
  const std::vector<std::string> grid = {"--loss", "0..0.5:0.01", "--vary", "gossip.fanout=3,4"};
  const std::string text = "world = \"sim\"\ncluster.nodes = 200\npublish.versions = 20\n";
  std::mt19937 random(1);
  int kills = 0;
  int rows = 0;
  for (; kills < (testing::kSlowBuild ? 6 : 20); ++kills) {
    const std::string log = store() + "-wal";
    const std::uintmax_t enough = size_of(log) + 1 + random() % 60'000;
    Process process(command(grid, text));
    while (size_of(log) < enough && !process.has_ended()) usleep(100);
    process.signal(SIGKILL);
    const Ended ended = process.wait();
    if (ended.exit_code != -SIGKILL) break;
    if (ended.out.empty()) continue;
    EXPECT_GE(there_already(ended.out), rows);
    rows = there_already(ended.out);
  }
  EXPECT_GE(kills, 3);
  EXPECT_GT(rows, 0);
  EXPECT_EQ(sweep(grid, text).exit_code, 0);
  const std::string disturbed = json_of_report();
  std::filesystem::remove(store());
  sweep(grid, text);
  EXPECT_EQ(json_of_report(), disturbed);
}

TEST_F(Sweep, KeepsWhatIsFinishedWhenInterrupted) {
  const std::string out = directory_.path("out.json");
  Process process(
      command({"--world", "live", "--vary", "publish.versions=2,100000", "--json", out}, endless()),
      {.terminal = true});
  process.wait_for("1 of 2 rows");
  process.signal(SIGINT);
  const Ended ended = process.wait();
  EXPECT_EQ(ended.exit_code, 130);
  EXPECT_THAT(ended.out, HasSubstr("1 of 2 rows are finished; to continue: "));
  EXPECT_THAT(ended.out, HasSubstr(" --vary publish.versions=2,100000 --world live --store " + store()));
  EXPECT_THAT(SweepJson::parse(text_of(out)), SizeIs(1));
  const Ended shown = hearsay({"report", store(), "--gate"});
  EXPECT_EQ(shown.exit_code, 2);
  EXPECT_THAT(shown.out, HasSubstr("1 of 2 rows are finished; to continue: " HEARSAY_PROGRAM " sweep "));
}

// The command names its files relative to the folder in which the sweep ran.
TEST_F(Sweep, AReportFromElsewhereNamesTheFolder) {
  directory_.write("it.toml", kThirty);
  const std::vector<std::string> command = {"sweep", "it.toml", "--store", "it.db"};
  ASSERT_EQ(hearsay(command, {.directory = directory_.path("")}).exit_code, 0);
  const auto junit = [&](const std::string& directory) {
    return hearsay({"report", store(), "--junit", "-"}, {.directory = directory}).out;
  };
  const std::string sweep = HEARSAY_PROGRAM " sweep it.toml --store it.db";
  EXPECT_THAT(junit(directory_.path("")), HasSubstr("\"" + sweep + "\""));
  EXPECT_THAT(junit("/"), ContainsRegex("\"cd .* &amp;&amp; " + sweep + "\""));
}

TEST_F(Sweep, AFullDiskLeavesAStoreThatIsWhole) {
  const Ended ended = sweep({"--loss", "0..50%:1%"}, kThirty, {.most_bytes = 150'000});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err,
              AllOf(HasSubstr("it.db: cannot be written"), HasSubstr("is the disk or a quota full")));
  EXPECT_THAT(ended.out, HasSubstr(" of 51 rows are finished; to continue: "));
  EXPECT_EQ(hearsay({"report", store()}).exit_code, 0);
  EXPECT_EQ(sweep({"--loss", "0..50%:1%"}).exit_code, 0);
  const std::string disturbed = json_of_report();
  std::filesystem::remove(store());
  sweep({"--loss", "0..50%:1%"});
  EXPECT_EQ(json_of_report(), disturbed);
}

TEST_F(Sweep, ADiskThatIsFullFromTheStartIsToldOf) {
  const Ended ended = sweep({}, kThirty, {.most_bytes = 5'000});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("it.db: cannot be written"));
  EXPECT_EQ(sweep({}).exit_code, 0);
}

TEST_F(Sweep, AStoreBelongsToOneSweepAtATime) {
  const std::string text = "cluster.nodes = 4\npublish = { versions = 1000, interval = \"1s\" }\n";
  Process process(command({"--world", "live"}, text));
  process.wait_for("1 row, seed 1");
  const Ended ended = sweep({"--world", "live"}, text);
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, AllOf(HasSubstr("it.db is in use by process "), HasSubstr("(hearsay)")));
  const Ended shown = hearsay({"report", store()});
  EXPECT_EQ(shown.exit_code, 0);
  EXPECT_THAT(shown.out, HasSubstr("0 of 1 rows are finished"));
}

TEST_F(Sweep, WhoHasTheStoreLockedIsTold) {
  ASSERT_EQ(sweep({}).exit_code, 0);
  store::Database ours(store(), store::Database::Access::write);
  ours.run("BEGIN IMMEDIATE");
  const Ended ended = sweep({});
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr(fmt::format("it.db is locked by process {} ({})", getpid(),
                                               program_invocation_short_name)));
}

TEST_F(Sweep, BadInputEndsWith64AndStartsNothing) {
  const std::string other = directory_.write("other.toml", kThirty);
  const std::vector<std::pair<std::vector<std::string>, std::string>> bad = {
      {{"--vary", "gossip.fanot=3,4"}, "did you mean \"fanout\"?"},
      {{"--vary", "gossip.fanout=3,3"}, "two rows have the same settings: gossip.fanout=3"},
      {{"--loss", "0,2"}, "\"2\" is not a fraction"},
      {{"--reference", "gossip.fanout=9"}, "no rows have this name"},
      {{"--repeat", "0"}, "--repeat"},
      {{"--json", store()}, "the output would replace it"},
      {{"--json", store() + "-wal"}, "the output would replace it"},
  };
  for (const auto& [options, why] : bad) {
    const Ended ended = sweep(options);
    EXPECT_EQ(ended.exit_code, 64) << why;
    EXPECT_THAT(ended.err, HasSubstr(why));
    EXPECT_THAT(ended.out, IsEmpty()) << why;
    EXPECT_FALSE(std::filesystem::exists(store())) << why;
  }
  EXPECT_EQ(hearsay({"sweep", other, "--store", other}).exit_code, 64);
  EXPECT_EQ(text_of(other), kThirty);
  EXPECT_EQ(hearsay({"report", other}).exit_code, 64);
}

TEST_F(Sweep, ADryRunMakesNoStore) {
  EXPECT_EQ(sweep({"--loss", "0,10%", "--dry-run"}).exit_code, 0);
  EXPECT_FALSE(std::filesystem::exists(store()));
}

TEST_F(Sweep, ATerminalSeesHowFarItIs) {
  const Ended ended = sweep({"--loss", "0,10%"}, kThirty, {.terminal = true});
  EXPECT_THAT(ended.out, HasSubstr("0%  0 of 2 rows: 0 of "));
}

TEST(ProgressLine, SaysHowLongTheRestTakesInTwoUnits) {
  EXPECT_EQ(runner::in_words(0.2), "1 s");
  EXPECT_EQ(runner::in_words(61.2), "1 min 2 s");
  EXPECT_EQ(runner::in_words(7322), "2 h 2 min");
}

}  // namespace
}  // namespace hearsay::cli
