#include "regression/decide.hpp"

#include <algorithm>
#include <functional>

#include "base/check.hpp"
#include "checks/flaws.hpp"
#include "regression/alarms.hpp"
#include "regression/amounts.hpp"
#include "regression/differences.hpp"
#include "regression/old_samples.hpp"
#include "regression/paired_test.hpp"
#include "regression/unpaired_test.hpp"
#include "verdict/doubt.hpp"

namespace hearsay::regression {
namespace {

/// Nobody notices a shorter recovery, so ratios of shorter ones say nothing.
constexpr double kShortestWait = 100 * kMillisecond;

/// A metric, and all that the tests have found about it.
struct Weighed {
  Metric metric;
  Evidence evidence = {};  ///< It has the loss that is left after the excuse.
  std::optional<Reason> excuse = {};
  std::string excused_by = {};
  std::string excused_in = {};
};

/// If the times of the new runs are inexact, the true loss lies between those of the best and the worst case.
struct Range {
  const Evidence& at_best;
  const Evidence& at_worst;
};

/// Whether a gain means something. The traffic of a whole run also falls if the run is only shorter, or is
/// scaled down.
bool is_worth_telling(const Metric& metric) {
  if (metric.kind == Kind::time) return metric.before - metric.now >= kShortestWait;
  return metric.kind != Kind::count || !metric.figure->grows_with_run;
}

/// The only place that gives a status. The first rule that applies wins.
std::pair<Status, Reason> decide(const Weighed& weighed, Range range, const Terms& terms) {
  const Metric& metric = weighed.metric;
  if (metric.alarm && is_proof(*metric.alarm)) return {Status::worse, *metric.alarm};
  if (range.at_best.loss == Strength::significant)
    return {Status::worse, metric.alarm.value_or(Reason::significant)};
  if (metric.alarm) return {Status::undecided, *metric.alarm};
  if (range.at_best.loss == Strength::likely)
    return {Status::undecided, terms.is_cut_short ? Reason::cut_short : Reason::needs_runs};
  if (range.at_worst.loss >= (range.at_worst.is_outsized ? Strength::significant : Strength::likely))
    return {Status::undecided, Reason::inexact};
  if (terms.is_cut_short && weighed.evidence.loss > Strength::none)
    return {Status::undecided, Reason::cut_short};
  if (metric.holds) return {Status::same, Reason::bound_holds};
  if (metric.gap) return {Status::not_compared, *metric.gap};
  if (weighed.excuse) return {Status::excused, *weighed.excuse};
  if (weighed.evidence.gain >= Strength::likely && is_worth_telling(metric))
    return {Status::better, Reason::significant};
  return {Status::same, Reason::no_evidence};
}

/// Returns how many times the traffic may grow if a metric has gained, or 0. A bound, a signature and the
/// slowest commit only restate other metrics, and no traffic speeds up a start.
double traffic_excused_by(const Metric& metric) {
  const bool counts = metric.kind == Kind::rate || metric.percentile ||
                      (metric.kind == Kind::time && metric.subject != checks::kStartup) ||
                      (metric.kind == Kind::count && !metric.is_traffic());
  if (!counts) return 0;
  return std::max<double>(
      kSeveralTimes,
      metric.is_fraction()
          ? metric.now / std::max(metric.before, kShareThatMatters)
          : metric.before / std::max(metric.now, metric.kind == Kind::time ? kShortestWait : 1.0));
}

double traffic_paid_by(const Weighed& weighed) {
  return weighed.evidence.gain == Strength::none ? 0 : traffic_excused_by(weighed.metric);
}

/// Runs the test that fits the nodes.
class Scales {
 public:
  Scales(const Samples& before, const Samples& now, Nodes nodes, const Terms& terms)
      : nodes_(nodes),
        error_(terms.error),
        paid_(terms.paid),
        repeats_seeds_(before.paired),
        unpaired_(terms.error, std::min(before.runs(), now.runs())) {}

  std::vector<Weighed> weigh(std::vector<Metric> metrics) const {
    std::vector<Weighed> all;
    all.reserve(metrics.size());
    for (Metric& metric : metrics) {
      const Evidence evidence = test(metric);
      all.push_back({std::move(metric), evidence});
    }
    const auto best = std::ranges::max_element(all, {}, traffic_paid_by);
    for (Weighed& each : all) apply_excuses(each, *best);
    return all;
  }

 private:
  Evidence test(const Metric& metric, double excused = 0) const {
    if (metric.gap || metric.old_runs.empty()) return {};
    Evidence evidence = nodes_ == Nodes::built_in ? paired_test(metric, error_, excused)
                                                  : unpaired_.weigh(metric, excused, repeats_seeds_);
    if (metric.holds) evidence.loss = Strength::none;
    if (metric.is_lower_bound) evidence.gain = Strength::none;
    return evidence;
  }

