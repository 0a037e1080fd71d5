#include "results/verdict/comparing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/verdict/amounts.hpp"
#include "results/verdict/differences.hpp"
#include "results/verdict/gain.hpp"
#include "results/verdict/results.hpp"

namespace hearsay::verdict {
namespace {

using Row = Figures::Row;
using Unit = checks::Figure::Unit;

constexpr double kMostExcused = 30;
constexpr double kUnsure = 100;  // `unsure` may be this many times as likely as a false alarm

// An outsized amount gets a second test, whose chance of a false alarm is this share of that of the first.
constexpr double kErrorOfSizes = 0.05;

/// Whether a baseline keeps a part of the error for this figure alone. The others are mostly 0, and share one
/// part.
bool has_own_error(const checks::Figure& figure) {
  return figure.is_traffic || figure.unit == Unit::time || !figure.per.empty();
}

/// Whether a failure has become several times as frequent, and is too frequent for chance.
bool is_far_more_frequent(double runs_now, double share_before, double share_now) {
  constexpr double kLeastFailing = 8;
  return runs_now >= kLeastFailing && share_now > kSeveralTimes * share_before + kShareThatMatters;
}

class Comparing {
 public:
  Comparing(const Figures& before, const Figures& now, double error)
      : before_(before), now_(now), error_(error), runs_(std::min(before.runs(), now.runs())) {}

