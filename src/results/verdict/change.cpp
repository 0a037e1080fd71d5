#include "results/verdict/change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <utility>

#include "base/check.hpp"
#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/verdict/demand.hpp"
#include "results/verdict/differences.hpp"
#include "results/verdict/doubt.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::verdict {
namespace {

using Row = Figures::Row;

constexpr double kShareThatMatters = 0.001;
constexpr double kMessagesThatMatter = 1.01;
constexpr double kLatencyThatMatters = 1.1;
constexpr double kUnsure = 100;  // `unsure` may be this many times as likely as a false alarm

constexpr std::pair<const char*, double> kPace[] = {{"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}};

/// The times T of `commit_latency.pNN <= T` and `commit_rate(within = T) >= …`.
std::vector<Duration> judged_bounds(const scenario::Scenario& scenario) {
  std::vector<Duration> bounds;
  for (const scenario::Expectation& expectation : scenario.expectations) {
    const Condition& condition = expectation.condition;
    if (condition.quantile > 0 && condition.comparison == Comparison::at_most)
      bounds.push_back(static_cast<Duration>(condition.bound));
    if (condition.within && condition.comparison == Comparison::at_least) bounds.push_back(*condition.within);
  }
  return bounds;
}

Row count_by_run(const measure::Outcome& outcome,
                 const std::function<std::uint64_t(const measure::VersionRecord&)>& count) {
  Row row(outcome.runs);
  for (const measure::VersionRecord& version : outcome.versions) row.at(version.run) += count(version);
  return row;
}

/// Counts a good result as 1 for each version. An outcome has no records of versions that no node
/// acknowledged. They are not judged, so they count as good.
Row count_good(const scenario::Scenario& scenario, const measure::Outcome& outcome, std::uint64_t most,
               const std::function<std::uint64_t(const measure::VersionRecord&)>& good) {
  Row row = count_by_run(outcome, good);
  const Row records = count_by_run(outcome, [](const auto&) { return 1; });
  for (std::size_t run = 0; run < row.size(); ++run)
    row[run] += most * (scenario.publish.versions - std::min(scenario.publish.versions, records[run]));
  return row;
}

Row committed_by(const scenario::Scenario& scenario, const measure::Outcome& outcome, Duration time) {
  return count_good(scenario, outcome, 1,
                    [=](const auto& version) { return version.latency() <= time ? 1U : 0U; });
}

/// Messages of each run. Only the total is exact: a message may tell several versions, or none. So it is
/// divided in proportion to the versions that were told.
Row sent_by_run(const measure::Outcome& outcome) {
  Row row = count_by_run(outcome, [](const auto& version) { return version.sent; });
  std::uint64_t told = std::accumulate(row.begin(), row.end(), std::uint64_t{0});
  if (told == 0) {
    row.assign(row.size(), 1);
    told = row.size();
  }
  std::uint64_t sent = outcome.messages.sent;
  for (const measure::VersionRecord& version : outcome.foreign) sent -= std::min(sent, version.sent);
  const double messages = static_cast<double>(sent) / static_cast<double>(told);
  for (std::uint64_t& run : row)
    run = static_cast<std::uint64_t>(std::llround(messages * static_cast<double>(run)));
  return row;
}

/// A time that no run has is left out. A figure that an expectation is about shows here that all runs judged
/// it.
void add_named(const scenario::Scenario& scenario, const measure::Programs& programs, Figures& figures) {
  for (const checks::Figure* figure : checks::figures()) {
    const bool is_expected =
        figure->counts_findings() && scenario::expectation_on(figure->name, scenario) != nullptr;
    if ((!figure->is_compared() && !is_expected) || !programs.tally_of(figure->name)) continue;
    Row row;
    for (const measure::Tallies& run : programs.figures)
      row.push_back(static_cast<std::uint64_t>(checks::value_of(*figure, run.find(figure->name)->second)));
    if (figure->unit == checks::Figure::Unit::count || std::ranges::max(row) > 0)
      figures.named.emplace(figure->name, std::move(row));
  }
}

/// `held`: the least verdict that counts as an expectation that holds.
Figures all_but_pace(const scenario::Scenario& scenario, const measure::Outcome& outcome,
                     Verdict held = Verdict::pass) {
  HEARSAY_CHECK(!outcome.interrupted, "only whole runs are compared");
  Figures figures{.seed = outcome.seed, .nodes = outcome.nodes, .versions = scenario.publish.versions};
  figures.committed = committed_by(scenario, outcome, kNever - 1);
  figures.reached = count_good(scenario, outcome, outcome.nodes, [&](const auto& version) {
    return std::llround(measure::share_holding(version) * outcome.nodes);
  });
  figures.learned = count_by_run(outcome, [](const auto& version) { return version.learnings; });
  figures.sent = sent_by_run(outcome);
  if (outcome.programs) figures.acknowledged = count_by_run(outcome, [](const auto&) { return 1; });
  if (outcome.programs) add_named(scenario, *outcome.programs, figures);
  for (const Duration bound : judged_bounds(scenario))
    figures.within[bound] = committed_by(scenario, outcome, bound);
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    if (const auto row = runs_that_hold(scenario, i, outcome, held))
      figures.facts[text_of(scenario.expectations[i].that, scenario.expectations[i].during)] = *row;
  return figures;
}

/// Figures to compare with `before`. Versions may take a tenth longer than the latencies in `before`.
Figures figures_after(const Figures& before, const scenario::Scenario& scenario,
                      const measure::Outcome& outcome, Verdict held = Verdict::pass) {
  Figures figures = all_but_pace(scenario, outcome, held);
  const measure::Summary summary = measure::summarize(outcome);
  for (const auto& [name, share] : kPace) {
    const auto pace = before.pace.find(name);
    if (pace == before.pace.end()) continue;
    const double allowed = kLatencyThatMatters * static_cast<double>(pace->second.latency);
    const double sooner = static_cast<double>(pace->second.latency) / kLatencyThatMatters;
    figures.pace[name] = {measure::latency(summary, share).value_or(kNever),
                          committed_by(scenario, outcome, static_cast<Duration>(allowed)),
                          count_by_run(outcome, [=](const auto& version) {
                            return static_cast<double>(version.latency()) <= sooner ? 1U : 0U;
                          })};
  }
  return figures;
}

bool is_compared(const std::string& figure) {
  return checks::figure_named(figure) != nullptr && checks::figure_named(figure)->is_compared();
}

/// Whether no run has judged a figure.
bool is_never_judged(const checks::Figure& figure, const measure::Outcome& outcome) {
  return outcome.programs &&
         std::ranges::none_of(outcome.programs->figures, [&](const measure::Tallies& run) {
           const auto tally = run.find(figure.name);
           return tally != run.end() && tally->second.count > 0;
         });
}

double sum(const Row& row) {
  return static_cast<double>(std::accumulate(row.begin(), row.end(), std::uint64_t{0}));
}

class Comparing {
 public:
  Comparing(const Figures& before, const Figures& now, double error)
      : before_(before), now_(now), error_(error), runs_(std::min(before.runs(), now.runs())) {}

  /// Compares shares: the rows have counts, of which each run has at most `most_before` or `most_now`.
  void share(const std::string& subject, const Row& before, const Row& now, double most_before,
             double most_now) {
    Change change{.subject = subject};
    change.before = sum(before) / (most_before * static_cast<double>(before.size()));
    change.now = sum(now) / (most_now * static_cast<double>(now.size()));
    if (!before_.paired) return add_unpaired(change, before, now, most_before == most_now);
    add(change, [&](std::size_t run) {
      return static_cast<double>(now[run]) / most_now - static_cast<double>(before[run]) / most_before;
    });
  }

  /// Compares how many versions committed within a time before, and within a tenth more now.
  void latency(const std::string& quantile, const Figures::Pace& before, const Figures::Pace& now) {
    Change change{.subject = "commit_latency." + quantile, .of = Change::Of::latency};
    change.before = static_cast<double>(before.latency);
    change.now = static_cast<double>(now.latency);
    add(change, [&](std::size_t run) {
      return static_cast<double>(now.committed[run]) / static_cast<double>(now_.versions) -
             static_cast<double>(before.committed[run]) / static_cast<double>(before_.versions);
    });
    if (change.now <= kLatencyThatMatters * change.before) acquit();
  }

  void messages(bool judge) {
    Change change{.subject = "messages.sent", .of = Change::Of::messages};
    change.before = sum(before_.sent) / static_cast<double>(before_.runs());
    change.now = sum(now_.sent) / static_cast<double>(now_.runs());
    const bool may_be_worse = judge && !gained();
    add(change, [&](std::size_t run) { return may_be_worse ? fewer(run) : 0.0; });
    all_.back().interval.reset();
    if (change.now <= kMessagesThatMatter * change.before) acquit();
  }

  /// Compares a figure of a check: is it a tenth more in more pairs of runs than it is a tenth less?
  void of_check(const std::string& subject, const Row& before, const Row& now) {
    const bool is_count = checks::figure_named(subject)->unit == checks::Figure::Unit::count;
    const bool has_paid = checks::figure_named(subject)->may_pay && now_.versions > 0 && gained();
    const auto typical = [is_count](Row row) {
      if (is_count) return sum(row) / static_cast<double>(row.size());
      std::ranges::sort(row);
      return static_cast<double>(row[row.size() / 2]);
    };
    const auto is_more = [](std::uint64_t one, std::uint64_t other) {
      return static_cast<double>(one) > kLatencyThatMatters * static_cast<double>(other);
    };
    add({.subject = subject,
         .of = is_count ? Change::Of::count : Change::Of::wait,
         .before = typical(before),
         .now = typical(now)},
        [&](std::size_t run) {
          return is_more(now[run], before[run]) ? -1.0 : is_more(before[run], now[run]) ? 1.0 : 0.0;
        });
    all_.back().interval.reset();
    const auto nevers = [](const Row& row) {
      return std::ranges::count(row, static_cast<std::uint64_t>(kNever));
    };
    if (has_paid ||
        (all_.back().now <= kLatencyThatMatters * all_.back().before && nevers(now) <= nevers(before)))
      acquit();
  }

  std::vector<Change> all() && { return std::move(all_); }

 private:
  template <typename Difference>
  void add(Change change, Difference difference) {
    Differences differences;
    double most = 0;
    for (std::size_t run = 0; run < runs_; ++run) {
      const double by = difference(run);
      differences.add(by);
      change.fell += by < 0 ? 1 : 0;
      change.rose += by > 0 ? 1 : 0;
      if (by >= most) continue;
      most = by;
      change.seed = now_.seed + run;
    }
    change.pairs = runs_;
    change.interval = differences.interval();
    const bool matters = differences.mean() <= -kShareThatMatters;
    change.worse = matters && differences.show_fall(error_);
    change.unsure = matters && !change.worse && differences.show_fall(kUnsure * error_);
    if (change.unsure) change.runs = differences.count_to_show(error_);
    all_.push_back(std::move(change));
  }

  /// Counts can be compared only if `same_size`: the runs of both sides have as many versions.
  void add_unpaired(Change change, const Row& before, const Row& now, bool same_size) {
    const bool matters = same_size && change.now - change.before <= -kShareThatMatters;
    change.worse = matters && chance_of_fall(before, now) <= error_;
    change.seed = now_.seed + static_cast<std::uint64_t>(std::ranges::min_element(now) - now.begin());
    all_.push_back(std::move(change));
  }

  /// The last change does not matter.
  void acquit() { all_.back().worse = all_.back().unsure = false; }

  /// -1: more messages. 1: fewer. 0: about as many.
  double fewer(std::size_t run) const {
    const auto before = static_cast<double>(before_.sent[run]);
    const auto now = static_cast<double>(now_.sent[run]);
    return now > kMessagesThatMatter * before ? -1 : before > kMessagesThatMatter * now ? 1 : 0;
  }

  /// Whether all runs together show that more versions committed, that more nodes learned them, or that
  /// commits came sooner. The gain must be as large as a loss that matters.
  bool gained() const {
    const auto versions = static_cast<double>(now_.versions);
    return rose(before_.committed, now_.committed, versions) ||
           rose(before_.learned, now_.learned, versions * now_.nodes) ||
           std::ranges::any_of(kPace,
                               [this](const auto& pace) { return is_sooner(pace.first, pace.second); });
  }

  /// Whether clearly more than this share of the versions now commits a tenth sooner than this share did
  /// before. That time was measured in as many runs, so the difference must be twice as large as its margin.
  bool is_sooner(const char* quantile, double share) const {
    const auto pace = now_.pace.find(quantile);
    if (pace == now_.pace.end()) return false;
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run) {
      const std::uint64_t judged = now_.acknowledged.empty() ? now_.versions : now_.acknowledged[run];
      differences.add(static_cast<double>(pace->second.sooner[run]) - share * static_cast<double>(judged));
    }
    const std::optional<Interval> interval = differences.interval();
    return interval && 2 * interval->low > differences.mean();
  }

  /// `most` is the count of a perfect run.
  bool rose(const Row& before, const Row& now, double most) const {
    Differences differences;
    for (std::size_t run = 0; run < runs_; ++run)
      differences.add(static_cast<double>(now[run]) - static_cast<double>(before[run]));
    const std::optional<Interval> interval = differences.interval();
    return interval && interval->low > 0 && differences.mean() >= kShareThatMatters * most;
  }

  const Figures& before_;
  const Figures& now_;
  double error_;
  std::size_t runs_;
  std::vector<Change> all_;
};

}  // namespace

Figures figures_of(const scenario::Scenario& scenario, const measure::Outcome& outcome) {
  Figures figures = all_but_pace(scenario, outcome);
  const measure::Summary summary = measure::summarize(outcome);
  for (const auto& [name, share] : kPace)
    if (const auto latency = measure::latency(summary, share))
      figures.pace[name] = {*latency, committed_by(scenario, outcome, *latency)};
  return figures;
}

std::string text_of(const std::string& that, const std::string& during) {
  return that + (during.empty() ? "" : " during " + during);
}

bool same_expectation(const std::string& one, const std::string& other) {
  const auto without_spaces = [](std::string text) {
    std::erase(text, ' ');
    return text;
  };
  return without_spaces(one) == without_spaces(other);
}

std::uint64_t least_runs(double error) { return Differences::least_count(error); }

std::size_t count_changes(const Figures& before) {
  std::size_t count = before.pace.size() + before.within.size() + before.facts.size();
  for (const auto& [name, row] : before.named) count += is_compared(name) ? 1 : 0;
  for (const Row* row : {&before.committed, &before.reached, &before.acknowledged, &before.sent})
    if (!row->empty()) ++count;
  return count;
}

namespace {

std::vector<Change> changes(const Figures& before, const Figures& now, double error, bool judge_messages) {
  Comparing comparing(before, now, error);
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
  for (const auto& [name, row] : before.named)
    if (const auto found = now.named.find(name); found != now.named.end() && is_compared(name))
      comparing.of_check(name, row, found->second);
  for (const auto& [time, row] : before.within)
    if (const auto found = now.within.find(time); has_versions && found != now.within.end())
      comparing.share(fmt::format("commit_rate(within = \"{}\")", format_duration(time)), row, found->second,
                      versions_before, versions_now);
  for (const auto& [that, row] : before.facts)
    for (const auto& [today, held] : now.facts)
      if (same_expectation(that, today)) comparing.share(that, row, held, 1, 1);
  if (!before.sent.empty())
    comparing.messages(judge_messages && before.nodes == now.nodes && before.versions == now.versions);
  return std::move(comparing).all();
}

}  // namespace

std::vector<Change> changes(const Figures& before, const scenario::Scenario& scenario,
                            const measure::Outcome& now, double error, bool judge_messages) {
  const auto compare = [&](const measure::Outcome& outcome, Verdict held) {
    Figures after = figures_after(before, scenario, outcome, held);
    for (std::size_t i = 0; i < scenario.expectations.size(); ++i)  // `no_longer_judged` tells of these
      if (scenario.expectations[i].condition.figure != nullptr &&
          scenario.expectations[i].condition.figure->counts_findings() &&
          is_never_judged(*scenario.expectations[i].condition.figure, now))
        after.facts.erase(text_of(scenario.expectations[i].that, scenario.expectations[i].during));
    return changes(before, after, error, judge_messages && !scenario::never_rests(scenario));
  };
  std::vector<Change> all = compare(now, Verdict::pass);
  if (!in_doubt(now)) return all;
  const std::vector<Change> best = compare(at_best(now), Verdict::inconclusive);
  const std::vector<Change> worst = compare(at_worst(now), Verdict::pass);
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!best[i].unsure) all[i].runs = 0;
    all[i].worse = best[i].worse;
    all[i].unsure = !best[i].worse && (worst[i].worse || worst[i].unsure);
  }
  return all;
}

