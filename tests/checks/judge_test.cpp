#include "checks/evaluation/evaluate.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <fmt/format.h>
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "checks/evaluation/signature.hpp"
#include "checks/evaluation/verify.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using history::NodeChange;
using metrics::Finding;
using ::testing::ElementsAre;

constexpr NodeId kJudgedNodes = 5;

/// Five servers that must log no ERROR, with one fault called "nap".
scenario::Scenario five_servers(const std::vector<std::string>& expectations = {}) {
  scenario::Scenario scenario = written_server();
  scenario.cluster.nodes = kJudgedNodes;
  scenario.programs.checks.parameters["forbid"] = std::string("ERROR|^panic");
  scenario.faults.emplace_back().name = "nap";
  for (const std::string& that : expectations)
    scenario.expectations.push_back(scenario::expectation_that(that, {}, {}, metric_specs()));
  return scenario;
}

void crash(Written& run, NodeId node, Tick at, const ProcessExit& ending = ProcessExit::of_wait(SIGSEGV)) {
  run.add(
      NodeChange{.at = at, .node = node, .what = NodeChange::Type::crashed, .was_up = true, .exit = ending});
}

/// What goes wrong in a run with one write at node 0.
struct Troubles {
  std::vector<NodeId> loggers = {};  // each logs "ERROR the index is corrupt"
  std::vector<NodeId> crashers = {};
  std::vector<NodeId> lackers = {};
  bool has_kill = false;

  static Troubles drawn() {
    const auto some = [] {
      return *rc::gen::resize(2, rc::gen::unique<std::vector<NodeId>>(
                                     rc::gen::resize(100, rc::gen::inRange<NodeId>(1, kJudgedNodes))));
    };
    return {some(), some(), some(), *rc::gen::arbitrary<bool>()};
  }

  /// `slow` also log "ERROR the disk is slow", before all else.
  metrics::ProgramResult run(const scenario::Scenario& scenario, const std::vector<NodeId>& slow = {}) const {
    Written written(scenario);
    for (const NodeId node : slow) written.add(history::LogLine{kSecond, node, "ERROR the disk is slow"});
    written.write(2 * kSecond, 0);
    if (has_kill) written.read(2 * kSecond, 1, {0});
    if (has_kill) {
      written.add(NodeChange{
          .at = 3 * kSecond, .node = 1, .what = NodeChange::Type::killed, .by = 1, .was_up = true});
      for (const auto what : {NodeChange::Type::starts, NodeChange::Type::ready})
        written.add(NodeChange{4 * kSecond, 1, what});
    }
    for (const NodeId node : loggers)
      written.add(history::LogLine{5 * kSecond, node, "ERROR the index is corrupt"});
    for (const NodeId node : crashers) crash(written, node, 9 * kSecond);
    for (NodeId node = 0; node < kJudgedNodes; ++node)
      if (written.history().is_up(node))
        written.read(50 * kSecond, node,
                     std::ranges::contains(lackers, node) ? std::vector<VersionIndex>()
                                                          : std::vector<VersionIndex>{0});
    return written.end();
  }
};

using Ruled = std::tuple<std::string, NodeId, FindingStatus, std::set<FaultId>>;

std::vector<Ruled> ruled(const scenario::Scenario& scenario, const std::vector<Finding>& findings,
                         std::string_view without = "") {
  std::vector<Ruled> all;
  for (const EvaluatedFinding& each : evaluate(scenario, findings).all)
    if (const std::string signature = signature_of(each.finding);
        without.empty() || !signature.starts_with(without))
      all.emplace_back(signature, each.finding.node, each.status, each.finding.attributed_faults);
  return all;
}

std::vector<FindingStatus> standings(const scenario::Scenario& scenario,
                                     const metrics::ProgramResult& found) {
  std::vector<FindingStatus> all;
  for (const EvaluatedFinding& each : evaluate(scenario, found.findings).all) all.push_back(each.status);
  return all;
}

RC_GTEST_PROP(Judge, AKnownFindingChangesNoOtherRuling, ()) {
  constexpr const char* kSlow = "forbidden-line: ERROR the disk is slow";
  scenario::Scenario scenario = five_servers({fmt::format("forbidden <= {}", *rc::gen::inRange(0, 3))});
  scenario.search.known[kSlow] = "reported";
  const Troubles troubles = Troubles::drawn();
  const std::vector<NodeId> slow = Troubles::drawn().loggers;
  RC_ASSERT(ruled(scenario, troubles.run(scenario, slow).findings, kSlow) ==
            ruled(scenario, troubles.run(scenario).findings));
}