  /// Compares shares: the rows have counts, of which each run has at most `most_before` or `most_now`.
  void share(const std::string& subject, const Row& before, const Row& now, double most_before,
             double most_now) {
    Change change{.subject = subject};
    Row compared = before;
    if (before_.paired) compared.resize(runs_);
    change.before = sum_of_runs(compared) / (most_before * static_cast<double>(compared.size()));
    change.now = sum_of_runs(now) / (most_now * static_cast<double>(now.size()));
    if (!before_.paired) return add_unpaired(change, before, now, most_before == most_now);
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

  void messages(bool judge) {
    amount({.subject = "messages.sent", .of = Change::Of::messages, .is_traffic = true}, Unit::count,
           pairs_of(before_.sent, now_.sent), kMessagesThatMatter, judge);
    if (!judge) all_.back().fell = all_.back().rose = 0;
  }

  /// Compares all figures of checks, and all signatures. Traffic counts only if `judges_traffic`.
  void results(const scenario::Scenario& scenario, bool judges_traffic) {
    std::vector<std::pair<const checks::Figure*, Pairs>> rare;
    for (const checks::Figure* figure : checks::figures())
      if (Pairs pairs = pairs_of(*figure, before_, now_); has_own_error(*figure) && !pairs.runs.empty())
        of_check(*figure, pairs, judges_traffic);
      else if (pairs.has_any_above_zero() && before_.paired)
        rare.emplace_back(figure, std::move(pairs));
    if (const Pairs pairs = pairs_of(before_.slowest, now_.slowest); now_.versions > 0 && !pairs.runs.empty())
      slowest_commit(pairs);

    const std::map<std::string, Pairs> signatures = pairs_by_signature(before_, now_);
    const double whole = error_;
    error_ /= static_cast<double>(std::max<std::size_t>(rare.size() + signatures.size(), 1));
    for (const auto& [figure, pairs] : rare) {
      of_check(*figure, pairs, false);
      if (figure->counts_findings() && scenario::expectation_on(figure->name, scenario) == nullptr)
        doubt_if_new(pairs);
    }
    for (const auto& [signature, pairs] : signatures) finding(signature, pairs);
    error_ = whole;
  }

  std::vector<Change> all() && { return std::move(all_); }

 private:
  void of_check(const checks::Figure& figure, const Pairs& pairs, bool judges_traffic) {
    amount({.subject = std::string(figure.name),
            .of = figure.unit == Unit::time ? Change::Of::wait : Change::Of::count,
            .is_traffic = figure.is_traffic},
           figure.unit, pairs, kLatencyThatMatters,
           !figure.is_traffic || (judges_traffic && (figure.grows_with_run || has_same_time(figure))));
  }

  /// A check that held in every run, and is broken in some now, is no pass.
  void doubt_if_new(const Pairs& pairs) {
    Change& change = all_.back();
    if (change.worse || change.unsure || std::ranges::max(pairs.before) > 0) return;
    change.unsure = true;
    change.runs = 2 * least_runs(error_) * runs_ / change.fell;
  }

  void finding(const std::string& signature, const Pairs& pairs) {
    const auto share_in = [&](const Figures& side) {
      if (!side.findings || !side.findings->contains(signature)) return 0.0;
      Row compared = side.findings->at(signature);
      compared.resize(runs_);
      return mean_of_runs(compared);
    };
    const Differences differences = add(
        {.subject = signature, .of = Change::Of::finding, .before = share_in(before_), .now = share_in(now_)},
        [&](std::size_t run) {
          return static_cast<double>(pairs.before[run]) - static_cast<double>(pairs.now[run]);
        });
    all_.back().interval.reset();
    if (is_far_more_frequent(sum_of_runs(pairs.now), mean_of_runs(pairs.before), mean_of_runs(pairs.now)))
      mark_outsized(differences, error_);
  }

  /// A few slow commits move no quantile. Only their size counts.
  void slowest_commit(const Pairs& pairs) {
    amount({.subject = "commit_latency.max", .of = Change::Of::latency}, Unit::time, pairs, kSeveralTimes,
           false);
    const auto slowest = [](const Figures& side, const Row& row) {
      return sum_of_runs(side.committed) > 0 ? static_cast<double>(std::ranges::max(row))
                                             : static_cast<double>(kNever);
    };
    all_.back().before = slowest(before_, pairs.before);
    all_.back().now = slowest(now_, pairs.now);
    // A version that was lost before may now arrive late.
    if (mean_of_runs(now_.committed) <= mean_of_runs(before_.committed) &&
        has_outsized_tail(Unit::time, pairs.before, pairs.now, kSeveralTimes))
      weigh_sizes(Unit::time, pairs, kSeveralTimes);
  }

  /// Returns 0 without a gain. A cluster that never merged may have sent nothing at rest. So its fix excuses
  /// any traffic there, but not in the whole run.
  double growth_excused_in(const std::string& traffic) const {
    const double growth = excused_growth(before_, now_).value_or(0);
    const checks::Figure* const figure = checks::figure_named(traffic);
    return figure != nullptr && figure->grows_with_run ? std::min(growth, kMostExcused) : growth;
  }

  /// Counts the runs in which an amount has grown by more than `matters`, or by more than a gain excuses.
  void amount(Change change, Unit unit, const Pairs& pairs, double matters, bool is_judged) {
    const Row& before = pairs.before;
    const Row& now = pairs.now;
    change.before = typical(unit, before);
    change.now = typical(unit, now);
    const double growth = change.is_traffic ? growth_excused_in(change.subject) : 0;
    const auto excused = [&](double was) {
      return growth > 0 ? growth * at_least_small(unit, was) / matters : was;
    };
    std::vector<double> signs(runs_);
    std::vector<double> losses(runs_);
    for (std::size_t i = 0; i < pairs.runs.size(); ++i) {
      signs[pairs.runs[i]] =
          by_factor(excused(static_cast<double>(before[i])), static_cast<double>(now[i]), matters);
      losses[pairs.runs[i]] = now[i] > before[i] ? static_cast<double>(now[i]) : 0;
    }
    add(change, [&](std::size_t run) { return signs[run]; });
    all_.back().seeds = Change::worst_seeds(now_.seed, losses);
    all_.back().interval.reset();
    const auto nevers = [](const Row& row) {
      return std::ranges::count(row, static_cast<std::uint64_t>(kNever));
    };
    if (!is_judged || (change.now <= matters * excused(change.before) && nevers(now) <= nevers(before)))
      acquit();
    if (is_judged) weigh_sizes(unit, pairs, std::max<double>(growth, kSeveralTimes));
  }

  /// If the last amount is outsized, this tests the pairs of runs that differ as much, by their sizes.
  /// A time that never ends is a finding of its own. Here it would hide all other sizes.
  void weigh_sizes(Unit unit, const Pairs& pairs, double factor) {
    Row before(runs_);
    Row now(runs_);
    Row finite_before;
    Row finite_now;
    for (std::size_t i = 0; i < pairs.runs.size(); ++i)
      if (std::max(pairs.before[i], pairs.now[i]) < static_cast<std::uint64_t>(kNever)) {
        before[i] = finite_before.emplace_back(pairs.before[i]);
        now[i] = finite_now.emplace_back(pairs.now[i]);
      }
    if (finite_now.empty() || !is_outsized(unit, finite_before, finite_now, factor)) return;
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run) {
      const auto was = static_cast<double>(before[run]);
      const auto is = static_cast<double>(now[run]);
      differences.add(by_factor(at_least_small(unit, was), at_least_small(unit, is), factor) == 0 ? 0
                                                                                                  : was - is);
    }
    all_.back().worse |= differences.show_fall(kErrorOfSizes * error_);
    mark_outsized(differences, kErrorOfSizes * error_);
  }

