// The same scenario with the same seed is the same run, whoever listens to it.

#include <gtest/gtest.h>

#include <string>

#include "sim/simulation.hpp"
#include "tests/sim/any_scenario.hpp"
#include "tests/sim/listener.hpp"
#include "tests/sim/told.hpp"
#include "tests/support/build.hpp"
#include "tests/support/written.hpp"

namespace hearsay::sim {
namespace {

constexpr std::uint64_t kScenariosTwice = testing::kSlowBuild ? 20 : 1'000;

TEST(SimDeterminism, TheSameScenarioIsTheSameRun) {
  for (std::uint64_t number = 0; number < kScenariosTwice; ++number) {
    const scenario::Scenario scenario = any_protocol(number);
    const Listener once = listen(scenario);
    const Listener again = listen(scenario);
    ASSERT_EQ(difference(once.all, again.all), "") << number;
    ASSERT_EQ(told(once.outcome), told(again.outcome)) << number;
  }
}

/// The engine does more work for a trace, but the run must stay the same. So a trace shows what happens
/// without one.
TEST(SimDeterminism, WhoeverListensChangesNothing) {
  for (std::uint64_t number = 0; number < kScenariosTwice; ++number) {
    const scenario::Scenario scenario = any_protocol(number);
    engine::Observer nobody;
    ASSERT_EQ(told(listen(scenario).outcome), told(run(scenario, nobody))) << number;
  }
}

TEST(SimDeterminism, AnotherSeedIsAnotherRun) {
  const auto events = [](const std::string& seed) {
    return listen(testing::written("seed = " + seed + "\ncluster.nodes = 5")).all;
  };
  EXPECT_NE(events("1"), events("2"));
}

/// Faults are numbered in the order of the file, but nothing is drawn by these numbers.
TEST(SimDeterminism, TheOrderOfFaultsChangesNoDraw) {
  const std::string scenario = "cluster.nodes = 12\npublish.versions = 30\n";
  const std::string idle = "[[fault]]\nname = \"idle\"\nkind = \"drop\"\nprobability = 0\n";
  const std::string loss = "[[fault]]\nname = \"loss\"\nkind = \"drop\"\nprobability = \"60%\"\n";
  const metrics::Outcome last = run_text(scenario + idle + loss);
  const metrics::Outcome first = run_text(scenario + loss + idle);
  EXPECT_EQ(to_string(last.learned_digest), to_string(first.learned_digest));
  EXPECT_EQ(last.messages.dropped, first.messages.dropped);
  EXPECT_EQ(last.duration, first.duration);
}

/// Ends a run at the first opportunity.
class Impatient final : public engine::Observer {
 public:
  engine::Progress last;

 private:
  void progress(const engine::Progress& progress) override { last = progress; }
  bool interrupted() override { return true; }
};

TEST(SimInterruption, LeavesABalancedAccountOfWhatWasDone) {
  const scenario::Scenario scenario = testing::written("cluster.nodes = 20000\npublish.versions = 3");
  Impatient observer;
  const metrics::Outcome outcome = run(scenario, observer);
  const metrics::MessageCounts& messages = outcome.messages;
  EXPECT_TRUE(outcome.interrupted);
  EXPECT_EQ(messages.sent, messages.delivered + messages.in_flight);
  EXPECT_GT(messages.delivered, 0U);
  EXPECT_LT(messages.sent, 3U * (20'000 * 15 + 3));
  EXPECT_EQ(outcome.versions.at(0).end, metrics::VersionEnd::open);
  EXPECT_EQ(observer.last.sent, messages.sent);
  EXPECT_EQ(observer.last.in_flight, messages.in_flight);
}

/// The run ends with the instant in which the observer interrupts it, however much is due later. Here all
/// 1,000 nodes send to all others at once, in 50 such instants.
TEST(SimInterruption, DoesNotWaitForTheNextInstant) {
  const scenario::Scenario scenario =
      testing::written("cluster.nodes = 1000\ngossip.fanout = 1000\npublish.fanout = 1000");
  Impatient observer;
  EXPECT_LT(run(scenario, observer).messages.sent, 2U * 1'000 * 1'000);
}

}  // namespace
}  // namespace hearsay::sim