  /// A cluster that never merged may have sent nothing at rest. Its fix excuses any traffic there, but not in
  /// the whole run.
  void apply_excuses(Weighed& own, const Weighed& best_gain) const {
    constexpr double kMostOfWholeRun = 30;
    const Metric& metric = own.metric;
    const auto keep_weaker = [&own](const Evidence& rest, Reason excuse) {
      if (rest.loss >= own.evidence.loss) return;
      own.evidence = rest;
      own.excuse = excuse;
    };
    if (metric.net) {
      Metric net = metric;
      net.old_runs = metric.net->old_runs;
      net.new_runs = metric.net->new_runs;
      const Evidence rest = test(net);
      keep_weaker(rest, metric.net->cause);
      if (metric.is_traffic()) own.evidence.gain = std::min(own.evidence.gain, rest.gain);
    }
    if (double growth = traffic_paid_by(best_gain); metric.is_traffic() && growth > 0) {
      if (metric.figure != nullptr && metric.figure->grows_with_run)
        growth = std::min(growth, kMostOfWholeRun);
      keep_weaker(test(metric, growth), Reason::gain);
      own.excused_by = best_gain.metric.subject;
    }
    // The same change moves the traffic of two scenarios by slightly different factors.
    constexpr double kSameGrowth = 1.05;
    if (const auto paid = paid_.find(metric.subject); paid != paid_.end() && metric.is_traffic()) {
      const Evidence rest = test(metric, paid->second.factor * std::max(kSameGrowth, metric.margin));
      if (rest.loss >= own.evidence.loss) return;
      keep_weaker(rest, Reason::gain);
      own.excused_by = paid->second.gain;
      own.excused_in = paid->second.scenario;
    }
  }