  /// The last change is no pass. Few runs cause it, so their number is rough, and the advice has a margin.
  void mark_outsized(const Differences& differences, double error) {
    Change& change = all_.back();
    change.is_outsized = true;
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
    if (change.unsure) change.runs = differences.count_to_show(error_);
    all_.push_back(std::move(change));
    return differences;
  }

  /// Counts can be compared only if `same_size`: the runs of both sides have as many versions.
  void add_unpaired(Change change, const Row& before, const Row& now, bool same_size) {
    const bool matters = same_size && change.now - change.before <= -kShareThatMatters;
    change.worse = matters && chance_of_fall(before, now) <= error_;
    change.seeds = {now_.seed + static_cast<std::uint64_t>(std::ranges::min_element(now) - now.begin())};
    all_.push_back(std::move(change));
  }

  /// The last change does not matter.
  void acquit() { all_.back().worse = all_.back().unsure = false; }

  /// Whether both sides counted a figure for the same time.
  bool has_same_time(const checks::Figure& figure) const {
    const auto before = before_.named.find(std::string(figure.per));
    const auto now = now_.named.find(std::string(figure.per));
    return before == before_.named.end() || now == now_.named.end() ||
           std::ranges::min(before->second) == std::ranges::min(now->second);
  }

  const Figures& before_;
  const Figures& now_;
  double error_;
  std::size_t runs_;
  std::vector<Change> all_;
};

}  // namespace

std::size_t count_compared(const Figures& before) {
  std::size_t count = before.pace.size() + before.within.size() + before.facts.size();
  for (const checks::Figure* figure : checks::figures())
    if (has_own_error(*figure) && before.named.contains(std::string(figure->name))) ++count;
  if (!before.named.empty() || before.findings) ++count;
  for (const Row* row :
       {&before.committed, &before.reached, &before.acknowledged, &before.sent, &before.slowest})
    if (!row->empty()) ++count;
  return count;
}

std::vector<Change> compare_figures(const Figures& before, const Figures& now, double error,
                                    bool judges_traffic, const scenario::Scenario& scenario) {
  Comparing comparing(before, now, error);
  judges_traffic &= before.nodes == now.nodes && before.versions == now.versions;
  const auto versions_before = static_cast<double>(before.versions);
  const auto versions_now = static_cast<double>(now.versions);
  const bool has_versions = before.versions > 0 && now.versions > 0;
  if (has_versions && before.has_commits)
    comparing.share("commit_rate", before.committed, now.committed, versions_before, versions_now);
  if (has_versions && !before.reached.empty())
    comparing.share("coverage", before.reached, now.reached, versions_before * before.nodes,
                    versions_now * now.nodes);
  if (has_versions && !before.acknowledged.empty() && !now.acknowledged.empty())
    comparing.share("acknowledged", before.acknowledged, now.acknowledged, versions_before, versions_now);
  for (const auto& [name, pace] : before.pace)
    if (has_versions) comparing.latency(name, pace, now.pace.at(name));
  comparing.results(scenario, judges_traffic);
  for (const auto& [time, row] : before.within)
    if (const auto found = now.within.find(time); has_versions && found != now.within.end())
      comparing.share(fmt::format("commit_rate(within = \"{}\")", format_duration(time)), row, found->second,
                      versions_before, versions_now);
  for (const auto& [that, row] : before.facts)
    for (const auto& [today, held] : now.facts)
      if (same_expectation(that, today)) comparing.share(that, row, held, 1, 1);
  if (!before.sent.empty()) comparing.messages(judges_traffic && !scenario::never_rests(scenario));
  return std::move(comparing).all();
}

}  // namespace hearsay::verdict
