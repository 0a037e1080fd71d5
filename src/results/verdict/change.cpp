#include "results/verdict/change.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <iterator>
#include <numeric>
#include <set>
#include <utility>

#include "base/check.hpp"
#include "base/units.hpp"
#include "measure/loss.hpp"
#include "programs/checks/kinds.hpp"
#include "results/verdict/amounts.hpp"
#include "results/verdict/comparing.hpp"
#include "results/verdict/demand.hpp"
#include "results/verdict/differences.hpp"
#include "results/verdict/doubt.hpp"
#include "results/verdict/results.hpp"
#include "results/verdict/sequential.hpp"
#include "results/verdict/signatures.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::verdict {
namespace {

using Row = Figures::Row;

/// The times within which expectations demand commits, as in `commit_latency.pNN <= …`.
std::vector<Duration> judged_bounds(const scenario::Scenario& scenario) {
  std::vector<Duration> bounds;
  for (const scenario::Expectation& expectation : scenario.expectations) {
    const Condition& condition = expectation.condition;
    if (condition.quantile == 0 && !condition.within) continue;
    if (const Goal goal = goal_of(condition); goal.at_least) bounds.push_back(goal.within);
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

/// Messages of each run. For built-in nodes, only the total is exact: a message may tell several versions, or
/// none. So it is divided in proportion to the versions that were told.
Row sent_by_run(const measure::Outcome& outcome) {
  if (outcome.programs && outcome.programs->tally_of(measure::kSentMessages)) {
    Row exact;
    for (const measure::Tallies& run : outcome.programs->figures)
      exact.push_back(static_cast<std::uint64_t>(run.find(measure::kSentMessages)->second.sum));
    return exact;
  }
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
  add_results(outcome, figures);
  for (const Duration bound : judged_bounds(scenario))
    figures.within[bound] = committed_by(scenario, outcome, bound);
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
    if (const auto row = runs_that_hold(scenario, i, outcome, held))
      figures.facts[text_of(scenario.expectations[i].that, scenario.expectations[i].during)] = *row;
  return figures;
}

/// Whether the slack of a live clock is the only doubt about an outcome.
bool has_only_slack(const measure::Outcome& outcome) {
  return outcome.clock && interference(outcome).empty();
}

/// Raises each count of `now` that is below `before`, as far as the slack allows: up to that of `best`.
void forgive_slack(const Figures& before, const Figures& best, Figures& now) {
  const auto raise = [](const Row& was, const Row& most, Row& is) {
    for (std::size_t run = 0; run < std::min(was.size(), is.size()); ++run)
      is[run] = std::max(is[run], std::min(was[run], most[run]));
  };
  raise(before.committed, best.committed, now.committed);
  raise(before.reached, best.reached, now.reached);
  for (auto& [time, row] : now.within)
    if (before.within.contains(time)) raise(before.within.at(time), best.within.at(time), row);
  for (auto& [today, row] : now.facts)
    for (const auto& [that, was] : before.facts)
      if (same_expectation(that, today)) raise(was, best.facts.at(today), row);
}

/// Figures to compare with `before`. Versions may take a tenth longer than the latencies in `before`. A
/// difference within the slack of a live clock is neither worse nor better.
Figures figures_after(const Figures& before, const scenario::Scenario& scenario,
                      const measure::Outcome& outcome, Verdict held) {
  Figures figures = all_but_pace(scenario, outcome, held);
  const Duration slack = has_only_slack(outcome) ? outcome.clock.value().slack : 0;
  if (slack > 0)
    forgive_slack(before, all_but_pace(scenario, at_best(outcome), Verdict::inconclusive), figures);
  const measure::Summary summary = measure::summarize(outcome);
  for (const auto& [name, share] : kPace) {
    const auto pace = before.pace.find(name);
    if (pace == before.pace.end()) continue;
    const Duration was = pace->second.latency;
    const auto within_or_as_before = [&](Duration time) {
      return count_good(scenario, outcome, 1, [&](const measure::VersionRecord& version) {
        return version.latency() <= time || (slack > 0 && version.earliest <= version.published + was) ? 1U
                                                                                                       : 0U;
      });
    };
    const auto allowed = static_cast<Duration>(kLatencyThatMatters * static_cast<double>(was));
    const auto sooner = static_cast<Duration>(static_cast<double>(was) / kLatencyThatMatters);
    figures.pace[name] = {measure::latency(summary, share).value_or(kNever), within_or_as_before(allowed),
                          committed_by(scenario, outcome, std::min(sooner, was - slack)),
                          within_or_as_before(kSeveralTimes * was)};
  }
  return figures;
}

/// Whether no run has judged a figure.
bool is_never_judged(const checks::Figure& figure, const measure::Outcome& outcome) {
  return outcome.programs &&
         std::ranges::none_of(outcome.programs->figures, [&](const measure::Tallies& run) {
           const auto tally = run.find(figure.name);
           return tally != run.end() && tally->second.count > 0;
         });
}

/// A bound on the latency that still holds adds no stricter test than the allowed change of latency.
void acquit_bounds_that_hold(const Figures& now, const scenario::Scenario& scenario,
                             std::vector<Change>& all) {
  for (const auto& [time, row] : now.within) {
    bool holds = true;
    for (std::size_t i = 0; i < scenario.expectations.size(); ++i)
      if (const scenario::Expectation& each = scenario.expectations[i];
          each.condition.is_rate() && each.during.empty() && goal_of(each.condition).within == time)
        holds &= held(now, scenario, i);
    if (const auto change = std::ranges::find(all, subject_within(time), &Change::subject);
        holds && change != all.end())
      change->worse = change->unsure = change->is_suspect = false;
  }
}

/// A change is worse only if the best case is. Reads that are not exact leave no doubt about traffic: they
/// hide a gain in latency on both sides alike.
void weigh_doubt(std::vector<Change>& all, const std::vector<Change>& best, const std::vector<Change>& worst,
                 const measure::Outcome& now) {
  HEARSAY_CHECK(best.size() == all.size() && worst.size() == all.size(), "doubt changes no subject");
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].is_traffic && !now.lag) continue;
    all[i].runs = best[i].unsure ? best[i].runs : 0;
    all[i].worse = best[i].worse;
    all[i].is_outsized = best[i].is_outsized;
    all[i].unsure =
        !best[i].worse && (best[i].unsure || worst[i].worse || (worst[i].unsure && !worst[i].is_outsized));
  }
}

}  // namespace

