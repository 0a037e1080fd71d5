// Turns the results of a program into one value for each run and metric, and applies the sequential rule.

#include <algorithm>
#include <cmath>
#include <numeric>

#include "programs/checks/kinds.hpp"
#include "results/verdict/amounts.hpp"
#include "results/verdict/comparing.hpp"
#include "results/verdict/results.hpp"
#include "results/verdict/sequential.hpp"

namespace hearsay::verdict {
namespace {

using Row = Figures::Row;
using Unit = checks::Figure::Unit;

/// One value for each run. More is worse. It is NaN if the run has not judged the metric.
using RunValues = std::vector<double>;

RunValues values_in(const Row& row) {
  RunValues values;
  for (const std::uint64_t each : row) values.push_back(each == kNotJudged ? NAN : static_cast<double>(each));
  return values;
}

/// Returns the share of `most` that each run lacks.
RunValues shortfalls_in(const Row& row, std::uint64_t most) {
  RunValues values = values_in(row);
  for (double& each : values) each = std::max(0.0, 1 - each / static_cast<double>(most));
  return values;
}

/// If many writes have exactly the latency of a quantile, fewer than its share are later. This adds them
/// again.
RunValues raised_to(double mean, RunValues values, std::uint64_t versions) {
  const auto writes = static_cast<double>(versions);
  const double lack = std::floor(writes * std::max(0.0, mean - mean_of_runs(values))) / writes;
  for (double& each : values) each += lack;
  return values;
}

RunValues judged_values(RunValues values) {
  std::erase_if(values, [](double each) { return std::isnan(each); });
  return values;
}

double p90_of_runs(RunValues values) {
  std::ranges::sort(values);
  return values[values.size() * 9 / 10];
}

double variance_of_mean(const RunValues& values) {
  const double mean = mean_of_runs(values);
  double squares = 0;
  for (const double each : values) squares += (each - mean) * (each - mean);
  return squares == 0 ? 0 : squares / static_cast<double>(values.size() * (values.size() - 1));
}

class ProgramComparison {
 public:
  ProgramComparison(const Figures& before, const Figures& now, double error)
      : before_(before), now_(now), rule_(error, std::min(before.runs(), now.runs())) {}

  /// Traffic comes last, since a gain in any other metric may excuse it.
  std::vector<Change> compare(bool judges_traffic, bool judges_messages) && {
    for (const Share& each : shares_of(before_, now_)) compare_share(each);
    if (before_.versions > 0 && now_.versions > 0) compare_latencies();
    for (const checks::Figure* figure : checks::figures())
      if (!figure->is_traffic) compare_figure(*figure, true);
    compare_signatures();
    for (const Share& each : bounds_of(before_, now_)) compare_share(each);
    for (const checks::Figure* figure : checks::figures())
      if (figure->is_traffic) compare_figure(*figure, judges_traffic);
    compare_amount({.subject = "messages.sent", .of = Change::Of::messages, .is_traffic = true},
                   values_in(before_.sent), values_in(now_.sent), std::max(excused_, kMessagesThatMatter),
                   judges_messages);
    return std::move(all_);
  }

 private:
  void compare_share(const Share& share) {
    const RunValues before = shortfalls_in(*share.before, share.most_before);
    const RunValues now = shortfalls_in(*share.now, share.most_now);
    Change change = {.subject = share.subject,
                     .before = mean_of_runs(*share.before) / static_cast<double>(share.most_before),
                     .now = mean_of_runs(*share.now) / static_cast<double>(share.most_now)};
    const double rise = change.now - change.before;
    if (const double margin = 1.96 * std::sqrt(variance_of_mean(before) + variance_of_mean(now)); margin > 0)
      change.interval = {rise - margin, rise + margin};
    if (rise >= kShareThatMatters)
      note_gain({now, before},
                share.most_now == 1 ? 1 : change.now / std::max(change.before, kShareThatMatters));
    add(change, before, now, 1, rise <= -kShareThatMatters);
  }

