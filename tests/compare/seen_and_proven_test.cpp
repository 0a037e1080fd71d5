// A comparison of few runs tells what they showed, and what would prove it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <string>

#include "checks/load.hpp"
#include "compare/relative_result.hpp"
#include "regression/differences.hpp"
#include "report/chart/chart.hpp"
#include "report/compare/choice.hpp"
#include "runner/load.hpp"
#include "runner/runner.hpp"
#include "tests/report/formats.hpp"
#include "tests/support/scripted_runner.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::compare {
namespace {

class SeenAndProven : public ::testing::Test {
 protected:
  using Script = std::function<metrics::Outcome(const scenario::Scenario&)>;

  static metrics::Outcome healthy(const scenario::Scenario& scenario) { return outcome_with(scenario); }
  static metrics::Outcome losing(const scenario::Scenario& scenario) { return outcome_with(scenario, 5); }

  /// The first row is healthy. The seeds begin with 1.
  static report::ComparisonResult beside_healthy(const Script& second, std::uint32_t runs,
                                                 const std::string& setting = "seed=1") {
    const scenario::Scenario scenario = runner::load_text(R"(
cluster.nodes = 3
publish.versions = 5
[nodes]
command = "keeper"
port = 80
write = { run = "put {version}" }
read = { log = 'has (.+)' })",
                                                          "it.toml", {setting});
    report::ComparisonResult comparison;
    for (const Script& script : {Script(healthy), second}) {
      ScriptedRunner runner(script);
      const metrics::Outcome outcome = runner::run_merged(runner, scenario, runs).value();
      comparison.rows.push_back({.settings = {{"nodes.values.row", comparison.rows.empty() ? "a" : "b"}},
                                 .result = {scenario, outcome, verdict::evaluate(scenario, outcome)},
                                 .run = "hearsay run it.toml",
                                 .program = "keeper"});
    }
    set_against(comparison, 0);
    return comparison;
  }
};

TEST_F(SeenAndProven, AllAgainstNothingLooksWorseAndFails) {
  EXPECT_THAT(report::counts_in_words(beside_healthy(losing, 4)),
              ::testing::EndsWith("1 looks worse, 0 proven worse, 0 better, 0 without a clear difference. 1 "
                                  "row fails an expectation"));
  EXPECT_THAT(report::counts_in_words(beside_healthy(healthy, 4)),
              ::testing::EndsWith("0 worse, 0 better, 1 without a clear difference"));
}

TEST_F(SeenAndProven, ARowThatIsProvenWorseFailsToo) {
  EXPECT_THAT(
      report::counts_in_words(beside_healthy(losing, 20)),
      ::testing::EndsWith("1 worse, 0 better, 0 without a clear difference. 1 row fails an expectation"));
}

TEST_F(SeenAndProven, FurtherRowsDoNotHideWhatWasSeen) {
  const auto late = [](const scenario::Scenario& each) {
    metrics::Outcome outcome = healthy(each);
    for (metrics::VersionRecord& version : outcome.versions) version.committed += kSecond;
    return outcome;
  };
  report::ComparisonResult comparison = beside_healthy(late, 4);
  for (int more = 0; more < 8; ++more) comparison.rows.push_back(comparison.rows.front());
  set_against(comparison, 0);
  EXPECT_THAT(report::counts_in_words(comparison), ::testing::HasSubstr("1 looks worse, 0 proven worse"));
}

TEST_F(SeenAndProven, TheAdvisedRunsAreFewAndDecide) {
  const auto runs = static_cast<std::uint32_t>(find_undecided(beside_healthy(losing, 4)).runs);
  EXPECT_LE(runs, 20U);
  EXPECT_EQ(beside_healthy(losing, runs).rows[1].relative.value().is, report::RelativeResult::Status::worse);
}

TEST_F(SeenAndProven, AFailingRowNamesItsWorstRunOrAllRunsOfARate) {
  const auto third = [](const scenario::Scenario& each) {
    return outcome_with(each, each.seed == 3 ? 1 : 0);
  };
  EXPECT_THAT(on_terminal(beside_healthy(third, 4), {}),
              ::testing::HasSubstr("Reproduce   hearsay run it.toml --repeat 1 --seed 3\n"));
  const std::string rate =
      "expect=[{ that = 'commit_rate >= 99%' }, { that = 'missing == 0', severity = 'warn' }]";
  EXPECT_THAT(on_terminal(beside_healthy(losing, 4, rate), {}),
              ::testing::HasSubstr("Reproduce   hearsay run it.toml --repeat 4 --seed 1\n"));
}