RC_GTEST_PROP(Judge, AFindingThatIsAllowedOrWarnsChangesNoOtherFigure, ()) {
  const bool warns = *rc::gen::arbitrary<bool>();
  scenario::Scenario scenario = five_servers({warns ? "forbidden == 0" : "forbidden <= 5"});
  if (warns) scenario.expectations[0].severity = scenario::Severity::warn;
  const Troubles troubles = Troubles::drawn();
  const metrics::ProgramResult with = troubles.run(scenario, {0, 1, 2});
  const metrics::ProgramResult without = troubles.run(scenario);
  RC_ASSERT(ruled(scenario, with.findings, "forbidden") == ruled(scenario, without.findings, "forbidden"));
  RC_ASSERT(evaluate(scenario, with.findings).has_new_failure() ==
            !(troubles.crashers.empty() && troubles.lackers.empty()));
  for (const MetricSpec* figure : metric_specs())
    RC_ASSERT(figure->name == kForbidden || with.stats_of(figure->name) == without.stats_of(figure->name));
}

RC_GTEST_PROP(Judge, GarbledTextsChangeNoRulingAndNoBlame, ()) {
  const scenario::Scenario scenario = five_servers({"forbidden <= 1"});
  const std::vector<Finding> findings = Troubles::drawn().run(scenario).findings;
  std::vector<Finding> garbled = findings;
  for (Finding& finding : garbled)
    finding.text = finding.kind.should = "\"nap\" " + *rc::gen::arbitrary<std::string>();
  RC_ASSERT(ruled(scenario, garbled) == ruled(scenario, findings));
}

TEST(Judge, AFindingKnowsTheFaultThatItsTextNames) {
  const metrics::ProgramResult found = Troubles{.lackers = {1}, .has_kill = true}.run(five_servers());
  EXPECT_THAT(found.findings_of(kMissing).at(0).text, ::testing::HasSubstr("\"nap\" killed"));
  EXPECT_THAT(found.findings_of(kMissing).at(0).attributed_faults, ElementsAre(1));
}

TEST(Causes, AFaultIsBlamedOnlyIfTheRunWithoutItHasNoSuchFinding) {
  using scenario::Severity;
  scenario::Scenario scenario = five_servers({"missing == 0"});
  for (const auto& [shows_without, severity] : {std::pair(false, Severity::fail),
                                                {true, Severity::fail},
                                                {false, Severity::warn},
                                                {true, Severity::warn}}) {
    scenario.expectations.front().severity = severity;
    metrics::ProgramResult found = Troubles{.lackers = {1}, .has_kill = true}.run(scenario);
    const std::vector<Finding>& findings = found.findings;
    const std::vector<Finding> without =
        Troubles{.lackers = std::vector<NodeId>(shows_without ? 1 : 0, 1)}.run(scenario).findings;
    const ControlResult control = {.has_run = true, .findings = without};
    verify_causes(scenario, [&](const std::set<FaultId>&) -> const ControlResult& { return control; }, found);
    EXPECT_EQ(findings.at(0).kind.name, shows_without ? without.at(0).kind.name : kForgetsAll.name);
    EXPECT_EQ(findings[0].attributed_faults.empty(), shows_without);
    EXPECT_EQ(!findings[0].text.contains("nap"), shows_without);
  }
}

metrics::Finding loss_by(FaultId fault, std::string_view metric = kMissing) {
  return {.text = fmt::format("fault {} took it", fault),
          .version = 1,
          .node = 0,
          .metric = std::string(metric),
          .attributed_faults = {fault}};
}

/// Only fault 1 of three loses writes. The findings of each run name the faults that it has, the last first.
std::vector<Finding> verified(std::vector<Finding> findings, bool controls_end = true) {
  scenario::Scenario scenario = five_servers({"missing == 0"});
  scenario.faults.resize(3);
  metrics::ProgramResult found;
  found.findings = std::move(findings);
  std::map<std::set<FaultId>, ControlResult> controls;
  const auto run_without = [&](const std::set<FaultId>& gone) -> const ControlResult& {
    const auto [control, is_new] = controls.try_emplace(gone, ControlResult{.has_run = controls_end});
    for (FaultId fault = 3; is_new && fault > 0 && !gone.contains(1); --fault)
      if (!gone.contains(fault)) control->second.findings.push_back(loss_by(fault));
    return control->second;
  };
  verify_causes(scenario, run_without, found);
  return found.findings;
}

TEST(Causes, NoFaultIsBlamedForARunThatAlsoLacksOthers) {
  EXPECT_THAT(verified({loss_by(3)}).at(0).attributed_faults, ElementsAre(1));
}

TEST(Causes, TheStoryOfEachMetricIsTested) {
  for (const Finding& each : verified({loss_by(1, kGone), loss_by(3)}))
    EXPECT_THAT(each.attributed_faults, ElementsAre(1));
}

TEST(Causes, AControlRunThatDoesNotEndShowsNoCause) {
  EXPECT_FALSE(verified({loss_by(1)}, false).at(0).text.contains("took it"));
}

