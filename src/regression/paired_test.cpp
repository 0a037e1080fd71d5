#include "regression/paired_test.hpp"

#include <algorithm>

#include "base/median.hpp"
#include "regression/amounts.hpp"
#include "regression/differences.hpp"

namespace hearsay::regression {
namespace {

constexpr double kErrorOfHint = 0.01;
constexpr double kTimesAsLikely = 100;

// A time or count that has become several times worse ("outsized") gets a second test, in `weigh_sizes`. That
// test may report a false regression with this fraction of the first test's probability.
constexpr double kErrorOfSizes = 0.05;

/// Whether a failure has become several times as frequent, and occurs in too many runs to be chance.
bool is_far_more_frequent(double runs_now, double share_before, double share_now) {
  constexpr double kMinFailing = 8;
  return runs_now >= kMinFailing && share_now > kSeveralTimes * share_before + kRateMargin;
}

/// Returns -1 if `now` is more than `factor` times `before`, 1 in the opposite case, and 0 otherwise.
double by_factor(double before, double now, double factor) {
  return now > factor * before ? -1 : before > factor * now ? 1 : 0;
}

/// Whether the new mean exceeds the old mean by `factor`, or several new runs or the worst one exceed the
/// worst old run by `factor`. If the old runs varied by more than `factor`, a single run must stand out by
/// that larger ratio.
bool is_outsized(const RunValues& before, const RunValues& now, double factor) {
  constexpr int kSeveralRuns = 3;
  const double worst = at_least_small(std::ranges::max(before));
  const double spread = worst / at_least_small(upper_median(before));
  return mean_of_runs(now) > factor * at_least_small(mean_of_runs(before)) ||
         std::ranges::max(now) > std::max(factor, spread) * worst ||
         std::ranges::count_if(now, [&](double each) { return each > factor * worst; }) >= kSeveralRuns;
}

class PairedTest {
 public:
  PairedTest(const ComparedMetric& metric, double error) : metric_(metric), error_(error) {
    statistics_.pairs = std::min(metric.old_runs.size(), metric.new_runs.size());
  }

  TestStatistics of_fraction() {
    const Differences differences = weigh_loss([this](std::size_t run) { return gain_in(run); }, true);
    if (metric_.is_per_run &&
        is_far_more_frequent(sum_of_runs(metric_.new_runs), 1 - metric_.before, 1 - metric_.now))
      note_outsized(differences, error_);
    if (statistics_.interval && statistics_.interval->low > 0 && differences.mean() >= kRateMargin)
      weigh_gain([this](std::size_t run) { return gain_in(run); });
    return statistics_;
  }

  /// Tests a latency percentile. The change is outsized if the percentile has grown `kSeveralTimes` times,
  /// and enough versions are that late: twice the share that normally lies above the percentile, so 20% for
  /// p90.
  TestStatistics of_percentile(const ComparedMetric::Percentile& percentile) {
    const Differences differences = weigh_loss([this](std::size_t run) { return gain_in(run); },
                                               metric_.now > kTimeMargin * metric_.before);
    if (metric_.now > kSeveralTimes * metric_.before &&
        percentile.far_later > 2 * percentile.tail - kRateMargin)
      note_outsized(differences, error_);
    // The old percentile is itself an estimate from equally few runs. So an improvement counts only if it is
    // twice as large as the half-width of its confidence interval.
    const auto sooner = [&](std::size_t run) { return percentile.tail - percentile.not_sooner[run]; };
    const Differences gains = differences_by(sooner);
    if (const auto interval = gains.interval(); interval && 2 * interval->low > gains.mean())
      weigh_gain(sooner);
    return statistics_;
  }

  /// Tests a time or count with a sign test: a pair of runs counts only if they differ by more than the
  /// factor `ComparedMetric::margin`.
  TestStatistics of_amount() {
    const auto sign = [&](std::size_t run) {
      return by_factor(metric_.old_runs[run], metric_.new_runs[run], metric_.margin);
    };
    weigh_loss(sign, metric_.now > metric_.margin * metric_.before);
    statistics_.interval.reset();
    weigh_sizes(kSeveralTimes);
    if (metric_.before > metric_.margin * metric_.now) weigh_gain(sign);
    return statistics_;
  }

 private:
  double gain_in(std::size_t run) const { return metric_.old_runs[run] - metric_.new_runs[run]; }

  Differences differences_by(const auto& gain) const {
    Differences differences;
    for (std::size_t run = 0; run < statistics_.pairs; ++run)
      if (const double by = gain(run); !std::isnan(by)) differences.add(by);
    return differences;
  }

  Differences weigh_loss(const auto& gain, bool exceeds_margin) {
    Differences differences = differences_by(gain);
    for (std::size_t run = 0; run < statistics_.pairs; ++run)
      statistics_.worse_pairs += gain(run) < 0 ? 1 : 0;
    statistics_.interval = differences.interval();
    if (exceeds_margin && differences.mean() <= -kRateMargin)
      statistics_.loss = differences.show_fall(error_)                    ? Strength::significant
                         : differences.show_fall(kTimesAsLikely * error_) ? Strength::likely
                         : differences.show_fall(kErrorOfHint)            ? Strength::hint
                                                                          : Strength::none;
    statistics_.runs_to_decide = statistics_.loss == Strength::likely
                                     ? differences.count_to_show(error_)
                                     : 2 * Differences::min_count(error_) * statistics_.pairs /
                                           std::max<std::uint64_t>(statistics_.worse_pairs, 1);
    if (statistics_.loss == Strength::likely) statistics_.runs_to_prove = statistics_.runs_to_decide;
    // Adds a quarter, since few runs tend to overstate a regression.
    else if (exceeds_margin && differences.mean() <= -kRateMargin)
      statistics_.runs_to_prove = differences.count_to_show(error_) * 5 / 4;
    return differences;
  }

  void weigh_gain(const auto& gain) {
    const Differences reversed = differences_by([&](std::size_t run) { return -gain(run); });
    statistics_.gain = reversed.show_fall(kTimesAsLikely * error_) ? Strength::likely : Strength::hint;
  }

  /// If the change is outsized, runs a second test on the pairs that differ by more than `factor`. It uses
  /// the sizes of their differences, not only the signs.
  void weigh_sizes(double factor) {
    if (!is_outsized(metric_.old_runs, metric_.new_runs, factor)) return;
    const Differences differences = differences_by([&](std::size_t run) {
      return by_factor(at_least_small(metric_.old_runs[run]), at_least_small(metric_.new_runs[run]),
                       factor) == 0
                 ? 0
                 : gain_in(run);
    });
    if (differences.show_fall(kErrorOfSizes * error_)) statistics_.loss = Strength::significant;
    note_outsized(differences, kErrorOfSizes * error_);
  }

  /// Marks the change as outsized, and as at least `likely`. Such a change comes from few runs, so the
  /// estimate of the runs needed is rough, and is doubled.
  void note_outsized(const Differences& differences, double error) {
    statistics_.is_outsized = true;
    if (statistics_.loss >= Strength::likely) return;
    statistics_.loss = Strength::likely;
    statistics_.runs_to_decide =
        2 * (differences.mean() < 0 ? differences.count_to_show(error) : statistics_.pairs);
  }

  const ComparedMetric& metric_;
  double error_;
  TestStatistics statistics_;
};

}  // namespace

TestStatistics paired_test(const ComparedMetric& metric, double error) {
  PairedTest test(metric, error);
  if (metric.percentile) return test.of_percentile(*metric.percentile);
  return metric.is_amount() ? test.of_amount() : test.of_fraction();
}

}  // namespace hearsay::regression
