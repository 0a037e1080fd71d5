// What a peer still has, a node can get again.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/kinds.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Repairs : public ::testing::Test {
 protected:
  using Change = history::NodeChange;

  static scenario::Scenario with_members(const std::string& workload = "versions") {
    scenario::Scenario scenario =
        written_server(workload, [](scenario::Server& it) { it.members.emplace(); });
    scenario.faults.emplace_back().name = "outage";
    return scenario;
  }

  static void believe_all(Written& run, Tick at) {
    for (NodeId node = 0; node < 3; ++node)
      for (NodeId about = 0; about < 3; ++about)
        if (node != about) run.add(history::ViewChange{at, node, about, true});
  }

  /// Node 2 is down from 3 s to 4 s.
  static void restart(Written& run, const std::string& lost = "") {
    run.add(Change{.at = 3 * kSecond,
                   .node = 2,
                   .what = Change::Type::killed,
                   .by = 1,
                   .was_up = true,
                   .stop_mode = Change::StopMode::power_off,
                   .lost = lost,
                   .comes_back = true});
    for (const auto what : {Change::Type::starts, Change::Type::ready}) run.add(Change{4 * kSecond, 2, what});
  }

  /// Node 2 loses a version with its power. The others serve `at_peers` in the end.
  static metrics::ProgramResult after_power_loss(const scenario::Scenario& scenario, NodeId writer,
                                                 const std::vector<VersionIndex>& at_peers,
                                                 bool rejoins = true) {
    Written run(scenario);
    believe_all(run, 0);
    run.read(2 * kSecond, 2, {run.write(kSecond, writer)});
    restart(run, "3 bytes");
    if (rejoins) believe_all(run, 5 * kSecond);
    if (!rejoins) run.add(history::ViewChange{9 * kSecond, 0, 2, false});
    run.read(50 * kSecond, 2, {});
    for (const NodeId node : {0U, 1U}) run.read(50 * kSecond, node, at_peers);
    return run.end();
  }

  /// Node 2 never gets a write that comes a second after its restart. `between` comes before that write.
  static metrics::ProgramResult after_missed_write(const std::vector<history::HistoryEvent>& between,
                                                   const std::string& workload = "versions") {
    scenario::Scenario scenario = with_members(workload);
    scenario.programs.durable = false;
    Written run(scenario);
    believe_all(run, 0);
    restart(run);
    for (const history::HistoryEvent& record : between) run.add(record);
    const VersionIndex missed = run.write(5 * kSecond, 0, workload == "map" ? 1 : 0);
    believe_all(run, 9 * kSecond);
    const VersionIndex later = run.write(10 * kSecond, 0, workload == "map" ? 2 : 0);
    for (const NodeId node : {0U, 1U}) run.read(50 * kSecond, node, {missed, later});
    run.read(50 * kSecond, 2, {later});
    return run.end();
  }
};

TEST_F(Repairs, APowerLossExcusesNoCopyThatPeersHave) {
  const metrics::Finding finding = violations_in(after_power_loss(with_members(), 0, {0})).at(0);
  EXPECT_EQ(finding.metric, kMissing);
  EXPECT_THAT(finding.text, HasSubstr("Nodes 0 and 1 have it"));
}

TEST_F(Repairs, AnEntryForAWarningAcceptsNoFailure) {
  const metrics::Finding diverges = violations_in(after_missed_write({}, "map")).at(0);
  EXPECT_EQ(diverges.kind.name, "diverges");
  EXPECT_EQ(entry_for(diverges, {.known = {{"no-catch-up", "reported"}}}), "");
  const metrics::Finding lost = violations_in(after_power_loss(with_members(), 0, {0})).at(0);
  EXPECT_EQ(entry_for(lost, {.known = {{"not-synced", "reported"}}}), "");
}

TEST_F(Repairs, APowerLossExcusesTheOnlyCopy) {
  const metrics::ProgramResult found = after_power_loss(with_members(), 2, {});
  EXPECT_THAT(violations_in(found), IsEmpty());
  EXPECT_EQ(found.count_of(kUnsynced), 1U);
}

TEST_F(Repairs, ANodeThatIsAlsoShunnedGetsNoMilderVerdict) {
  EXPECT_EQ(after_power_loss(with_members(), 0, {0}, false).count_of(kMissing), 1U);
}

