// The protocols against the paper that they come from: A. Demers et al., "Epidemic algorithms for replicated
// database maintenance", PODC 1987. No number here is fitted.

#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <string>
#include <vector>

#include "sim/simulation.hpp"
#include "tests/support/written.hpp"

namespace hearsay::engine {
namespace {

/// Figures of a version that begins at one site.
struct Figures {
  double residue;  ///< the share of sites that never learn it
  double traffic;  ///< messages with it, for each site
  double t_last;   ///< cycles until the last site learns it
};

/// The means over this number of runs. All sites act at once, and each contacts one other.
Figures means_of(const std::string& gossip, NodeId nodes, const std::string& deadline, int runs) {
  scenario::Scenario scenario = testing::written(
      "cluster.nodes = " + std::to_string(nodes) + "\ngossip = { " + gossip +
      ", fanout = 1, timing = \"aligned\" }\npublish = { versions = 1, fanout = 1, deadline = \"" + deadline +
      "\" }\n");
  Figures sum = {};
  Observer observer;
  for (int run = 0; run < runs; ++run, ++scenario.seed) {
    const metrics::VersionRecord version = sim::run(scenario, observer).versions.front();
    sum.residue += 1 - static_cast<double>(version.deliveries) / nodes;
    sum.traffic += static_cast<double>(version.sent - 1) / nodes;  // without the publish
    sum.t_last += static_cast<double>((version.last_learned - version.published) / kSecond);
  }
  return {sum.residue / runs, sum.traffic / runs, sum.t_last / runs};
}

/// Compares rumors among 1,000 sites with a table of the paper: its rows are k = 1, 2, 3.
void expect_table(const std::string& rumor, const std::string& deadline, int runs,
                  const std::vector<Figures>& rows) {
  for (std::size_t i = 0; i < rows.size(); ++i) {
    SCOPED_TRACE("k = " + std::to_string(i + 1));
    const Figures means =
        means_of("protocol = \"rumor\", k = " + std::to_string(i + 1) + ", " + rumor, 1000, deadline, runs);
    EXPECT_NEAR(means.residue, rows[i].residue, rows[i].residue / 10 + 1e-4);
    EXPECT_NEAR(means.traffic, rows[i].traffic, rows[i].traffic / 30 + 0.005);
    EXPECT_NEAR(means.t_last, rows[i].t_last, rows[i].t_last / 15);
  }
}

TEST(PapersStatistics, RumorsArePushedAsInTable1) {
  expect_table("direction = \"push\", interest = \"feedback\", stop = \"counter\"", "200s", 400,
               {{.18, 1.7, 16.8}, {.037, 3.3, 16.9}, {.011, 4.5, 17.4}});
}

TEST(PapersStatistics, RumorsArePushedBlindlyAsInTable2) {
  expect_table("direction = \"push\", interest = \"blind\", stop = \"coin\"", "200s", 400,
               {{.96, .04, 38}, {.20, 1.6, 33}, {.060, 2.8, 32}});
}

TEST(PapersStatistics, RumorsArePulledAsInTable3) {
  expect_table("direction = \"pull\", interest = \"feedback\", stop = \"counter\"", "30s", 100,
               {{.031, 2.7, 17.6}, {5.8e-4, 4.5, 15.4}, {4e-6, 6.1, 14.0}});
}

/// Section 3.1, of push-pull among some 300 sites.
TEST(PapersStatistics, AntiEntropyReachesAllSitesInTime) {
  const Figures means =
      means_of("protocol = \"anti-entropy\", direction = \"push-pull\"", 300, "200s", 1'000);
  EXPECT_EQ(means.residue, 0);
  EXPECT_NEAR(means.t_last, 7.8, 0.1);
}

/// R. Karp et al., "Randomized rumor spreading", FOCS 2000: among n nodes it takes log3 n + log2 ln n rounds,
/// give or take a constant. The constant is 0.05 here, and chance moves the mean of so many runs by 0.1. The
/// test allows 0.3.
TEST(PapersStatistics, ExchangesReachAllNodesInTheRoundsOfKarp) {
  for (const int nodes : {1'000, 10'000}) {
    const double rounds = std::log(nodes) / std::log(3) + std::log2(std::log(nodes));
    const Figures means = means_of("protocol = \"push-pull\", rounds = 0, exchange = \"1s\"",
                                   static_cast<NodeId>(nodes), "200s", 100'000 / nodes);
    EXPECT_EQ(means.residue, 0);
    EXPECT_NEAR(means.t_last, rounds, 0.3);
  }
}

/// How many nodes hold a version at the end of each second in which a node learned it.
class Holders final : public Observer {
 public:
  void learned(Version, Tick at, NodeId holders, bool) override { after[at / kSecond] = holders; }

  std::map<Tick, NodeId> after = {};
};

/// A. Das et al., "SWIM", DSN 2002: in each period every node pings another one, and both the ping and its
/// answer carry news. So a node still lacks a version after a period if it pinged a node that also lacks it,
/// and no node with the version pinged it. If a share x lacks the version, x^2 * e^-(1-x) lacks it one period
/// later. Of 1,000 nodes, 153 lack it 7 periods after the first node learned it, and 10 after 8 periods.
///
/// While few nodes hold the version, chance has a great influence. So the test begins after three periods,
/// when 27 nodes hold it. The bounds are four standard deviations of the means.
TEST(PapersStatistics, PingsAndAnswersSpreadAVersionAsInSwim) {
  constexpr int kRuns = 400;
  scenario::Scenario scenario = testing::written(
      "cluster.nodes = 1000\n"
      "gossip = { protocol = \"swim\", carrier = \"pings\", fanout = 1, exchange = \"0s\", timing = "
      "\"aligned\" }\n"
      "publish = { versions = 1, fanout = 27 }\n");
  double after_seven = 0;
  double after_eight = 0;
  for (int run = 0; run < kRuns; ++run, ++scenario.seed) {
    Holders holders;
    sim::run(scenario, holders);
    after_seven += 1'000 - holders.after.at(5);  // it is published at 1 s
    after_eight += 1'000 - holders.after.at(6);
  }
  EXPECT_NEAR(after_seven / kRuns, 153, 5);
  EXPECT_NEAR(after_eight / kRuns, 10, 0.9);
}

}  // namespace
}  // namespace hearsay::engine
