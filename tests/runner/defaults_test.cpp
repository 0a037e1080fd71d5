// What a scenario of a program means without an option, and what the files of earlier releases still mean.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "runner/load.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/old_formats.hpp"
#include "scenario/written.hpp"

namespace hearsay::runner {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class Defaults : public ::testing::Test {
 protected:
  static constexpr const char* kServer =
      "[nodes]\ncommand = 'node'\nport = 80\nwrite.run = 'put {version}'\nread.log = 'got (.+)'\n";

  static scenario::Scenario server_under(const std::string& faults, const std::string& top = "") {
    return load_text("cluster.nodes = 4\n" + top + "\nfault = [" + faults + "]\n" + kServer, "it.toml", {});
  }

  static std::string state_in(const scenario::Scenario& scenario) {
    return scenario.faults.at(0).get<std::string>("state");
  }

  static std::string cut_at(const std::string& times) {
    return "{ kind = 'partition', between = [0, '*'], " + times + " }";
  }

  static Tick last_write_of(const scenario::Scenario& scenario) {
    return static_cast<Tick>(scenario.publish.versions) * scenario.publish.interval;
  }
};

TEST_F(Defaults, AKillLeavesTheDiskOfAProgram) {
  for (const std::string fault : {"kind = 'kill', nodes = 1", "kind = 'churn', rate = '1/s'"}) {
    const std::string top = "cluster.nodes = 4\nfault = [{ " + fault + " }]\n";
    EXPECT_EQ(state_in(server_under("{ " + fault + " }")), "keep") << fault;
    EXPECT_EQ(state_in(server_under("{ " + fault + ", state = 'wipe' }")), "wipe") << fault;
    EXPECT_EQ(state_in(load_text(top + "nodes.command = 'maelstrom-node'", "it.toml", {})), "keep") << fault;
    EXPECT_EQ(state_in(load_text(top, "it.toml", {})), "wipe") << "built-in nodes have no disk";
  }
}

TEST_F(Defaults, ClientsWriteUntilTheLastFaultHasEnded) {
  EXPECT_EQ(server_under("").publish.versions, 10U);
  EXPECT_EQ(server_under(cut_at("at = '1s', for = '2s'")).publish.versions, 10U);
  EXPECT_EQ(last_write_of(server_under(cut_at("at = '15s', for = '10s'"))), 25 * kSecond);
  EXPECT_GE(last_write_of(server_under(cut_at("at = '15s..40s', for = '10s'"))), 50 * kSecond);
  EXPECT_GE(last_write_of(server_under("{ kind = 'kill', nodes = 1, at = '15s', restart_after = '10s' }")),
            25 * kSecond);
  EXPECT_GT(last_write_of(server_under(cut_at("at = '15s'"))), 15 * kSecond) << "it has no end";
}

TEST_F(Defaults, WritesComeLessOftenInALongScenario) {
  const std::string late = cut_at("at = '3h', for = '1m'");
  EXPECT_GE(last_write_of(server_under(late)), 3 * kHour + kMinute);
  EXPECT_LE(server_under(late).publish.versions, 200U);
  const scenario::PublishConfig paced = server_under(late, "publish.interval = '1s'").publish;
  EXPECT_EQ(paced.interval, kSecond);
  EXPECT_EQ(paced.versions, 10'860U);
}

TEST_F(Defaults, AWrittenNumberOfWritesStays_AndSoDoesThatOfBuiltInNodes) {
  const std::string late = cut_at("at = '15s', for = '10s'");
  EXPECT_EQ(server_under(late, "publish.versions = 10").publish.versions, 10U);
  EXPECT_EQ(load_text("cluster.nodes = 4\nfault = [" + late + "]", "it.toml", {}).publish.versions, 10U);
}

TEST_F(Defaults, ASavedScenarioSpellsThemOut) {
  const scenario::Table saved = scenario::as_saved(
      *server_under("{ kind = 'kill', nodes = 1 }, { name = 'a', kind = 'drop', probability = 0.1 },"
                    "{ name = 'b', kind = 'drop', probability = 0.1, what = 'response' },"
                    "{ name = 'c', kind = 'drop', probability = 0.1, protocol = 'udp' }")
           .written);
  EXPECT_EQ(scenario::toml_value(saved["format"]), "2");
  std::vector<std::string> spelled;
  for (const scenario::Node& fault : saved["fault"].array())
    spelled.push_back(fault["state"].text() + fault["protocol"].text());
  EXPECT_THAT(spelled, ElementsAre("keep", "ip", "http", "udp"));
}

/// Release 0.12 wrote kept-1.toml, which extends node.toml, and the scenario failure-1.toml of a failure's
/// folder. failure-2.toml has format 2.
class OldDefaults : public Defaults {
 protected:
  void SetUp() override {
    std::string pattern = std::filesystem::temp_directory_path() / "hearsay-formats-XXXXXX";
    ASSERT_NE(mkdtemp(pattern.data()), nullptr);
    directory_ = pattern;
    write("node.toml", released("node.toml"));
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  static std::string released(const std::string& name) {
    std::ostringstream text;
    text << std::ifstream(HEARSAY_SOURCE_DIR "/tests/support/released/" + name).rdbuf();
    return text.str();
  }

  void write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ / name) << text;
  }

  /// "memory" is a known server.
  scenario::Scenario loaded(const std::string& text) const {
    scenario::Registry registry = known();
    registry.servers = {"memory"};
    registry.describe_server = [](const std::string& name, bool) {
      return name == "memory" ? std::optional(std::string(kServer) + "durable = false\n") : std::nullopt;
    };
    write("scenario.toml", text);
    return scenario::read(directory_ / "scenario.toml", registry);
  }

  static void expect_first_failure(const scenario::Scenario& scenario) {
    EXPECT_EQ(state_in(scenario), "wipe");
    EXPECT_EQ(scenario.faults.at(1).protocol, "any");
    EXPECT_EQ(scenario.faults.at(2).traits().sides.size(), 2U) << "two links";
    EXPECT_EQ(scenario.network.groups.size(), 2U);
    EXPECT_EQ(last_write_of(scenario), 10 * kSecond);
    EXPECT_TRUE(scenario.programs.durable);
    EXPECT_FALSE(scenario.programs.is_durable_by_default) << "a loss in memory still fails";
  }

  static bool bounds_latency(const scenario::Scenario& scenario) {
    return std::ranges::contains(scenario.expectations, "commit_latency.max <= 1s",
                                 &scenario::Expectation::that);
  }

  std::filesystem::path directory_;
};

TEST_F(OldDefaults, HoldInTheFolderOfAFailure) {
  write(".written-by-hearsay", "");
  expect_first_failure(loaded(released("failure-1.toml")));
}

TEST_F(OldDefaults, HoldInAnArtifactWithoutHiddenFiles) {
  for (const char* name : {"messages.jsonl", "result.json"}) write(name, "");
  expect_first_failure(loaded(released("failure-1.toml")));
}

TEST_F(OldDefaults, HoldInAStore) {
  expect_first_failure(load_text(scenario::upgraded_text(released("failure-1.toml"), "it.db"), "it.db", {}));
  EXPECT_EQ(scenario::upgraded_text(released("failure-2.toml"), "it.db"), released("failure-2.toml"));
}

TEST_F(OldDefaults, HoldForTheLossThatTheRowsOfAStoreAdd) {
  const std::vector<std::string> row = {"fault.loss.probability=20%"};
  const std::string text =
      scenario::upgraded_text(std::string("cluster.nodes = 3\n") + kServer, "it.db", row);
  EXPECT_EQ(load_text(text, "it.db", row).faults.at(0).protocol, "any");
}

TEST_F(OldDefaults, HoldBehindALink) {
  std::filesystem::create_directory(directory_ / "failure");
  write("failure/.written-by-hearsay", "");
  write("failure/scenario.toml", released("failure-1.toml"));
  std::filesystem::create_symlink("failure/scenario.toml", directory_ / "link.toml");
  expect_first_failure(scenario::read(directory_ / "link.toml", known()));
}

TEST_F(OldDefaults, HoldInAKeptTest_WhichIsKnownByItsFormatOrItsHeading) {
  const std::string whole = released("kept-1.toml");
  std::string without_absent = whole;
  const std::size_t absent = whole.find("[[expect]]\nabsent");
  without_absent.erase(absent, whole.find("\n\n", absent) - absent);
  for (const std::string& text : {whole, "\xEF\xBB\xBF" + whole,
                                  "format = 1\n" + whole.substr(whole.find("extends")), without_absent}) {
    const scenario::Scenario kept = loaded(text);
    EXPECT_EQ(state_in(kept), "wipe") << text;
    EXPECT_FALSE(bounds_latency(kept)) << text;
  }
}

TEST_F(OldDefaults, DoNotHoldInAFileOfAUser_EvenWithAnExactSeed) {
  const scenario::Scenario own = loaded(
      "# A regression test for the lost write\nextends = 'node.toml'\nrun.exact_seed = 1\nexpect = [{ that = "
      "'missing == 0' }]\n"
      "fault = [{ kind = 'kill', nodes = 1 }]");
  EXPECT_EQ(state_in(own), "keep");
  EXPECT_TRUE(bounds_latency(own));
  EXPECT_THAT([this] { loaded(released("failure-1.toml")); },
              ::testing::ThrowsMessage<InputError>(HasSubstr("may mean two sides, or two links")));
}

TEST_F(OldDefaults, LetAKnownServerBeDurable_UnlessTheTestSaysOtherwise) {
  const std::string keys = "extends = 'memory'\ncluster.nodes = 3\n";
  const std::string comment = "# A regression test for this bug: crash\n";
  EXPECT_FALSE(loaded(keys).programs.durable);
  EXPECT_TRUE(loaded(comment + keys).programs.durable);
  EXPECT_FALSE(loaded(comment + keys + "nodes.durable = false").programs.durable);
}

TEST_F(OldDefaults, DoNotHoldInFormat2) {
  write(".written-by-hearsay", "");
  const scenario::Scenario saved = loaded(released("failure-2.toml"));
  EXPECT_EQ(state_in(saved), "keep");
  EXPECT_EQ(saved.faults.at(1).protocol, "ip");
  EXPECT_GE(last_write_of(saved), 23 * kSecond);
  EXPECT_TRUE(saved.programs.is_durable_by_default);
}

// Release 0.14 wrote http-delay-2.toml.
TEST_F(OldDefaults, AnHttpDelayOfASavedScenarioHitsEachPacket) {
  const std::string text = released("http-delay-2.toml");
  EXPECT_TRUE(loaded(text).faults.at(0).says("per", "packet"));
  EXPECT_TRUE(
      load_text(scenario::upgraded_text(text, "it.db"), "it.db", {}).faults.at(0).says("per", "packet"));

  write("scenario.toml", text.substr(text.find('\n')));
  EXPECT_TRUE(loaded(scenario::effective_toml(directory_ / "scenario.toml", known(), {}))
                  .faults.at(0)
                  .says("per", "request"));
}

TEST_F(OldDefaults, ALaterFormatIsRefused) {
  EXPECT_THAT([this] { loaded("format = 3\ncluster.nodes = 3"); },
              ::testing::ThrowsMessage<InputError>(HasSubstr("\"format\"")));
}

}  // namespace
}  // namespace hearsay::runner
