// The runs that `hearsay try` makes up.

#include "questions/try/draws.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "questions/try/suite.hpp"
#include "tests/support/build.hpp"

namespace hearsay::questions {
namespace {

constexpr std::uint64_t kDrawnRounds = testing::kSlowBuild ? 220 : 1'100;

// A fault that is open when the clients stop would make a correct program fail.
void expect_that_it_heals(const scenario::Scenario& scenario, bool crash) {
  for (const scenario::Fault& fault : scenario.faults) {
    const bool kills = fault.effect == scenario::Effect::stops;
    EXPECT_TRUE(crash || !kills);
    const Duration open = kills               ? fault.get<Duration>("restart_after")
                          : fault.has("step") ? 0
                                              : fault.window.length;
    EXPECT_LE(fault.window.at + open + kSecond, scenario::last_deadline(scenario)) << scenario.seed;
  }
}

TEST(Draws, AreValidScenariosWhoseFaultsHeal) {
  for (std::uint64_t round = 0; round < kDrawnRounds; ++round) {
    const std::optional<NodeId> nodes =
        round % 7 < 3 ? std::optional(static_cast<NodeId>(round % 7 + 1)) : std::nullopt;
    const Subject subject = {"./node", round % 5 == 0 ? "g-counter" : "broadcast", nodes, round % 2 == 0};
    const scenario::Scenario drawn =
        scenario_of(drawn_test(subject, seed_of_round(round / 66, round % 66)), subject);
    expect_that_it_heals(drawn, subject.crash);
    EXPECT_EQ(drawn.cluster.nodes, nodes.value_or(std::max<NodeId>(drawn.cluster.nodes, 2)));
    expect_that_it_heals(scenario_of(test_named(kMixed, subject, round), subject), subject.crash);
  }
}

TEST(Draws, GetWiderTheLongerTheSearchGoesOn) {
  struct Seen {
    std::set<NodeId> nodes;
    std::set<std::string> faults;
    std::uint64_t writes = 0;
    Duration shortest = kNever;
    Duration longest = 0;
    Duration quiet = 0;
  };
  const auto seen_in = [](std::uint64_t rounds) {
    Seen seen;
    for (std::uint64_t round = 0; round < rounds; ++round) {
      const TestCase test = drawn_test({"./node", "broadcast"}, seed_of_round(1, round));
      seen.nodes.insert(test.nodes);
      seen.writes = std::max(seen.writes, test.versions);
      seen.quiet = std::max(seen.quiet, test.clients.quiet.value());
      for (const PlannedFault& fault : test.faults) {
        seen.faults.insert(fault.name);
        if (!fault.length) continue;
        seen.shortest = std::min(seen.shortest, fault.length.value());
        seen.longest = std::max(seen.longest, fault.length.value());
      }
    }
    return seen;
  };
  const Seen early = seen_in(11);
  EXPECT_THAT(early.faults,
              ::testing::IsSupersetOf({"alone", "split", "bridge", "one way", "late", "freeze", "clock"}));
  EXPECT_LE(early.longest, 30 * kSecond);
  const Seen late = seen_in(1'000);
  EXPECT_THAT(late.nodes, ::testing::ElementsAre(2, 3, 4, 5, 6, 7, 8, 9, 25));
  EXPECT_THAT(late.writes, ::testing::AllOf(::testing::Gt(2'000U), ::testing::Le(4'000U)));
  EXPECT_LT(late.shortest, 10 * kMillisecond);
  EXPECT_THAT(late.longest, ::testing::AllOf(::testing::Gt(18 * kMinute), ::testing::Le(22 * kMinute)));
  EXPECT_GT(late.quiet, 240 * kSecond);
}

TEST(Draws, TakeTheGreatestSeed) {
  const Subject subject = {"./node", "g-set"};
  EXPECT_NO_THROW(scenario_of(drawn_test(subject, seed_of_round(INT64_MAX, 999'999)), subject));
}

TEST(Ladder, FitsEveryClusterSize) {
  for (const NodeId nodes : {1U, 2U, 3U, 4U, 25U}) {
    const Subject subject = {"./node", "broadcast", nodes, true};
    for (const TestCase& row : fixed_tests(subject, 1))
      EXPECT_EQ(scenario_of(row, subject).cluster.nodes, nodes);
  }
}

}  // namespace
}  // namespace hearsay::questions
