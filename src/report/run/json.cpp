#include "report/loss_words.hpp"
#include "report/metric_cells.hpp"
#include "report/report.hpp"
#include "report/result_object.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/caveats.hpp"
#include "verdict/rates.hpp"
#include "verdict/unchecked.hpp"

namespace hearsay::report {
namespace {

using metrics::Outcome;
using metrics::Summary;

template <typename Value>
Json or_null(const std::optional<Value>& value) {
  return value ? Json(*value) : Json();
}

Json milliseconds_or_null(std::optional<Duration> span) { return span ? Json(milliseconds(*span)) : Json(); }

Json versions_object(const Outcome& outcome, const Summary& summary) {
  return {{"published", summary.published},
          {"committed", summary.committed},
          {"lost", summary.lost},
          {"late", summary.late.size()},
          {"unchecked", unchecked_writes(outcome)},
          {"never_entered", summary.never_entered},
          {"open", summary.open},
          {"overtaken", summary.overtaken},
          {"foreign", outcome.foreign.size()}};
}

Json commit_rate_object(const Result& result) {
  const verdict::ShownInterval interval =
      verdict::interval_of_commit_rate(result.scenario, result.outcome, result.evaluation);
  return {{"value", or_null(verdict::CommitRate(result.outcome).value())},
          {"low", interval.limits.low},
          {"high", interval.limits.high},
          {"confidence", interval.confidence}};
}

Json commit_latency_object(const Summary& summary) {
  Json latencies;
  for (const auto& [name, share] : kLatencyQuantiles) {
    latencies[std::string(name)] = milliseconds_or_null(measured_latency(summary, share));
  }
  return latencies;
}

Json messages_object(const metrics::MessageCounts& messages, const Summary& summary) {
  return {{"sent", messages.sent},
          {"delivered", messages.delivered},
          {"dropped", messages.dropped},
          {"failed", messages.failed},
          {"in_flight", messages.in_flight},
          {"duplicated", messages.duplicated},
          {"delayed", messages.delayed},
          {"rejected", messages.rejected},
          {"foreign", messages.foreign},
          {"per_version", summary.per_version},
          {"redundancy", summary.redundancy},
          {"bytes", messages.bytes}};
}

Json fault_object(const metrics::FaultHits& fault, const Result& result) {
  const auto interval = hit_interval(fault);
  Json object = {{"name", fault.name},
                 {"kind", fault.kind},
                 {"eligible", fault.eligible},
                 {"hit", fault.hit},
                 {"off", fault.off},
                 {"opened", fault.opened},
                 {"expected_hits", fault.expected_hits},
                 {"observed", or_null(hit_rate(fault))},
                 {"low", interval ? Json(interval->low) : Json()},
                 {"high", interval ? Json(interval->high) : Json()},
                 {"confidence", kConfidence},
                 {"expected", or_null(fault.chance)},
                 {"instants", fault.on_nodes ? Json(fault.instants) : Json()},
                 {"times_ms", fault.on_nodes ? array_of(fault.times, milliseconds) : Json()}};
  const metrics::HitUnits& units = fault.units;
  if (units.datagrams + units.packets + units.requests + units.responses != 0)
    object["hit_units"] = {{"datagrams", units.datagrams},
                           {"packets", units.packets},
                           {"requests", units.requests},
                           {"responses", units.responses}};
  object["description"] = description_of(fault, result);
  return object;
}

Json expectation_object(const verdict::ExpectationResult& evaluated) {
  Json shown = {{"that", evaluated.that},
                {"observed", or_null(evaluated.observed)},
                {"verdict", verdict::to_string(evaluated.verdict)}};
  if (evaluated.interval) {
    shown["low"] = evaluated.interval->low;
    shown["high"] = evaluated.interval->high;
  }
  shown["confidence"] = evaluated.interval ? Json(kConfidence) : Json();
  shown["during"] = evaluated.during.empty() ? Json() : Json(evaluated.during);
  shown["severity"] = evaluated.severity == scenario::Severity::warn ? "warn" : "fail";
  shown["why"] = evaluated.why;
  shown["in_full"] =
      evaluated.verdict == verdict::Verdict::pass && !evaluated.is_waived && !evaluated.has_gaps;
  return shown;
}

Json lag_object(const std::optional<metrics::DurationQuantiles>& lag) {
  if (!lag) return nullptr;
  const auto time = [](Duration span) { return span == kNever ? Json() : Json(milliseconds(span)); };
  return {{"p50", time(lag->p50)}, {"p99", time(lag->p99)}, {"max", time(lag->max)}};
}

Json served_object(const std::optional<metrics::ServedValues>& served) {
  if (!served) return nullptr;
  Json keys = Json::array();
  for (const metrics::DivergentKey& apart : served->apart)
    keys.push_back({{"run", apart.run},
                    {"key", apart.key},
                    {"since_ms", milliseconds(apart.since)},
                    {"behind", apart.behind},
                    {"newest", apart.newest}});
  return {{"staleness_ms", lag_object(served->staleness)},
          {"beaten_by_older", served->beaten},
          {"apart", std::move(keys)}};
}

Json taken(const Outcome& outcome, const metrics::VersionRecord& version) {
  Json by_fault = Json::object();
  for (const metrics::DroppedMessages& taken : version.dropped) {
    by_fault[outcome.faults.at(taken.fault).name] = taken.messages;
  }
  return by_fault;
}

Json lost_version_objects(const Outcome& outcome) {
  Json all = Json::array();
  for (const metrics::VersionRecord& version : outcome.versions) {
    if (version.end != metrics::VersionEnd::lost) continue;
    all.push_back({{"run", version.run},
                   {"version", version.version},
                   {"required", version.required},
                   {"holding", version.holding},
                   {"taken", taken(outcome, version)},
                   {"refused", version.refused},
                   {"down", version.down}});
  }
  return all;
}

}  // namespace

Json losses_object(const metrics::Losses& losses) {
  Json all;
  for (const LossName& name : kLossNames) {
    Json& object = all[std::string(name.key)];
    if (const auto found = losses.find(name.unit); found != losses.end())
      object = {{"rate", or_null(found->second.rate())},
                {"dropped", found->second.dropped},
                {"sent", or_null(found->second.sent)}};
  }
  return all;
}

Json result_object(const Result& result) {
  const Outcome& outcome = result.outcome;
  const Summary summary = metrics::summarize(outcome);
  return {{"schema", "hearsay/result/1"},
          {"scenario", result.scenario.name},
          {"file", result.scenario.file},
          {"world", outcome.world},
          {"seed", outcome.seed},
          {"runs", outcome.runs},
          {"nodes", outcome.nodes},
          {"duration_ms", milliseconds(outcome.duration)},
          {"interrupted", outcome.interrupted},
          {"unit", to_string(outcome.unit)},
          {"interval", outcome.sequential ? "sequence" : "exact"},
          {"versions", versions_object(outcome, summary)},
          {"commit_rate", commit_rate_object(result)},
          {"commit_latency_ms", commit_latency_object(summary)},
          {"coverage", summary.latencies.empty() ? Json() : Json(summary.coverage)},
          {"messages", messages_object(outcome.messages, summary)},
          {"measured_loss", losses_object(losses_of(result))},
          {"dropping_faults", dropping_faults(result)},
          {"faults",
           array_of(result.outcome.faults, [&](const auto& fault) { return fault_object(fault, result); })},
          {"expectations", array_of(result.evaluation.expectations, expectation_object)},
          {"verdict", verdict::to_string(result.evaluation.verdict)},
          {"trace_digest", outcome.trace_digest ? Json(to_string(*outcome.trace_digest)) : Json()},
          {"learned_digest", to_string(outcome.learned_digest)},
          {"lag_ms", lag_object(outcome.lag)},
          {"clock_wait_ms", milliseconds(outcome.waited())},
          {"served", served_object(outcome.served)},
          {"programs", outcome.programs ? programs_object(*outcome.programs, result.scenario) : Json()},
          {"reasons", result.evaluation.reasons},
          {"bugs", result.evaluation.bugs},
          {"lost_versions", lost_version_objects(outcome)},
          {"unchecked", verdict::unchecked(result.scenario).reasons},
          {"caveats", verdict::caveats_of_nodes(result.scenario)}};
}

std::string json_text(const Json& json) {
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

Json with_errors(Json array, const std::vector<MissingResult>& missing) {
  for (const MissingResult& each : missing)
    if (!each.why.empty())
      array.push_back({{"schema", "hearsay/error/1"},
                       {"scenario", each.scenario.name},
                       {"file", each.scenario.file},
                       {"verdict", "error"},
                       {"error", each.why}});
  return array;
}

std::string to_json(const MissingResult& missing) {
  return json_text(with_errors(Json::array(), {missing}).at(0));
}

std::string to_json(const std::vector<Result>& results, bool several,
                    const std::vector<MissingResult>& missing) {
  Json all = with_errors(array_of(results, result_object), missing);
  if (several || results.size() != 1) return json_text(all);
  // The scenario has a result and an error if a later run could not start.
  if (all.size() > 1) all[0]["error"] = all[1]["error"];
  return json_text(all[0]);
}

}  // namespace hearsay::report
