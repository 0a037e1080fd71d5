// The minimizer, with a function in the place of runs.

#include "testgen/minimize.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>
#include <functional>
#include <set>

#include "runner/load.hpp"
#include "scenario/toml.hpp"
#include "testgen/deaths.hpp"

namespace hearsay::testgen {
namespace {

class FailsIf final : public Oracle {
 public:
  explicit FailsIf(std::function<bool(const TestCase&)> fails) : fails_(std::move(fails)) {}

  std::vector<Result> run(const std::vector<TestCase>& tests) override {
    std::vector<Result> results(tests.size(), Result::unknown);
    for (std::size_t i = 0; i < tests.size(); ++i) {
      steps.push_back(tests[i].steps.size());
      results[i] = fails_(tests[i]) ? Result::fails : Result::passes;
      if (results[i] != Result::fails) continue;
      runs_until.try_emplace(tests[i].steps.size(), steps.size());
      break;
    }
    return results;
  }

  std::vector<std::size_t> steps;                 // of each run
  std::map<std::size_t, std::size_t> runs_until;  // so many steps first failed

 private:
  std::function<bool(const TestCase&)> fails_;
};

const TestStep* step_named(const TestCase& test, const std::string& name) {
  const auto found = std::ranges::find(test.steps, name, &TestStep::name);
  return found == test.steps.end() ? nullptr : &*found;
}

TestCase with_pauses(int count) {
  TestCase test;
  for (int i = 0; i < count; ++i)
    test.steps.push_back(step_of(std::to_string(i), "pause", "nodes = 1", i * kSecond, kSecond));
  return test;
}

RC_GTEST_PROP(Minimize, ReachesTheThreeStepsThatMatterAmongFortyInFortyRuns, ()) {
  const auto needed = *rc::gen::container<std::set<int>>(3, rc::gen::resize(100, rc::gen::inRange(0, 40)));
  FailsIf oracle([&](const TestCase& smaller) {
    return std::ranges::all_of(
        needed, [&](int each) { return step_named(smaller, std::to_string(each)) != nullptr; });
  });
  TestCase test = with_pauses(40);
  const std::array kinds = {"pause", "kill", "stop", "partition", "drop",
                            "delay", "skew", "hold", "reset",     "slow"};
  const auto variety = *rc::gen::resize(100, rc::gen::inRange<std::size_t>(1, kinds.size() + 1));
  for (TestStep& step : test.steps)
    step.kind = kinds.at(*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, variety)));
  RC_ASSERT(minimize(test, oracle, {.is_expensive = true}).test.steps.size() == 3U);
  RC_ASSERT(oracle.runs_until.at(3) <= 40U);
}

TEST(Minimize, NeverMovesADeathToTheOnlyBroker) {
  const scenario::Scenario file = runner::load_text(
      "cluster.nodes = 3\n[nodes]\ncommand = 'it'\nport = 80\nafter = 'broker'\ninvariants.up = { run = "
      "'true' }\n"
      "[[nodes.group]]\nname = 'broker'\nnodes = 0\n",
      "file", {});
  TestCase test = {.nodes = 3, .steps = {step_of("death", "kill", "nodes = { count = 1 }", kSecond)}};
  while (deaths_in(test).contains(0)) ++test.seed;
  FailsIf oracle([](const TestCase& smaller) { return !smaller.steps.empty(); });
  const MinimalTestCase found =
      minimize(test, oracle, {.is_expensive = true, .needs_all_nodes = true, .program = file.programs});
  EXPECT_THAT(deaths_in(found.test), ::testing::ElementsAre(1));
}

TEST(Minimize, CutsToTheFailingRoundWithItsFirstRun) {
  TestCase test = with_pauses(40);
  for (int round = 1; round < 10; ++round)
    test.steps.push_back(
        step_of(fmt::format("settle {}", round), "settle", "", 4 * kSecond * round - kMillisecond));
  Duration end_of_first = 0;
  FailsIf oracle([&](const TestCase& each) {
    if (end_of_first == 0) end_of_first = each.steps_end();
    return step_named(each, "38") != nullptr;
  });
  EXPECT_EQ(minimize(test, oracle, {.is_expensive = true}).test.steps.size(), 1U);
  EXPECT_EQ(oracle.steps.front(), 4U);
  EXPECT_LT(end_of_first, 5 * kSecond);
}

TEST(Minimize, MakesNodesAndParametersMilderButNotTheQuietTime) {
  TestCase test = with_pauses(5);
  test.nodes = 7;
  test.steps.push_back(
      step_of("cut", "partition", "between = [[[5, 6], [0, 1]]]\nport = 80", kMinute, 40 * kSecond));
  test.steps.push_back(step_of("off", "power-off", "nodes = '*'\nstate = 'wipe'", 2 * kMinute, 9 * kSecond));
  test.recovery_period = 5 * kMinute;
  FailsIf oracle([](const TestCase& each) {
    const TestStep* const cut = step_named(each, "cut");
    return cut != nullptr && cut->length() > 15 * kSecond && step_named(each, "off") != nullptr &&
           each.nodes >= 3;
  });
  const MinimalTestCase found = minimize(test, oracle, {.is_expensive = true});
  EXPECT_EQ(found.test.nodes, 3U);
  ASSERT_EQ(found.test.steps.size(), 2U);
  EXPECT_LE(found.test.steps[0].length(), 19 * kSecond);
  EXPECT_LE(found.test.steps[0].at(), 3 * kSecond);
  EXPECT_THAT(found.test.toml(), ::testing::AllOf(::testing::Not(::testing::HasSubstr("wipe")),
                                                  ::testing::Not(::testing::HasSubstr("port")),
                                                  ::testing::Not(::testing::HasSubstr("\"*\"")),
                                                  ::testing::HasSubstr("quiet = \"5m\"")));
}

