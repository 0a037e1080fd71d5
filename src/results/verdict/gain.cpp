#include "results/verdict/gain.hpp"

#include <algorithm>

#include "results/verdict/amounts.hpp"
#include "results/verdict/comparing.hpp"
#include "results/verdict/differences.hpp"

namespace hearsay::verdict {
namespace {

class Gains {
 public:
  Gains(const Figures& before, const Figures& now)
      : before_(before), now_(now), runs_(std::min(before.runs(), now.runs())) {}

  std::optional<double> excused_growth() {
    if (const auto versions = static_cast<double>(now_.versions); versions > 0) {
      add_rise(before_.committed, now_.committed, versions);
      add_rise(before_.learned, now_.learned, versions * now_.nodes);
      for (const auto& [quantile, share] : kPace) add_haste(quantile, share);
    }
    return growth_;
  }

 private:
  void add(double greater, double smaller) {
    growth_ = std::max(growth_.value_or(kSeveralTimes), smaller > 0 ? greater / smaller : 1);
  }

  /// Adds a quantile if clearly more than its share of the versions now commits a tenth sooner than that
  /// share did before. That time was measured in as many runs, so the difference must be twice as large as
  /// its margin.
  void add_haste(const char* quantile, double share) {
    const auto pace = now_.pace.find(quantile);
    if (pace == now_.pace.end()) return;
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run)
      differences.add(static_cast<double>(pace->second.sooner[run]) -
                      share * static_cast<double>(now_.versions));
    if (const std::optional<Interval> interval = differences.interval();
        interval && 2 * interval->low > differences.mean())
      add(static_cast<double>(before_.pace.at(quantile).latency), static_cast<double>(pace->second.latency));
  }

  /// Adds a count if it has risen. `most` is the count of a perfect run.
  void add_rise(const Figures::Row& before, const Figures::Row& now, double most) {
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run)
      differences.add(static_cast<double>(now[run]) - static_cast<double>(before[run]));
    if (const std::optional<Interval> interval = differences.interval();
        interval && interval->low > 0 && differences.mean() >= kShareThatMatters * most)
      add(mean_of_runs(now), std::max(mean_of_runs(before), kShareThatMatters * most));
  }

  const Figures& before_;
  const Figures& now_;
  std::size_t runs_;
  std::optional<double> growth_;
};

}  // namespace

std::optional<double> excused_growth(const Figures& before, const Figures& now) {
  return Gains(before, now).excused_growth();
}

}  // namespace hearsay::verdict