TEST_F(Repairs, AKnownLossBringsNoExcuseBack) {
  scenario::Scenario scenario = with_members();
  scenario.search.known["lost-version: a restart takes it, after a fault"] = "";
  EXPECT_EQ(after_power_loss(scenario, 0, {0}).count_of(kMissing), 1U);
}

TEST_F(Repairs, AProgramThatPromisesNoDeliveryKeepsItsWarning) {
  scenario::Scenario scenario = with_members();
  scenario.expectations = {scenario::expectation_of_none(*metric_named(kMissing))};
  scenario.expectations[0].severity = scenario::Severity::warn;
  EXPECT_EQ(after_power_loss(scenario, 0, {0}).count_of(kUnsynced), 1U);
}

TEST_F(Repairs, ALogDoesNotShowThatARestartedNodeStillHasItsWrite) {
  Written run(with_members());
  believe_all(run, 0);
  run.add(history::Sample{kSecond, 2, {run.write(kSecond, 2)}, false});
  restart(run, "3 bytes");
  believe_all(run, 5 * kSecond);
  EXPECT_THAT(violations_in(run.end()), IsEmpty());
}

TEST_F(Repairs, ARestartedNodeOwesTheWritesOfAPeerThatBelievedItAlive) {
  EXPECT_EQ(after_missed_write({}).count_of(kMissing), 1U);
  EXPECT_EQ(after_missed_write({}, "map").count_of(kDiverged), 1U);
}

TEST_F(Repairs, ItOwesNoWriteOfAPeerThatBelievedItDead_OrKnewOnlyItsEarlierIdentity) {
  for (const bool is_outdated : {false, true})
    for (const char* workload : {"versions", "map"})
      EXPECT_THAT(violations_in(after_missed_write(
                      {history::ViewChange{4 * kSecond + 1, 0, 2, false, is_outdated}}, workload)),
                  IsEmpty());
}

TEST_F(Repairs, AWriteThatARestartedNodeLogsAgainIsARepair) {
  for (const bool logs_again : {true, false}) {
    Written run(with_members());
    const VersionIndex version = run.write(kSecond, 0);
    for (NodeId node = 0; node < 3; ++node) run.add(history::Sample{2 * kSecond, node, {version}, false});
    restart(run, "3 bytes");
    for (const Tick at : {24 * kSecond, 44 * kSecond})
      if (logs_again) run.add(history::Sample{at, 2, {version}, false});
    const metrics::ProgramResult found = run.end();
    EXPECT_EQ(found.stats_of(kDataRecovery).value().max, logs_again ? 20 * kSecond : 0);
    EXPECT_EQ(found.stats_of(kNotRefilled).value().sum, logs_again ? 0 : 1);
  }
}

TEST_F(Repairs, ANodeThatKeptItsFilesNeedNotLogThemAgain) {
  Written run(with_members());
  const VersionIndex version = run.write(kSecond, 0);
  for (NodeId node = 0; node < 3; ++node) run.add(history::Sample{2 * kSecond, node, {version}, false});
  restart(run);
  EXPECT_FALSE(run.end().stats_of(kNotRefilled).has_value());
}

TEST_F(Repairs, TheStoryOfNodesReachedIsAWriteThatANodeNeverShowed) {
  scenario::Scenario scenario = with_members();
  scenario.plan.is_checked = true;
  Written run(scenario);
  const VersionIndex version = run.write(kSecond, 0);
  for (NodeId node = 0; node < 2; ++node) run.add(history::Sample{2 * kSecond, node, {version}, false});
  restart(run);
  const VersionIndex later = run.write(5 * kSecond, 0);
  for (NodeId node = 0; node < 3; ++node) run.add(history::Sample{6 * kSecond, node, {later}, false});
  EXPECT_THAT(run.end().worst_case_of(kUnobservedWrite, 0),
              ::testing::StartsWith("node 0 took write 1 at 1s, and node 2 never showed it"));
}

