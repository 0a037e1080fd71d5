// Compares the simulated and the live world: their draws are equal, and their measurements agree.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <tuple>
#include <vector>

#include "http_nodes/cluster.hpp"
#include "sim/simulation.hpp"
#include "tests/support/fisher.hpp"
#include "tests/support/written.hpp"

namespace hearsay {
namespace {

metrics::Outcome live_outcome(const std::string& toml) {
  engine::Observer observer;
  return http_nodes::run(testing::written(toml), observer);
}

metrics::Outcome sim_outcome(const std::string& toml) {
  engine::Observer observer;
  return sim::run(testing::written(toml), observer);
}

/// Scenarios with all kinds of loss, and deadlines that nothing reaches.
const std::vector<std::string> kScenarios = {
    R"(
cluster.nodes = 10
gossip = { fanout = 2, rounds = 3, interval = "5ms" }
publish = { versions = 60, interval = "2ms", deadline = "1h" }
fault = [{ name = "loss", kind = "drop", probability = "50%" }]
)",
    R"(
cluster.nodes = 30
network.latency = "1ms..5ms"
gossip = { fanout = 3, rounds = 2, interval = "5ms", first = "at-once" }
publish = { versions = 20, interval = "3ms", fanout = 9, deadline = "1h" }
fault = [{ name = "loss", kind = "drop", probability = "70%" }]
)",
    R"(
cluster = { nodes = 12, commit = "alive" }
network.latency = { distribution = "lognormal", mean = "3ms", jitter = "5ms", max = "1s" }
gossip = { fanout = 11, rounds = 1, interval = "8ms" }
publish = { versions = 40, interval = "0s", deadline = "1h" }
fault = [
  { name = "half", kind = "drop", probability = "40%", from = { share = "50%" } },
  { name = "to one", kind = "drop", probability = "90%", to = 3 },
  { name = "entry", kind = "drop", probability = "30%", from = "initiator" },
  { name = "nothing", kind = "drop", probability = "0%" },
]
)",
};

class SameSeed : public ::testing::TestWithParam<std::tuple<std::size_t, int>> {
 protected:
  static std::string toml() {
    const auto& [scenario, seed] = GetParam();
    return fmt::format("seed = {}\n", seed) + kScenarios[scenario];
  }
};

TEST_P(SameSeed, SameLearningsMessagesAndHits) {
  const metrics::Outcome live = live_outcome(toml());
  const metrics::Outcome sim = sim_outcome(toml());
  EXPECT_EQ(to_string(live.learned_digest), to_string(sim.learned_digest));
  EXPECT_EQ(live.messages.sent, sim.messages.sent);
  EXPECT_EQ(live.messages.delivered, sim.messages.delivered);
  EXPECT_EQ(live.messages.dropped, sim.messages.dropped);
  EXPECT_EQ(live.messages.in_flight, 0U);
  EXPECT_EQ(sim.messages.in_flight, 0U);
  ASSERT_EQ(live.faults.size(), sim.faults.size());
  for (std::size_t fault = 0; fault < live.faults.size(); ++fault) {
    EXPECT_EQ(live.faults[fault].eligible, sim.faults[fault].eligible) << live.faults[fault].name;
    EXPECT_EQ(live.faults[fault].hit, sim.faults[fault].hit) << live.faults[fault].name;
  }
  ASSERT_EQ(live.versions.size(), sim.versions.size());
  for (std::size_t version = 0; version < live.versions.size(); ++version) {
    EXPECT_EQ(live.versions[version].end, sim.versions[version].end) << version;
    EXPECT_EQ(live.versions[version].deliveries, sim.versions[version].deliveries) << version;
    EXPECT_EQ(live.versions[version].sent, sim.versions[version].sent) << version;
  }
}

INSTANTIATE_TEST_SUITE_P(Worlds, SameSeed,
                         ::testing::Combine(::testing::Range<std::size_t>(0, kScenarios.size()),
                                            ::testing::Values(1, 2, 77)));

TEST(OtherSeed, OtherLearnings) {
  EXPECT_NE(to_string(live_outcome("seed = 1\n" + kScenarios[0]).learned_digest),
            to_string(sim_outcome("seed = 2\n" + kScenarios[0]).learned_digest));
}

/// A cluster in which half of the versions commit.
std::string lossy(int seed, int versions, const std::string& times) {
  return fmt::format(R"(
seed = {}
cluster.nodes = 10
gossip.fanout = 2
gossip.rounds = 5
publish.versions = {}
publish.deadline = "1h"
{}
fault = [{{ name = "loss", kind = "drop", probability = "60%" }}]
)",
                     seed, versions, times);
}

/// Both rates follow from the seeds, whatever the machine does. A correct program fails for one in a million
/// pairs of seeds. The bound proves the point: 500 versions refute a rate that is off by 0.12.
TEST(DifferentSeedsStatistics, CommitRatesAgree) {
  const std::string times = "gossip.interval = \"5ms\"\npublish.interval = \"3ms\"";
  const metrics::Summary live = metrics::summarize(live_outcome(lossy(11, 500, times)));
  const metrics::Summary sim = metrics::summarize(sim_outcome(lossy(12, 20'000, times)));
  const double p_value =
      testing::fisher_p_value(live.committed, live.published, sim.committed, sim.published);
  fmt::print("  committed live {} of {}, sim {} of {}: p-value {:.3g}\n", live.committed, live.published,
             sim.committed, sim.published, p_value);
  EXPECT_GE(p_value, 1e-6);
}

/// Latencies of what committed.
std::vector<Duration> latencies(const metrics::Outcome& outcome) {
  std::vector<Duration> all = metrics::summarize(outcome).latencies;
  std::erase(all, kNever);
  return all;
}

/// Latencies that spread over a whole round, so that commits come at all times.
const char* const kTimes = R"(
network.latency = "1ms..50ms"
gossip.interval = "50ms"
publish.interval = "10ms"
)";

/// Latencies must agree within 3 ms and 5 %. On a machine without delay, the samples of these seeds differ by
/// less than half of that. So the bounds limit the cost of the live world itself. If the machine stalls, the
/// test compares nothing: one timer in a hundred was late by half of the smallest bound, also in the second
/// try.
TEST(DifferentSeedsStatistics, LatenciesAgree) {
  constexpr Duration kStalled = 10 * kMillisecond;
  metrics::Outcome live = live_outcome(lossy(13, 400, kTimes));
  if (live.lag->p99 > kStalled) live = live_outcome(lossy(13, 400, kTimes));
  if (live.lag->p99 > kStalled)
    GTEST_SKIP() << "the machine stalled: one timer in a hundred was late by " << milliseconds(live.lag->p99)
                 << " ms or more, so latencies are not compared";
  const std::vector<Duration> lives = latencies(live);
  const std::vector<Duration> sims = latencies(sim_outcome(lossy(12, 20'000, kTimes)));
  for (const double share : {0.1, 0.25, 0.5, 0.75, 0.9}) {
    const double here = milliseconds(metrics::quantile(lives, share));
    const double there = milliseconds(metrics::quantile(sims, share));
    fmt::print("  p{:.0f}: live {:.1f} ms, sim {:.1f} ms\n", share * 100, here, there);
    EXPECT_LE(std::abs(here - there), 3 + 0.05 * there) << share;
  }
}

}  // namespace
}  // namespace hearsay
