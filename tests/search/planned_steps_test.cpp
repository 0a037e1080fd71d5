// The fixed tests of `hearsay try` have the steps that some kinds of bug need.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "runner/load.hpp"
#include "scenario/fault_times.hpp"
#include "scenario/groups.hpp"
#include "search/list.hpp"
#include "tests/search/searching.hpp"

namespace hearsay::search {
namespace {

class PlannedSteps : public Searching {
 protected:
  using Fault = scenario::Fault;
  using Nodes = std::set<NodeId>;
  using Scenario = scenario::Scenario;

  static constexpr Duration kLongSilence = 130 * kSecond;  // A patient server misses a peer only after this.

  /// `more` continues [nodes].
  static ProgramUnderTest server_of_size(NodeId nodes, const std::string& more = "") {
    return program_of(runner::load_text(fmt::format(R"(cluster.nodes = {}
[nodes]
command = 'it'
port = 80
write = {{ run = 'put {{version}}' }}
read = {{ run = 'get', every = '1s' }}
members = {{ log = 'up (.+)', gone = 'down (.+)' }}
{})",
                                                    nodes, more),
                                        "it", {}));
  }

  static Scenario fixed_test(const std::string& name, const ProgramUnderTest& subject,
                             std::uint64_t seed = 1) {
    return scenario_of(test_named(name, subject, seed), subject);
  }

  static Nodes nodes_of(const Fault& fault, const Scenario& scenario) {
    Nodes all;
    for (NodeId node = 0; node < scenario.cluster.nodes; ++node)
      if (scenario::selects(fault.get<scenario::Selector>("nodes"), node)) all.insert(node);
    return all;
  }

  static std::vector<Fault> actions_in(const Scenario& scenario) {
    std::vector<Fault> all = scenario.faults;
    std::erase_if(all, [](const Fault& fault) { return fault.kind != "action"; });
    return all;
  }

  static std::uint64_t writes_before(Tick at, const Scenario& scenario) {
    return std::min(scenario.publish.versions, static_cast<std::uint64_t>(at / scenario.publish.interval));
  }
};

TEST_F(PlannedSteps, AllSeedsAreStoppedAtOnceAndComeBack) {
  plan_ = {.program = server_of_size(3), .rounds = 0};
  tried([](const Scenario& scenario) {
    metrics::Outcome outcome = outcome_with(scenario);
    outcome.programs.value().traffic.seeds = {0, 1};
    return outcome;
  });
  EXPECT_TRUE(std::ranges::any_of(started_, [](const Scenario& run) {
    return std::ranges::any_of(run.faults, [&](const Fault& fault) {
      return fault.kind == "stop" && scenario::longest_downtime(fault) && nodes_of(fault, run) == Nodes{0, 1};
    });
  }));
}

/// A node that counts its messages from 1 again is ignored until it has passed its old count.
TEST_F(PlannedSteps, ANodeRestartsQuicklyAfterMostOfItsWritesWithAnySeed) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const Scenario run = fixed_test("late restart", server_of_size(2), seed);
    const Fault& restart = run.faults.at(0);
    EXPECT_EQ(restart.kind, "kill");
    EXPECT_EQ(scenario::longest_downtime(restart), kSecond);
    const std::uint64_t before = writes_before(restart.window.at, run);
    EXPECT_GT(before, run.publish.versions / 2);
    EXPECT_GE(run.publish.versions - before, 10U);
  }
}

TEST_F(PlannedSteps, AnOwnerOfVersionsDiesBeforeANodeJoins) {
  const Scenario run = fixed_test("death and join", server_of_size(4, "owned = true"));
  ASSERT_EQ(run.faults.size(), 2U);
  EXPECT_EQ(run.faults[0].kind, "kill");
  EXPECT_FALSE(scenario::longest_downtime(run.faults[0]));
  EXPECT_GE(writes_before(run.faults[0].window.at, run), 2 * run.cluster.nodes);
  EXPECT_EQ(run.faults[1].kind, "join");
}

TEST_F(PlannedSteps, APartitionLastsUntilMembersNoticeItThoughClientsWrite) {
  plan_ = {.program = server_of_size(3), .rounds = 0, .only = {"partition"}};
  tried([](const Scenario& scenario) {
    metrics::Outcome outcome = outcome_with(scenario);
    outcome.duration = kMinute;
    const bool is_noticed = !scenario.faults.empty() && scenario.faults[0].window.length > kLongSilence;
    outcome.programs.value().measure("declared_deaths").add(is_noticed ? 4 : 0);
    for (const char* count : {"false_deaths", "mistaken"}) outcome.programs.value().measure(count).add(0);
    return outcome;
  });
  EXPECT_GT(started_.back().publish.versions, 0U);
  EXPECT_GT(started_.back().faults.at(0).window.length, kLongSilence);
}

TEST_F(PlannedSteps, APartitionSeparatesMembersAmongSideServices) {
  const ProgramUnderTest subject =
      server_of_size(5, "[[nodes.group]]\nnodes = [0, 1, 4]\nmember = false\nread = false\nwrite = false");
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Scenario run = fixed_test("partition", subject, seed);
    const scenario::Selector side =
        run.faults.at(0).get<std::vector<scenario::PartitionSides>>("between").at(0).a;
    EXPECT_NE(scenario::selects(side, 2), scenario::selects(side, 3)) << seed;
  }
}

TEST_F(PlannedSteps, TwoActionsOverlapOnOneNodeAndLaterOnAnother) {
  const Scenario run = fixed_test(
      "action overlap",
      server_of_size(3, "actions = { a = { run = 'a', within = '5s' }, b = { run = 'b', within = '5s' } }"));
  const std::vector<Fault> actions = actions_in(run);
  std::set<Nodes> with_overlap;
  for (const Fault& one : actions)
    for (const Fault& other : actions)
      if (one.window.at == other.window.at && scenario::action_of(one) != scenario::action_of(other) &&
          nodes_of(one, run) == nodes_of(other, run))
        with_overlap.insert(nodes_of(one, run));
  EXPECT_EQ(with_overlap.size(), 2U);
}

TEST_F(PlannedSteps, AnActionComesAgainOnAnotherNodeAsSoonAsItsCalmAllows) {
  const Scenario run =
      fixed_test("action series", server_of_size(3, "actions.a = { run = 'a', within = '2s', calm = '3s' }"));
  const std::vector<Fault> actions = actions_in(run);
  ASSERT_GE(actions.size(), 2U);
  EXPECT_NE(nodes_of(actions[0], run), nodes_of(actions[1], run));
  EXPECT_GT(actions[1].window.at - actions[0].window.at, 3 * kSecond);
  EXPECT_LT(actions[1].window.at - actions[0].window.at, 5 * kSecond);
}

TEST_F(PlannedSteps, OnlyCrashDemandsThatAnOwnerKeepsItsVersions) {
  for (const bool crash : {false, true}) {
    ProgramUnderTest subject = server_of_size(2, "owned = true");
    subject.crash = crash;
    const Scenario run = fixed_test(crash ? "crash" : "quick restart", subject);
    EXPECT_EQ(std::ranges::count(run.expectations, "forgotten == 0", &scenario::Expectation::that),
              crash ? 1 : 0);
  }
}

}  // namespace
}  // namespace hearsay::search
