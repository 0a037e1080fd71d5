#include "regression/decide.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <tuple>

#include "base/check.hpp"
#include "base/secret_mask.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "regression/alarms.hpp"
#include "regression/amounts.hpp"
#include "regression/differences.hpp"
#include "regression/paired_test.hpp"
#include "regression/unpaired_test.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::regression {
namespace {

/// The smallest improvement of a time that is reported. Nobody notices a smaller one, however large its
/// ratio.
constexpr double kShortestWait = 100 * kMillisecond;

/// Renames stored signatures to match the new ones, where the stored one spells out a secret that is now
/// masked.
Samples with_masked_signatures(Samples stored, const metrics::Outcome& now) {
  if (!now.programs) return stored;
  const auto rename = [](auto& by_signature, const std::string& signature) {
    if (!by_signature || by_signature->contains(signature)) return;
    const auto old = std::ranges::find(*by_signature, checks::masked_signature(signature),
                                       [](const auto& each) { return checks::masked_signature(each.first); });
    if (old == by_signature->end()) return;
    auto entry = by_signature->extract(old);
    entry.key() = signature;
    by_signature->insert(std::move(entry));
  };
  for (const metrics::Finding& finding : now.programs->findings)
    if (const std::string signature = checks::signature_of(finding); signature.contains(SecretMask::kStars)) {
      rename(stored.signatures, signature);
      rename(stored.findings, signature);
    }
  return stored;
}

/// A crash has a stack frame in its signature only if a replay of its run has crashed, too. So a signature
/// without a frame may be the same crash as any with one. This moves such old runs to the new signature.
Samples with_matching_frames(Samples stored, const metrics::Outcome& now) {
  if (!now.programs || !stored.findings) return stored;
  const std::map<std::string, Samples::PerRun> old_rows = *stored.findings;
  std::set<std::string> current;
  for (const metrics::Finding& finding : now.programs->findings)
    current.insert(checks::signature_of(finding));
  for (const metrics::Finding& finding : now.programs->findings)
    for (const auto& [signature, row] : old_rows) {
      const std::string own = checks::signature_of(finding);
      const bool may_be_same = finding.frame ? signature == checks::stem_of(finding)
                                             : signature.starts_with(own + std::string(checks::kBeforeFrame));
      if (finding.metric != checks::kCrashes || !may_be_same) continue;
      Samples::PerRun& merged = stored.findings->try_emplace(own, row).first->second;
      std::ranges::transform(merged, row, merged.begin(), std::bit_or());
      if (!current.contains(signature)) stored.findings->erase(signature);
    }
  return stored;
}

/// A metric, with the results of its statistical tests.
struct TestedMetric {
  ComparedMetric metric;
  /// If `tolerance` is set, a harmless cause, such as a slower start, explains part of the change, and these
  /// are the statistics without that part.
  TestStatistics statistics = {};
  std::optional<Reason> tolerance = {};
};

/// The statistics for the best and the worst case. If the new runs' times are inexact, the truth lies between
/// them.
struct Range {
  const TestStatistics& at_best;
  const TestStatistics& at_worst;
};

/// Whether an improvement is meaningful. A count that grows with the length of a run is not, since it also
/// falls if the run is merely shorter, or was scaled down.
bool is_worth_reporting(const ComparedMetric& metric) {
  if (metric.kind == Kind::time) return metric.before - metric.now >= kShortestWait;
  return metric.kind != Kind::count || !metric.of_check->grows_with_run;
}

/// Derives a metric's status from the evidence. The first rule that applies wins. Only `change_of` can
/// override the result, if the two sides were measured by different methods.
std::pair<Status, Reason> decide(const TestedMetric& weighed, Range range, const ComparisonTerms& terms) {
  const ComparedMetric& metric = weighed.metric;
  if (metric.alarm && is_proof(*metric.alarm)) return {Status::worse, *metric.alarm};
  if (range.at_best.loss == Strength::significant)
    return {Status::worse, metric.alarm.value_or(Reason::significant)};
  if (metric.alarm) return {Status::undecided, *metric.alarm};
  if (range.at_best.loss == Strength::likely)
    return {Status::undecided, terms.is_cut_short ? Reason::cut_short : Reason::needs_runs};
  if (range.at_worst.loss >= (range.at_worst.is_outsized ? Strength::significant : Strength::likely))
    return {Status::undecided, Reason::inexact};
  if (terms.is_cut_short && weighed.statistics.loss > Strength::none)
    return {Status::undecided, Reason::cut_short};
  if (metric.holds) return {Status::same, Reason::bound_holds};
  if (metric.gap) return {Status::not_compared, *metric.gap};
  if (weighed.tolerance) return {Status::tolerated, *weighed.tolerance};
  if (weighed.statistics.gain >= Strength::likely && is_worth_reporting(metric))
    return {Status::better, Reason::significant};
  return {Status::same, Reason::no_evidence};
}

/// Applies the right statistical test to each metric: paired for built-in nodes, unpaired for programs.
class MetricTester {
 public:
  MetricTester(const Samples& before, const Samples& now, NodeKind nodes, const ComparisonTerms& terms)
      : nodes_(nodes),
        error_(terms.error),
        repeats_latencies_(!now.slowest.empty() &&
                           std::ranges::mismatch(now.slowest, before.slowest).in1 == now.slowest.end()),
        unpaired_(terms.error, std::min(before.runs(), now.runs()), terms.stops_before) {}

