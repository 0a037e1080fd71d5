#include "results/verdict/comparing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.hpp"
#include "results/verdict/amounts.hpp"
#include "results/verdict/differences.hpp"
#include "results/verdict/gain.hpp"

namespace hearsay::verdict {
namespace {

using Row = Figures::Row;

constexpr double kSuspect = 0.01;
constexpr double kUnsure = 100;  // `unsure` may be this many times as likely as a false alarm

// An outsized amount gets a second test, whose chance of a false alarm is this share of that of the first.
constexpr double kErrorOfSizes = 0.05;

/// Whether a failure has become several times as frequent, and is too frequent for chance.
bool is_far_more_frequent(double runs_now, double share_before, double share_now) {
  constexpr double kLeastFailing = 8;
  return runs_now >= kLeastFailing && share_now > kSeveralTimes * share_before + kShareThatMatters;
}

/// Returns -1 if `now` is more than `factor` times `before`, 1 if it is the other way round, and else 0.
double by_factor(double before, double now, double factor) {
  return now > factor * before ? -1 : before > factor * now ? 1 : 0;
}

/// Whether the mean, several runs or the worst run are more than `factor` times greater now. If the earlier
/// runs differed by more than that, a single run must also stand out by more.
bool is_outsized(const Row& before, const Row& now, double factor) {
  constexpr int kSeveralRuns = 3;
  const double worst = at_least_small(static_cast<double>(std::ranges::max(before)));
  const double spread = worst / at_least_small(median_of_runs(before));
  return mean_of_runs(now) > factor * at_least_small(mean_of_runs(before)) ||
         static_cast<double>(std::ranges::max(now)) > std::max(factor, spread) * worst ||
         std::ranges::count_if(now, [&](std::uint64_t each) {
           return static_cast<double>(each) > factor * worst;
         }) >= kSeveralRuns;
}

class Comparing {
 public:
  Comparing(const Figures& before, const Figures& now, double error)
      : before_(before), now_(now), error_(error), runs_(std::min(before.runs(), now.runs())) {}

  void share(const Share& rows) {
    const Row& before = *rows.before;
    const Row& now = *rows.now;
    const auto most_before = static_cast<double>(rows.most_before);
    const auto most_now = static_cast<double>(rows.most_now);
    Change change{.subject = rows.subject};
    Row compared = before;
    compared.resize(runs_);
    change.before = sum_of_runs(compared) / (most_before * static_cast<double>(compared.size()));
    change.now = sum_of_runs(now) / (most_now * static_cast<double>(now.size()));
    const Differences differences = add(change, [&](std::size_t run) {
      return static_cast<double>(now[run]) / most_now - static_cast<double>(before[run]) / most_before;
    });
    // A row of single facts counts the runs that held. So it is outsized if several times as many fail now.
    if (most_now == 1 && most_before == 1 &&
        is_far_more_frequent(static_cast<double>(now.size()) - sum_of_runs(now), 1 - change.before,
                             1 - change.now))
      mark_outsized(differences, error_);
  }

  /// Compares how many versions committed within a time before, and within a tenth more now. A quantile is
  /// outsized if twice as many versions as it leaves out are several times later.
  void latency(const std::string& quantile, const Figures::Pace& before, const Figures::Pace& now) {
    Change change{.subject = "commit_latency." + quantile, .of = Change::Of::latency};
    change.before = static_cast<double>(before.latency);
    change.now = static_cast<double>(now.latency);
    change.is_of_more_runs = before_.runs() > runs_;
    const auto versions = static_cast<double>(now_.versions);
    const Differences differences = add(change, [&](std::size_t run) {
      return static_cast<double>(now.committed[run]) / versions -
             static_cast<double>(before.committed[run]) / static_cast<double>(before_.versions);
    });
    const double left_out =
        1 - std::ranges::find(kPace, quantile, [](const auto& each) { return each.first; })->second;
    if (change.now <= kLatencyThatMatters * change.before)
      acquit();
    else if (change.now > kSeveralTimes * change.before &&
             1 - mean_of_runs(now.near) / versions > 2 * left_out - kShareThatMatters)
      mark_outsized(differences, error_);
  }

