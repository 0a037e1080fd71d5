// `check` and `compare` weigh the traffic and the times of two releases of a server.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "compare/check.hpp"
#include "compare/compared_runs.hpp"
#include "compare/relative_result.hpp"
#include "runner/load.hpp"
#include "runner/runner.hpp"
#include "tests/report/formats.hpp"
#include "tests/support/scripted_runner.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::compare {
namespace {

class ServerReleases : public ::testing::Test {
 protected:
  using Verdict = verdict::Verdict;

  /// What each run of a release measures.
  struct Release {
    std::int64_t packets = 600;
    std::int64_t bytes = 4'321;
    Duration latency = 400 * kMillisecond;
    Duration detection = 3'500 * kMillisecond;  // 0: no node sees the kill before the restart.
    std::int64_t false_deaths = 0;
    Duration precision = 0;
    std::uint64_t noise = 0;  // It is not 0 if the packets vary by up to a fifth, in an order of their own.

    metrics::Outcome operator()(const scenario::Scenario& scenario) const {
      metrics::Outcome outcome = outcome_with(scenario);
      for (metrics::VersionRecord& version : outcome.versions) version.committed = latency;
      outcome.messages.bytes = static_cast<std::uint64_t>(bytes);
      metrics::ProgramResult& found = outcome.programs.value();
      found.precision = precision;
      found.measure("packets").add(packets +
                                   packets * static_cast<std::int64_t>(scenario.seed * noise % 21) / 100);
      found.measure("bytes").add(bytes);
      found.measure("load_time").add(10 * kSecond);
      found.measure("mistaken").add(0);
      found.measure("false_deaths").add(false_deaths);
      found.measure("watched").add(kMinute);
      if (detection > 0)
        found.measure("detection").add(detection);
      else
        found.measure("detection").censor(8 * kSecond);
      return outcome;
    }
  };

  static constexpr std::uint32_t kRunsOfRelease = 24;

  static scenario::Scenario described(const std::vector<std::string>& settings = {}) {
    return runner::load_text(R"(
cluster.nodes = 3
publish.versions = 5
fault = [{ name = "nap", kind = "kill", nodes = 1, at = "1s", restart_after = "8s" }]
[nodes]
command = "new"
port = 80
write = { run = "put {version}" }
read = { run = "get", every = "500ms" }
members = { log = 'up (.+)', gone = 'down (.+)' })",
                             "it.toml", settings);
  }

  static report::CheckResult checked(const Release& before, const Release& now,
                                     const std::vector<std::string>& settings = {}) {
    ScriptedRunner runner([&](const scenario::Scenario& each) {
      return each.programs.command == "old" ? before(each) : now(each);
    });
    const scenario::Scenario scenario = described(settings);
    std::vector<CheckJob> all = {{.scenario = scenario,
                                  .keys = regression::rules_of(scenario),
                                  .runs = kRunsOfRelease,
                                  .against = true,
                                  .older = described({"nodes.command=old"})}};
    return check(runner, all, {}).at(0).check.value();
  }

  static std::vector<std::string> worse_in(const report::CheckResult& check) {
    std::vector<std::string> subjects;
    for (const regression::Change& change : check.changes)
      if (change.is_worse()) subjects.push_back(change.name);
    return subjects;
  }

  static report::Result result_of(const scenario::Scenario& scenario, const Release& release,
                                  std::uint32_t runs) {
    ScriptedRunner runner(release);
    const metrics::Outcome outcome = runner::run_merged(runner, scenario, runs).value();
    return {scenario, outcome, verdict::evaluate(scenario, outcome)};
  }

  static report::ComparisonResult compared(const Release& first, const Release& second) {
    report::ComparisonResult comparison;
    for (const Release* release : {&first, &second})
      comparison.rows.push_back({.settings = {{"nodes.values.release", release == &first ? "old" : "new"}},
                                 .result = result_of(described(), *release, kRunsOfRelease)});
    set_against(comparison, 0);
    return comparison;
  }

  /// The cells of a column of CSV without quotes.
  static std::vector<std::string> column(const std::string& csv, const std::string& name) {
    std::vector<std::string> cells;
    std::size_t place = 0;
    std::istringstream lines(csv);
    bool is_header = true;
    for (std::string line; std::getline(lines, line); is_header = false) {
      std::vector<std::string> row;
      std::istringstream fields(line);
      for (std::string field; std::getline(fields, field, ',');) row.push_back(field);
      if (is_header)
        place = static_cast<std::size_t>(std::ranges::find(row, name) - row.begin());
      else
        cells.push_back(row.at(place));
    }
    return cells;
  }
};

