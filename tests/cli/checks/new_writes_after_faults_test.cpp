// Clients write again after the faults, whatever else the run has shown.

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "runner/load.hpp"
#include "runner/local.hpp"
#include "runner/runner.hpp"
#include "tests/cli/catalogue.hpp"

namespace hearsay::cli {
namespace {

class WritesAfterFaults : public WithCatalogues {
 protected:
  /// Two nodes tell each version only once, so a partition takes some for good.
  static std::string losing(const std::string& quirks) {
    std::string scenario = "publish = { versions = 3, deadline = '2s' }\n" +
                           server("once " + quirks, kFromLog) +
                           fault("cut", "partition", "between = [0, 1]\nat = '500ms'\nfor = '5s'");
    return scenario.replace(scenario.find("nodes = 3"), 9, "nodes = 2");
  }
};

using SlowWritesAfterFaults = WritesAfterFaults;

TEST_F(WritesAfterFaults, ALostVersionHidesNoMuteCluster) {
  const nlohmann::json figures = one_run(losing("mutes"))["programs"]["figures"];
  EXPECT_GT(figures["missing"], 0);
  EXPECT_EQ(figures["undelivered"], 2);
}

TEST_F(SlowWritesAfterFaults, CheckSeesAMuteClusterThoughItsBaselineLosesVersions) {
  ASSERT_EQ(command("check", losing(""), {"--update", "--repeat=24"}).exit_code, 0);
  EXPECT_EQ(command("check", losing("mutes")).exit_code, 1);
}

TEST_F(WritesAfterFaults, OneThatArrivesDoesNotStandForTheNext) {
  for (const bool jams : {false, true}) {
    const std::string keys = kWritesVersions + std::string("read = { log = 'stored (\\d+)' }\n") +
                             fault("death", "kill", "nodes = 2\nat = '4s'") + expect("undelivered == 0");
    const nlohmann::json result =
        one_run("publish = { versions = 3, interval = '100ms' }\n" + catalogue(jams ? "jams" : "", keys));
    EXPECT_EQ(result["programs"]["figures"]["undelivered"], jams ? 2 : 0);
    EXPECT_EQ(result["verdict"], jams ? "fail" : "pass");
  }
}

TEST_F(WritesAfterFaults, AShortEndingOfASearchStillSeesARefusal) {
  scenario::Scenario refusing =
      runner::load_text("publish = { versions = 2, interval = '100ms' }\n" + server("sulks", kFromLog) +
                            fault("cut", "partition", "between = [0, '*']\nat = '1s'\nfor = '5s'"),
                        "it.toml", {"clients.quiet=90s"});
  runner::LocalRunner local(1);
  refusing.plan.limits = {.ending = scenario::RunEnding::brief, .ends_at_failure = true};
  const metrics::Outcome outcome = runner::run_once(local, refusing);
  EXPECT_TRUE(outcome.programs.value().waits.is_short);
  EXPECT_GT(outcome.programs.value().count_of("read_only"), 0U);
}

}  // namespace
}  // namespace hearsay::cli