  /// A run's value is its share of late writes: later than the baseline's quantile, or now a tenth later.
  void compare_latencies() {
    bool has_risen = false;
    for (const auto& [name, share] : kPace) {
      const std::string quantile = name;
      if (!before_.pace.contains(quantile)) continue;
      const Figures::Pace& old_pace = before_.pace.at(quantile);
      const Figures::Pace& pace = now_.pace.at(quantile);
      const Change change = {.subject = "commit_latency." + quantile,
                             .of = Change::Of::latency,
                             .before = static_cast<double>(old_pace.latency),
                             .now = static_cast<double>(pace.latency)};
      const RunValues late = shortfalls_in(old_pace.committed, before_.versions);
      const bool matters = change.now > kLatencyThatMatters * change.before;
      has_risen |= matters;
      if (change.before > kLatencyThatMatters * change.now)
        note_gain({shortfalls_in(pace.sooner, now_.versions), raised_to(1 - share, late, before_.versions)},
                  change.before / std::max(change.now, 1.0));
      add(change, late, shortfalls_in(pace.committed, now_.versions), 1, matters);
    }
    const auto slowest_of = [](const Figures& side) {
      RunValues values = values_in(side.slowest);
      for (std::size_t run = 0; run < values.size(); ++run)
        if (side.committed[run] < side.versions) values[run] = static_cast<double>(kNever);
      return values;
    };
    compare_amount({.subject = "commit_latency.max", .of = Change::Of::latency}, slowest_of(before_),
                   slowest_of(now_), has_risen ? kLatencyThatMatters : kSeveralTimes,
                   before_.versions == now_.versions);
  }

  void compare_figure(const checks::Figure& figure, bool is_judged) {
    constexpr double kMostExcused = 30;
    const std::string name(figure.name);
    if (!before_.named.contains(name) || !now_.named.contains(name)) return;
    const auto is_zero = [&](const Figures& side) { return std::ranges::max(side.named.at(name)) == 0; };
    if (figure.counts_findings() && is_zero(before_) && is_zero(now_)) return;
    RunValues before = values_of(figure, before_);
    RunValues now = values_of(figure, now_);
    if (const std::string per(figure.per);
        figure.is_traffic && before_.named.contains(per) && now_.named.contains(per)) {
      const Row& time_before = before_.named.at(per);
      const Row& time_now = now_.named.at(per);
      is_judged &= figure.grows_with_run || std::ranges::count(time_before, std::ranges::max(time_now)) > 0;
      discount(before, time_before, median_of_runs(time_before));
      discount(now, time_now, median_of_runs(time_before));
    }
    // A cluster that never merged may have sent nothing at rest. Its fix excuses any traffic there, but not
    // in the whole run.
    const double excused = !figure.is_traffic      ? 0
                           : figure.grows_with_run ? std::min(excused_, kMostExcused)
                                                   : excused_;
    compare_amount({.subject = name,
                    .of = figure.unit == Unit::time ? Change::Of::wait : Change::Of::count,
                    .is_traffic = figure.is_traffic},
                   before, now, std::max(excused, kLatencyThatMatters), is_judged);
  }

  /// A crash changes all times and all traffic. So its run counts for those only if all runs crash.
  RunValues values_of(const checks::Figure& figure, const Figures& side) const {
    RunValues values = values_in(side.named.at(std::string(figure.name)));
    const Row& crashes = crashes_of(side);
    const auto always_crashes = [](const Figures& each) {
      return std::ranges::count(crashes_of(each), 0U) == 0;
    };
    if (!figure.counts_findings() && !(always_crashes(before_) && always_crashes(now_)))
      for (std::size_t run = 0; run < crashes.size(); ++run)
        if (crashes[run] > 0) values[run] = NAN;
    // Before schema 7, a baseline had 0 for a time that a run did not show.
    if (!before_.findings && figure.unit == Unit::time) std::ranges::replace(values, 0.0, NAN);
    return values;
  }

  /// A run that is longer than usual may send more, in proportion.
  static void discount(RunValues& values, const Row& times, double usual) {
    for (std::size_t run = 0; run < values.size(); ++run)
      if (const auto time = static_cast<double>(times[run]); time > usual) values[run] *= usual / time;
  }

