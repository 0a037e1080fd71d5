#include "regression/metrics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/median.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "regression/amounts.hpp"
#include "regression/moved_traffic.hpp"

namespace hearsay::regression {
namespace {

using PerRun = Samples::PerRun;

template <typename Key>
const PerRun* row_in(const std::map<Key, PerRun>& rows, const auto& key) {
  const auto found = rows.find(Key(key));
  return found == rows.end() ? nullptr : &found->second;
}

template <typename Key>
std::set<Key> keys_of_both(const std::map<Key, PerRun>& one, const std::map<Key, PerRun>& other) {
  std::set<Key> keys;
  for (const auto* rows : {&one, &other})
    for (const auto& [key, row] : *rows) keys.insert(key);
  return keys;
}

RunValues values_in(const PerRun* row) {
  if (row == nullptr) return {};
  RunValues values(row->size());
  std::ranges::transform(*row, values.begin(), [](std::uint64_t each) {
    return each == kNotEvaluated ? NAN : static_cast<double>(each);
  });
  return values;
}

/// Returns the fraction by which each run falls short of a perfect count.
RunValues shortfalls_in(Counts counts) {
  RunValues values = values_in(counts.max == 0 ? nullptr : counts.per_run);
  for (double& each : values) each = std::max(1 - each / static_cast<double>(counts.max), 0.0);
  return values;
}

void note_missing_side(ComparedMetric& metric) {
  if (std::isnan(metric.before)) metric.gap = Reason::no_baseline_value;
  if (std::isnan(metric.now)) metric.gap = Reason::no_value_now;
}

/// Sets `before` and `now`: to the median of the runs for a time, and to their mean otherwise.
void summarize_runs(ComparedMetric& metric) {
  const auto usual = [&](const RunValues& runs) {
    const RunValues all = measured(runs);
    if (all.empty()) return static_cast<double>(NAN);
    return metric.kind == Kind::time || metric.kind == Kind::latency ? upper_median(all) : mean_of_runs(all);
  };
  metric.before = usual(metric.old_runs);
  metric.now = usual(metric.new_runs);
  note_missing_side(metric);
}

class MetricList {
 public:
  MetricList(const Samples& before, const Samples& now, NodeKind nodes, bool has_same_node_faults)
      : before_(before),
        now_(now),
        nodes_(nodes),
        has_same_load_(has_same_node_faults && before.nodes == now.nodes && before.versions == now.versions) {
  }

  std::vector<ComparedMetric> all() && {
    add_rates();
    if (before_.versions > 0 || now_.versions > 0) add_latencies();
    for (const checks::MetricSpec* spec : checks::metric_specs())
      if (!spec->is_traffic) add_metric(*spec);
    add_signatures();
    add_bounds();
    for (const checks::MetricSpec* spec : checks::metric_specs())
      if (spec->is_traffic) add_metric(*spec);
    add_messages();
    return std::move(all_);
  }

 private:
  /// Adds a metric, unless neither side has a value. `gap`, a reason not to compare it, applies only if the
  /// metric has no such reason yet.
  void add(ComparedMetric metric, std::optional<Reason> gap = {}) {
    if (std::isnan(metric.before) && std::isnan(metric.now)) return;
    if (!metric.gap) metric.gap = gap;
    all_.push_back(std::move(metric));
  }

  /// Returns the runs of `row` that are compared. Built-in nodes are compared seed by seed, so runs that only
  /// one side has are dropped.
  PerRun compared_runs(const PerRun* row) const {
    PerRun runs = row == nullptr ? PerRun() : *row;
    if (nodes_ == NodeKind::built_in) runs.resize(std::min({runs.size(), before_.runs(), now_.runs()}));
    return runs;
  }

  void add_fraction(std::string subject, Kind kind, Counts before, Counts now) {
    const PerRun old_runs = compared_runs(before.per_run);
    add(fraction_metric(std::move(subject), kind, {&old_runs, before.max}, now));
  }

