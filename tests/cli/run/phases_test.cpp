// The phases of a run of programs: clients, the quiet time and the last read, with real processes.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/findings.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

struct Phased {
  int exit_code;
  nlohmann::json result;

  const nlohmann::json& programs() const { return result["programs"]; }
  std::string first(const nlohmann::json& figure) const { return findings_of(result, figure).at(0)["text"]; }
};

/// Runs two nodes of tests/programs/quirky.py with five versions.
Phased run_quirky(const std::string& quirk, const std::vector<std::string>& settings = {}) {
  const Folder directory;
  const std::string file = directory.write("it.toml", fmt::format(R"(
cluster.nodes = 2
network.latency = "100ms"
publish = {{ versions = 5, interval = "20ms", deadline = "4s" }}
nodes.command = "python3 -S {}/tests/programs/quirky.py {}"
)",
                                                                  HEARSAY_SOURCE_DIR, quirk));
  std::vector<std::string> words = {"run", file, "--json", "-"};
  for (const std::string& setting : settings) words.push_back("--set=" + setting);
  const Ended ended = Process(words).wait();
  return {ended.exit_code, nlohmann::json::parse(ended.out)};
}

TEST(RunsOfPrograms, FailIfOnlyReadsMakeNodesConverge) {
  const Phased run = run_quirky("tells-when-read");
  EXPECT_EQ(run.exit_code, 1);
  EXPECT_THAT(run.first("missing"), HasSubstr("at the end"));
}

TEST(RunsOfPrograms, DoNotEndWhenReadsFirstAgree) {
  const Phased run = run_quirky("expires");
  EXPECT_EQ(run.exit_code, 1);
  EXPECT_EQ(findings_of(run.result, "gone").size(), 5U);
}

TEST(RunsOfPrograms, MeasureWhenANodeServesAVersion) {
  const Phased run = run_quirky("serves-late");
  EXPECT_EQ(run.exit_code, 0);
  EXPECT_GE(run.result["commit_latency_ms"]["min"], 3'100);
  EXPECT_LE(run.result["commit_latency_ms"]["max"], 3'101 + run.programs()["precision_ms"].get<double>());
  EXPECT_LT(run.programs()["precision_ms"], 100);
}

TEST(RunsOfPrograms, AreInconclusiveIfReadsCannotTellALatency) {
  const Folder directory;
  const std::string file = directory.write("it.toml", fmt::format(R"(
cluster.nodes = 2
publish = {{ versions = 1, deadline = "20s" }}
clients.timed = false
nodes.command = "python3 -S {}/tests/programs/quirky.py none"
expect = [{{ that = "commit_latency.max <= 1s" }}]
)",
                                                                  HEARSAY_SOURCE_DIR));
  EXPECT_EQ(hearsay({"run", file}).exit_code, 2);
  EXPECT_EQ(hearsay({"run", file, "--set", "clients.timed=true"}).exit_code, 0);
}

TEST(RunsOfPrograms, WaitLongerForASlowProgramUnlessTheQuietTimeIsSet) {
  const Phased run = run_quirky("tells-late", {"publish.deadline=20s"});
  EXPECT_EQ(run.exit_code, 0);
  EXPECT_THAT(run.first(nullptr), HasSubstr("not after the 10s that Maelstrom waits"));
  EXPECT_EQ(run_quirky("tells-late", {"publish.deadline=20s", "clients.quiet=10s"}).exit_code, 1);
}

TEST(RunsOfPrograms, AskTheLastReadAgain) {
  EXPECT_EQ(run_quirky("misses-a-read", {"clients.timed=false"}).exit_code, 0);
  EXPECT_THAT(run_quirky("falls-silent").first("crashes"), HasSubstr("did not answer the last read"));
}

TEST(RunsOfPrograms, DelayAndCountMessagesToServices) {
  const Phased run = run_quirky("asks-for-a-number", {"clients.count=10", "clients.reads=0"});
  EXPECT_EQ(run.exit_code, 0);
  EXPECT_GE(run.result["commit_latency_ms"]["min"], 300);
  EXPECT_EQ(run.programs()["service_messages"], 10);
  EXPECT_EQ(run.programs()["maelstrom"]["messages"], 15);
  EXPECT_EQ(run.programs()["maelstrom"]["operations"], 15);
}

TEST(RunsOfPrograms, AreCutShortByTheirBudget) {
  const Phased run = run_quirky("expires", {"clients.budget=20"});
  EXPECT_EQ(run.exit_code, 2);
  EXPECT_EQ(run.programs()["cut_short"], true);
}

TEST(RunsOfPrograms, QuoteNoLineOfALogThatTellsOfNoTrouble) {
  const std::string said = run_quirky("tells-nobody").first("missing");
  EXPECT_THAT(said, HasSubstr("(value 0)"));
  EXPECT_THAT(said, ::testing::Not(HasSubstr("got broadcast 0")));
}

}  // namespace
}  // namespace hearsay::cli
