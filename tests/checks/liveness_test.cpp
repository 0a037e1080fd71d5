// New writes arrive, and data recovers in time.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checks/evaluation/signature.hpp"
#include "checks/kinds.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

scenario::Scenario with_a_cut(const std::string& workload = "versions") {
  scenario::Scenario scenario = written_server(workload);
  scenario.faults.emplace_back().name = "cut";
  return scenario;
}

void cut_until_20s(Written& run) {
  run.add(history::OpenFaults{10 * kSecond, {1}});
  run.add(history::OpenFaults{20 * kSecond, {}});
}

void take_new_write(Written& run, NodeId node, Version version) {
  for (const auto result : {history::Operation::Result::open, history::Operation::Result::ok})
    run.add(history::Operation{.function = history::Operation::Function::write,
                               .node = node,
                               .purpose = history::Purpose::after,
                               .version = version,
                               .completed = 0,
                               .result = result});
}

/// Whether a reader shows the write of a writer that has this number, from 0.
using Delivers = bool (*)(NodeId writer, NodeId reader, int number);

bool always_delivers(NodeId, NodeId, int) { return true; }

void repeat_workload(Written& run, Delivers delivers, int writes) {
  run.conclude();
  run.add(history::ArrivalWait{kMinute, {0, 1, 2}, kMinute});
  Version version = 0;
  for (int number = 0; number < writes; ++number)
    for (NodeId writer = 0; writer < 3; ++writer) {
      take_new_write(run, writer, ++version);
      for (NodeId reader = 0; reader < 3; ++reader)
        if (delivers(writer, reader, number)) run.add(history::Arrival{reader, version});
    }
}

scenario::Scenario best_effort() {
  scenario::Scenario scenario = with_a_cut();
  scenario.expectations.emplace_back(scenario::expectation_of_none(*metric_named(kMissing))).severity =
      scenario::Severity::warn;
  return scenario;
}

/// Returns the kind of what the check finds, "held" or "not judged".
std::string result_of_new_writes(const scenario::Scenario& scenario, Delivers delivers,
                                 Delivers calm = always_delivers, int writes = 20) {
  Written control(scenario);
  repeat_workload(control, calm, 20);
  const history::Arrivals& usual = control.history().arrivals();
  Written run(scenario);
  repeat_workload(run, delivers, writes);
  run.add(history::FaultFreeWrites{usual.shares(), !usual.misses().empty()});
  const metrics::ProgramResult found = run.finish();
  for (const metrics::Finding& each : found.findings)
    if (each.kind.name == kNeverDelivers.name || each.kind.name == kFewerArrive.name) return each.kind.name;
  return found.stats_of(kUndelivered) ? "held" : "not judged";
}

TEST(NewWrites, AllMustArriveIfDeliveryIsPromised) {
  const Delivers loses_one = [](NodeId writer, NodeId reader, int number) {
    return writer != 0 || reader != 1 || number != 7;
  };
  EXPECT_EQ(result_of_new_writes(with_a_cut(), always_delivers), "held");
  EXPECT_EQ(result_of_new_writes(with_a_cut(), loses_one), "never-delivers");
  EXPECT_EQ(result_of_new_writes(with_a_cut(), loses_one, loses_one), "not judged");
  EXPECT_EQ(result_of_new_writes(best_effort(), loses_one), "held");
  scenario::Scenario idle = with_a_cut();
  idle.publish.versions = 0;
  idle.clients.last_writes = true;
  EXPECT_EQ(result_of_new_writes(idle, loses_one), "held");
}

TEST(NewWrites, ALowerShareWarns) {
  const Delivers loses_six = [](NodeId writer, NodeId, int number) { return writer != 0 || number >= 6; };
  EXPECT_EQ(result_of_new_writes(best_effort(), loses_six), "fewer-writes-arrive");
}

