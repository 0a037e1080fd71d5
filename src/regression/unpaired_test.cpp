#include "regression/unpaired_test.hpp"

#include <cmath>

#include "base/median.hpp"
#include "regression/amounts.hpp"
#include "regression/differences.hpp"
#include "verdict/intervals.hpp"

namespace hearsay::regression {
namespace {

constexpr double kScoreOfHint = 0.02;

double log_of_choices(std::size_t all, std::size_t chosen) {
  thread_local std::vector<double> factorials = {0};
  while (factorials.size() <= all)
    factorials.push_back(factorials.back() + std::log(static_cast<double>(factorials.size())));
  return factorials[all] - factorials[chosen] - factorials[all - chosen];
}

std::size_t count_above(const std::vector<double>& ascending, double threshold) {
  return static_cast<std::size_t>(ascending.end() - std::ranges::upper_bound(ascending, threshold));
}

std::size_t count_outliers(const RunValues& before, const RunValues& now, double margin,
                           double times = kSeveralTimes) {
  const double far = std::max(times, margin) * std::ranges::max(before);
  return static_cast<std::size_t>(std::ranges::count_if(now, [far](double each) { return each > far; }));
}

/// Corrects for ties. If many writes have exactly the latency of a percentile, the fraction of later writes
/// is smaller than the percentile's tail. This raises all `values` by whole writes until their mean is close
/// to `mean`.
RunValues raised_to(double mean, RunValues values, std::uint64_t versions) {
  const auto writes = static_cast<double>(versions);
  const double shortfall = std::floor(writes * std::max(0.0, mean - mean_of_runs(values))) / writes;
  for (double& each : values) each += shortfall;
  return values;
}

double variance_of_mean(const RunValues& values) {
  const double mean = mean_of_runs(values);
  double squares = 0;
  for (const double each : values) squares += (each - mean) * (each - mean);
  return squares == 0 ? 0 : squares / static_cast<double>(values.size() * (values.size() - 1));
}

/// Whether the metric has worsened by more than its margin, the smallest change that matters. For traffic
/// only the mean counts. For other times and counts, the mean, the median or the p90 suffices.
bool exceeds_margin(const ComparedMetric& metric, const RunValues& before, const RunValues& now) {
  if (metric.is_fraction()) return metric.now - metric.before <= -kRateMargin;
  if (metric.percentile) return metric.now > kTimeMargin * metric.before;
  const auto has_grown = [&](auto of) { return of(now) > metric.margin * of(before); };
  if (metric.is_traffic()) return has_grown(mean_of_runs<double>);
  const auto median = [](const RunValues& runs) { return upper_median(runs); };
  return !metric.is_amount() || has_grown(median) || has_grown(p90_of_runs) ||
         has_grown(mean_of_runs<double>);
}

/// Rates the growth of the mean, in standard errors. A regression in traffic must show here too. The score
/// (the smallest p-value, from `score_of`) can also be low if the same total traffic is merely distributed
/// differently among the runs.
Strength growth_of_mean(const RunValues& before, const RunValues& now) {
  const double growth = mean_of_runs(now) - mean_of_runs(before);
  const double error = std::sqrt(variance_of_mean(before) + variance_of_mean(now));
  return growth >= 3 * error   ? Strength::significant
         : growth >= 2 * error ? Strength::likely
                               : Strength::hint;
}

/// Returns the score with the sides swapped, or 1 if the metric has not improved by its margin.
double score_of_gain(const ComparedMetric& metric, const RunValues& before, const RunValues& now) {
  if (const std::optional<ComparedMetric::Percentile>& own = metric.percentile)
    return metric.before > kTimeMargin * metric.now
               ? score_of(own->not_sooner, raised_to(own->tail, before, own->versions))
               : 1;
  const bool has_improved = metric.is_fraction() ? metric.now - metric.before >= kRateMargin
                                                 : metric.before > metric.margin * metric.now;
  // NOLINTNEXTLINE(readability-suspicious-call-argument): a gain is a loss in the other direction
  return has_improved ? score_of(now, before, metric.margin) : 1;
}

/// Returns the effective size of two samples. For a true regression, the logarithm of the score grows in
/// proportion to it.
double weight(std::size_t one, std::size_t other) {
  return static_cast<double>(one * other) / static_cast<double>(one + other);
}

}  // namespace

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

double score_of(RunValues before, RunValues now, double margin) {
  std::ranges::sort(before);
  std::ranges::sort(now);
  double min = 1;
  for (auto value = before.begin(); value != before.end();
       value = std::upper_bound(value, before.end(), *value))
    min = std::min(min, p_value(count_above(before, *value), before.size(), count_above(now, margin * *value),
                                now.size()));
  return min;
}

/// With fewer than `kMaxRuns` runs, weaker evidence counts as `likely`. Otherwise few runs would pass a
/// regression that more runs find.
UnpairedTest::UnpairedTest(double error, std::size_t runs, std::size_t stops_before)
    : stops_before_(std::min<std::size_t>(stops_before, kFirstRuns)) {
  const double share = error * kPartsOfProgram / kFalseAlarm;  // 1 if the command has only one scenario.
  significant_limit_ = 1e-6 * share;
  likely_limit_ = (runs < kMaxRuns ? 0.002 : 0.001) * share;
  likely_outlier_limit_ = runs < kMaxRuns ? 0.03 * share : 0;
  base_hint_limit_ = std::max(0.2 * share, kScoreOfHint);
}

/// Returns the highest score that counts as a hint, which is evidence enough for more runs. If the scenario
/// may stop early, the limit is more lenient. It is then the score that the present `runs` give for an effect
/// which would score `kScoreOfHint` with `kFirstRuns` old runs and all `stops_before_` new ones.
double UnpairedTest::limit_of_hint(Runs runs) const {
  if (stops_before_ == 0) return base_hint_limit_;
  return std::max(base_hint_limit_, std::pow(kScoreOfHint, weight(runs.first, runs.second) /
                                                               weight(kFirstRuns, stops_before_)));
}

/// Estimates the runs per side that would make `score` significant. It adds a quarter, since a regression
/// seen in few runs often turns out smaller in more.
std::uint64_t UnpairedTest::runs_to_prove(double score, Runs runs) const {
  constexpr double kReserve = 1.25;
  if (score >= 1 || score <= significant_limit_) return 0;
  return static_cast<std::uint64_t>(std::ceil(kReserve * 2 * weight(runs.first, runs.second) *
                                              std::log(significant_limit_) / std::log(score)));
}

Strength UnpairedTest::loss_in(double score, const RunValues& before, const RunValues& now,
                               double margin) const {
  constexpr std::size_t kRunsPerOutlier = 25;
  const std::size_t outliers = count_outliers(before, now, margin);
  if (score <= significant_limit_) return Strength::significant;
  if (score <= likely_limit_ || p_value(0, before.size(), outliers, now.size()) <= likely_outlier_limit_)
    return Strength::likely;
  if (score <= limit_of_hint({before.size(), now.size()})) return Strength::hint;
  if (stops_before_ == 0) return outliers * kRunsPerOutlier >= now.size() ? Strength::hint : Strength::none;
  // With very few runs, a regression that affects half of them may show only once. So a new run that is
  // merely 1.5 times the worst old one counts as a hint. Such a run is common by chance if there are few old
  // runs, so a single one counts only until the scenario has made its planned `stops_before_` runs.
  constexpr double kTimesInFewRuns = 1.5;
  return count_outliers(before, now, margin, kTimesInFewRuns) * std::min(kRunsPerOutlier, stops_before_) >=
                 now.size()
             ? Strength::hint
             : Strength::none;
}

/// Whether more new runs are unlikely to change the status. Once there are twice as many new runs as old
/// ones, the old ones cause most of the uncertainty. To predict what more new runs would give, this scores
/// the present ones repeated four times. They help only if the limit for `significant` or `likely` lies
/// between that score and the present one, give or take 30% of the logarithm. With `has_alarm`, a rule of
/// alarms.hpp already makes the metric undecided, so only the limit for `significant` matters.
bool UnpairedTest::needs_more_old_runs(const RunValues& before, const RunValues& now, double margin,
                                       bool has_alarm) const {
  constexpr double kLeeway = 1.3;
  if (before.empty() || now.size() < 2 * before.size()) return false;
  RunValues later;
  for (int copy = 0; copy < 4; ++copy) later.append_range(now);
  const auto is_near = [&](double limit, auto score) {
    return std::pow(score(later), kLeeway) <= limit && limit <= std::pow(score(now), 1 / kLeeway);
  };
  const auto of_all = [&](const RunValues& runs) { return score_of(before, runs, margin); };
  const auto of_outliers = [&](const RunValues& runs) {
    return p_value(0, before.size(), count_outliers(before, runs, margin), runs.size());
  };
  return !is_near(significant_limit_, of_all) &&
         (has_alarm || !(is_near(likely_limit_, of_all) || is_near(likely_outlier_limit_, of_outliers)));
}

/// If no new run is worse than the old run with its seed, there is no regression. An unchanged build
/// therefore passes.
TestStatistics UnpairedTest::weigh(const ComparedMetric& metric) const {
  constexpr double kScoreOfGain = 0.005;
  constexpr std::size_t kMaxPerOldRun = 4;  // Beyond this many new runs per old run, the score hardly moves.
  const double margin = metric.margin;
  const std::size_t runs = std::min(metric.old_runs.size(), metric.new_runs.size());
  TestStatistics statistics = {.runs_to_decide = more_runs_than(runs), .pairs = runs};
  bool is_no_worse = statistics.pairs == metric.new_runs.size();
  for (std::size_t run = 0; run < statistics.pairs; ++run) {
    const double was = metric.old_runs[run];
    const double is = metric.new_runs[run];
    statistics.worse_pairs += is > margin * was ? 1 : 0;
    is_no_worse &= std::isnan(is) || is <= was;
  }
  const RunValues before = measured(metric.old_runs);
  const RunValues now = measured(metric.new_runs);
  if (!is_no_worse && exceeds_margin(metric, before, now)) {
    statistics.score = score_of(before, now, margin);
    statistics.loss = loss_in(statistics.score, before, now, margin);
    statistics.runs_to_prove = runs_to_prove(statistics.score, {before.size(), now.size()});
  }
  if (metric.is_traffic() && statistics.loss > Strength::hint)
    statistics.loss = std::min(statistics.loss, growth_of_mean(before, now));
  if (statistics.loss != Strength::significant && (statistics.loss > Strength::none || metric.alarm))
    statistics.needs_more_old_runs = (!before.empty() && now.size() >= kMaxPerOldRun * before.size()) ||
                                     // Do not stop at a mere hint, since that would count as a pass.
                                     ((statistics.loss == Strength::likely || metric.alarm) &&
                                      needs_more_old_runs(before, now, margin, metric.alarm.has_value()));
  // A signature's value in a run is 0 or 1, so there is only one threshold to try. Its score is then a true
  // p-value, and `kScoreOfGain` suffices for `likely`.
  if (const double score = score_of_gain(metric, before, now); score <= kScoreOfGain)
    statistics.gain =
        score <= likely_limit_ || metric.kind == Kind::signature ? Strength::likely : Strength::hint;
  if (const double error =
          metric.is_fraction() ? std::sqrt(variance_of_mean(before) + variance_of_mean(now)) : 0;
      error > 0)
    statistics.interval =
        interval_of_difference(metric.now - metric.before,
                               student(static_cast<double>(std::min(before.size(), now.size())) - 1) * error);
  return statistics;
}

double UnpairedTest::visible_share(Runs first, Runs last) const {
  const auto share_to_reach = [](double limit, Runs runs) {
    std::size_t unseen = 0;
    while (unseen < runs.second && p_value(0, runs.first, unseen + 1, runs.second) > limit) ++unseen;
    return verdict::upper_limit(unseen, runs.second, 0.95);
  };
  return std::max(share_to_reach(limit_of_hint(first), first), share_to_reach(likely_limit_, last));
}

std::uint32_t affordable_runs(std::uint64_t work) {
  constexpr std::uint64_t kBudget = 2'400'000;
  return static_cast<std::uint32_t>(
      std::clamp<std::uint64_t>(kBudget / std::max<std::uint64_t>(work, 1), kFirstRuns, kMaxRuns));
}

}  // namespace hearsay::regression
