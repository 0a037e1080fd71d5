#include "metrics/program_result.hpp"

#include <algorithm>
#include <iterator>

namespace hearsay::metrics {
namespace {

void add_run(MaelstromMetrics& into, const MaelstromMetrics& next) {
  using Metrics = MaelstromMetrics;
  for (const auto count : {&Metrics::operations, &Metrics::answered, &Metrics::messages, &Metrics::stable,
                           &Metrics::stale, &Metrics::lost})
    into.*count += next.*count;
  for (const auto time : {&Metrics::median, &Metrics::p95, &Metrics::p99, &Metrics::max})
    into.*time = std::max(into.*time, next.*time);
}

}  // namespace

void merge(ProgramResult& into, ProgramResult&& next, std::uint32_t run) {
  into.unanswered += next.unanswered;
  into.busy |= next.busy;
  into.missing += next.missing;
  into.cut_short |= next.cut_short;
  into.too_many_nodes_crashed |= next.too_many_nodes_crashed;
  if (into.description_error.empty()) into.description_error = next.description_error;
  into.unevaluated_steps = std::max(into.unevaluated_steps, next.unevaluated_steps);
  into.work += next.work;
  into.effort += next.effort;
  into.service_messages += next.service_messages;
  into.precision = std::max(into.precision, next.precision);
  add_run(into.maelstrom, next.maelstrom);
  for (const auto& [message, has_held] : next.sometimes) into.sometimes[message] |= has_held;
  into.unevaluated.merge(next.unevaluated);
  std::erase_if(into.inapplicable,
                [&others = next.inapplicable](const auto& each) { return !others.contains(each.first); });
  for (const auto& [bound, why] : next.bounds)
    if (std::string& own = into.bounds.try_emplace(bound, why).first->second; why.empty()) own.clear();
  into.stats.resize(run);
  into.stats.push_back(next.stats.empty() ? StatsByMetric() : std::move(next.stats.front()));
  if (into.repeats.empty()) into.repeats = std::move(next.repeats);
  for (ProgramResult::WorstCase& each : next.worst_cases)
    into.worst_cases.emplace_back(std::move(each)).run = run;
  for (Finding& finding : next.findings) finding.run = run;
  std::ranges::move(next.findings, std::back_inserter(into.findings));
}

std::vector<Finding> ProgramResult::findings_of(std::string_view metric) const {
  std::vector<Finding> all;
  std::ranges::copy_if(findings, std::back_inserter(all),
                       [metric](const Finding& each) { return each.metric == metric; });
  return all;
}

std::string ProgramResult::worst_case_of(std::string_view metric, std::size_t run) const {
  for (const WorstCase& each : worst_cases)
    if (each.run == run && each.metric == metric) return each.text;
  for (const Finding& each : findings)
    if (each.run == run && each.metric == metric) return each.text;
  return "";
}

std::uint64_t ProgramResult::count_of(std::string_view metric) const {
  FindingCount count;
  for (const Finding& finding : findings)
    if (finding.metric == metric) count.add(finding);
  return count.value();
}

std::optional<MetricStats> ProgramResult::stats_of(std::string_view metric) const {
  if (stats.empty()) return {};
  MetricStats all;
  for (const StatsByMetric& run : stats) {
    const auto found = run.find(metric);
    if (found == run.end()) return {};
    all += found->second;
  }
  return all;
}

void ProgramResult::add(std::string_view metric, Finding finding) {
  finding.metric = metric;
  findings.push_back(std::move(finding));
}

MetricStats& ProgramResult::measure(std::string_view metric) {
  stats.resize(1);
  return stats.front()[std::string(metric)];
}

}  // namespace hearsay::metrics