TEST(NewWrites, ANodeThatHasBecomeMuteOrDeafFails) {
  const Delivers mute = [](NodeId writer, NodeId, int) { return writer != 2; };
  const Delivers deaf = [](NodeId, NodeId reader, int) { return reader != 2; };
  const Delivers to_one_peer = [](NodeId writer, NodeId reader, int number) {
    return reader == (writer + (number < 10 ? 1 : 2)) % 3;
  };
  for (const Delivers each : {mute, deaf}) {
    EXPECT_EQ(result_of_new_writes(best_effort(), each, to_one_peer), "never-delivers");
    EXPECT_EQ(result_of_new_writes(best_effort(), each, each), "not judged");
    EXPECT_EQ(result_of_new_writes(best_effort(), each, always_delivers, 19), "not judged");
  }
}

TEST(NewWrites, AMissCountsAtOnceIfClientsDoNotRetry) {
  Written run(with_a_cut("map"));
  run.conclude();
  run.add(
      history::ArrivalWait{.at = 0, .nodes = {0, 1}, .length = kMinute, .min_writes = 2, .retries = false});
  for (const Version version : {1, 2}) take_new_write(run, 0, version);
  run.add(history::Arrival{1, 1, kSecond});
  EXPECT_EQ(run.history().arrivals().wanted(0), 2U);
  EXPECT_EQ(run.history().arrivals().last_arrival(), kSecond);
  run.add(history::FaultFreeWrites{});
  EXPECT_EQ(run.finish().count_of(kUndelivered), 1U);
}

TEST(NewWrites, NodesMaySwapTheirRoles) {
  EXPECT_EQ(result_of_new_writes(
                best_effort(), [](NodeId writer, NodeId reader, int) { return writer != 0 || reader != 2; },
                [](NodeId writer, NodeId reader, int) { return writer != 2 || reader != 1; }),
            "held");
}

TEST(NewWrites, AreSlowOnlyBesideBothYardsticks) {
  const auto warnings = [](Duration spread, Duration delay) {
    Written run(with_a_cut());
    run.conclude();
    run.add(history::ArrivalWait{0, {0, 1}, kMinute});
    take_new_write(run, 0, 1);
    run.add(history::Arrival{1, 1, 2 * kMinute});
    run.add(history::FaultFreeReference{.has_writes = true, .spread = spread});
    run.add(history::FaultFreeWrites{{}, false, delay});
    return run.finish().count_of("slow_data");
  };
  EXPECT_EQ(warnings(kSecond, kSecond), 1U);
  EXPECT_EQ(warnings(kMinute, kSecond), 0U);
  EXPECT_EQ(warnings(kSecond, kMinute), 0U);
}

/// Node 1 drops a version in a partition, and has it again a minute after that.
metrics::ProgramResult after_a_gap(Duration of_members, Duration of_news, bool loses_writes = false,
                                   scenario::Scenario scenario = with_a_cut()) {
  Written run(std::move(scenario));
  run.read_all(2 * kSecond, {run.write(kSecond, 0)});
  cut_until_20s(run);
  run.read(20 * kSecond, 1, {});
  run.add(history::ViewChange{20 * kSecond + of_members, 1, 0, true});
  run.read(80 * kSecond, 1, {0});
  run.conclude(2 * kMinute);
  run.add(history::FaultFreeReference{.has_writes = true, .spread = of_news, .loses_writes = loses_writes});
  return run.finish();
}

TEST(DataRecovery, IsHeldAgainstTheMembersAndTheSpeedOfNews) {
  const metrics::ProgramResult slow = after_a_gap(2 * kSecond, kSecond);
  EXPECT_EQ(slow.stats_of("data_recovery").value().max, kMinute);
  EXPECT_EQ(signature_of(slow.findings_of("slow_data").at(0)), "slow-recovery");
  EXPECT_EQ(after_a_gap(40 * kSecond, kSecond).stats_of("slow_data").value().sum, 0);
  EXPECT_EQ(after_a_gap(2 * kSecond, 30 * kSecond).stats_of("slow_data").value().sum, 0);
  EXPECT_EQ(after_a_gap(2 * kSecond, kSecond, true).count_of("slow_data"), 1U);
}

