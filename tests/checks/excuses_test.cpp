// An excuse has a scope: nodes, a time, and kinds of finding.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>
#include <vector>

#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using history::NodeChange;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

enum class Harm : std::uint8_t { power, move, wipe, damage, clock };
enum class Bug : std::uint8_t { segfault, exit, lack, forbidden_line };

constexpr Tick kOver = 200 * kSecond;

/// Five nodes, one fault called "harm", and one write at node 0.
class Harmed {
 public:
  Harmed(Harm harm, NodeId node, Tick at) : harm_(harm), node_(node), at_(at), run_(scenario_of(harm, at)) {
    run_.write(kSecond, 0);
    run_.add(history::PhaseChange{kSecond, history::Phase::done});
  }

  Written& run() { return run_; }

  void harm() {
    if (harm_ == Harm::damage)
      run_.add(history::Message{
          .at = at_, .from = 0, .to = node_, .what = history::Message::Type::delivered, .damaged_by = 1});
    if (harm_ == Harm::damage || harm_ == Harm::clock) return;
    run_.add(NodeChange{.at = at_,
                        .node = node_,
                        .what = harm_ == Harm::wipe ? NodeChange::Type::wiped : NodeChange::Type::killed,
                        .by = 1,
                        .stop_mode = NodeChange::StopMode::power_off,
                        .moves = harm_ == Harm::move,
                        .lost = harm_ == Harm::power ? "a file" : ""});
    for (const auto what : {NodeChange::Type::starts, NodeChange::Type::ready})
      run_.add(NodeChange{at_, node_, what});
  }

  void show(Bug bug, NodeId node, Tick at) {
    if (bug == Bug::lack) lacking_ = node;
    if (bug == Bug::forbidden_line) run_.add(history::LogLine{at, node, "panic"});
    if (bug == Bug::segfault || bug == Bug::exit)
      run_.add(NodeChange{.at = at,
                          .node = node,
                          .what = NodeChange::Type::crashed,
                          .was_up = true,
                          .exit = ProcessExit::of_wait(bug == Bug::segfault ? SIGSEGV : 1 << 8)});
  }

  metrics::ProgramResult end(const std::vector<metrics::Finding>& without = {}) {
    for (NodeId node = 0; node < 5; ++node)
      run_.read(kOver, node, node == lacking_ ? std::vector<VersionIndex>() : std::vector<VersionIndex>{0});
    run_.conclude(kOver);
    return run_.finish("", without);
  }

 private:
  static scenario::Scenario scenario_of(Harm harm, Tick at) {
    scenario::Scenario scenario = written_server();
    scenario.cluster.nodes = 5;
    scenario.programs.checks.parameters["forbid"] = std::string("panic");
    scenario::Fault& fault = scenario.faults.emplace_back();
    fault.name = "harm";
    fault.changes_cluster = true;
    fault.window.at = at;
    if (harm == Harm::clock) fault.effect = scenario::Effect::steps;
    for (const char* that : {"missing == 0", "crashes == 0", "forbidden == 0"})
      scenario.expectations.push_back(scenario::expectation_that(that, {}, {}, metric_specs()));
    return scenario;
  }

  Harm harm_;
  NodeId node_;
  Tick at_;
  Written run_;
  NodeId lacking_ = kInitiator;
};

/// The rule, written once more: whether a harm may explain a bug that shows so long after it.
bool may_explain(Harm harm, Bug bug, bool is_same_node, Duration after) {
  const bool is_end = bug == Bug::segfault || bug == Bug::exit;
  if (harm == Harm::clock || (after < 0 && bug != Bug::lack)) return false;
  if (harm == Harm::damage) return !is_end;
  if (!is_same_node || bug == Bug::forbidden_line) return false;
  if (harm == Harm::power) return is_end && after < 10 * kSecond;  // Peers have what the node lacks.
  return bug != Bug::segfault;
}

