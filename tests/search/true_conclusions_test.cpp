// `hearsay try` and `hearsay keep` claim only what the runs have shown. A script stands for the servers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "checks/request_results.hpp"
#include "runner/load.hpp"
#include "search/confirm.hpp"
#include "search/list.hpp"
#include "tests/search/searching.hpp"
#include "triage/regression.hpp"

namespace hearsay::search {
namespace {

class TrueConclusions : public Searching {
 protected:
  using Outcome = metrics::Outcome;
  using Scenario = scenario::Scenario;

  TrueConclusions() { plan_ = {.program = program_of(server_and("")), .rounds = 0}; }

  /// `more` continues [nodes].
  static Scenario server_and(const std::string& more) {
    return runner::load_text(
        "cluster.nodes = 3\n[nodes]\ncommand = 'it'\nport = 80\nwrite = { run = 'put {version}' }\n"
        "read = { log = 'got (.+)' }\n" +
            more,
        "it.toml", {});
  }

  static Outcome loses_under_faults(const Scenario& scenario) {
    return outcome_with(scenario, scenario.faults.empty() ? 0 : 1);
  }
};

TEST_F(TrueConclusions, ASignatureWithoutAFrameNamesOnlyASymptom) {
  plan_.program = program_of(server_and("members = { log = 'up (.+)', gone = 'down (.+)' }"));
  plan_.only = {"late join"};
  for (const bool has_frame : {false, true}) {
    const Searched searched = tried([has_frame](const Scenario& scenario) {
      Outcome outcome = outcome_with(scenario);
      metrics::Finding finding = {.text = "it stays alone", .kind = {has_frame ? "crash" : "never-joins"}};
      if (has_frame) finding.frame = "welcome";
      if (!scenario.faults.empty()) add_finding(outcome, has_frame ? "crashes" : "mistaken", finding);
      return outcome;
    });
    EXPECT_EQ(searched.failures.at(0).names_a_symptom, !has_frame);
  }
}

TEST_F(TrueConclusions, ARequestIsBrokenOnlyIfItSucceedsInNoRun) {
  plan_.only = {"calm", std::string(kSearch)};
  plan_.rounds = 2;
  for (const bool works_without_faults : {true, false}) {
    const Searched searched = tried([works_without_faults](const Scenario& scenario) {
      Outcome outcome = outcome_with(scenario);
      if (scenario.name == kSearch)
        checks::note_request_failed(outcome.programs.value(), "delete", "404");
      else if (works_without_faults)
        checks::note_request_succeeded(outcome.programs.value(), "delete");
      return outcome;
    });
    EXPECT_EQ(record::summarize(searched.record).verdict,
              works_without_faults ? verdict::Verdict::pass : verdict::Verdict::inconclusive);
  }
}

TEST_F(TrueConclusions, OtherRunsDoNotMakeUpForATestThatMayHaveShownABug) {
  const Searched searched = tried([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    if (scenario.name == "partition")
      outcome.programs.value().description_error = "a node may have lost writes";
    return outcome;
  });
  EXPECT_THAT(searched.summary.undecided, ::testing::ElementsAre("partition"));
}

TEST_F(TrueConclusions, AKnownLossIsNotOneThatTheProgramAllows) {
  plan_.only = {"partition"};
  const std::string signature = tried(loses_under_faults).example().signature;
  plan_.program.file.search.known[signature] = "reported";
  const Searched known = tried(loses_under_faults);
  EXPECT_EQ(known.summary.verdict, verdict::Verdict::pass);
  EXPECT_EQ(known.failures.at(0).bug.of, record::CoverageItem::Category::known_failure);

  plan_.program = program_of(server_and("[[expect]]\nthat = 'missing == 0'\nseverity = 'warn'"));
  EXPECT_TRUE(tried(loses_under_faults).failures.empty());
}

TEST_F(TrueConclusions, TheTestsWithTheFaultsOfAFailureAreListedAsNotRun) {
  const record::Summary summary = tried(loses_under_faults).summary;
  const auto end_of = [&summary](const std::string& test) {
    const auto line = std::ranges::find(summary.lines, test, &record::TestSummary::test);
    return line == summary.lines.end() ? std::nullopt : std::optional(line->end);
  };
  EXPECT_EQ(end_of("partition"), record::TestSummary::End::failed);
  EXPECT_EQ(end_of("flapping"), record::TestSummary::End::not_run);
}

TEST_F(TrueConclusions, MergedShardsWarnOnlyOfAnAssertionThatHeldInNone) {
  plan_.only = {"calm", std::string(kSearch)};
  plan_.rounds = 2;
  std::vector<record::SearchRecord> parts;
  for (const std::uint32_t shard : {1U, 2U}) {
    plan_.shard = Shard{shard, 2};
    const auto script = [shard](const Scenario& scenario) {
      Outcome outcome = outcome_with(scenario);
      outcome.programs.value().sometimes = {{"compacts", false},
                                            {"splits", shard == 2 && scenario.name == kSearch}};
      return outcome;
    };
    parts.push_back(tried(script, {{.shards = 2}}).record);
  }
  record::join(parts[0], parts[1]);
  const record::Summary summary = record::summarize(parts[0]);
  const record::Bug* const warning = summary.warning(record::kNeverHeld);
  ASSERT_NE(warning, nullptr);
  EXPECT_THAT(warning->reproducer.text, ::testing::HasSubstr("compacts"));
  EXPECT_THAT(warning->reproducer.text, ::testing::Not(::testing::HasSubstr("splits")));
}

TEST_F(TrueConclusions, TheWaitOfAControlRunIsNoRecovery_ButTheSavedScenarioHasIt) {
  ScriptedRunner runner([](const Scenario& scenario) {
    Outcome outcome = outcome_with(scenario);
    metrics::ProgramResult& found = outcome.programs.value();
    found.add("outside", {.kind = {"stays-outside"}, .tolerated = metrics::Finding::Tolerated()});
    found.waits.longest_control_wait = 4 * kMinute;
    return outcome;
  });
  Confirmer confirmer(runner, plan_.program, runner::nobody(), true);
  const Confirmation run = confirmer.test(test_named("empty folder", plan_.program, 1)).value();
  EXPECT_EQ(run.end, Confirmation::End::passes);
  EXPECT_FALSE(run.waited);
  EXPECT_EQ(run.test.recovery_period(), 4 * kMinute);
}

TEST_F(TrueConclusions, ATestThatKeepsAWarningFailsUntilTheWarningIsGone) {
  const auto with_islands = [](const Scenario& scenario, bool is_split) {
    Outcome outcome = outcome_with(scenario);
    outcome.programs.value().measure("islands").add(0);
    if (is_split) add_finding(outcome, "islands", {.text = "it is split", .kind = {"islands"}, .node = 0});
    return outcome;
  };
  const Scenario warned =
      server_and("[[fault]]\nkind = 'partition'\nbetween = [0, '*']\nat = '1s'\nfor = '9s'");
  ASSERT_EQ(verdict::evaluate(warned, with_islands(warned, true)).verdict, verdict::Verdict::pass);

  const triage::GuardedBug bug = triage::guarded_bug(warned, with_islands(warned, true), "islands", nullptr);
  const Scenario test = runner::load_text(triage::regression_test(warned, bug, nullptr, 1), "test.toml", {});
  EXPECT_EQ(verdict::evaluate(test, with_islands(test, true)).verdict, verdict::Verdict::fail);
  EXPECT_EQ(verdict::evaluate(test, with_islands(test, false)).verdict, verdict::Verdict::pass);
}

}  // namespace
}  // namespace hearsay::search