  std::vector<TestedMetric> weigh(std::vector<ComparedMetric> metrics) const {
    std::vector<TestedMetric> all;
    all.reserve(metrics.size());
    for (ComparedMetric& metric : metrics) {
      const TestStatistics statistics = test(metric);
      apply_tolerance(all.emplace_back(TestedMetric{std::move(metric), statistics}));
    }
    return all;
  }

 private:
  TestStatistics test(const ComparedMetric& metric) const {
    if (metric.gap || metric.old_runs.empty()) return {};
    TestStatistics statistics =
        nodes_ == NodeKind::built_in ? paired_test(metric, error_) : unpaired_.weigh(metric);
    if (metric.holds) statistics.loss = Strength::none;
    if (metric.is_lower_bound || (metric.percentile && repeats_latencies_)) statistics.gain = Strength::none;
    return statistics;
  }

  /// If a harmless cause, such as a slower start, contributes to the metric, tests the values without that
  /// contribution (`ComparedMetric::net`), and keeps that result if it is less severe.
  void apply_tolerance(TestedMetric& own) const {
    if (!own.metric.net) return;
    ComparedMetric net = own.metric;
    net.old_runs = own.metric.net->old_runs;
    net.new_runs = own.metric.net->new_runs;
    const TestStatistics rest = test(net);
    if (rest.loss < own.statistics.loss) {
      own.statistics = rest;
      own.tolerance = own.metric.net->cause;
    }
    if (own.metric.is_traffic()) own.statistics.gain = std::min(own.statistics.gain, rest.gain);
  }