TEST(DataRecovery, IsNotJudgedIfAVersionStaysGone) {
  for (const bool had_it : {false, true}) {
    Written run(with_a_cut());
    const VersionIndex version = run.write(kSecond, 0);
    for (const NodeId node : {0U, 2U}) run.read(2 * kSecond, node, {version});
    if (had_it) run.read(2 * kSecond, 1, {version});
    cut_until_20s(run);
    run.read(20 * kSecond, 1, {});
    EXPECT_EQ(run.end().stats_of("slow_data").has_value(), !had_it);
  }
}

TEST(DataRecovery, ADeletedValueMustNotBeBackForAWhile) {
  for (const NodeId stale : {0U, 2U}) {
    Written run(with_a_cut("map"));
    run.read_all(2 * kSecond, {run.write(kSecond, 0, 1)});
    run.write(10 * kSecond, 0, 1, true);
    run.read(10 * kSecond, 0, {});
    cut_until_20s(run);
    for (const Tick at : {21 * kSecond, 29 * kSecond}) run.read(at, stale, {0});
    run.read_all(30 * kSecond, {});
    EXPECT_EQ(run.end().count_of("slow_data"), stale == 0 ? 1U : 0U) << "node 2 had never dropped it";
  }
}

TEST(DurableOwners, MustKeepTheirVersionsUnlessTheyAreWiped) {
  using What = history::NodeChange::Type;
  for (const What end : {What::killed, What::wiped}) {
    scenario::Scenario scenario = with_a_cut();
    scenario.programs.owned = true;
    scenario.expectations = {scenario::expectation_of_none(*metric_named(kForgotten))};
    Written run(scenario);
    run.read_all(2 * kSecond, {run.write(kSecond, 0)});
    for (const What what : {end, What::starts, What::ready})
      run.add(history::NodeChange{5 * kSecond, 0, what, 1});
    run.read_all(9 * kSecond, {});
    EXPECT_EQ(run.end().count_of(kForgotten), end == What::killed ? 1U : 0U);
  }
}

TEST(Islands, MayHealUntilTheRunIsOver) {
  for (const bool heals : {false, true}) {
    Written run(with_a_cut());
    run.conclude();
    run.add(history::PhaseChange{kMinute, history::Phase::rest});
    run.add(history::InstantEnd{7 * kMinute});
    run.add(history::PhaseChange{7 * kMinute, history::Phase::after});
    for (NodeId node = 1; heals && node < 3; ++node)
      for (const auto& [from, to] : {std::pair(node, 0U), std::pair(0U, node)})
        run.add(history::Message{8 * kMinute, from, to, history::Message::Type::delivered});
    run.add(history::InstantEnd{8 * kMinute});
    EXPECT_EQ(run.finish().count_of("islands"), heals ? 0U : 1U);
  }
}

TEST(DataRecovery, CountsAValueThatArrivesAfterItsDelete) {
  Written run(with_a_cut("map"));
  run.read_all(kSecond, {});
  const VersionIndex value = run.write(19 * kSecond, 0, 1);
  cut_until_20s(run);
  run.write(22 * kSecond, 0, 1, true);
  run.read_all(23 * kSecond, {});
  run.read(25 * kSecond, 2, {value});
  run.read_all(50 * kSecond, {});
  EXPECT_EQ(run.end().stats_of("data_recovery").value().max, 30 * kSecond);
}

TEST(DataRecovery, IsNotHeldAgainstPartialViews) {
  scenario::Scenario scenario = with_a_cut();
  scenario.programs.server.value().members.emplace().is_partial = true;
  EXPECT_EQ(after_a_gap(59 * kSecond, kSecond, false, scenario).count_of("slow_data"), 1U);
}

}  // namespace
}  // namespace hearsay::checks