  void add_rates() {
    add_fraction("commit_rate", Kind::rate, {&before_.committed, before_.versions},
                 {&now_.committed, now_.versions});
    add_fraction("coverage", Kind::rate, {&before_.reached, before_.versions * before_.nodes},
                 {&now_.reached, now_.versions * now_.nodes});
    add_fraction("acknowledged", Kind::rate, {&before_.acknowledged, before_.versions},
                 {&now_.acknowledged, now_.versions});
  }

  void add_bounds() {
    for (const Duration time : keys_of_both(before_.within, now_.within))
      add_fraction(name_of_rate_within(time), Kind::bound, {row_in(before_.within, time), before_.versions},
                   {row_in(now_.within, time), now_.versions});
    for (const auto& [text, row] : before_.held_bounds)
      add_fraction(text, Kind::bound, {&row}, {row_of_expectation(now_.held_bounds, text)});
    for (const auto& [text, row] : now_.held_bounds)
      if (row_of_expectation(before_.held_bounds, text) == nullptr)
        add_fraction(text, Kind::bound, {}, {&row});
  }

  ComparedMetric percentile_metric(const std::string& name, double share) const {
    const auto latency_in = [&](const Samples& side) {
      if (side.versions == 0) return static_cast<double>(NAN);
      return static_cast<double>(side.pace.contains(name) ? side.pace.at(name).latency : kNever);
    };
    ComparedMetric metric = {"commit_latency." + name, Kind::latency, latency_in(before_), latency_in(now_)};
    note_missing_side(metric);
    if (metric.gap) return metric;
    if (!before_.pace.contains(name)) {
      if (metric.now < metric.before) metric.gap = Reason::lost_before;
      return metric;
    }
    const Samples::Pace& pace = now_.pace.at(name);
    metric.old_runs = shortfalls_in({&before_.pace.at(name).committed, before_.versions});
    metric.new_runs = shortfalls_in({&pace.committed, now_.versions});
    metric.percentile = {1 - share, before_.versions, shortfalls_in({&pace.sooner, now_.versions}),
                         pace.near.empty() ? 0 : mean_of_runs(shortfalls_in({&pace.near, now_.versions}))};
    return metric;
  }

  /// Adds the latency percentiles and the maximum latency. Even healthy gossip has some slow commits, so the
  /// maximum must grow `kSeveralTimes` times to count as worse, unless a percentile has risen too.
  void add_latencies() {
    bool has_risen = false;
    for (const auto& [name, share] : kLatencyPercentiles) {
      ComparedMetric metric = percentile_metric(name, share);
      has_risen |= metric.now > kTimeMargin * metric.before;
      add(std::move(metric));
    }
    const auto slowest_of = [](const Samples& side) {
      RunValues values = values_in(side.versions == 0 ? nullptr : &side.slowest);
      for (std::size_t run = 0; run < values.size(); ++run)
        if (side.committed[run] < side.versions) values[run] = static_cast<double>(kNever);
      return values;
    };
    ComparedMetric metric = {.name = "commit_latency.max",
                             .kind = Kind::latency,
                             .old_runs = slowest_of(before_),
                             .new_runs = slowest_of(now_),
                             .margin = has_risen ? kTimeMargin : kSeveralTimes};
    summarize_runs(metric);
    add(std::move(metric), unless(before_.versions == now_.versions));
  }

  static std::optional<Reason> unless(bool has_same_load) {
    return has_same_load ? std::nullopt : std::optional(Reason::other_load);
  }