TEST_F(SeenAndProven, LessTrafficIsAGainOnlyUnderTheSameFaultsAndNetwork) {
  const auto row = [](const std::string& setting, std::int64_t packets) {
    const auto sending = [=](const scenario::Scenario& each) {
      metrics::Outcome outcome = healthy(each);
      outcome.programs.value().measure("packets").add(packets);
      return outcome;
    };
    return beside_healthy(sending, 20, setting).rows[1];
  };
  const auto status_of = [&](const std::string& first, const std::string& second) {
    report::ComparisonResult comparison;
    comparison.rows = {row(first, 600), row(second, 300)};
    set_against(comparison, 0);
    return comparison.rows[1].relative.value().is;
  };
  const std::string loss = "fault=[{ name = 'a', kind = 'drop', probability = '20%' }]";
  using enum report::RelativeResult::Status;
  EXPECT_EQ(status_of(loss, "fault=[{ name = 'a', kind = 'drop', probability = '100%' }]"), alike);
  EXPECT_EQ(status_of(loss, "fault=[{ name = 'a', kind = 'delay', delay = '30s' }]"), alike);
  EXPECT_EQ(status_of("network.latency=1ms", "network.latency=30s"), alike);
  EXPECT_EQ(status_of(loss, loss), better);
  EXPECT_EQ(status_of(loss, "fault=[{ name = 'b', kind = 'drop', probability = 0.2 }]"), better);
}

TEST_F(SeenAndProven, ADifferenceOfRatesIsAtMostOne) {
  EXPECT_EQ(regression::interval_of_difference(-0.9, 0.3).low, -1);
  EXPECT_EQ(regression::interval_of_difference(0.9, 0.3).high, 1);
}

TEST_F(SeenAndProven, AWriteCostsTheBytesUntilItsDelivery) {
  const auto queued = [](const scenario::Scenario& each) {
    metrics::Outcome outcome = healthy(each);
    outcome.programs.value().measure("bytes").add(100);
    outcome.programs.value().measure(checks::kBytesUntilDelivery).add(500);
    return outcome;
  };
  EXPECT_EQ(report::cost_of(beside_healthy(queued, 2).rows[1]).value().amount, 100);
}

TEST_F(SeenAndProven, TheCsvEndsWithRefusedWritesAndTheCostOfAWrite) {
  const auto refusing = [](const scenario::Scenario& each) {
    metrics::Outcome outcome = healthy(each);
    outcome.programs.value().unanswered = 3;
    outcome.programs.value().measure(checks::kBytesUntilDelivery).add(500);
    return outcome;
  };
  EXPECT_THAT(report::to_csv(beside_healthy(refusing, 2)), ::testing::EndsWith(",6,100\r\n"));
}

TEST_F(SeenAndProven, AChartHasItsProgramAndEachAttemptedWrite) {
  const auto refusing = [](const scenario::Scenario& each) {
    metrics::Outcome outcome = healthy(each);
    outcome.versions.resize(2);
    outcome.programs.value().unanswered = 3;
    return outcome;
  };
  const report::Chart chart = report::chart_of(beside_healthy(refusing, 2));
  EXPECT_THAT(chart.subtitle, ::testing::StartsWith("Program: keeper."));
  EXPECT_THAT(chart.panels.at(0).bars.at(1).parts, ::testing::ElementsAre(0.4, 0, 0, 0, 0.6));
  EXPECT_EQ(chart.arrivals.at(0).curves.at(1).writes, 10U);
}

TEST_F(SeenAndProven, AChartHasTheCrashesAndTheTimeOfEachRun) {
  const auto mixed = [](const scenario::Scenario& each) {
    metrics::Outcome outcome = outcome_with(each, each.seed == 1 ? 1 : 0);
    metrics::ProgramResult& found = outcome.programs.value();
    if (each.seed == 2) found.add("crashes", {.text = "node 0 crashed", .kind = {"crash", ""}});
    found.measure("detection").add(each.seed == 4 ? kNever : static_cast<Duration>(each.seed) * kSecond);
    return outcome;
  };
  const report::Chart chart = report::chart_of(beside_healthy(mixed, 4));
  EXPECT_EQ(chart.panels.front().bars.at(1).text,
            "2 of 4 without a failure; 1 failed; 1 with a crash or hang");
  EXPECT_THAT(chart.panels.front().bars.at(1).alert, ::testing::StartsWith("fails"));
  EXPECT_EQ(chart.panels.back().bars.at(1).text, "1s to 3s in 3 of 4 runs; never in 1 of 4 runs");
}

}  // namespace
}  // namespace hearsay::compare
