// The JSON for the part of a result that only programs have: findings and the metrics of checks.

#include <optional>
#include <string>
#include <string_view>

#include "checks/evaluation/signature.hpp"
#include "checks/kinds.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

Json all_findings(const metrics::ProgramResult& programs) {
  Json all = Json::array();
  for (const metrics::Finding& finding : programs.findings) {
    all.push_back(
        {{"run", finding.run}, {"kind", finding.kind.name}, {"text", finding.text}, {"log", finding.log}});
    all.back()["figure"] = finding.metric.empty() ? Json() : Json(finding.metric);
    all.back()["signature"] = checks::signature_of(finding);
    all.back()["excused"] = finding.tolerated ? Json{{"figure", finding.tolerated->metric},
                                                     {"kind", finding.tolerated->kind},
                                                     {"by", finding.tolerated->faults}}
                                              : Json();
  }
  return all;
}

/// Returns the JSON of a time metric. An infinite time is null, and sets "never".
Json times_object(const metrics::MetricStats& times) {
  const auto time = [&](Duration span) {
    return times.count == 0 || span == kNever ? Json() : Json(milliseconds(span));
  };
  return {{"count", times.count},
          {"least_ms", time(times.min)},
          {"longest_ms", time(times.max)},
          {"never", times.max == kNever},
          {"broken_off", times.censored},
          {"longest_broken_off_ms", times.censored == 0 ? Json() : Json(milliseconds(times.max_censored))}};
}

/// Returns the metrics of all checks that apply to the scenario. A metric is null if some run did not
/// evaluate it.
Json all_metrics(const metrics::ProgramResult& programs, const scenario::Scenario& scenario) {
  Json all = Json::object();
  for (const checks::Kind& kind : checks::kinds())
    for (const checks::MetricSpec& metric : kind.metrics)
      if (!metric.meaning.empty() && checks::applies(kind, scenario)) all[std::string(metric.name)] = nullptr;
  for (const checks::MetricSpec* metric : checks::metric_specs())
    if (const std::optional<metrics::MetricStats> stats = programs.stats_of(metric->name))
      all[std::string(metric->name)] = metric->unit == checks::MetricSpec::Unit::time ? times_object(*stats)
                                       : metric->unit == checks::MetricSpec::Unit::share
                                           ? Json(checks::share_of(*stats))
                                           : Json(checks::value_of(*metric, *stats));
  return all;
}

}  // namespace

Json maelstrom_object(const metrics::MaelstromMetrics& metrics) {
  const Json latencies = {{"p50", milliseconds(metrics.median)},
                          {"p95", milliseconds(metrics.p95)},
                          {"p99", milliseconds(metrics.p99)},
                          {"max", milliseconds(metrics.max)}};
  return {{"operations", metrics.operations},
          {"answered", metrics.answered},
          {"messages", metrics.messages},
          {"stable", metrics.stable},
          {"stale", metrics.stale},
          {"lost", metrics.lost},
          {"stable_latency_ms", metrics.stable == 0 ? Json() : latencies}};
}

Json programs_object(const metrics::ProgramResult& programs, const scenario::Scenario& scenario) {
  const std::string_view read = scenario::form_of_read(scenario);
  std::map<std::string, std::string> bounds = programs.bounds;
  std::erase_if(bounds, [](const auto& each) { return each.second.empty(); });
  return {{"figures", all_metrics(programs, scenario)},
          {"not_judged", programs.unevaluated},
          {"not_applicable", programs.inapplicable},
          {"bounds_not_judged", bounds},
          {"findings", all_findings(programs)},
          {"unanswered", programs.unanswered},
          {"cut_short", programs.cut_short},
          {"work", programs.work},
          {"service_messages", programs.service_messages},
          {"precision_ms", milliseconds(programs.precision)},
          {"maelstrom", maelstrom_object(programs.maelstrom)},
          {"read", read.empty() ? Json() : Json(read)}};
}

}  // namespace hearsay::report