  void add_metric(const checks::MetricSpec& spec) {
    ComparedMetric metric = {.name = std::string(spec.name),
                             .kind = spec.unit == checks::MetricSpec::Unit::time ? Kind::time : Kind::count,
                             .old_runs = values_in(row_in(before_.named, spec.name)),
                             .new_runs = values_in(row_in(now_.named, spec.name)),
                             .margin = kTimeMargin,
                             .of_check = &spec};
    const bool has_same_load = !spec.is_traffic || (scale_to_usual_time(metric) && has_same_load_);
    summarize_runs(metric);
    if (!metric.gap && !spec.counts_findings()) leave_out_crashes(metric);
    if (!metric.gap) add_net_values(metric);
    if (const auto bounds = now_.lower_bounds.find(metric.name); bounds != now_.lower_bounds.end()) {
      metric.has_lower_bounds = true;
      metric.is_lower_bound = 2 * bounds->second >= measured(metric.new_runs).size();
    }
    if (spec.name == checks::kDataRecovery && metric.now == 0 && metric.before > 0 && may_hide_repairs())
      metric.is_lower_bound = true;
    if (spec.is_traffic)
      metric.part = part_that_moved(before_, now_, spec.counted, metric.now > metric.before);
    if (!metric.gap && spec.name == checks::kStartup) metric.margin = margin_of_start(metric.before);
    add(std::move(metric), unless(has_same_load));
  }

  /// Whether a node has restarted, but its log cannot show whether it has recovered its older data.
  bool may_hide_repairs() const {
    return row_in(now_.named, checks::kStartup) != nullptr &&
           row_in(now_.named, checks::kNotRefilled) == nullptr;
  }

  /// Sets `metric.net`: the metric's values without the part that a harmless cause explains, such as a slower
  /// start. If a baseline has not stored such values, its plain values are used, which are at least as large.
  void add_net_values(ComparedMetric& metric) const {
    const checks::MetricSpec& spec = *metric.of_check;
    const auto net_of = [&](RunValues gross, const Samples& side) {
      const RunValues net = values_in(row_in(side.named, spec.net));
      for (std::size_t run = 0; run < net.size(); ++run) gross[run] = std::min(gross[run], net[run]);
      return gross;
    };
    if (!spec.net.empty())
      metric.net = {
          spec.harmless == checks::MetricSpec::Cause::timer_phase ? Reason::timer_phase : Reason::short_pause,
          net_of(metric.old_runs, before_), net_of(metric.new_runs, now_)};
    const double delay = usual_value(checks::kStartup, now_) - usual_value(checks::kStartup, before_);
    if (!spec.includes_start || !(delay > 0)) return;
    metric.net = {Reason::slower_start, metric.old_runs, metric.new_runs};
    for (double& each : metric.net->new_runs) each = std::max(each - delay, 0.0);
  }

  static double usual_value(std::string_view metric_name, const Samples& side) {
    const RunValues all = measured(values_in(row_in(side.named, metric_name)));
    return all.empty() ? NAN : upper_median(all);
  }

  /// Returns the factor by which the startup time, `start` in the old runs, may grow without being a
  /// regression. Startup matters only as part of a longer time, such as a node's recovery. So it may grow by
  /// the same absolute amount as the longest metric that includes it. That metric counts as at least one
  /// second.
  double margin_of_start(double start) const {
    double whole = std::max<double>(start, kSecond);
    for (const checks::MetricSpec* spec : checks::metric_specs())
      if (const double time = usual_value(spec->name, before_);
          spec->includes_start && time < static_cast<double>(kNever))
        whole = std::max(whole, time);
    return 1 + (kTimeMargin - 1) * whole / std::max(start, 1.0);
  }

  /// Scales down the traffic of each run that took longer than the old median, since a longer run may send
  /// proportionally more. Returns false if the median time has changed so much that the metric cannot be
  /// compared.
  bool scale_to_usual_time(ComparedMetric& metric) const {
    const PerRun* const before = row_in(before_.named, metric.of_check->per);
    const PerRun* const now = row_in(now_.named, metric.of_check->per);
    if (before == nullptr || now == nullptr) return true;
    const auto usual = static_cast<double>(upper_median(*before));
    const auto scale = [usual](RunValues& values, const PerRun& times) {
      for (std::size_t run = 0; run < values.size(); ++run)
        if (const auto time = static_cast<double>(times[run]); time > usual) values[run] *= usual / time;
    };
    metric.unscaled_old_runs = metric.old_runs;
    scale(metric.old_runs, *before);
    scale(metric.new_runs, *now);
    const auto [shorter, longer] = std::ranges::minmax({usual, static_cast<double>(upper_median(*now))});
    return metric.of_check->grows_with_run || longer <= kTimeMargin * shorter;
  }