  Nodes nodes_;
  double error_;
  const PaidTraffic& paid_;
  bool repeats_seeds_;
  UnpairedTest unpaired_;
};

/// Prefers the runs that are worse than the old run of their seed.
std::vector<std::uint64_t> worst_seeds(const Weighed& weighed, std::uint64_t first_seed) {
  constexpr std::size_t kMostSeeds = 3;
  const Metric& metric = weighed.metric;
  Values losses = metric.new_runs;
  for (std::size_t run = 0; run < weighed.evidence.pairs && weighed.evidence.worse_pairs > 0; ++run)
    if (!metric.is_amount() || losses[run] <= metric.old_runs[run]) losses[run] -= metric.old_runs[run];
  std::vector<std::uint64_t> seeds;
  for (std::size_t run = 0; run < losses.size(); ++run)
    if (losses[run] > 0) seeds.push_back(first_seed + run);
  std::ranges::stable_sort(seeds, std::greater(),
                           [&](std::uint64_t seed) { return losses[seed - first_seed]; });
  seeds.resize(std::clamp<std::size_t>(seeds.size(), 1, kMostSeeds), first_seed);
  return seeds;
}

/// A time whose median has not grown is shown by the runs in which it has.
void show_slow_runs(const Metric& metric, Change& change) {
  const Values before = measured(metric.old_runs);
  const Values now = measured(metric.new_runs);
  if (before.empty() || now.empty()) return;
  const bool is_in_few_runs = (change.status >= Status::undecided || change.status == Status::excused) &&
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

std::uint64_t runs_to_decide(const Metric& metric, Reason reason, const Evidence& evidence) {
  constexpr double kEnoughFailures = 36;  // The test needs about 20, and the rate is only an estimate.
  if (reason == Reason::new_failure)
    return std::max(evidence.runs_to_decide, static_cast<std::uint64_t>(kEnoughFailures / metric.now));
  return reason == Reason::needs_runs || reason == Reason::no_longer_holds ? evidence.runs_to_decide : 0;
}

Change change_of(const Weighed& weighed, Range range, const Terms& terms, std::uint64_t first_seed) {
  const Metric& metric = weighed.metric;
  const auto [status, reason] = decide(weighed, range, terms);
  Change change = {.subject = metric.subject,
                   .kind = metric.kind,
                   .before = metric.before,
                   .now = metric.now,
                   .status = status,
                   .reason = reason,
                   .excused_by = reason == Reason::gain ? weighed.excused_by : "",
                   .evidence = weighed.evidence,
                   .runs_before = metric.old_runs.size(),
                   .runs_now = metric.new_runs.size(),
                   .figure = metric.figure,
                   .is_lower_bound = metric.is_lower_bound,
                   .part = metric.part,
                   .pays_for = traffic_excused_by(metric),
                   .excused_in = reason == Reason::gain ? weighed.excused_in : ""};
  change.evidence.runs_to_decide =
      status == Status::undecided ? runs_to_decide(metric, reason, range.at_best) : 0;
  if (status >= Status::undecided) change.seeds = worst_seeds(weighed, first_seed);
  if (const Values before = measured(metric.old_runs), now = measured(metric.new_runs);
      metric.is_amount() && !before.empty() && !now.empty() &&
      std::ranges::max(now) > std::ranges::max(before))
    change.bound = std::ranges::max(before);
  if (metric.is_amount() && (metric.kind == Kind::time || metric.kind == Kind::latency))
    show_slow_runs(metric, change);
  return change;
}

}  // namespace

std::vector<Change> compare(const Samples& before, const NewRuns& now, const Terms& terms) {
  const Nodes nodes = !now.outcome.programs                 ? Nodes::built_in
                      : scenario::never_rests(now.scenario) ? Nodes::servers
                                                            : Nodes::programs;
  const auto weigh = [&](const metrics::Outcome& outcome, verdict::Verdict least_to_hold,
                         Duration slack = 0) {
    const Samples samples = samples_after(before, now.scenario, outcome, least_to_hold, slack);
    std::vector<Metric> metrics =
        metrics_of(before, samples, nodes, same_node_faults(terms.old_keys, now.scenario));
    add_alarms(before, samples, now, terms, metrics);
    if (before.has_earlier_rules && outcome.programs) leave_out_redefined(before, *outcome.programs, metrics);
    return Scales(before, samples, nodes, terms).weigh(std::move(metrics));
  };
  const bool is_exact = !verdict::in_doubt(now.outcome) || has_only_slack(now.outcome);
  const Duration slack = has_only_slack(now.outcome) ? now.outcome.clock.value().slack : 0;
  const std::vector<Weighed> seen = weigh(now.outcome, verdict::Verdict::pass, slack);
  const std::vector<Weighed> plain = slack == 0 ? seen : weigh(now.outcome, verdict::Verdict::pass);
  const std::vector<Weighed> best =
      is_exact ? seen : weigh(verdict::at_best(now.outcome), verdict::Verdict::inconclusive);
  const std::vector<Weighed> worst =
      is_exact ? seen : weigh(verdict::at_worst(now.outcome), verdict::Verdict::pass);
  HEARSAY_CHECK(best.size() == seen.size() && worst.size() == seen.size() && plain.size() == seen.size(),
                "doubt changes no subject");
  std::vector<Change> all;
  all.reserve(seen.size());
  for (std::size_t i = 0; i < seen.size(); ++i) {
    // Coarse reads leave no doubt about traffic: they hide a gain in latency on both sides alike.
    const Range range = seen[i].metric.is_traffic() && !now.outcome.lag
                            ? Range{seen[i].evidence, seen[i].evidence}
                            : Range{best[i].evidence, worst[i].evidence};
    all.push_back(change_of(seen[i], range, terms, now.outcome.seed));
    // The slack of the clock changes the decision, and never the figure.
    if (seen[i].metric.is_fraction()) all.back().now = plain[i].metric.now;
    all.back().is_of_program = nodes != Nodes::built_in;
  }
  return all;
}

std::vector<Change> compare_samples(const Samples& before, const Samples& now, double error) {
  const Terms terms = {error};
  std::vector<Change> all;
  for (const Weighed& each :
       Scales(before, now, Nodes::servers, terms).weigh(metrics_of(before, now, Nodes::servers, true)))
    all.push_back(change_of(each, {each.evidence, each.evidence}, terms, now.seed));
  return all;
}

void add_paid_traffic(const std::vector<Change>& changes, const std::string& scenario, PaidTraffic& paid) {
  const auto payment = [](const Change& each) { return each.status == Status::better ? each.pays_for : 0; };
  const auto gain = std::ranges::max_element(changes, {}, payment);
  if (gain == changes.end() || payment(*gain) == 0) return;
  for (const Change& change : changes) {
    if (!change.is_any_traffic() || change.status == Status::not_compared || !(change.now > change.before))
      continue;
    const PaidGrowth growth = {std::min(change.now / at_least_small(change.before), gain->pays_for),
                               gain->subject, scenario};
    if (PaidGrowth& known = paid.try_emplace(change.subject, growth).first->second;
        known.factor < growth.factor)
      known = growth;
  }
}

std::size_t parts_of_error(const Samples& before, const metrics::Outcome& now) {
  if (now.programs) return kPartsOfProgram;
  std::size_t parts = before.pace.size() + before.within.size() + before.facts.size() + before.rates.size();
  for (const Samples::Row* row : {&before.committed, &before.reached, &before.sent})
    parts += row->empty() ? 0 : 1;
  return parts;
}

std::uint64_t least_runs(double error) { return Differences::least_count(error); }

double visible_share(const metrics::Outcome& now, std::size_t runs_before, std::size_t most_before,
                     std::size_t most, double error) {
  if (!now.programs)
    return verdict::upper_limit(std::min<std::uint64_t>(least_runs(error), now.runs), now.runs, 0.95);
  return UnpairedTest(error, std::min(most_before, most))
      .visible_share({runs_before, now.runs}, {most_before, most});
}

}  // namespace hearsay::regression