  void compare_signatures() {
    if (!before_.findings || !now_.findings) return;
    std::map<std::string, Row> all = *now_.findings;
    for (const auto& [signature, row] : *before_.findings) all.try_emplace(signature, now_.runs());
    for (const auto& [signature, now] : all) {
      const Row before =
          before_.findings->contains(signature) ? before_.findings->at(signature) : Row(before_.runs());
      add({.subject = signature,
           .of = Change::Of::finding,
           .before = mean_of_runs(before),
           .now = mean_of_runs(now)},
          values_in(before), values_in(now), 1, true);
    }
  }

  /// An amount matters if its median, its p90 or its mean has grown by the margin. A time shows its median,
  /// or its worst run if only few runs are worse.
  void compare_amount(Change change, const RunValues& before, const RunValues& now, double margin,
                      bool is_judged) {
    const RunValues was = judged_values(before);
    const RunValues is = judged_values(now);
    if (was.empty() || is.empty()) return;
    const auto has_grown = [&](auto of) {
      return of(is) > margin * (change.is_traffic && excused_ > 0 ? at_least_small(of(was)) : of(was));
    };
    const bool is_time = change.of == Change::Of::wait || change.of == Change::Of::latency;
    change.before = is_time ? median_of_runs(was) : mean_of_runs(was);
    change.now = is_time ? median_of_runs(is) : mean_of_runs(is);
    if (!change.is_traffic && change.of != Change::Of::latency && change.before > margin * change.now)
      note_gain({is, was, margin}, change.before / std::max(change.now, 1.0));
    const bool in_median = has_grown(median_of_runs<double>);
    Change& added =
        add(change, before, now, margin,
            is_judged && (in_median || has_grown(p90_of_runs) || has_grown(mean_of_runs<double>)));
    const bool in_few_runs = is_time && !in_median && (added.worse || added.unsure);
    if (in_few_runs && std::ranges::max(is) <= margin * std::ranges::max(was)) {
      added.before = p90_of_runs(was);
      added.now = p90_of_runs(is);
      added.is_of_slow_runs = true;
    } else if (change.of == Change::Of::latency || in_few_runs) {
      added.before = std::ranges::max(was);
      added.now = std::ranges::max(is);
      added.is_of_worst_run = change.of == Change::Of::wait;
    }
  }

  /// `reversed` has the new runs first. The gain is so many `times` as good.
  void note_gain(Samples reversed, double times) {
    constexpr double kScoreOfGain = 0.005;
    if (score_of(std::move(reversed)) <= kScoreOfGain)
      excused_ = std::max<double>({excused_, kSeveralTimes, times});
  }

  /// Runs that are no worse than the baseline's runs of the same seeds show nothing. So an unchanged build
  /// passes.
  Change& add(Change change, const RunValues& before, const RunValues& now, double margin, bool matters) {
    constexpr std::size_t kRunsToSeeGain = 16;
    change.pairs = before_.paired ? std::min(before.size(), now.size()) : 0;
    bool is_no_worse = change.pairs == now.size();
    RunValues worsened = now;
    for (std::size_t run = 0; run < change.pairs; ++run) {
      change.fell += now[run] > margin * before[run] ? 1 : 0;
      change.rose += before[run] > margin * now[run] ? 1 : 0;
      is_no_worse &= std::isnan(now[run]) || now[run] <= before[run];
      if (now[run] <= before[run]) worsened[run] = 0;
    }
    if (matters && !is_no_worse) rule_.judge({judged_values(before), judged_values(now), margin}, change);
    if (change.is_traffic && now.size() < kRunsToSeeGain) change.unsure |= std::exchange(change.worse, false);
    if (change.unsure) change.runs = more_runs_than(std::min(before.size(), now.size()));
    if (change.is_suspect) change.seeds = Change::worst_seeds(now_.seed, change.fell > 0 ? worsened : now);
    change.is_of_more_runs = before.size() != now.size();
    return all_.emplace_back(std::move(change));
  }

  const Figures& before_;
  const Figures& now_;
  SequentialRule rule_;
  double excused_ = 0;  // Gains excuse so many times the traffic.
  std::vector<Change> all_;
};

}  // namespace

std::vector<Change> compare_programs(const Figures& before, const Figures& now, double error,
                                     bool judges_traffic, bool judges_messages) {
  return ProgramComparison(before, now, error).compare(judges_traffic, judges_messages);
}

}  // namespace hearsay::verdict