  NodeKind nodes_;
  double error_;
  // Whether the new runs have exactly the maximum latencies of the first old runs, as with an unchanged
  // program. Those runs may be faster than the whole baseline by chance, which must not count as an
  // improvement.
  bool repeats_latencies_;
  UnpairedTest unpaired_;
};

/// Returns a bound that old run number `run` meets and the new run with the same seed violates, or NaN if
/// there is none. It prefers the worst value of the whole baseline, since a fix may change what that seed
/// does.
double bound_between(const TestedMetric& weighed, std::size_t run) {
  const ComparedMetric& metric = weighed.metric;
  const RunValues& old_runs = metric.unscaled_old_runs.empty() ? metric.old_runs : metric.unscaled_old_runs;
  if (run >= std::min(weighed.statistics.pairs, old_runs.size()) || !(metric.new_runs[run] > old_runs[run]))
    return NAN;
  const double was = old_runs[run];
  const double is = metric.new_runs[run];
  if (metric.percentile)
    return was <= metric.percentile->tail && is > metric.percentile->tail ? metric.before : NAN;
  if (!metric.is_amount()) return 1 - was;
  const double worst = std::ranges::max(measured(old_runs));
  return is > metric.margin * worst ? worst : is > metric.margin * was ? was : NAN;
}

/// Returns the seeds of the worst new runs. It prefers those for which `bound_between` finds a bound.
std::vector<std::uint64_t> worst_seeds(const TestedMetric& weighed, std::uint64_t first_seed) {
  constexpr std::size_t kMaxSeeds = 3;
  const ComparedMetric& metric = weighed.metric;
  std::vector<std::tuple<bool, double, std::uint64_t>> runs;
  for (std::size_t run = 0; run < metric.new_runs.size(); ++run) {
    double loss = metric.new_runs[run];
    if (run < weighed.statistics.pairs && weighed.statistics.worse_pairs > 0 &&
        (!metric.is_amount() || loss <= metric.old_runs[run]))
      loss -= metric.old_runs[run];
    if (loss > 0) runs.emplace_back(std::isnan(bound_between(weighed, run)), -loss, first_seed + run);
  }
  std::ranges::sort(runs);
  std::vector<std::uint64_t> seeds;
  for (const auto& [is_missing_bound, gain, seed] : runs | std::views::take(kMaxSeeds)) seeds.push_back(seed);
  return seeds.empty() ? std::vector{first_seed} : seeds;
}

/// If a time is worse although its median has not grown, makes `change` show the p90 or the maximum instead.
/// The slowest commit latency always shows the maximum.
void show_slow_runs(const ComparedMetric& metric, Change& change) {
  const RunValues before = measured(metric.old_runs);
  const RunValues now = measured(metric.new_runs);
  if (before.empty() || now.empty()) return;
  const bool is_in_few_runs = (change.status >= Status::undecided || change.status == Status::tolerated) &&
                              metric.now <= metric.margin * metric.before;
  if (is_in_few_runs && std::ranges::max(now) <= metric.margin * std::ranges::max(before)) {
    change.before = p90_of_runs(before);
    change.now = p90_of_runs(now);
    change.statistic = Change::Statistic::p90;
  } else if (is_in_few_runs || metric.kind == Kind::latency) {
    change.before = std::ranges::max(before);
    change.now = std::ranges::max(now);
    if (metric.kind == Kind::time) change.statistic = Change::Statistic::worst_run;
  }
}

/// Returns the threshold above which the share of runs has grown most, or shrunk most if `is_gain`. Ties go
/// to the highest threshold.
std::optional<Tail> tail_that_moved(const ComparedMetric& metric, bool is_gain) {
  RunValues before = measured(metric.old_runs);
  RunValues now = measured(metric.new_runs);
  if (before.empty() || now.empty()) return {};
  std::ranges::sort(before);
  std::ranges::sort(now);
  const auto share = [](const RunValues& runs, double from) {
    return static_cast<double>(runs.end() - std::ranges::lower_bound(runs, from)) /
           static_cast<double>(runs.size());
  };
  std::optional<Tail> best;
  double most = 0;
  for (const double from : (is_gain ? before : now) | std::views::reverse) {
    const Tail tail = {from, share(before, from), share(now, from)};
    if (const double moved = is_gain ? tail.before - tail.now : tail.now - tail.before; moved > most) {
      most = moved;
      best = tail;
    }
  }
  return best;
}

std::uint64_t runs_to_decide(const ComparedMetric& metric, Reason reason, const TestStatistics& statistics) {
  // The test needs about 20 failing runs. This adds a margin, since the failure rate is only an estimate.
  constexpr double kEnoughFailures = 36;
  if (reason == Reason::new_failure)
    return std::max(statistics.runs_to_decide, static_cast<std::uint64_t>(kEnoughFailures / metric.now));
  return reason == Reason::needs_runs || reason == Reason::no_longer_holds ? statistics.runs_to_decide : 0;
}

Change change_of(const TestedMetric& weighed, Range range, const ComparisonTerms& terms,
                 std::uint64_t first_seed) {
  const ComparedMetric& metric = weighed.metric;
  const auto [status, reason] = decide(weighed, range, terms);
  Change change = {.name = metric.name,
                   .kind = metric.kind,
                   .before = metric.before,
                   .now = metric.now,
                   .status = status,
                   .reason = reason,
                   .statistics = weighed.statistics,
                   .runs_before = metric.old_runs.size(),
                   .runs_now = metric.new_runs.size(),
                   .spec = metric.of_check,
                   .is_lower_bound = metric.is_lower_bound,
                   .part = metric.part,
                   .first_seed = first_seed};
  for (std::size_t run = 0; metric.kind == Kind::signature && run < metric.new_runs.size(); ++run)
    if (metric.new_runs[run] > 0) change.failing_seeds.push_back(first_seed + run);
  change.statistics.runs_to_decide =
      status == Status::undecided ? runs_to_decide(metric, reason, range.at_best) : 0;
  if (status >= Status::undecided) change.seeds = worst_seeds(weighed, first_seed);
  if (!change.seeds.empty() && !metric.new_runs.empty()) {
    const std::size_t run = change.seeds.front() - first_seed;
    change.bound = bound_between(weighed, run);
    if (metric.is_amount() && !metric.has_lower_bounds) change.in_worst_run = metric.new_runs[run];
  }
  if (metric.is_amount() && (metric.kind == Kind::time || metric.kind == Kind::latency))
    show_slow_runs(metric, change);
  if (metric.is_amount() && status != Status::same && status != Status::not_compared)
    change.tail = tail_that_moved(metric, status == Status::better);
  if (terms.has_other_method && status != Status::same && status != Status::not_compared) {
    change.status = Status::undecided;
    change.reason = Reason::other_method;
    change.statistics.runs_to_decide = 0;
    if (change.seeds.empty()) change.seeds = {first_seed};
  }
  return change;
}

}  // namespace

