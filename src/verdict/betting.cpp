#include "verdict/betting.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace hearsay::verdict {
namespace {

/// One betting strategy of the mixture that betting.hpp describes.
struct Stake {
  double share;   ///< The fraction of the strategy's capital that it bets on each value.
  double weight;  ///< The fraction of the initial capital that follows this strategy.
};

// The stakes below 1. Small stakes grow fastest if the true mean is just above the bound, and large ones if
// the values are far above the bound or vary little. Spacing the stakes by a factor of two loses at most a
// fifth of the growth rate of the best stake.
constexpr std::array kPartialStakes = {1.0 / 4096, 1.0 / 2048, 1.0 / 1024, 1.0 / 512, 1.0 / 256, 1.0 / 128,
                                       1.0 / 64,   1.0 / 32,   1.0 / 16,   1.0 / 8,   1.0 / 4,   1.0 / 2,
                                       3.0 / 4,    7.0 / 8,    15.0 / 16,  31.0 / 32, 63.0 / 64};
constexpr double kWeightOfFullStake = 0.5;
constexpr auto kStakes = [] {
  std::array<Stake, kPartialStakes.size() + 1> stakes{};
  for (std::size_t i = 0; i < kPartialStakes.size(); ++i)
    stakes[i] = {kPartialStakes[i], (1 - kWeightOfFullStake) / kPartialStakes.size()};
  stakes.back() = {1, kWeightOfFullStake};
  return stakes;
}();

}  // namespace

void BettedMean::add(double value, std::uint64_t times) {
  if (times == 0) return;
  values_[value] += times;
  count_ += times;
}

void BettedMean::add(const BettedMean& more) {
  for (const auto& [value, times] : more.values_) add(value, times);
}

double BettedMean::mean() const {
  if (count_ == 0) return 0;
  double sum = 0;
  for (const auto& [value, times] : values_) sum += value * static_cast<double>(times);
  return std::min(1.0, sum / static_cast<double>(count_));
}

/// Returns the logarithm of the capital after betting on all values that the true mean exceeds `bound`.
double BettedMean::evidence_above(double bound) const {
  std::array<double, kStakes.size()> logs{};
  for (std::size_t i = 0; i < kStakes.size(); ++i) {
    logs[i] = std::log(kStakes[i].weight);
    for (const auto& [value, times] : values_)
      logs[i] += static_cast<double>(times) * std::log1p(kStakes[i].share * (value / bound - 1));
  }
  const double max = *std::ranges::max_element(logs);
  double sum = 0;
  for (const double log : logs) sum += std::exp(log - max);
  return max + std::log(sum);
}

bool BettedMean::shows_above(double bound, double error) const {
  return mean() > bound && evidence_above(bound) >= -std::log(error);
}

bool BettedMean::shows_below(double bound, double error) const {
  return mirrored().shows_above(1 - bound, error);
}

/// Returns the lower confidence limit: the greatest bound for which `shows_above` is true, to within 1e-9.
double BettedMean::low(double error) const {
  double shown = 0;
  double not_shown = mean();
  while (not_shown - shown > 1e-9) {
    const double middle = shown + (not_shown - shown) / 2;
    (shows_above(middle, error) ? shown : not_shown) = middle;
  }
  return shown;
}

Interval BettedMean::two_sided(double confidence) const {
  const double each_side = (1 - confidence) / 2;
  return {low(each_side), 1 - mirrored().low(each_side)};
}

BettedMean BettedMean::times(std::uint64_t factor) const {
  BettedMean more;
  for (const auto& [value, times] : values_) more.add(value, times * factor);
  return more;
}

BettedMean BettedMean::mirrored() const {
  BettedMean mirror;
  for (const auto& [value, times] : values_) mirror.add(1 - value, times);
  return mirror;
}

}  // namespace hearsay::verdict