RC_GTEST_PROP(Excuses, AnAddedFaultExcusesNothingOutsideOfItsScope, ()) {
  const auto harm = static_cast<Harm>(*rc::gen::inRange(0, 5));
  const auto bug = static_cast<Bug>(*rc::gen::inRange(0, 4));
  const auto harmed = *rc::gen::inRange<NodeId>(1, 4);
  const auto wrong = *rc::gen::inRange<NodeId>(1, 4);
  const Tick harmed_at = (20 + 2 * *rc::gen::inRange(0, 15)) * kSecond;
  const Tick wrong_at = (21 + 2 * *rc::gen::inRange(0, 15)) * kSecond;
  Harmed run(harm, harmed, harmed_at);
  if (harmed_at < wrong_at) run.harm();
  run.show(bug, wrong, wrong_at);
  if (harmed_at > wrong_at) run.harm();
  RC_ASSERT(violations_in(run.end()).empty() ==
            may_explain(harm, bug, harmed == wrong, wrong_at - harmed_at));
}

TEST(Excuses, EndWhenTheClusterHasBeenRightForAWhile) {
  for (const Tick correct_since : {40 * kSecond, 60 * kSecond}) {
    Harmed run(Harm::move, 2, 5 * kSecond);
    run.harm();
    run.run().add(history::ClusterRecovered{80 * kSecond, correct_since});
    run.show(Bug::exit, 2, 90 * kSecond);
    EXPECT_EQ(run.end().count_of(kCrashes), correct_since == 40 * kSecond ? 1U : 0U);
  }
}

TEST(Excuses, ANodeMayWaitForAQuorumOnlyIfHalfOfTheNodesHaveMoved) {
  for (const NodeId moved : {2U, 3U}) {
    Harmed run(Harm::move, 0, 5 * kSecond);
    for (NodeId node = 0; node < moved; ++node) {
      run.run().add(
          NodeChange{.at = kSecond, .node = node, .what = NodeChange::Type::killed, .by = 1, .moves = true});
      for (const auto what : {NodeChange::Type::starts, NodeChange::Type::ready})
        run.run().add(NodeChange{2 * kSecond, node, what});
    }
    run.run().found().add(kCrashes, {.kind = kNoRestart,
                                     .node = 4,
                                     .at = kMinute,
                                     .scope = {{metrics::Symptom::silence, metrics::Symptom::not_ready}}});
    run.show(Bug::segfault, 3, kMinute);
    EXPECT_EQ(run.end().findings_of(kCrashes).size(), moved == 2 ? 2U : 1U);
  }
}

TEST(Excuses, TheResultNamesTheFindingAndItsExcuse) {
  Harmed run(Harm::power, 2, 5 * kSecond);
  run.harm();
  run.show(Bug::exit, 2, 6 * kSecond);
  const metrics::Finding finding = run.end().findings_of(kUnsynced).at(0);
  EXPECT_THAT(finding.text,
              HasSubstr("node 2 lost power at 5s. That destroyed what it had not synced: a file. Node 2 "));
  EXPECT_EQ(finding.tolerated.value().metric, "crashes");
  EXPECT_THAT(finding.tolerated.value().faults, ElementsAre("harm"));
  EXPECT_EQ(run.run().second_runs, 1);
}

TEST(Excuses, WhatAlsoShowsWithoutTheFaultIsNotExcused) {
  Harmed run(Harm::move, 2, 5 * kSecond);
  run.harm();
  run.show(Bug::lack, 2, 0);
  EXPECT_EQ(run.end({{.metric = "gone"}}).count_of(kMissing), 1U);
}

TEST(Excuses, ARunWithoutFindingsNeedsNoSecondRun) {
  Harmed run(Harm::move, 2, 5 * kSecond);
  run.harm();
  run.end();
  EXPECT_EQ(run.run().second_runs, 0);
}

}  // namespace
}  // namespace hearsay::checks