std::vector<Change> compare(const Samples& stored, const NewRuns& now, const ComparisonTerms& terms) {
  const Samples before = with_matching_frames(with_masked_signatures(stored, now.outcome), now.outcome);
  const NodeKind nodes = !now.outcome.programs                            ? NodeKind::built_in
                         : scenario::has_background_traffic(now.scenario) ? NodeKind::servers
                                                                          : NodeKind::programs;
  const auto weigh = [&](const metrics::Outcome& outcome, verdict::Verdict min_to_hold, Duration slack = 0) {
    const Samples samples = samples_after(before, now.scenario, outcome, min_to_hold, slack);
    std::vector<ComparedMetric> metrics =
        metrics_of(before, samples, nodes, same_node_faults(terms.old_keys, now.scenario));
    add_alarms(before, samples, now, terms, metrics);
    return MetricTester(before, samples, nodes, terms).weigh(std::move(metrics));
  };
  const bool is_exact = !verdict::is_outcome_uncertain(now.outcome) || has_only_slack(now.outcome);
  const Duration slack = has_only_slack(now.outcome) ? now.outcome.clock.value().slack : 0;
  const std::vector<TestedMetric> seen = weigh(now.outcome, verdict::Verdict::pass, slack);
  const std::vector<TestedMetric> plain = slack == 0 ? seen : weigh(now.outcome, verdict::Verdict::pass);
  const std::vector<TestedMetric> best =
      is_exact ? seen : weigh(verdict::at_best(now.outcome), verdict::Verdict::inconclusive);
  const std::vector<TestedMetric> worst =
      is_exact ? seen : weigh(verdict::at_worst(now.outcome), verdict::Verdict::pass);
  HEARSAY_CHECK(best.size() == seen.size() && worst.size() == seen.size() && plain.size() == seen.size(),
                "doubt changes no subject");
  std::vector<Change> all;
  all.reserve(seen.size());
  for (std::size_t i = 0; i < seen.size(); ++i) {
    // Traffic is measured exactly unless a run lagged in real time, so it needs no best and worst case. The
    // other source of uncertainty, infrequent reads, blurs only latencies, and does so in old and new runs
    // alike.
    const Range range = seen[i].metric.is_traffic() && !now.outcome.lag
                            ? Range{seen[i].statistics, seen[i].statistics}
                            : Range{best[i].statistics, worst[i].statistics};
    all.push_back(change_of(seen[i], range, terms, now.outcome.seed));
    // `seen` has been corrected for the timing error of a live run (`slack`). That correction may change the
    // status, but the reported value must be the measured one.
    if (seen[i].metric.is_fraction()) all.back().now = plain[i].metric.now;
    all.back().is_of_program = nodes != NodeKind::built_in;
  }
  return all;
}

