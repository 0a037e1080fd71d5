// Seeded properties of confirmed results. A script stands for the cluster, but the waits, the excuses and the
// control runs are the product's.

#include "search/confirm.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/wait.hpp"
#include "harness/follow_up_runs.hpp"
#include "runner/load.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::search {
namespace {

/// A partition makes node 0 lack a version for some time. A damaged datagram does so for ever, which is
/// excused.
struct RepairingServer {
  Duration repair;
  Duration gives_up_after = kNever;  // It never repairs a partition of this length.

  metrics::Outcome operator()(const scenario::Scenario& scenario) const {
    Duration right_after = 0;
    std::vector<history::Tolerance> tolerances;
    for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
      const scenario::Fault& fault = scenario.faults[i];
      const bool damages = fault.kind == "corrupt";
      if (damages)
        tolerances.push_back(
            {history::Tolerance::Cause::damage, {static_cast<FaultId>(i + 1)}, {}, "after damage, ", 0});
      right_after = std::max(right_after, damages || fault.window.length >= gives_up_after ? kNever : repair);
    }
    const metrics::Finding missing_data = {.text = "node 0 lacks a version",
                                           .kind = {"lacks", ""},
                                           .version = 1,
                                           .node = 0,
                                           .at = kSecond,
                                           .metric = "missing",
                                           .scope = {{metrics::Symptom::missing_data}}};
    checks::OpenProblems open;
    if (tolerances.empty()) open.failures = checks::evaluate(scenario, std::vector{missing_data}).all;
    checks::RecoveryWait wait(scenario, scenario.clients.recovery_period.value(), kMinute);
    Duration waited = 0;
    while (waited < wait.recovery_period()) {
      waited = std::min(waited + 5 * kSecond, wait.recovery_period());
      wait.take_sample(waited, waited < right_after ? open : checks::OpenProblems(), false,
                       1'000 + static_cast<std::uint64_t>(waited / kSecond));
    }

    metrics::Outcome outcome = outcome_with(scenario);
    metrics::ProgramResult& found = outcome.programs.value();
    wait.report(found.waits);
    if (waited < right_after) found.findings.push_back(missing_data);
    harness::FollowUpRuns follow_up_runs(
        [&](const scenario::Scenario& control) { return harness::ExecutionResult{(*this)(control)}; });
    checks::apply_tolerances(
        scenario, tolerances,
        std::bind_front(&harness::FollowUpRuns::without_tolerances, &follow_up_runs, scenario), found);
    follow_up_runs.report(found);
    found.missing = found.count_of("missing");
    found.measure("missing").add(static_cast<std::int64_t>(found.missing));
    return outcome;
  }
};

class Confirming : public ::testing::Test {
 protected:
  static constexpr int kServers = 12;

  Duration seconds_up_to(std::uint32_t most) { return static_cast<Duration>(1 + random_() % most) * kSecond; }

  /// Each test has a partition, and most have damage, too.
  std::vector<search::Test> some_tests() {
    std::vector<search::Test> rows;
    for (int number = 0; number < 4; ++number) {
      testgen::TestCase test = blank_test(subject_, 1 + random_() % 100);
      test.versions = 3;
      test.interval = kSecond;
      test.steps.push_back(drawn_step("alone", test, subject_, kSecond, seconds_up_to(40)));
      if (random_() % 3 > 0) test.steps.push_back(drawn_step("damage", test, subject_, kSecond, 5 * kSecond));
      rows.push_back({"test " + std::to_string(number), "", test});
    }
    return rows;
  }

  /// Runs the tests in one search.
  std::vector<Confirmation> confirmed(const RepairingServer& server, const std::vector<search::Test>& rows,
                                      bool are_generated = false) const {
    ScriptedRunner runner(server);
    Confirmer confirmer(runner, subject_, runner::nobody(), true);
    std::vector<Confirmation> all;
    for (search::Test row : rows) {
      if (are_generated) row.name = kSearch;
      all.push_back(
          confirmer.test(row, are_generated ? std::optional(scenario::RunEnding::full) : std::nullopt)
              .value());
      for (const verdict::Failure& bug : all.back().result.bugs) confirmer.remember(bug);
    }
    return all;
  }

  static std::set<std::string> signatures_in(const metrics::Outcome& outcome) {
    std::set<std::string> all;
    for (const metrics::Finding& each : outcome.programs.value().findings)
      all.insert(each.metric + ": " + checks::signature_of(each));
    return all;
  }

  const ProgramUnderTest subject_ = program_of(runner::load_text(
      "[nodes]\ncommand = 'it'\nport = 80\nwrite = { run = 'put {version}' }\nread = { log = 'got (.+)' }",
      "it", {}));
  std::mt19937 random_{7};  // NOLINT(bugprone-random-generator-seed): the tests must repeat
};

TEST_F(Confirming, PlainRunOfTheSavedScenarioGivesTheSameResult) {
  std::set<std::set<std::string>> seen;
  for (int count = 0; count < kServers; ++count) {
    const RepairingServer server = {seconds_up_to(300), seconds_up_to(60)};
    for (const Confirmation& run : confirmed(server, some_tests())) {
      const scenario::Scenario saved = runner::load_text(toml_of(run.test, subject_), "saved", {});
      const metrics::Outcome plain = server(saved);
      EXPECT_EQ(signatures_in(plain), signatures_in(run.result.outcome)) << toml_of(run.test, subject_);
      EXPECT_EQ(checks::evaluate(saved, plain).has_new_failure(), run.end == Confirmation::End::fails);
      seen.insert(signatures_in(plain));
    }
  }
  EXPECT_EQ(seen.size(), 3U) << "a pass, a warning and a failure";
}

TEST_F(Confirming, AFixedTestHasTheSameResultAloneAsAfterOthers) {
  for (int count = 0; count < kServers; ++count) {
    const RepairingServer server = {seconds_up_to(300), seconds_up_to(40)};
    const std::vector<search::Test> rows = some_tests();
    const std::vector<Confirmation> together = confirmed(server, rows);
    for (std::size_t i = 1; i < rows.size(); ++i) {
      const Confirmation alone = confirmed(server, {rows[i]}).front();
      EXPECT_EQ(alone.end, together[i].end);
      EXPECT_EQ(signatures_in(alone.result.outcome), signatures_in(together[i].result.outcome));
    }
  }
}

TEST_F(Confirming, ACorrectServerMayTakeFiveMinutesToRepair) {
  for (int count = 0; count < kServers; ++count) {
    const RepairingServer server = {count == 0 ? 5 * kMinute : seconds_up_to(300)};
    for (const bool are_generated : {false, true})
      for (const Confirmation& run : confirmed(server, some_tests(), are_generated))
        EXPECT_FALSE(run.result.fails()) << server.repair / kSecond << " s\n" << toml_of(run.test, subject_);
  }
}

}  // namespace
}  // namespace hearsay::search
