// The fixed rows and the drawn ones, as scenarios.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

#include "runner/load.hpp"
#include "scenario/fault_times.hpp"
#include "search/list.hpp"
#include "testgen/deaths.hpp"
#include "testgen/generate.hpp"
#include "tests/support/build.hpp"

namespace hearsay::search {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::vector<search::Test> drawn_rows(const ProgramUnderTest& subject, std::uint64_t count,
                                     const testgen::FaultFreeTraffic& traffic = {}) {
  const testgen::FaultCatalog menu = catalog_of(subject, traffic);
  std::vector<search::Test> rows;
  rows.reserve(count);
  for (std::uint64_t number = 0; number < count; ++number)
    rows.push_back(generated_test(subject, menu, testgen::seed_of_run(1, number)));
  return rows;
}

ProgramUnderTest described(const std::string& keys) {
  return program_of(runner::load_text(
      "[nodes]\ncommand = 'it'\nport = 80\nmembers = { log = 'up (.+)', gone = 'down (.+)' }\n"
      "remove = { run = 'r' }\nactions.poke = { run = 'p' }\n" +
          keys,
      "server", {}));
}

std::string all_steps_of(const std::vector<search::Test>& rows) {
  std::string all;
  for (const search::Test& row : rows) all += testgen::TestCase{.steps = row.test.steps}.toml();
  return all;
}

TEST(StandardRows, HaveLossOnTheOnlyLink_ManyWritesBeforeARestart_AndFewKeysOnALateLink) {
  const ProgramUnderTest map = described(
      "write = { run = 'set {key} {version}' }\nread = { run = 'all', every = '1s', match = '(\\d+)=(\\d+)' "
      "}\n");
  const std::vector<search::Test> rows = standard_tests(map, 1);

  const search::Test links = test_among(rows, "lossy link");
  ASSERT_EQ(links.test.steps.size(), 2U);
  EXPECT_EQ(links.test.steps[1].kind, "drop");
  EXPECT_EQ(links.test.steps[1].at(), links.test.steps[0].at());
  EXPECT_EQ(links.test.steps[1].length(), links.test.steps[0].length());

  const testgen::TestCase aged = test_among(rows, "aged restart").test;
  EXPECT_GE(aged.steps.back().at() / aged.interval / aged.nodes, 25);
  EXPECT_GT(aged.writes_end(), aged.steps_end());

  const scenario::Scenario stale = scenario_of(test_among(rows, "stale news"), map);
  EXPECT_EQ(stale.publish.keys, 3U);
  EXPECT_EQ(stale.publish.versions, 60U);
}

// A fault that is open when the clients stop would make a correct program fail.
void expect_that_it_heals(const scenario::Scenario& scenario, bool crash) {
  for (const scenario::Fault& fault : scenario.faults) {
    const bool kills = fault.effect == scenario::Effect::stops;
    EXPECT_TRUE(crash || !kills);
    const Duration open = kills               ? scenario::longest_downtime(fault).value()
                          : fault.has("step") ? 0
                                              : fault.window.length;
    EXPECT_LE(fault.window.at + open + kSecond, scenario::last_deadline(scenario)) << scenario.seed;
  }
}

TEST(DrawnRows, OfAMaelstromProgramAreValidAndHeal) {
  for (NodeId variant = 0; variant < 6; ++variant) {
    const ProgramUnderTest subject = {"./node", variant == 5 ? "g-counter" : "broadcast",
                                      variant < 3 ? std::optional(variant + 1) : std::nullopt,
                                      variant % 2 == 0};
    for (const search::Test& row : drawn_rows(subject, testing::kSlowBuild ? 36 : 150)) {
      expect_that_it_heals(scenario_of(row, subject), subject.crash);
      EXPECT_EQ(row.test.nodes, subject.nodes.value_or(std::max<NodeId>(row.test.nodes, 2)));
      expect_that_it_heals(scenario_of(test_named(kMixed, subject, row.test.seed), subject), subject.crash);
    }
  }
}

TEST(AllRows, LeaveOneNodeOfAGroupThatOthersWaitFor) {
  for (const auto& [written, brokers] :
       {std::pair("0", std::set<NodeId>{0}), {"4", {4}}, {"[0, 1]", {0, 1}}}) {
    const ProgramUnderTest subject =
        described(std::string("after = 'broker'\n[[nodes.group]]\nname = 'broker'\nnodes = ") + written +
                  "\n[cluster]\nnodes = 5\n");
    std::vector<search::Test> rows = drawn_rows(subject, 100);
    for (std::uint64_t seed = 1; seed <= 10; ++seed)
      for (const search::Test& row : fixed_tests(subject, seed)) {
        if (row.why_not.empty()) rows.push_back(row);
        EXPECT_TRUE(row.why_not.empty() || row.name == "lost name") << row.name << ": " << row.why_not;
      }
    std::set<NodeId> victims;
    for (const search::Test& row : rows) {
      const std::set<NodeId> dead = testgen::deaths_in(row.test);
      EXPECT_FALSE(std::ranges::includes(dead, brokers)) << row.name << row.test.toml();
      victims.insert_range(dead);
    }
    EXPECT_EQ(victims.contains(*brokers.begin()), brokers.size() > 1);
  }
}

TEST(DrawnRows, GetWiderTheLongerTheSearchGoesOn) {
  std::set<NodeId> nodes;
  std::set<std::uint64_t> writes;
  std::set<Duration> lengths;
  for (const search::Test& row : drawn_rows({"./node", "broadcast"}, 600)) {
    nodes.insert(row.test.nodes);
    writes.insert(row.test.versions);
    for (const testgen::TestStep& step : row.test.steps) lengths.insert(step.length().value_or(kSecond));
    if (testgen::number_of_run(row.test.seed) == 11) {
      EXPECT_LE(*lengths.rbegin(), 30 * kSecond);
    }
  }
  EXPECT_THAT(nodes, ::testing::ElementsAre(2, 3, 4, 5, 6, 7, 8, 9, 25));
  EXPECT_GT(*writes.rbegin(), 2'000U);
  EXPECT_LT(*lengths.begin(), 10 * kMillisecond);
  EXPECT_GT(*lengths.rbegin(), 18 * kMinute);
}

TEST(DrawnRows, TakeTheGreatestSeed) {
  const ProgramUnderTest subject = {"./node", "g-set"};
  EXPECT_NO_THROW(
      scenario_of(test_named(kSearch, subject, testgen::seed_of_run(INT64_MAX, 999'999)), subject));
}

TEST(DrawnRows, OfAServerHaveEveryKindAndEveryAim) {
  ProgramUnderTest subject = described("write = { run = 'put {version}' }\nread = { log = 'got (.+)' }\n");
  subject.crash = true;
  using enum metrics::Activity;
  testgen::FaultFreeTraffic traffic = {{7946}, {80, 7946}, 0};
  traffic.activities = {writes_files, listens_on_tcp, sends_over_tcp, sends_http_requests,
                        keeps_connections_open};
  const std::vector<search::Test> rows = drawn_rows(subject, 60, traffic);
  const std::string all = all_steps_of(rows);
  for (const faults::Kind& kind : faults::kinds())
    if (!kind.generators.empty()) {
      EXPECT_THAT(all, HasSubstr(fmt::format("kind = \"{}\"", kind.known.declaration.name)));
    }
  for (const char* part : {"\"settle\"", "\"poke\"", "\"remove\"", "\"unreachable\"", "\"one-way\"",
                           "step = ", "address = \"new\"", "state = \"wipe\"", "moment = \"busy\"",
                           "nodes = 0\n", "from = ", "protocol = \"udp\"", "port = 7946"})
    EXPECT_THAT(all, HasSubstr(part));
  const auto hits_all_nodes = [](const testgen::TestStep& step) {
    return step.effect == scenario::Effect::stops &&
           step.get<scenario::Selector>("nodes") == scenario::Selector();
  };
  EXPECT_TRUE(std::ranges::any_of(
      rows, [&](const search::Test& row) { return std::ranges::any_of(row.test.steps, hits_all_nodes); }));
}

TEST(DrawnRows, OfAServerAreValidAndDelayWhatANodeSentBeforeItsRestart) {
  const ProgramUnderTest subject = described("");
  int outlasting = 0;
  for (const search::Test& row : drawn_rows(subject, testing::kSlowBuild ? 40 : 200, {{7946}, {7946}})) {
    EXPECT_NO_THROW(scenario_of(row, subject)) << row.test.seed;
    for (const testgen::TestStep& delay : row.test.steps) {
      if (!delay.name.starts_with("last words")) continue;
      const auto is_outlasted = [&](const testgen::TestStep& down) {
        return down.effect == scenario::Effect::stops && down.at() >= delay.at() &&
               down.at() + down.length().value_or(kMinute) <
                   delay.at() + delay.get<DurationModel>("delay").low;
      };
      EXPECT_TRUE(std::ranges::any_of(row.test.steps, is_outlasted)) << row.test.seed;
      ++outlasting;
    }
  }
  EXPECT_GT(outlasting, 0);
}

TEST(DrawnRows, DestroyFewerThanHalfOfTheNodesAndNeverTheOnlyContact) {
  for (const search::Test& row : drawn_rows(described("env.SEED = '{first}'\n"), 100)) {
    NodeId destroyed = 0;
    for (const testgen::TestStep& step : row.test.steps)
      if (step.generator != nullptr &&
          step.generator->place == faults::FaultGenerator::Position::destruction) {
        ++destroyed;
        EXPECT_NE(step.get<scenario::Selector>("nodes"), scenario::Selector::of_nodes({0}));
      }

    EXPECT_LT(2 * destroyed, row.test.nodes);
  }
}

TEST(DrawnRows, LackWhatTheDescriptionLeavesOut) {
  const ProgramUnderTest subject = described("[search]\nwithout = ['power-off']\ndestroys = 0\n");
  const std::string all = all_steps_of(drawn_rows(subject, 40));
  for (const char* part : {"power-off", "\"leave", "\"death", "wipe"}) EXPECT_THAT(all, Not(HasSubstr(part)));
  EXPECT_THAT(test_named("dead machine", subject, 1).why_not, HasSubstr("\"without\""));
  EXPECT_THAT(test_named("dead node", subject, 1).why_not, HasSubstr("\"destroys\""));
  EXPECT_THAT(test_named("empty folder", described("[search]\ndestroys = 0\n"), 1).why_not,
              HasSubstr("\"destroys\""));
  EXPECT_EQ(test_named("seed restart", subject, 1).why_not, "");
}

TEST(FixedRows, FitEveryClusterSize) {
  for (const NodeId nodes : {1U, 2U, 3U, 4U, 25U}) {
    const ProgramUnderTest subject = {"./node", "broadcast", nodes, true};
    for (const search::Test& row : fixed_tests(subject, 1))
      EXPECT_EQ(scenario_of(row, subject).cluster.nodes, nodes);
  }
}

}  // namespace
}  // namespace hearsay::search