/// Two nodes fail sooner than three. The minimizer tries two only at its end.
TEST(Minimize, GivesTheThresholdsOfTheSmallestRun) {
  TestCase test;
  test.nodes = 3;
  test.steps = {step_of("nap", "pause", "nodes = 1", kSecond, 40 * kSecond)};
  FailsIf oracle([](const TestCase& each) {
    return !each.steps.empty() && each.nodes >= 2 &&
           each.steps[0].length() >= (each.nodes == 2 ? 4 * kSecond : 20 * kSecond);
  });
  const MinimalTestCase found = minimize(test, oracle, {.is_expensive = true});
  ASSERT_EQ(found.test.nodes, 2U);
  const auto length = std::ranges::find(found.thresholds, Threshold::Category::length, &Threshold::of);
  ASSERT_NE(length, found.thresholds.end());
  EXPECT_EQ(length->passes, 3 * kSecond);
  EXPECT_EQ(length->fails, 4 * kSecond);
  EXPECT_EQ(found.test.steps.at(0).length(), 4 * kSecond);
}

TEST(Minimize, TakesOutAllStepsOfABugThatNeedsNone) {
  FailsIf oracle([](const TestCase&) { return true; });
  EXPECT_THAT(minimize(with_pauses(12), oracle, {.is_expensive = true}).test.steps, ::testing::IsEmpty());
}

TEST(Minimize, FindsThresholdsWithTheNodesThatTheUserHasAskedFor) {
  TestCase test = with_pauses(3);
  test.nodes = 6;
  FailsIf oracle([](const TestCase& each) { return step_named(each, "1") != nullptr; });
  const MinimalTestCase found = minimize(test, oracle, {.is_expensive = true, .keeps_nodes = true});
  EXPECT_EQ(std::ranges::count(found.thresholds, Threshold::Category::nodes, &Threshold::of), 0);
  EXPECT_EQ(found.test.steps.size(), 1U);
}

TEST(Minimize, RenumbersTheSetsOfTheCluster) {
  TestCase test = with_pauses(1);
  test.nodes = 6;
  test.set(
      "", "nodes",
      scenario::parse_toml("command = 'it'\nport = 80\nmembers = { log = 'up (.+)', gone = 'no (.+)' }", ""));
  test.set("cluster", "groups", scenario::parse_toml("own = [1, 5]\nlast = 5\nsome = { count = 5 }", ""));
  FailsIf oracle([](const TestCase& each) {
    runner::load_text(each.toml(), "it", {});  // It throws if a set has a node that is gone.
    return !each.steps.empty() && each.nodes >= 3;
  });
  EXPECT_EQ(minimize(test, oracle, {.is_expensive = true}).test.nodes, 3U);
}

/// The bug needs the step and three nodes, whichever nodes the step names.
RC_GTEST_PROP(Minimize, RenumberingTheNodesLeavesTheSizeOfTheSmallestRun, ()) {
  const auto [kind, keys] = *rc::gen::elementOf(std::vector<std::pair<std::string, std::string>>{
      {"pause", "nodes = {0}"},
      {"kill", "nodes = [{0}, {1}]"},
      {"partition", "between = [{0}, {1}]"},
      {"drop", "probability = 1\nfrom = {0}\nto = {1}"},
      {"reset", "probability = 1\nopened_by = {0}"},
      {"action", "do = 'meet'\nnodes = {0}\ntarget = {1}"},
      {"dns", "how = 'missing'\nnames = ['n{0}']\nfrom = {1}"}});
  const auto nodes =
      *rc::gen::unique<std::vector<NodeId>>(2, rc::gen::resize(100, rc::gen::inRange<NodeId>(0, 7)));
  const scenario::Scenario program = runner::load_text(
      "[nodes]\ncommand = 'it'\nport = 80\nmembers = { log = 'up (.+)', gone = 'down (.+)' }\nactions.meet = "
      "{ run = 'meet {target}' }",
      "it", {});
  TestCase test = TestCase::of(program);
  test.nodes = 7;
  test.steps = {step_of("step", kind, fmt::format(fmt::runtime(keys), nodes[0], nodes[1]), kSecond, kSecond)};
  FailsIf oracle([](const TestCase& each) {
    try {
      return runner::load_text(each.toml(), "it", {}).faults.size() == 1 && each.nodes >= 3;
    } catch (const InputError&) {
      return false;
    }
  });
  RC_ASSERT(minimize(test, oracle, {.is_expensive = true, .program = program.programs}).test.nodes == 3U);
}

TEST(TestCases, AreScenarioFilesInBothDirections) {
  const scenario::Scenario first = runner::load_text(
      "seed = 7\ncluster.nodes = 4\npublish = { versions = 3, interval = '2s' }\nnodes.command = 'it'\n"
      "fault = [{ name = 'a', kind = 'kill', nodes = [1, 2], at = '1s..2s', restart_after = '3s' }, { name = "
      "'b', kind = 'settle', at = '5s' }]",
      "it", {});
  const TestCase test = TestCase::of(first);
  const scenario::Scenario second = runner::load_text(test.toml(), "it", {});
  EXPECT_EQ(TestCase::of(second), test);
  EXPECT_EQ(second.seed, 7U);
  EXPECT_EQ(test.steps.at(0).length(), 3 * kSecond);
  EXPECT_TRUE(std::ranges::equal(first.faults, second.faults, scenario::same_rule));
}

}  // namespace
}  // namespace hearsay::testgen
