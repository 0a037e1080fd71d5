#include "faults/heal.hpp"

#include <gtest/gtest.h>

#include "tests/faults/traffic.hpp"

namespace hearsay::faults {
namespace {

std::optional<Tick> heal_time_of(const std::string& faults) {
  const auto outage = faults::outage(testing::written("[cluster]\nnodes = 20\n" + faults));
  return outage ? std::optional(outage->heals) : std::nullopt;
}

std::string drop(const std::string& more) {
  return "[[fault]]\nname = \"wifi\"\nkind = \"drop\"\nprobability = \"10%\"\n" + more;
}

std::string kill_at_2s(const std::string& more) {
  return "[[fault]]\nname = \"crash\"\nkind = \"kill\"\nnodes = 3\nat = \"2s\"\n" + more;
}

TEST(Heal, IsWhenTheLastWindowClosesOrTheLastNodeRestarts) {
  EXPECT_EQ(heal_time_of(drop("at = \"3s\"\nfor = \"4s\"\n")), 7 * kSecond);
  EXPECT_EQ(heal_time_of(kill_at_2s("restart_after = \"1s\"\n")), 3 * kSecond);
  EXPECT_EQ(heal_time_of(drop("for = \"4s\"\n") + kill_at_2s("restart_after = \"1s\"\n")), 4 * kSecond);
  EXPECT_EQ(heal_time_of(drop("for = \"2s\"\n") + kill_at_2s("restart_after = \"1s\"\n")), 3 * kSecond);
}

// The mean is 1 s. A node may stay down for 23 s at most, but none does among some ten.
TEST(Heal, IsWhenTheNodesAreReallyBack) {
  const auto healed = heal_time_of(
      "[[fault]]\nname = \"churn\"\nkind = \"churn\"\nrate = \"1/s\"\nat = \"5s\"\nfor = \"10s\"\n"
      "restart_after = { distribution = \"exponential\", mean = \"1s\" }\n");
  EXPECT_GE(healed, 15 * kSecond);
  EXPECT_LE(healed, 25 * kSecond);
}

std::string churn_of_node_3(const std::string& more) {
  return "[[fault]]\nname = 'churn'\nkind = 'churn'\nnodes = 3\nrate = '1000/s'\nat = '3s'\nrestart_after = "
         "'5s'\n" +
         more;
}

// The kill keeps the node down until 5 s. Only then can the churn take it down for another 5 s.
TEST(Heal, WaitsForANodeThatTwoFaultsTakeDownInTurn) {
  EXPECT_GE(heal_time_of(kill_at_2s("restart_after = '3s'\n") + churn_of_node_3("for = '3s'")), 10 * kSecond);
}

// To play all departures of this window would take longer than a test may.
TEST(Heal, LooksNoFurtherThanTheRun) { EXPECT_GE(heal_time_of(churn_of_node_3("for = '900h'")), 900 * kHour); }

TEST(Heal, FaultsThatNeverDoAreNotWaitedFor) {
  EXPECT_EQ(heal_time_of(""), std::nullopt);
  EXPECT_EQ(heal_time_of(drop("")), std::nullopt) << "open to the end";
  EXPECT_EQ(heal_time_of(drop("for = \"1s\"\nevery = \"5s\"\n")), std::nullopt) << "it repeats";
  EXPECT_EQ(heal_time_of(kill_at_2s("")), std::nullopt) << "its nodes stay down";
  EXPECT_EQ(heal_time_of(kill_at_2s("every = \"5s\"\nrestart_after = \"1s\"\n")), std::nullopt);
  EXPECT_EQ(heal_time_of(drop("") + kill_at_2s("restart_after = \"1s\"\n")), 3 * kSecond);
}

}  // namespace
}  // namespace hearsay::faults