TEST(Judge, AWarningKeepsItsCauseUnlessTheControlRunLosesTheSameVersion) {
  scenario::Scenario scenario = five_servers({"missing == 0"});
  scenario.expectations.front().severity = scenario::Severity::warn;
  const auto loss = [](Version version, std::set<FaultId> attributed_faults) {
    metrics::Finding finding = {.version = version, .node = 0, .metric = std::string(kMissing)};
    finding.attributed_faults = std::move(attributed_faults);
    return finding;
  };
  metrics::ProgramResult found;
  found.findings = {loss(1, {1}), loss(2, {1})};
  const ControlResult control = {.has_run = true, .findings = {loss(2, {}), loss(3, {})}};
  verify_causes(scenario, [&](const std::set<FaultId>&) -> const ControlResult& { return control; }, found);
  EXPECT_THAT(found.findings[0].attributed_faults, ElementsAre(1));
  EXPECT_TRUE(found.findings[1].attributed_faults.empty());
}

TEST(Judge, ABoundCountsNodesButARunKeepsEachLine) {
  const scenario::Scenario scenario = five_servers({"forbidden <= 1"});
  const metrics::ProgramResult found = Troubles{.loggers = {1}}.run(scenario, {1});
  EXPECT_EQ(found.count_of(kForbidden), 1U);
  EXPECT_THAT(standings(scenario, found), ElementsAre(FindingStatus::allowed, FindingStatus::allowed));
}

TEST(Judge, AKnownFindingHidesNoOther) {
  scenario::Scenario scenario = five_servers();
  const metrics::ProgramResult found = Troubles{.loggers = {1}}.run(scenario, {2});
  const EvaluatedFindings before = evaluate(scenario, found.findings);
  ASSERT_EQ(before.failures().size(), 2U);
  scenario.search.known[signature_of(before.failures()[0])] = "reported";
  const EvaluatedFindings after = evaluate(scenario, found.findings);
  EXPECT_EQ(std::ranges::count(after.all, FindingStatus::known, &EvaluatedFinding::status), 1);
  EXPECT_TRUE(after.has_new_failure());
  scenario.search.known[signature_of(before.failures()[1])] = "reported";
  EXPECT_EQ(evaluate(scenario, found.findings).most_severe(), FindingStatus::known);
}

TEST(Judge, ACrashExplainsOnlyWhatItsNodeTookWithIt) {
  for (const NodeId crasher : {0U, 3U}) {
    const scenario::Scenario scenario = five_servers();
    const metrics::ProgramResult found =
        Troubles{.crashers = {crasher}, .lackers = {1, 2, 3, 4}}.run(scenario);
    EXPECT_THAT(
        standings(scenario, found),
        ElementsAre(FindingStatus::fails, crasher == 0 ? FindingStatus::follows : FindingStatus::fails));
  }
}

TEST(Judge, AClusterCannotGoOnWithoutAMajority) {
  const scenario::Scenario scenario = five_servers();
  EXPECT_EQ(evaluate(scenario, Troubles{.crashers = {1, 2}}.run(scenario).findings).collapsed_at,
            std::nullopt);
  EXPECT_EQ(evaluate(scenario, Troubles{.crashers = {1, 2, 3}}.run(scenario).findings).collapsed_at,
            9 * kSecond);
  const scenario::Scenario allowing = five_servers({"crashes <= 3"});
  EXPECT_EQ(evaluate(allowing, Troubles{.crashers = {1, 2, 3}}.run(allowing).findings).collapsed_at,
            std::nullopt);
}

TEST(Judge, TheReportOfACrashIsNoFailureOfItsOwn) {
  const scenario::Scenario scenario = five_servers();
  Written run(scenario);
  for (const char* line : {"ERROR the index is corrupt", "panic: no ring", "goroutine 1 [running]:"})
    run.add(history::LogLine{kSecond, 2, line});
  crash(run, 2, kSecond, ProcessExit::of_wait(2 << 8));
  EXPECT_THAT(standings(scenario, run.end()),
              ElementsAre(FindingStatus::fails, FindingStatus::fails, FindingStatus::follows));
}

TEST(Judge, AFailureOfARoundStaysThoughTheNextRoundMendsIt) {
  Written run(five_servers());
  run.write(kSecond, 0);
  for (const NodeId node : {0U, 1U, 2U, 4U}) run.read(5 * kSecond, node, {0});
  run.read(6 * kSecond, 3, {});
  run.add(history::Round{20 * kSecond, true, 2 * kSecond});
  EXPECT_EQ(run.checks().open().failures.size(), 1U);
  run.checks().keep_open_failures();
  EXPECT_TRUE(run.checks().open().failures.empty());
  run.add(history::Round{20 * kSecond, false});
  run.read_all(30 * kSecond, {0});
  EXPECT_EQ(run.end().count_of(kMissing), 1U);
}

}  // namespace
}  // namespace hearsay::checks
