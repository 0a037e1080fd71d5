// The live world against the exact law of how far `push` gets under independent loss. All draws depend on the
// seed and never on time, so each test always gives the same figures. A correct program fails for one in a
// million seeds.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "http_nodes/cluster.hpp"
#include "sim/theory/push_law.hpp"
#include "tests/live/running.hpp"
#include "tests/support/exact_binomial.hpp"

namespace hearsay::http_nodes {
namespace {

using metrics::VersionEnd;
using testing::two_sided_p_value;
using theory::push_final_reach;

constexpr double kAlpha = 1e-6;
constexpr std::uint64_t kVersions = 1000;

struct Setting {
  unsigned nodes;
  unsigned fanout;
  unsigned rounds;
  double loss;
};

void PrintTo(const Setting& setting, std::ostream* out) {
  *out << fmt::format("M={} F={} R={} p={}", setting.nodes, setting.fanout, setting.rounds, setting.loss);
}

/// Versions overlap, and no deadline cuts them.
metrics::Outcome run_setting(const Setting& setting) {
  const scenario::Scenario scenario = scenario_of(
      fmt::format("cluster.nodes = {}\n"
                  "gossip = {{ fanout = {}, rounds = {}, interval = \"10ms\" }}\n"
                  "publish = {{ versions = {}, interval = \"3ms\", deadline = \"1h\", retry = false }}\n"
                  "fault = [{{ name = \"loss\", kind = \"drop\", probability = {} }}]\n",
                  setting.nodes, setting.fanout, setting.rounds, kVersions, setting.loss));
  engine::Observer observer;
  return run(scenario, observer);
}

class PushLiveStatistics : public ::testing::TestWithParam<Setting> {
 protected:
  static std::uint64_t committed(const metrics::Outcome& outcome) {
    return metrics::summarize(outcome).committed;
  }

  static std::uint64_t batches_of_nodes() { return std::uint64_t{GetParam().rounds} * GetParam().fanout; }
};

TEST_P(PushLiveStatistics, AgreeWithTheExactLaw) {
  const Setting& setting = GetParam();
  const metrics::Outcome outcome = run_setting(setting);
  ASSERT_EQ(outcome.versions.size(), kVersions);

  const auto law =
      push_final_reach(setting.nodes, setting.fanout, setting.rounds, setting.loss, setting.fanout).back();
  EXPECT_GE(two_sided_p_value(committed(outcome), kVersions, static_cast<double>(law)), kAlpha)
      << committed(outcome) << " of " << kVersions << " committed; the law says " << law;

  const metrics::FaultHits& loss = outcome.faults.at(0);
  EXPECT_EQ(loss.hit, outcome.messages.dropped);
  EXPECT_GE(two_sided_p_value(loss.hit, outcome.messages.sent, setting.loss), kAlpha)
      << loss.hit << " of " << outcome.messages.sent << " dropped";
  EXPECT_EQ(loss.eligible, loss.off ? 0 : outcome.messages.sent);

  for (const metrics::VersionRecord& version : outcome.versions) {
    EXPECT_EQ(version.sent, setting.fanout + version.deliveries * batches_of_nodes()) << version.version;
    EXPECT_EQ(version.end == VersionEnd::committed, version.deliveries == setting.nodes) << version.version;
  }
  EXPECT_EQ(outcome.messages.failed, 0U);
  EXPECT_EQ(outcome.messages.in_flight, 0U);
  expect_balanced(outcome);
}

INSTANTIATE_TEST_SUITE_P(All, PushLiveStatistics,
                         ::testing::Values(Setting{6, 3, 5, 0.3}, Setting{6, 1, 5, 0}, Setting{20, 2, 5, 0.4},
                                           Setting{6, 2, 1, 0.2}));

/// A version that all M nodes learned costs M · R · F + F messages.
TEST(PushLive, AVersionCostsWhatItsBatchesSend) {
  const scenario::Scenario scenario = scenario_of(
      "cluster.nodes = 9\ngossip = { fanout = 4, rounds = 3, interval = \"10ms\" }\n"
      "publish = { versions = 20, interval = \"3ms\", fanout = 2, deadline = \"1h\" }");
  engine::Observer observer;
  const metrics::Outcome outcome = run(scenario, observer);
  ASSERT_EQ(outcome.versions.size(), 20U);
  for (const metrics::VersionRecord& version : outcome.versions) {
    ASSERT_EQ(version.end, VersionEnd::committed);
    EXPECT_EQ(version.sent, 9U * 3 * 4 + 2);
  }
  EXPECT_EQ(outcome.messages.sent, outcome.messages.delivered);
}

TEST(PushLive, OneSeedDrawsTheSameWhateverTheTiming) {
  const auto digest = [](const char* seed) {
    const scenario::Scenario scenario =
        scenario_of(std::string(seed) +
                    "cluster.nodes = 10\ngossip = { fanout = 2, rounds = 2, interval = \"5ms\" }\n"
                    "publish = { versions = 30, interval = \"2ms\", deadline = \"1h\" }\n"
                    "fault = [{ name = \"loss\", kind = \"drop\", probability = \"50%\" }]");
    engine::Observer observer;
    const metrics::Outcome outcome = run(scenario, observer);
    return to_string(outcome.learned_digest) + fmt::format(" {}", outcome.messages.dropped);
  };
  EXPECT_EQ(digest("seed = 5\n"), digest("seed = 5\n"));
  EXPECT_NE(digest("seed = 5\n"), digest("seed = 6\n"));
}

}  // namespace
}  // namespace hearsay::http_nodes