std::vector<Change> no_longer_judged(const Figures& before, const measure::Outcome& now) {
  std::vector<Change> all;
  for (const auto& [name, row] : before.named)
    if (const checks::Figure* figure = checks::figure_named(name);
        figure != nullptr && is_never_judged(*figure, now))
      all.push_back({.subject = name, .of = Change::Of::unjudged, .worse = true, .seed = now.seed});
  return all;
}

bool held(const Figures& before, const scenario::Scenario& scenario, std::size_t expectation) {
  const Condition& condition = scenario.expectations.at(expectation).condition;
  const std::string& during = scenario.expectations[expectation].during;
  if (!condition.is_rate()) {
    const auto row = before.facts.find(text_of(scenario.expectations[expectation].that, during));
    return row != before.facts.end() && std::ranges::count(row->second, 0U) == 0;
  }
  const Goal goal = goal_of(condition);
  const auto within = before.within.find(goal.within);
  const bool is_known = goal.within == kNever - 1 || within != before.within.end();
  if (!is_known || !during.empty()) return false;
  const Row& row = within == before.within.end() ? before.committed : within->second;
  const double share = sum(row) / static_cast<double>(before.versions * row.size());
  return goal.at_least ? share >= goal.bound : share <= goal.bound;
}

}  // namespace hearsay::verdict