TEST_F(ServerReleases, MorePacketsOrMoreBytesAloneAreWorse) {
  EXPECT_THAT(worse_in(checked({}, {.packets = 3'000})), ::testing::ElementsAre("packets"));
  EXPECT_THAT(worse_in(checked({}, {.bytes = 30'000})), ::testing::ElementsAre("bytes"));
}

TEST_F(ServerReleases, TrafficThatVariesByChancePasses) {
  EXPECT_EQ(checked({.noise = 5}, {.noise = 8}).verdict, Verdict::pass);
}

TEST_F(ServerReleases, HalfTheLatencyDoesNotPayForMoreTraffic) {
  EXPECT_EQ(checked({}, {.packets = 720, .bytes = 5'200}).verdict, Verdict::fail);
  EXPECT_EQ(checked({}, {.packets = 720, .bytes = 5'200, .latency = 200 * kMillisecond}).verdict,
            Verdict::fail);
}

TEST_F(ServerReleases, ADeathThatNobodyNoticesIsWorse_WithALowerBound) {
  const report::CheckResult check = checked({}, {.detection = 0});
  EXPECT_EQ(check.verdict, Verdict::fail);
  EXPECT_THAT(check.changes, ::testing::Contains(::testing::AllOf(
                                 ::testing::Field(&regression::Change::name, "detection"),
                                 ::testing::Field(&regression::Change::status, regression::Status::worse),
                                 ::testing::Field(&regression::Change::now, 8 * kSecond),
                                 ::testing::Field(&regression::Change::is_lower_bound, true))));
}

TEST_F(ServerReleases, ReadsThatAreTooCoarseAreNoPassAndTheirAdviceFindsTheChange) {
  const Release coarse = {.latency = 500 * kMillisecond, .precision = 500 * kMillisecond};
  const report::CheckResult unsure = checked(coarse, coarse, {"clients.timed=false"});
  EXPECT_EQ(unsure.verdict, Verdict::inconclusive);
  EXPECT_THAT(unsure.reasons, ::testing::Contains(::testing::HasSubstr("timed")));
  EXPECT_THAT(worse_in(checked({.latency = 200 * kMillisecond}, {}, {"clients.timed=true"})),
              ::testing::Contains("commit_latency.p50"));
}

TEST_F(ServerReleases, AGateFailsARowThatOnlySendsMoreBytes) {
  EXPECT_EQ(report::verdict_on(compared({}, {.bytes = 30'000}).rows[1]), Verdict::fail);
  EXPECT_EQ(report::verdict_on(compared({}, {}).rows[1]), Verdict::pass);
}

TEST_F(ServerReleases, AnExpectationThatNoRunHasJudgedPassesNoComparison) {
  const std::string unseen = "expect=[{ that = 'violations == 0' }]";
  const report::Result result = result_of(described({unseen}), {}, 2);
  EXPECT_THAT(why_no_baseline(result), ::testing::Contains(::testing::HasSubstr("violations == 0")));
  EXPECT_EQ(report::verdict_on({.settings = {}, .result = result}), Verdict::inconclusive);
  EXPECT_EQ(checked({}, {}, {unseen}).verdict, Verdict::inconclusive);
  for (const char* other : {"expect=[{ that = 'violations == 0', severity = 'warn' }]",
                            "expect=[{ that = 'commit_rate >= 99.9%' }]"})
    EXPECT_THAT(result_of(described({other}), {}, 2).evaluation.unevaluated, ::testing::IsEmpty()) << other;
}

TEST_F(ServerReleases, AComparisonShowsBytesDetectionAndFalseDeaths) {
  const report::ComparisonResult comparison =
      compared({.bytes = 123}, {.bytes = 789, .detection = 7 * kSecond, .false_deaths = 2});
  const std::string csv = to_csv(comparison);
  EXPECT_THAT(column(csv, "bytes"), ::testing::ElementsAre("123", "789"));
  EXPECT_THAT(column(csv, "detection_ms"), ::testing::ElementsAre("3500", "7000"));
  EXPECT_THAT(column(csv, "false_deaths"), ::testing::ElementsAre("0", ::testing::Ne("0")));
  EXPECT_EQ(nlohmann::json::parse(to_json(comparison, {}))[1]["programs"]["figures"]["bytes"], 789);
  EXPECT_THAT(on_terminal(comparison, {.width = 200}), ::testing::ContainsRegex("123.*789"));
}

TEST_F(ServerReleases, ABoundOnMessagesOrBytesHoldsAtItsVeryNumber) {
  const auto verdict_of = [](const std::string& that) {
    return result_of(described({"expect=[{ that = '" + that + "' }]"}), {}, 1)
        .evaluation.expectations.at(0)
        .verdict;
  };
  EXPECT_EQ(verdict_of("messages.bytes <= 4321"), Verdict::pass);
  EXPECT_EQ(verdict_of("messages.bytes <= 4320"), Verdict::fail);
  EXPECT_EQ(verdict_of("messages.sent <= 50"), Verdict::pass);
  EXPECT_EQ(verdict_of("messages.sent <= 49"), Verdict::fail);
}

}  // namespace
}  // namespace hearsay::compare
