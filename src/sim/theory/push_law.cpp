#include "sim/theory/push_law.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace hearsay::theory {
namespace {

/// A probability distribution over the number of informed nodes: those that have learned the version.
using Distribution = std::vector<double>;

long double choose(unsigned n, unsigned k) {
  if (k > n) return 0;
  long double combinations = 1;
  for (unsigned i = 1; i <= k; ++i) combinations = combinations * (n - k + i) / i;
  return combinations;
}

/// Returns the transition probabilities of one round of one node. Element `[more][informed]` is the
/// probability that the round informs `more` further nodes if `informed` nodes were informed before.
std::vector<Distribution> round_of(unsigned nodes, unsigned fanout, double loss) {
  std::vector<Distribution> learned(fanout + 1, Distribution(nodes + 1));
  std::vector<std::vector<long double>> kept(fanout + 1);
  for (unsigned hits = 0; hits <= fanout; ++hits)
    for (unsigned more = 0; more <= hits; ++more)
      kept[hits].push_back(choose(hits, more) * std::pow(1 - loss, static_cast<long double>(more)) *
                           std::pow(loss, static_cast<long double>(hits - more)));
  const long double combinations = choose(nodes, fanout);
  for (unsigned informed = 0; informed <= nodes; ++informed)
    for (unsigned hits = 0; hits <= fanout; ++hits) {
      const long double hit = choose(nodes - informed, hits) * choose(informed, fanout - hits) / combinations;
      for (unsigned more = 0; hit > 0 && more <= hits; ++more)
        learned[more][informed] += static_cast<double>(hit * kept[hits][more]);
    }
  return learned;
}

/// The distribution of the number of informed nodes, while the nodes send their rounds one after another.
class Informed {
 public:
  explicit Informed(unsigned nodes) : law_(nodes + 1), next_(nodes + 1) { law_[0] = 1; }

  void after_round(const std::vector<Distribution>& learned) {
    const std::size_t end = std::min(end_ + learned.size() - 1, law_.size());
    std::fill(next_.begin() + first(), next_.begin() + static_cast<std::ptrdiff_t>(end), 0.0);
    for (std::size_t more = 0; more < learned.size(); ++more)
      for (std::size_t informed = begin_; informed < std::min(end_, law_.size() - more); ++informed)
        next_[informed + more] += law_[informed] * learned[more][informed];
    law_.swap(next_);
    end_ = end;
    leave_out_the_rare();
  }

  /// Removes the state with `informed` informed nodes from the distribution, and returns its probability.
  double take(std::size_t informed) {
    if (informed < begin_ || informed >= end_) return 0;
    begin_ = informed + 1;
    return law_[informed];
  }

 private:
  std::ptrdiff_t first() const { return static_cast<std::ptrdiff_t>(begin_); }
  void leave_out_the_rare() {
    constexpr double kRare = 1e-30;
    while (begin_ < end_ && law_[begin_] < kRare) ++begin_;
    while (begin_ < end_ && law_[end_ - 1] < kRare) --end_;
  }

  Distribution law_;
  Distribution next_;
  // Only the elements of `law_` from `begin_` to `end_` (exclusive) are valid. The others were removed by
  // `take`, or are too improbable to matter.
  std::size_t begin_ = 0;
  std::size_t end_ = 1;
};

}  // namespace

std::vector<double> push_final_reach(unsigned nodes, unsigned fanout, unsigned rounds, double loss,
                                     unsigned publish_fanout) {
  Informed informed(nodes);
  informed.after_round(round_of(nodes, publish_fanout, loss));
  const std::vector<Distribution> learned = round_of(nodes, fanout, loss);
  Distribution reach(nodes + 1);
  for (unsigned taken = 0; taken <= nodes; ++taken) {
    reach[taken] = informed.take(taken);
    for (unsigned round = 0; round < rounds; ++round) informed.after_round(learned);
  }
  // The sum is 1, except for rounding errors.
  const double all = std::accumulate(reach.begin(), reach.end(), 0.0);
  for (double& probability : reach) probability /= all;
  return reach;
}

}  // namespace hearsay::theory