std::vector<Change> compare_samples(const Samples& before, const Samples& now, double error,
                                    std::size_t stops_before) {
  const ComparisonTerms terms = {.error = error, .stops_before = stops_before};
  std::vector<Change> all;
  for (const TestedMetric& each : MetricTester(before, now, NodeKind::servers, terms)
                                      .weigh(metrics_of(before, now, NodeKind::servers, true)))
    all.push_back(change_of(each, {each.statistics, each.statistics}, terms, now.seed));
  return all;
}

/// Runs with the same seed give the program the same random numbers, so each seed counts once across the
/// scenarios.
std::set<std::string> new_failures_of_suite(const std::vector<const std::vector<Change>*>& all) {
  struct Seeds {
    std::set<std::uint64_t> before, now, failing;
  };
  std::map<std::string, Seeds> pooled;
  std::set<std::string> old;
  for (const std::vector<Change>* changes : all)
    for (const Change& each : *changes) {
      if (each.kind != Kind::signature) continue;
      if (each.before != 0) old.insert(each.name);
      Seeds& seeds = pooled[each.name];
      for (std::size_t run = 0; run < each.runs_before; ++run) seeds.before.insert(each.first_seed + run);
      for (std::size_t run = 0; run < each.runs_now; ++run) seeds.now.insert(each.first_seed + run);
      seeds.failing.insert_range(each.failing_seeds);
    }
  std::set<std::string> proved;
  for (const auto& [signature, seeds] : pooled)
    if (!old.contains(signature) && p_value(0, seeds.before.size(), seeds.failing.size(), seeds.now.size()) <=
                                        kFalseAlarm / kPartsOfProgram)
      proved.insert(signature);
  return proved;
}

verdict::Verdict verdict_of(const std::vector<Change>& changes) {
  if (std::ranges::any_of(changes, &Change::is_worse)) return verdict::Verdict::fail;
  return std::ranges::any_of(changes, &Change::is_undecided) ? verdict::Verdict::inconclusive
                                                             : verdict::Verdict::pass;
}

const Change* most_informative(const std::vector<Change>& changes) {
  // A run that crashes or violates an expectation is more informative than a slow one.
  const auto weight = [](const Change& each) {
    return std::tuple(each.status, !each.is_consequence(), each.reason == Reason::new_bug,
                      each.kind == Kind::rate || each.kind == Kind::bound || each.kind == Kind::signature,
                      each.statistics.is_outsized);
  };
  const auto best = std::ranges::max_element(changes, {}, weight);
  return best != changes.end() && best->status >= Status::undecided ? &*best : nullptr;
}

bool may_be_worse(const Change& change) {
  const bool falls = (change.kind == Kind::rate || change.kind == Kind::bound) &&
                     change.statistics.interval && change.statistics.interval->high < 0;
  return change.is_worse() || change.is_undecided() || falls;
}

std::string first_worse_in(const std::vector<Change>& changes) {
  const auto worse = std::ranges::find_if(changes, &Change::is_worse);
  return worse == changes.end() ? "" : worse->name;
}

std::string first_better_in(std::vector<Change> reversed) {
  std::erase_if(reversed, [](const Change& each) { return each.statistics.loss != Strength::significant; });
  return first_worse_in(reversed);
}

std::size_t parts_of_error(const Samples& before, const metrics::Outcome& now) {
  if (now.programs) return kPartsOfProgram;
  std::size_t parts =
      before.pace.size() + before.within.size() + before.held_bounds.size() + before.rates.size();
  for (const Samples::PerRun* per_run : {&before.committed, &before.reached, &before.sent})
    parts += per_run->empty() ? 0 : 1;
  return parts;
}

std::uint64_t min_runs(double error) { return Differences::min_count(error); }

double visible_share(const metrics::Outcome& now, std::size_t runs_before, std::size_t max_before,
                     std::size_t max, double error, std::size_t stops_before) {
  if (!now.programs)
    return verdict::upper_limit(std::min<std::uint64_t>(min_runs(error), now.runs), now.runs, 0.95);
  return UnpairedTest(error, std::min(max_before, max), stops_before)
      .visible_share({runs_before, now.runs}, {max_before, max});
}

}  // namespace hearsay::regression