  /// Excludes the runs with a crash, since a crash distorts times and traffic. If all runs of both sides
  /// crash, they all stay.
  void leave_out_crashes(ComparedMetric& metric) const {
    const RunValues before = values_in(row_in(before_.named, checks::kCrashes));
    const RunValues now = values_in(row_in(now_.named, checks::kCrashes));
    if (std::ranges::count(before, 0.0) + std::ranges::count(now, 0.0) == 0) return;
    const auto leave_out = [](RunValues& values, const RunValues& crashes) {
      for (std::size_t run = 0; run < crashes.size(); ++run)
        if (crashes[run] != 0) values[run] = NAN;
    };
    leave_out(metric.old_runs, before);
    leave_out(metric.new_runs, now);
    if (measured(metric.old_runs).empty() || measured(metric.new_runs).empty())
      metric.gap = Reason::crashes;
    else
      summarize_runs(metric);
  }

  void add_signatures() {
    const std::map<std::string, PerRun> none;
    for (const std::string& signature :
         keys_of_both(before_.findings ? *before_.findings : none, now_.findings ? *now_.findings : none)) {
      const auto runs_of = [&](const Samples& side) {
        if (!side.findings) return RunValues();
        const PerRun* const row = row_in(*side.findings, signature);
        return row == nullptr ? RunValues(side.runs()) : values_in(row);
      };
      ComparedMetric metric = {.name = signature,
                               .kind = Kind::signature,
                               .old_runs = runs_of(before_),
                               .new_runs = runs_of(now_)};
      summarize_runs(metric);
      add(std::move(metric));
    }
  }

  void add_messages() {
    const PerRun before = compared_runs(&before_.sent);
    const PerRun now = compared_runs(&now_.sent);
    ComparedMetric metric = {.name = "messages.sent",
                             .kind = Kind::messages,
                             .old_runs = values_in(&before),
                             .new_runs = values_in(&now),
                             .margin = kMessageMargin};
    summarize_runs(metric);
    metric.part = part_that_moved(before_, now_, "packets", metric.now > metric.before);
    add(std::move(metric), nodes_ == NodeKind::servers ? Reason::counted_as_packets : unless(has_same_load_));
  }

  const Samples& before_;
  const Samples& now_;
  NodeKind nodes_;
  bool has_same_load_;
  std::vector<ComparedMetric> all_;
};

}  // namespace

std::vector<ComparedMetric> metrics_of(const Samples& before, const Samples& now, NodeKind nodes,
                                       bool has_same_node_faults) {
  return MetricList(before, now, nodes, has_same_node_faults).all();
}

ComparedMetric fraction_metric(std::string subject, Kind kind, Counts before, Counts now) {
  const auto fraction = [](Counts side) {
    const RunValues counts = measured(values_in(side.per_run));
    return counts.empty() || side.max == 0
               ? NAN
               : sum_of_runs(counts) / static_cast<double>(side.max * counts.size());
  };
  ComparedMetric metric = {std::move(subject), kind, fraction(before), fraction(now), shortfalls_in(before),
                           shortfalls_in(now)};
  metric.is_per_run = before.max == 1 && now.max == 1;
  note_missing_side(metric);
  return metric;
}

std::string name_of_rate_within(Duration time) {
  return fmt::format("commit_rate(within = \"{}\")", format_duration(time));
}

RunValues measured(RunValues values) {
  std::erase_if(values, [](double each) { return std::isnan(each); });
  return values;
}

}  // namespace hearsay::regression
