#include "results/verdict/sequential.hpp"

#include <algorithm>
#include <cmath>

#include "results/verdict/amounts.hpp"
#include "results/verdict/intervals.hpp"

namespace hearsay::verdict {
namespace {

double log_of_choices(std::size_t all, std::size_t chosen) {
  thread_local std::vector<double> factorials = {0};
  while (factorials.size() <= all)
    factorials.push_back(factorials.back() + std::log(static_cast<double>(factorials.size())));
  return factorials[all] - factorials[chosen] - factorials[all - chosen];
}

/// Fisher's exact test, one-sided: the probability that so many of all bad runs are new ones.
double p_value(std::size_t bad_before, std::size_t before, std::size_t bad_now, std::size_t now) {
  if (bad_now * before <= bad_before * now) return 1;
  const double all = log_of_choices(before + now, bad_before + bad_now);
  double sum = 0;
  for (std::size_t moved = 0; moved <= std::min(bad_before, now - bad_now); ++moved) {
    const double term =
        std::exp(log_of_choices(before, bad_before - moved) + log_of_choices(now, bad_now + moved) - all);
    sum += term;
    if (term <= 1e-6 * sum) break;
  }
  return sum;
}

std::size_t count_above(const std::vector<double>& ascending, double threshold) {
  return static_cast<std::size_t>(ascending.end() - std::ranges::upper_bound(ascending, threshold));
}

}  // namespace

double score_of(Samples samples) {
  auto& [before, now, margin] = samples;
  std::ranges::sort(before);
  std::ranges::sort(now);
  double least = 1;
  for (auto value = before.begin(); value != before.end();
       value = std::upper_bound(value, before.end(), *value))
    least = std::min(least, p_value(count_above(before, *value), before.size(),
                                    count_above(now, margin * *value), now.size()));
  return least;
}

/// Fewer runs need looser limits, or they would pass what more runs find.
SequentialRule::SequentialRule(double error, std::size_t runs) {
  const double share = error * kPartsOfProgram / kFalseAlarm;  // 1 for the only scenario of a command
  fails_ = 1e-6 * share;
  doubts_ = (runs < kMostRuns ? 0.002 : 0.001) * share;
  doubts_outliers_ = runs < kMostRuns ? 0.03 * share : 0;
  suspects_ = std::max(0.2 * share, 0.02);
}

void SequentialRule::judge(const Samples& samples, Change& change) const {
  constexpr std::size_t kRunsPerOutlier = 25;
  const double far = std::max<double>(kSeveralTimes, samples.margin) * std::ranges::max(samples.before);
  const auto outliers =
      static_cast<std::size_t>(std::ranges::count_if(samples.now, [far](double each) { return each > far; }));
  const double score = score_of(samples);
  change.worse = score <= fails_;
  change.unsure = !change.worse && (score <= doubts_ || p_value(0, samples.before.size(), outliers,
                                                                samples.now.size()) <= doubts_outliers_);
  change.is_suspect = change.unsure || score <= suspects_ || outliers * kRunsPerOutlier >= samples.now.size();
}

double SequentialRule::visible_share(Runs first, Runs last) const {
  const auto share_to_reach = [](double limit, Runs runs) {
    std::size_t unseen = 0;
    while (unseen < runs.second && p_value(0, runs.first, unseen + 1, runs.second) > limit) ++unseen;
    return upper_limit(unseen, runs.second, 0.95);
  };
  return std::max(share_to_reach(suspects_, first), share_to_reach(doubts_, last));
}

std::uint32_t affordable_runs(std::uint64_t work) {
  constexpr std::uint64_t kBudget = 2'400'000;
  return static_cast<std::uint32_t>(
      std::clamp<std::uint64_t>(kBudget / std::max<std::uint64_t>(work, 1), kFirstRuns, kMostRuns));
}

}  // namespace hearsay::verdict
