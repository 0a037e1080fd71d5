// `limit`, `shrink`, `explain` and `check` on programs that a script stands for.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "compare/check.hpp"
#include "compare/limit.hpp"
#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"
#include "triage/explain.hpp"
#include "triage/shrink.hpp"

namespace hearsay::triage {
namespace {

using metrics::Outcome;
using scenario::Scenario;
using ::testing::ElementsAre;

Scenario lossy_program(const std::vector<std::string>& settings = {}) {
  return runner::load_text(R"(
cluster = { nodes = 9, commit = "alive" }
publish = { versions = 50, interval = "1ms" }
nodes = { command = "./node", topology = "line" }
[[fault]]
name = "loss"
kind = "drop"
probability = "50%"
[[fault]]
name = "copies"
kind = "duplicate"
probability = "100%"
)",
                           "it.toml", settings);
}

double loss_in(const Scenario& scenario) {
  const auto loss = std::ranges::find(scenario.faults, "loss", &scenario::Fault::name);
  return loss == scenario.faults.end() ? 0 : loss->get<double>("probability");
}

// Runs of a program take long. Without loss, ten runs prove that the versions commit. Where half of the
// versions are lost, two runs are enough.
TEST(AskingForTheLimit, RunsAProgramSeldomFarFromTheBreakingPoint) {
  ScriptedRunner runner(
      [](const Scenario& scenario) { return outcome_with(scenario, loss_in(scenario) > 0.305 ? 25 : 0); });
  std::vector<compare::Variant> rows;
  for (int percent = 0; percent <= 90; ++percent) {
    const Setting loss = {"fault.loss.probability", std::to_string(percent) + "%"};
    rows.push_back({{loss}, lossy_program({loss.key + "=" + loss.value})});
  }
  const report::LimitResult limit =
      compare::search_limit(runner, "fault.loss.probability", rows, {.few_runs = true});
  for (const report::LimitRow& row : limit.rows)
    EXPECT_EQ(row.verdict, std::stoi(row.value) <= 30 ? verdict::Verdict::pass : verdict::Verdict::fail)
        << row.value;
  const auto fails = std::ranges::find(limit.rows, verdict::Verdict::fail, &report::LimitRow::verdict);
  EXPECT_LE(std::stoi(fails->value) - std::stoi((fails - 1)->value), 4);
  EXPECT_LE(runner.started.size(), 60U);
  EXPECT_EQ(limit.rows.back().runs, 2U);
}

TEST(AskingForTheSmallest, KeepsWhatTheFailureNeeds) {
  ScriptedRunner runner([](const Scenario& scenario) {
    if (scenario.cluster.nodes == 2) throw CannotRun("it needs real time");
    const bool fails = loss_in(scenario) > 0 && scenario.cluster.nodes >= 4 && scenario.publish.versions >= 2;
    return outcome_with(scenario, fails ? 1 : 0);
  });
  const Scenario smallest = runner::load_text(shrink(runner, lossy_program()).value().toml, "small.toml", {});
  EXPECT_EQ(smallest.cluster.nodes, 4U);
  EXPECT_EQ(smallest.publish.versions, 2U);
  EXPECT_THAT(scenario::names(smallest.faults), ElementsAre("loss"));
  EXPECT_FALSE(shrink(runner, lossy_program({"cluster.nodes=3"})));
}

TEST(AskingForTheSmallest, KeepsAnyExpectationAndRenumbersTheNodesOfItsFault) {
  ScriptedRunner runner([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (std::ranges::contains(scenario.faults, "cut", &scenario::Fault::name))
      outcome.messages.sent = 1'000'000;
    return outcome;
  });
  const Scenario large = runner::load_text(R"(
cluster.nodes = 9
nodes = { command = "./node", speaks = "maelstrom" }
fault = [{ name = "loss", kind = "drop", probability = "10%" },
         { name = "cut", kind = "partition", between = ["6..7", [8]], for = "5s" }]
expect = [{ that = "messages.sent <= 1000" }])",
                                           "large.toml", {});
  const ShrinkResult found = shrink(runner, large).value();
  const Scenario small = runner::load_text(found.toml, "small.toml", {});
  EXPECT_EQ(small.cluster.nodes, 2U);
  EXPECT_THAT(scenario::names(small.faults), ElementsAre("cut"));
  EXPECT_EQ(small.expectations.front().that, "messages.sent <= 1000");
  EXPECT_EQ(found.timeline.back(), "messages.sent <= 1000 fails: it is 1000000.");
  const FailureCause cause = explain(runner, large).value().cause.value();
  EXPECT_THAT(cause.needs, ElementsAre("cut"));
  EXPECT_THAT(cause.spares, ElementsAre("loss"));
}

// If all other nodes crash, one is left alone with all versions.
TEST(AskingWhy, NamesACrashAndOffersNoRemedyThatCrashesMoreNodes) {
  ScriptedRunner runner([](const Scenario& scenario) {
    const bool is_total = scenario.programs.topology == "total";
    Outcome outcome = outcome_with(scenario, is_total || loss_in(scenario) == 0 ? 0 : 2);
    for (int crashes = is_total ? 8 : 1; crashes > 0; --crashes)
      add_finding(outcome, "crashes", {.text = "node 1 exited with status 3"});
    return outcome;
  });
  const Explanation found = explain(runner, lossy_program()).value();
  EXPECT_THAT(found.lost, ElementsAre(1, 2));
  EXPECT_EQ(found.failures.at(0).text(), "node 1 exited with status 3");
  ASSERT_EQ(found.suggestions.size(), 2U);
  EXPECT_EQ(found.suggestions[0].with, "without \"loss\"");
  EXPECT_THAT(found.suggestions[0].saves, ElementsAre(1, 2));
  EXPECT_THAT(found.suggestions[1].saves, ::testing::IsEmpty());
}

TEST(AskingWhy, NamesTheNextSeedThatLosesVersions) {
  ScriptedRunner runner(
      [](const Scenario& scenario) { return outcome_with(scenario, scenario.seed == 7 ? 1 : 0); });
  EXPECT_EQ(explain(runner, lossy_program({"seed=1"})).value().other_seeds.value().loses, 7U);
}

TEST(AskingWhatGotWorse, RunsTheOlderProgramFirstAndGoesOnAfterAnError) {
  ScriptedRunner runner([](const Scenario& scenario) {
    if (scenario.programs.command == "./broken") throw CannotRun("it does not start");
    return outcome_with(scenario, scenario.programs.command == "./node" ? 20 : 0);
  });
  std::vector<compare::CheckJob> all;
  for (const char* older : {"./older", "./broken", "./node"}) {
    all.push_back({.scenario = lossy_program(), .keys = {}, .runs = 50, .against = true});
    all.back().older.emplace(lossy_program()).programs.command = older;
  }
  const std::vector<compare::CheckJobResult> checked = compare::check(runner, all, {});
  EXPECT_EQ(checked[0].check.value().verdict, verdict::Verdict::fail);
  EXPECT_THROW(std::rethrow_exception(checked[1].thrown), CannotRun);
  EXPECT_NE(checked[2].check.value().verdict, verdict::Verdict::fail);
  EXPECT_EQ(runner.started.at(0).programs.command, "./older");
  EXPECT_EQ(runner.started.at(1).programs.command, "./node");
  EXPECT_EQ(runner.started.at(1).seed, runner.started.at(0).seed);
  EXPECT_EQ(checked[2].check.value().result.outcome.runs, 50U)
      << "a fixed number of runs, despite the regression";
}

}  // namespace
}  // namespace hearsay::triage