  /// Counts the runs that send more than matters, or more than a gain excuses.
  void messages(bool is_judged) {
    Row before = before_.sent;
    Row now = now_.sent;
    before.resize(runs_);
    now.resize(runs_);
    const double growth = excused_growth(before_, now_).value_or(0);
    const auto excused = [&](double was) {
      return growth > 0 ? growth * at_least_small(was) / kMessagesThatMatter : was;
    };
    std::vector<double> losses;
    add({.subject = "messages.sent",
         .of = Change::Of::messages,
         .before = mean_of_runs(before),
         .now = mean_of_runs(now),
         .is_traffic = true},
        [&](std::size_t run) {
          losses.push_back(now[run] > before[run] ? static_cast<double>(now[run]) : 0);
          return is_judged ? by_factor(excused(static_cast<double>(before[run])),
                                       static_cast<double>(now[run]), kMessagesThatMatter)
                           : 0;
        });
    Change& change = all_.back();
    change.seeds = Change::worst_seeds(now_.seed, losses);
    change.interval.reset();
    if (change.now <= kMessagesThatMatter * excused(change.before)) acquit();
    if (is_judged) weigh_sizes(before, now, std::max<double>(growth, kSeveralTimes));
  }

  std::vector<Change> all() && { return std::move(all_); }

 private:
  /// If the last amount is outsized, this tests the pairs of runs that differ as much, by their sizes.
  void weigh_sizes(const Row& before, const Row& now, double factor) {
    if (!is_outsized(before, now, factor)) return;
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run) {
      const auto was = static_cast<double>(before[run]);
      const auto is = static_cast<double>(now[run]);
      differences.add(by_factor(at_least_small(was), at_least_small(is), factor) == 0 ? 0 : was - is);
    }
    all_.back().worse |= differences.show_fall(kErrorOfSizes * error_);
    mark_outsized(differences, kErrorOfSizes * error_);
  }

  /// The last change is no pass. Few runs cause it, so their number is rough, and the advice has a margin.
  void mark_outsized(const Differences& differences, double error) {
    Change& change = all_.back();
    change.is_outsized = change.is_suspect = true;
    if (!change.unsure) change.runs = 2 * (differences.mean() < 0 ? differences.count_to_show(error) : runs_);
    change.unsure = !change.worse;
  }

  template <typename Difference>
  Differences add(Change change, Difference difference) {
    Differences differences;
    std::vector<double> losses;
    for (std::size_t run = 0; run < runs_; ++run) {
      const double by = difference(run);
      differences.add(by);
      losses.push_back(-by);
      change.fell += by < 0 ? 1 : 0;
      change.rose += by > 0 ? 1 : 0;
    }
    change.seeds = Change::worst_seeds(now_.seed, losses);
    change.pairs = runs_;
    change.interval = differences.interval();
    const bool matters = differences.mean() <= -kShareThatMatters;
    change.worse = matters && differences.show_fall(error_);
    change.unsure = matters && !change.worse && differences.show_fall(kUnsure * error_);
    change.is_suspect = matters && differences.show_fall(kSuspect);
    if (change.unsure) change.runs = differences.count_to_show(error_);
    all_.push_back(std::move(change));
    return differences;
  }

  /// The last change does not matter.
  void acquit() { all_.back().worse = all_.back().unsure = all_.back().is_suspect = false; }

  const Figures& before_;
  const Figures& now_;
  double error_;
  std::size_t runs_;
  std::vector<Change> all_;
};

}  // namespace

std::vector<Share> shares_of(const Figures& before, const Figures& now) {
  if (before.versions == 0 || now.versions == 0) return {};
  std::vector<Share> all = {
      {"commit_rate", &before.committed, &now.committed, before.versions, now.versions},
      {"coverage", &before.reached, &now.reached, before.versions * before.nodes, now.versions * now.nodes},
      {"acknowledged", &before.acknowledged, &now.acknowledged, before.versions, now.versions}};
  if (!before.has_commits) all.erase(all.begin());
  std::erase_if(all, [](const Share& each) { return each.before->empty() || each.now->empty(); });
  return all;
}

std::vector<Share> bounds_of(const Figures& before, const Figures& now) {
  std::vector<Share> all;
  for (const auto& [time, row] : before.within)
    if (before.versions > 0 && now.versions > 0 && now.within.contains(time))
      all.push_back({subject_within(time), &row, &now.within.at(time), before.versions, now.versions});
  for (const auto& [that, row] : before.facts)
    for (const auto& [today, held] : now.facts)
      if (same_expectation(that, today)) all.push_back({that, &row, &held, 1, 1});
  return all;
}

std::string subject_within(Duration time) {
  return fmt::format("commit_rate(within = \"{}\")", format_duration(time));
}

std::vector<Change> compare_pairs(const Figures& before, const Figures& now, double error,
                                  bool judges_messages) {
  Comparing comparing(before, now, error);
  for (const Share& each : shares_of(before, now)) comparing.share(each);
  for (const auto& [name, pace] : before.pace)
    if (now.versions > 0) comparing.latency(name, pace, now.pace.at(name));
  for (const Share& each : bounds_of(before, now)) comparing.share(each);
  if (!before.sent.empty()) comparing.messages(judges_messages);
  return std::move(comparing).all();
}

}  // namespace hearsay::verdict