Figures figures_of(const scenario::Scenario& scenario, const measure::Outcome& outcome) {
  Figures figures = all_but_pace(scenario, outcome);
  const measure::Summary summary = measure::summarize(outcome);
  for (const auto& [name, share] : kPace)
    if (const auto latency = measure::latency(summary, share))
      figures.pace[name] = {*latency, committed_by(scenario, outcome, *latency)};
  if (outcome.programs) figures.signatures = count_signatures(*outcome.programs);
  return figures;
}

std::vector<std::uint64_t> Change::worst_seeds(std::uint64_t first_seed, const std::vector<double>& losses) {
  std::vector<std::uint64_t> seeds;
  for (std::size_t run = 0; run < losses.size(); ++run)
    if (losses[run] > 0) seeds.push_back(first_seed + run);
  std::ranges::stable_sort(seeds, std::greater(),
                           [&](std::uint64_t seed) { return losses[seed - first_seed]; });
  seeds.resize(std::min(seeds.size(), kMostSeeds));
  return seeds;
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

std::size_t count_changes(const Figures& before, const measure::Outcome& now) {
  if (now.programs) return kPartsOfProgram;
  return shares_of(before, before).size() + before.pace.size() + before.within.size() + before.facts.size() +
         (before.sent.empty() ? 0 : 1);
}

double visible_share(const measure::Outcome& now, std::size_t runs_before, std::size_t most_before,
                     std::size_t most, double error) {
  if (!now.programs) return upper_limit(std::min<std::uint64_t>(least_runs(error), now.runs), now.runs, 0.95);
  return SequentialRule(error, std::min(most_before, most))
      .visible_share({runs_before, now.runs}, {most_before, most});
}

std::vector<Change> changes(const Figures& before, const scenario::Scenario& scenario,
                            const measure::Outcome& now, double error, bool judge_messages) {
  judge_messages &= before.nodes == now.nodes && before.versions == scenario.publish.versions;
  const auto compare = [&](const measure::Outcome& outcome, Verdict held) {
    Figures after = figures_after(before, scenario, outcome, held);
    for (std::size_t i = 0; i < scenario.expectations.size(); ++i)  // `no_longer_judged` tells of these
      if (scenario.expectations[i].condition.figure != nullptr &&
          scenario.expectations[i].condition.figure->counts_findings() &&
          is_never_judged(*scenario.expectations[i].condition.figure, now))
        after.facts.erase(text_of(scenario.expectations[i].that, scenario.expectations[i].during));
    std::vector<Change> all = now.programs
                                  ? compare_programs(before, after, error, judge_messages,
                                                     judge_messages && !scenario::never_rests(scenario))
                                  : compare_pairs(before, after, error, judge_messages);
    acquit_bounds_that_hold(after, scenario, all);
    return all;
  };
  std::vector<Change> all = compare(now, Verdict::pass);
  if (in_doubt(now) && !has_only_slack(now))
    weigh_doubt(all, compare(at_best(now), Verdict::inconclusive), compare(at_worst(now), Verdict::pass),
                now);
  for (Change& change : all)
    if (change.seeds.empty()) change.seeds = {now.seed};
  add_new_failures(before, scenario, now, all);
  return all;
}

std::vector<Change> no_longer_judged(const Figures& before, const measure::Outcome& now) {
  std::vector<Change> all;
  for (const auto& [name, row] : before.named)
    if (const checks::Figure* figure = checks::figure_named(name);
        figure != nullptr && std::ranges::count(row, kNotJudged) == 0 &&
        (figure->counts_findings() || sum_of_runs(crashes_of(before)) == 0) && is_never_judged(*figure, now))
      all.push_back({.subject = name, .of = Change::Of::unjudged, .worse = true, .seeds = {now.seed}});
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
  const double share =
      std::accumulate(row.begin(), row.end(), 0.0) / static_cast<double>(before.versions * row.size());
  if (condition.quantile == 0) return condition.holds(share);
  return (share >= goal.bound) == goal.at_least;
}

}  // namespace hearsay::verdict
