// A fault that is far from a finding, or that the finding does not need, is no excuse for it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <set>
#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

/// Five servers, and one fault that changes the cluster.
class ExcuseLimits : public ::testing::Test {
 protected:
  using Change = history::NodeChange;

  static scenario::Scenario changing(const std::string& workload) {
    scenario::Scenario scenario = written_server(workload);
    scenario.cluster.nodes = 5;
    scenario.faults.emplace_back().name = "change";
    scenario.faults[0].changes_cluster = true;
    return scenario;
  }

  /// The fault takes the node down, and starts it again at once.
  static void restart(Written& run, Change end) {
    end.by = 1;
    end.was_up = true;
    run.add(end);
    for (const auto what : {Change::Type::starts, Change::Type::ready})
      run.add(Change{end.at, end.node, what});
  }

  /// Node 4 is down for good. Only `takers` take the last writes, which all five nodes take without faults.
  static metrics::ProgramResult writes_beside_a_death(const std::set<NodeId>& takers, bool expects_writers) {
    using history::Operation;
    scenario::Scenario scenario = changing("versions");
    scenario.publish.versions = 1;
    if (expects_writers)
      scenario.expectations.push_back(scenario::expectation_that("read_only == 0", {}, {}, metric_specs()));
    Written run(scenario);
    run.read_all(2 * kSecond, {run.write(kSecond, 0)});
    run.add(Change{.at = 5 * kSecond, .node = 4, .what = Change::Type::killed, .by = 1, .was_up = true});
    run.conclude();
    run.add(history::PhaseChange{.at = kMinute, .phase = history::Phase::after, .writers = 5});
    for (NodeId node = 0; node < 4; ++node)
      run.add(Operation{.function = Operation::Function::write,
                        .node = node,
                        .purpose = history::Purpose::after,
                        .invoked = kMinute,
                        .completed = kMinute,
                        .result = takers.contains(node) ? Operation::Result::ok : Operation::Result::failed});
    return run.finish();
  }
};

TEST_F(ExcuseLimits, ANewAddressExcusesOnlyTheDissentOfItsOwnNode) {
  for (const NodeId dissenter : {1U, 4U}) {
    scenario::Scenario scenario = changing("versions");
    scenario.programs.server.value().agree.emplace();
    Written run(scenario);
    restart(run, {.at = kSecond, .node = 4, .what = Change::Type::killed, .moves = true});
    for (NodeId node = 0; node < 5; ++node)
      run.add(history::AgreementReply{9 * kSecond, node, {node == dissenter ? "east" : "west"}});
    const metrics::ProgramResult found = run.end();
    EXPECT_EQ(found.count_of(kDisagreements), dissenter == 1 ? 1U : 0U);
    EXPECT_EQ(found.count_of(kDetachedNodes), dissenter == 4 ? 1U : 0U);
  }
}

TEST_F(ExcuseLimits, AnEmptyFolderExcusesNoDifferenceAmongTheOtherNodes) {
  Written run(changing("map"));
  const VersionIndex one = run.write(kSecond, 0, 1);
  const VersionIndex other = run.write(kSecond, 1, 1);
  restart(run,
          {.at = 5 * kSecond, .node = 4, .what = Change::Type::wiped, .stop_mode = Change::StopMode::stop});
  run.read_all(9 * kSecond, {one});
  run.read(9 * kSecond, 1, {other});
  EXPECT_EQ(run.end().count_of(kDiverged), 1U);
}

TEST_F(ExcuseLimits, AWrongClockExcusesNoDeletedKeyThatAlsoComesBackWithoutIt) {
  const auto with_a_return = [](bool has_step, const std::vector<metrics::Finding>& without) {
    scenario::Scenario scenario = written_server("map");
    if (has_step) scenario.faults.emplace_back().effect = scenario::Effect::steps;
    Written run(scenario);
    const VersionIndex value = run.write(kSecond, 0, 1);
    run.read_all(2 * kSecond, {value});
    run.write(5 * kSecond, 1, 1, true);
    run.read(6 * kSecond, 1, {});
    run.read_all(9 * kSecond, {value});
    run.conclude();
    return run.finish("", without);
  };
  EXPECT_EQ(with_a_return(true, {}).count_of(kUndone), 0U);
  EXPECT_EQ(with_a_return(true, with_a_return(false, {}).findings).count_of(kUndone), 1U);
}

TEST_F(ExcuseLimits, AWarningBlamesANewAddressOnlyIfItsControlRunShowsThat) {
  using Cause = history::Tolerance::Cause;
  const auto with_a_return = [](std::optional<Cause> cause, const std::vector<metrics::Finding>& without) {
    scenario::Scenario scenario = changing("map");
    if (cause) scenario.faults.emplace_back().effect = scenario::Effect::steps;
    Written run(scenario);
    run.true_cause = cause;
    for (NodeId node = 0; cause && node < 5; ++node)
      restart(run, {.at = kSecond, .node = node, .what = Change::Type::killed, .moves = true});
    const VersionIndex value = run.write(2 * kSecond, 0, 1);
    run.read_all(3 * kSecond, {value});
    run.write(5 * kSecond, 1, 1, true);
    run.read(6 * kSecond, 1, {});
    run.read_all(9 * kSecond, {value});
    run.conclude();
    return run.finish("", without);
  };
  const std::vector<metrics::Finding> undone = with_a_return({}, {}).findings;
  EXPECT_EQ(with_a_return(Cause::wrong_clock, undone).count_of(kDetachedNodes), 0U);
  EXPECT_EQ(with_a_return(Cause::wrong_clock, undone).count_of(kMisordered), 1U);
  EXPECT_EQ(with_a_return(Cause::detached_node, undone).count_of(kDetachedNodes), 1U);
}

TEST_F(ExcuseLimits, ALossOfPowerExcusesNoCrashThatAlsoComesAfterAKill) {
  const auto with_a_crash = [](const std::string& lost, const std::vector<metrics::Finding>& without) {
    Written run(changing("versions"));
    restart(run, {.at = kSecond,
                  .node = 1,
                  .what = Change::Type::killed,
                  .stop_mode = Change::StopMode::power_off,
                  .lost = lost});
    run.add(Change{.at = 8 * kSecond,
                   .node = 1,
                   .what = Change::Type::crashed,
                   .was_up = true,
                   .exit = ProcessExit::of_wait(SIGSEGV)});
    run.conclude();
    return run.finish("", without);
  };
  const metrics::ProgramResult without_loss = with_a_crash("", {});
  EXPECT_EQ(without_loss.count_of(kCrashes), 1U);
  EXPECT_EQ(with_a_crash("a file", {}).count_of(kCrashes), 0U);
  EXPECT_EQ(with_a_crash("a file", without_loss.findings).count_of(kCrashes), 1U);
}

TEST_F(ExcuseLimits, ADeadNodeIsNoLostWriter) {
  const metrics::ProgramResult found = writes_beside_a_death({0, 1, 2, 3}, true);
  EXPECT_EQ(found.stats_of("read_only").value().sum, 0);
  EXPECT_THAT(found.findings, ::testing::IsEmpty());
}

TEST_F(ExcuseLimits, ADeathExcusesRefusedWritesUnlessTheUserExpectsThem) {
  const metrics::ProgramResult usual = writes_beside_a_death({}, false);
  EXPECT_THAT(violations_in(usual), ::testing::IsEmpty());
  EXPECT_EQ(usual.findings_of(kWarning).at(0).kind.name, kNeedsTheDead.name);
  EXPECT_EQ(writes_beside_a_death({}, true).count_of("read_only"), 4U);
}

}  // namespace
}  // namespace hearsay::checks
