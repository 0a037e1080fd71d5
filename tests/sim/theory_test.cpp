// The simulated world against what theory says of large clusters. All draws are keyed by the seed, so that
// each of these tests always gives the same figures.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <vector>

#include "sim/theory/push_law.hpp"
#include "tests/sim/told.hpp"
#include "tests/support/exact_binomial.hpp"

namespace hearsay::sim {
namespace {

/// Each node that learns a version sends it once, at once, to `fanout` nodes. A share `loss` of these
/// messages is lost.
struct Spread {
  unsigned nodes;
  unsigned fanout;
  double loss;
};

constexpr unsigned kNodes = 100'000;
constexpr unsigned kBatch = 200;
constexpr unsigned kSpreads = 20;

/// The share of nodes reached in the limit of many nodes, and its variance.
///
/// Take the informed nodes one after the other, each with its one batch, of which each node is a target with
/// chance a/N, a = f (1 - p). Of the (1 - s) N nodes outside of the initial batch the share e^(-aπ) is still
/// uninformed after πN batches. The spread ends when all informed nodes have been taken:
///
///   π = 1 - (1 - s) e^(-aπ)
///
/// After k = πN batches the number of the uninformed has the mean uN, u = 1 - π, and the variance N v,
///
///   v = u (1 - e^(-aπ)) - u² π f (1 - p)²
///
/// where the second term exists because two nodes are not independent: a batch has f distinct targets, so
/// that both are targets with chance f (f - 1) (1 - p)² / N², which is less than a²/N² by f (1 - p)² / N².
/// Near the end each further batch informs a u < 1 nodes. So an excess of x informed nodes becomes
/// x / (1 - a u) in the end, and the share reached has the variance v / (1 - a u)² / N. (For independent
/// targets this is the limit theorem of B. von Bahr and A. Martin-Löf, "Threshold limit theorems for some
/// epidemic processes", Advances in Applied Probability 12, 1980.) What the limit leaves out is of order 1/N.
struct Limit {
  double share;
  double deviation;
};

Limit limit_of(const Spread& spread) {
  const double a = spread.fanout * (1 - spread.loss);
  const double s = static_cast<double>(kBatch) / spread.nodes;
  double share = 1;
  for (int step = 0; step < 10'000; ++step) share = 1 - (1 - s) * std::exp(-a * share);
  const double u = 1 - share;
  const double v =
      u * (1 - std::exp(-a * share)) - u * u * share * spread.fanout * std::pow(1 - spread.loss, 2);
  return {share, std::sqrt(v / spread.nodes) / (1 - a * u)};
}

/// For each version, how many standard deviations its share is from the limit.
std::vector<double> scores(const Spread& spread) {
  const metrics::Outcome outcome = run_text(
      fmt::format("cluster.nodes = {}\nnetwork.latency = \"1ms..20ms\"\n"
                  "gossip = {{ fanout = {}, rounds = 1, first = \"at-once\" }}\n"
                  "publish = {{ versions = {}, fanout = {}, interval = \"1s\", deadline = \"1h\" }}\n"
                  "fault = [{{ name = \"loss\", kind = \"drop\", probability = {}, from = \"0..{}\" }}]\n",
                  spread.nodes, spread.fanout, kSpreads, kBatch, spread.loss, spread.nodes - 1));
  const Limit limit = limit_of(spread);
  std::vector<double> all;
  for (const metrics::VersionRecord& version : outcome.versions)
    all.push_back((static_cast<double>(version.deliveries) / spread.nodes - limit.share) / limit.deviation);
  return all;
}

/// The mean of 20 versions must be within 5 of its standard deviations of the limit, which is at most 0.4 %
/// of the nodes. A correct program fails a setting for 6 in 10 million seeds: shares of 10^5 nodes are
/// normally distributed as far as that, and the limit itself is off by less than a tenth of a deviation. The
/// mean square of 120 scores, by the approximation of E. B. Wilson and M. M. Hilferty (PNAS 17, 1931) of the
/// chi-square law, is outside of 0.47..1.80 for one seed in a million. So the standard deviation is right
/// within 35 %.
TEST(TheoryStatistics, ABatchReachesTheShareOfTheLimit) {
  double squares = 0;
  int count = 0;
  for (const Spread& spread : {Spread{kNodes, 2, 0}, Spread{kNodes, 2, 0.25}, Spread{kNodes, 3, 0},
                               Spread{kNodes, 3, 0.5}, Spread{kNodes, 4, 0.2}, Spread{kNodes, 5, 0.6}}) {
    double sum = 0;
    for (const double score : scores(spread)) {
      sum += score;
      squares += score * score;
      ++count;
    }
    const double deviations = sum / std::sqrt(kSpreads);
    const Limit limit = limit_of(spread);
    fmt::print(
        "  f={} p={}: the limit is {:.5f}, the mean of {} versions {:+.2f} deviations of {:.5f} away\n",
        spread.fanout, spread.loss, limit.share, kSpreads, deviations, limit.deviation / std::sqrt(kSpreads));
    EXPECT_LT(std::abs(deviations), 5) << "f=" << spread.fanout << " p=" << spread.loss;
  }
  fmt::print("  mean square of {} scores: {:.3f}\n", count, squares / count);
  EXPECT_GT(squares / count, 0.47);
  EXPECT_LT(squares / count, 1.80);
}

/// One node is told; N = e^(f - c). As N grows, all are reached with the probability e^(-e^(-c)).
/// Source: A.-M. Kermarrec, L. Massoulié, A. J. Ganesh, "Probabilistic reliable dissemination in large-scale
/// systems", IEEE TPDS 14 (2003). What is tested is the exact probability at this N. False alarm: one in a
/// million of all seeds a setting. The bound proves the point: 4,000 versions refute a probability that is
/// off by 0.04.
TEST(TheoryStatistics, AllAreReachedAsOftenAsTheExactLawSays) {
  constexpr std::uint64_t kTrials = 4'000;
  for (const Spread& spread : {Spread{148, 5, 0}, Spread{148, 6, 0}, Spread{403, 6, 0}, Spread{403, 7, 0},
                               Spread{403, 8, 0}, Spread{1'097, 8, 0}}) {
    const metrics::Outcome outcome = run_text(
        fmt::format("cluster.nodes = {}\nnetwork.latency = \"1ms..3ms\"\n"
                    "gossip = {{ fanout = {}, rounds = 1, first = \"at-once\" }}\n"
                    "publish = {{ versions = {}, fanout = 1, interval = \"50ms\", deadline = \"1h\" }}\n",
                    spread.nodes, spread.fanout, kTrials));
    const std::uint64_t committed = metrics::summarize(outcome).committed;
    const auto exact =
        static_cast<double>(theory::push_final_reach(spread.nodes, spread.fanout, 1, 0, 1).back());
    const double p_value = testing::two_sided_p_value(committed, kTrials, exact);
    const double c = spread.fanout - std::log(spread.nodes);
    fmt::print(
        "  N={} f={}: reached all {:.4f}, by the exact law {:.4f} (p-value {:.3g}), e^(-e^(-{:.2f})) = "
        "{:.4f}\n",
        spread.nodes, spread.fanout, static_cast<double>(committed) / kTrials, exact, p_value, c,
        std::exp(-std::exp(-c)));
    EXPECT_GE(p_value, 1e-6) << "N=" << spread.nodes << " f=" << spread.fanout;
  }
}

}  // namespace
}  // namespace hearsay::sim
