#include "checks/kinds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "base/row.hpp"
#include "checks/finding_kinds.hpp"
#include "workload/kinds.hpp"

namespace hearsay::checks {

const std::vector<Kind>& kinds() {
  // Append new rows at the end. The table decides the order of a run's findings, which stores keep.
  static const std::vector<Kind> table = {ROW(delivery),
                                          ROW(sum),
                                          ROW(monotonic),
                                          ROW(crashes),
                                          ROW(answers),
                                          ROW(membership),
                                          ROW(retries),
                                          ROW(maelstrom),
                                          ROW(forbid),
                                          ROW(writes),
                                          ROW(changes),
                                          ROW(maps),
                                          ROW(agreement),
                                          ROW(assertions),
                                          ROW(checker),
                                          ROW(rest),
                                          ROW(growth),
                                          ROW(duplicates),
                                          ROW(progress),
                                          ROW(invariants),
                                          ROW(lasting_invariants),
                                          ROW(bystanders),
                                          ROW(restarts),
                                          ROW(detectors),
                                          ROW(owners),
                                          ROW(actions),
                                          ROW(warning_actions),
                                          ROW(load),
                                          ROW(panics),
                                          ROW(new_writes),
                                          ROW(islands),
                                          ROW(data_recovery),
                                          ROW(durable_owners),
                                          ROW(timed_invariants),
                                          ROW(warning_timed_invariants),
                                          ROW(warning_lasting_invariants),
                                          ROW(after_load),
                                          ROW(since_fault),
                                          ROW(startup),
                                          ROW(write_latency),
                                          ROW(waivers),
                                          ROW(traffic_parts),
                                          ROW(slowest_write),
                                          ROW(writes_under_faults)};
  return table;
}

bool applies(const Kind& kind, const scenario::Scenario& scenario) {
  if (scenario.programs.command.empty()) return false;
  return kind.applies != nullptr ? kind.applies(scenario)
                                 : std::ranges::contains(workload::kind_of(scenario).checks, kind.name);
}

const std::vector<const MetricSpec*>& metric_specs() {
  static const std::vector<const MetricSpec*> all = [] {
    std::vector<const MetricSpec*> named;
    for (const Kind& kind : kinds())
      for (const MetricSpec& metric : kind.metrics)
        if (!metric.meaning.empty()) named.push_back(&metric);
    return named;
  }();
  return all;
}

const MetricSpec* metric_named(std::string_view name) {
  const auto found = std::ranges::find(metric_specs(), name, &MetricSpec::name);
  return found == metric_specs().end() ? nullptr : *found;
}

Tick shows_at(const metrics::Finding& finding, Tick end) {
  const MetricSpec* const metric = metric_named(finding.metric);
  return finding.at == kNever || (metric != nullptr && metric->may_recover)
             ? std::min(end, finding.scope.until)
             : finding.at;
}

std::string title_of(const metrics::Finding& finding) {
  const MetricSpec* const metric = metric_named(finding.metric);
  if (metric == nullptr) return "A warning: " + finding.kind.name;
  if (finding.kind.name == kNeverJoins.name) return fmt::format("Node {} never joins", finding.node);
  if (finding.kind.name == kNeverMerges.name) return "The cluster stays split after the faults";
  if (finding.kind.name == kCrash.name) return fmt::format("Node {} crashes", finding.node);
  if (finding.kind.name == kHang.name) return fmt::format("Node {} hangs", finding.node);
  if (finding.kind.name == kFlood.name && finding.node == kInitiator) return "The nodes flood each other";
  const bool is_missing_version =
      metric->timeline == MetricSpec::TimelineKind::version && finding.version == 0;
  const std::string title =
      fmt::format(fmt::runtime(is_missing_version ? "Node {node} ends with a wrong result" : metric->title),
                  fmt::arg("node", finding.node), fmt::arg("version", finding.version));
  const std::string nobody = fmt::format("Node {}", kInitiator);
  return title.starts_with(nobody) ? "The cluster" + title.substr(nobody.size()) : title;
}

std::optional<std::string_view> why_not(const MetricSpec& metric, const scenario::Scenario& scenario) {
  for (const Kind& kind : kinds())
    if (std::ranges::contains(kind.metrics, metric.name, &MetricSpec::name) && !applies(kind, scenario)) {
      if (metric.is_loss && scenario::is_map(scenario))
        return R"(a map overwrites its values; "converged" and "undone == 0" say that none is lost)";
      if (kind.needs.empty()) return std::nullopt;
      return kind.needs;
    }
  return std::nullopt;
}

std::vector<const MetricSpec*> metrics_that_are(MetricSpec::Zero zero, const scenario::Scenario& scenario) {
  std::vector<const MetricSpec*> all;
  for (const Kind& kind : kinds())
    for (const MetricSpec& metric : kind.metrics)
      if (metric.zero == zero && applies(kind, scenario)) all.push_back(&metric);
  return all;
}

const metrics::Finding* storm_in(const metrics::Outcome& outcome) {
  if (!outcome.programs || !outcome.programs->cut_short) return nullptr;
  for (const metrics::Finding& each : outcome.programs->findings)
    if (each.kind.name == kTrafficStorm.name) return &each;
  return nullptr;
}

std::int64_t size_of_storm(const metrics::ProgramResult& found) {
  if (found.stats.empty()) return 0;
  const auto packets = found.stats.back().find(kStormPackets);
  return packets == found.stats.back().end() ? 0 : packets->second.max;
}

const char* why_cut_short(const metrics::ProgramResult& found) {
  const auto is_storm = [](const metrics::Finding& each) { return each.kind.name == kTrafficStorm.name; };
  return std::ranges::any_of(found.findings, is_storm) ? "a traffic storm has ended the run"
                                                       : metrics::kCutShort;
}

std::uint64_t losses_in(const metrics::ProgramResult& found) {
  std::uint64_t count = 0;
  for (const MetricSpec* metric : metric_specs()) count += metric->is_loss ? found.count_of(metric->name) : 0;
  return count;
}

}  // namespace hearsay::checks
