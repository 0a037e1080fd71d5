#include "regression/differences.hpp"

#include <algorithm>
#include <cmath>

namespace hearsay::regression {
namespace {

double log_cosh(double x) { return x + std::log1p(std::exp(-2 * x)) - std::log(2.0); }

}  // namespace

double student(double freedom) {
  if (freedom <= 2) return freedom == 2 ? 4.303 : 12.71;
  return 1.96 + 2.372 / freedom + 2.823 / (freedom * freedom) + 2.87 / (freedom * freedom * freedom);
}

void Differences::add(double difference) {
  ++count_;
  sum_ += difference;
  squares_ += difference * difference;
  if (difference != 0) ++sizes_[std::abs(difference)];
}

/// Returns the logarithm of the Chernoff bound on the probability of a sum this low. The bound is exp(-x
/// |sum|) times the product of cosh(x d) over all differences d, for any x > 0. The loop increases x until
/// the bound stops falling.
double Differences::log_chernoff() const {
  constexpr double kStep = 1.2;
  double min = 0;
  for (double x = -sum_ / squares_;; x *= kStep) {
    double bound = x * sum_;
    for (const auto& [size, times] : sizes_) bound += static_cast<double>(times) * log_cosh(x * size);
    if (bound > min - 1e-9) return min;
    min = bound;
  }
}

bool Differences::show_fall(double error) const {
  if (sum_ >= 0) return false;
  const double normal = 3.22 * std::erfc(-sum_ / std::sqrt(2 * squares_)) / 2;
  return normal <= error || log_chernoff() <= std::log(error);
}

/// With k times as many similar differences, the logarithm of the bound is k times as large.
std::uint64_t Differences::count_to_show(double error) const {
  return static_cast<std::uint64_t>(
      std::ceil(static_cast<double>(count_) * std::max(1.0, std::log(error) / log_chernoff())));
}

std::optional<verdict::Interval> Differences::interval() const {
  if (count_ < 2 || squares_ == 0) return {};
  const auto count = static_cast<double>(count_);
  const double variance = std::max(0.0, squares_ - sum_ * sum_ / count) / (count - 1);
  const double margin = student(count - 1) * std::sqrt(variance / count);
  return interval_of_difference(mean(), margin);
}

verdict::Interval interval_of_difference(double difference, double margin) {
  return {std::max(difference - margin, -1.0), std::min(difference + margin, 1.0)};
}

std::uint64_t Differences::min_count(double error) {
  return static_cast<std::uint64_t>(std::max(1.0, std::ceil(-std::log2(error))));
}

}  // namespace hearsay::regression
