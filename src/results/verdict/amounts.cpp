#include "results/verdict/amounts.hpp"

#include <algorithm>
#include <numeric>

namespace hearsay::verdict {
namespace {

double median_of_runs(Figures::Row row) {
  const auto middle = row.begin() + static_cast<std::ptrdiff_t>(row.size() / 2);
  std::ranges::nth_element(row, middle);
  return static_cast<double>(*middle);
}

}  // namespace

double sum_of_runs(const Figures::Row& row) { return std::accumulate(row.begin(), row.end(), 0.0); }

double mean_of_runs(const Figures::Row& row) { return sum_of_runs(row) / static_cast<double>(row.size()); }

double typical(scenario::Figure::Unit unit, const Figures::Row& row) {
  return unit == scenario::Figure::Unit::time ? median_of_runs(row) : mean_of_runs(row);
}

double by_factor(double before, double now, double factor) {
  return now > factor * before ? -1 : before > factor * now ? 1 : 0;
}

double at_least_small(scenario::Figure::Unit unit, double amount) {
  constexpr double kSmallCount = 10;
  return std::max(amount, unit == scenario::Figure::Unit::time ? static_cast<double>(kSecond) : kSmallCount);
}

bool is_outsized(scenario::Figure::Unit unit, const Figures::Row& before, const Figures::Row& now,
                 double factor) {
  const double worst = at_least_small(unit, static_cast<double>(std::ranges::max(before)));
  const double spread = worst / at_least_small(unit, median_of_runs(before));
  return mean_of_runs(now) > factor * at_least_small(unit, mean_of_runs(before)) ||
         static_cast<double>(std::ranges::max(now)) > std::max(factor, spread) * worst ||
         has_outsized_tail(unit, before, now, factor);
}

bool has_outsized_tail(scenario::Figure::Unit unit, const Figures::Row& before, const Figures::Row& now,
                       double factor) {
  constexpr int kSeveralRuns = 3;
  const double bound = factor * at_least_small(unit, static_cast<double>(std::ranges::max(before)));
  return std::ranges::count_if(
             now, [bound](std::uint64_t each) { return static_cast<double>(each) > bound; }) >= kSeveralRuns;
}

}  // namespace hearsay::verdict