TEST_F(Repairs, AKillTakesTheLastCopyOnlyIfNoNodeShowsItLater) {
  for (const bool shows_it_again : {false, true}) {
    Written run(with_members());
    const VersionIndex version = run.write(kSecond, 2);
    run.add(history::Sample{2 * kSecond, 2, {version}, true});
    restart(run);
    if (shows_it_again) run.add(history::Sample{5 * kSecond, 2, {version}, true});
    for (NodeId node = 0; node < 3; ++node) run.add(history::Sample{9 * kSecond, node, {}, true});
    const metrics::ProgramResult found = run.end();
    const auto lost = std::ranges::find(found.findings, Version{1}, &metrics::Finding::version);
    ASSERT_NE(lost, found.findings.end());
    using Ends = std::vector<std::pair<NodeId, Tick>>;
    EXPECT_EQ(lost->killed_holders, shows_it_again ? Ends() : Ends({{2, 3 * kSecond}}));
  }
}

/// Node 2 owns key 1. It writes it at 1 s, and all nodes serve that at 2 s.
class Registry : public Repairs {
 protected:
  static scenario::Scenario owned() {
    scenario::Scenario scenario = written_server("map");
    scenario.faults.emplace_back().name = "outage";
    scenario.programs.owned = true;
    scenario.expectations = {scenario::expectation_of_none(*metric_named(kForgotten))};
    return scenario;
  }

  Registry() { run_.read_all(2 * kSecond, {run_.write(kSecond, 2, 1)}); }

  std::vector<std::string> findings_if(const std::vector<VersionIndex>& at_owner,
                                       const std::vector<VersionIndex>& at_peers) {
    run_.read(50 * kSecond, 2, at_owner);
    for (const NodeId node : {0U, 1U}) run_.read(50 * kSecond, node, at_peers);
    std::vector<std::string> all;
    for (const metrics::Finding& each : evaluate(owned(), run_.end().findings).failures())
      all.push_back(stem_of(each));
    return all;
  }

  Written run_{owned()};
};

TEST_F(Registry, PeersMustDropAKeyThatItsOwnerHasDeleted) {
  run_.write(5 * kSecond, 2, 1, true);
  EXPECT_THAT(findings_if({}, {0}), ElementsAre("diverges: a deleted key stays"));
}

TEST_F(Registry, PeersMustServeTheNewValue) {
  EXPECT_THAT(findings_if({run_.write(5 * kSecond, 2, 1)}, {0}), ElementsAre("diverges: an old value stays"));
}

TEST_F(Registry, AnOwnerThatStaysUpMustKeepItsKey) {
  EXPECT_THAT(findings_if({}, {}), ElementsAre("write-lost"));
}

TEST_F(Registry, AnOwnerMustNotIgnoreAWriteThatFollowsAtOnce) {
  const VersionIndex second = run_.write(5 * kSecond, 2, 1);
  run_.write(5 * kSecond + 1, 2, 1, true);
  EXPECT_THAT(findings_if({second}, {second}), ElementsAre("key-comes-back"));
}

TEST_F(Registry, AWriteWithoutAnAnswerMayWinOrNot) {
  run_.write(5 * kSecond, 2, 1, true, history::Operation::Result::unknown);
  EXPECT_THAT(findings_if({0}, {0}), IsEmpty());
}

TEST_F(Registry, TheKeyOfAnEarlierLifeIsOneFailure) {
  restart(run_);
  EXPECT_THAT(findings_if({run_.write(5 * kSecond, 2, 1)}, {0}), ElementsAre("orphan: of an earlier life"));
}

TEST_F(Registry, PeersMustServeAKeyThatItsOwnerHasKept) {
  restart(run_);
  EXPECT_THAT(findings_if({0}, {}), ElementsAre("diverges: a key is missing"));
}

TEST_F(Registry, ADurableOwnerNeedsOnlyItsLastWrite) {
  run_.write(2 * kSecond + 1, 2, 1, true);
  restart(run_);
  EXPECT_THAT(findings_if({}, {}), IsEmpty());
}

TEST_F(Registry, ADurableOwnerMustKeepItsDelete) {
  run_.write(2 * kSecond + 1, 2, 1, true);
  restart(run_);
  EXPECT_THAT(findings_if({0}, {0}), ElementsAre("forgets-its-own"));
}

}  // namespace
}  // namespace hearsay::checks
