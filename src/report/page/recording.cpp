#include "report/page/recording.hpp"

#include <algorithm>

#include "faults/played.hpp"
#include "metrics/commit_latencies.hpp"
#include "report/masking.hpp"
#include "report/notes_text.hpp"
#include "report/page/objects.hpp"
#include "report/page/traffic.hpp"
#include "report/result_object.hpp"

namespace hearsay::page {
namespace {

using metrics::Outcome;
using metrics::VersionRecord;

/// With more nodes than this, the recording has less detail, so that it stays small.
constexpr NodeId kFew = 300;

/// Returns the up and down events of nodes that run programs. A node counts as up while its process runs,
/// even before it is ready.
std::vector<NodeEvent> node_events_in(const metrics::RunLog& run_log, NodeId nodes) {
  std::vector<NodeEvent> events;
  std::vector<bool> runs_at_first(nodes);
  for (const metrics::RunLog::ProcessRun& incarnation : run_log.processes) {
    if (incarnation.ends < 0) continue;
    if (incarnation.starts <= 0 && !runs_at_first[incarnation.node])
      runs_at_first[incarnation.node] = true;
    else
      events.push_back({NodeEvent::Type::up, incarnation.starts, incarnation.node});
    if (incarnation.ends != kNever)
      events.push_back({NodeEvent::Type::down, incarnation.ends, incarnation.node});
  }
  for (NodeId node = 0; node < nodes; ++node)
    if (!runs_at_first[node]) events.insert(events.begin(), {NodeEvent::Type::down, 0, node});
  std::ranges::stable_sort(events, {}, &NodeEvent::at);
  return events;
}

/// Chooses the level of detail. Above `kFew` nodes, times are rounded so that the slowest version spans 1,000
/// ticks, and dropped messages are sampled down to at most nodes / 2 per version on average.
Scale scale_of(const Outcome& run, const Recorder& recorder) {
  const bool few = run.nodes <= kFew;
  // Do not round times, since the page's diagram of a program's messages needs them exactly.
  if (few && run.programs) return {1};
  Tick longest = 1;
  for (const VersionRecord& version : run.versions)
    if (version.last_learned != kNever) longest = std::max(longest, version.last_learned - version.published);
  const Tick tick = std::max<Tick>(longest / (few ? 4'000 : 1'000), 1);
  std::uint64_t losses = 0;
  for (const auto& [version, spread] : recorder.spreads()) losses += spread.losses.size();
  const std::uint64_t max = run.versions.size() * run.nodes / 2;
  return {tick, few ? 1 : 1 + losses / (max + 1)};
}

Json version_objects(const Outcome& run, const Recorder& recorder, const Scale& scale) {
  return report::array_of(run.versions, [&](const VersionRecord& record) {
    const auto spread = recorder.spreads().find(record.version);
    return version_object(record, spread == recorder.spreads().end() ? VersionSpread() : spread->second,
                          scale);
  });
}

/// Returns the latency quantiles as a JSON object, or null if no version is committed or lost. A quantile
/// that falls on a lost version is null.
Json latency_object(const metrics::Summary& summary) {
  Json all;
  if (summary.latencies.empty()) return all;
  for (const auto& [name, share] : metrics::kLatencyQuantiles) {
    const std::optional<Duration> time = metrics::measured_latency(summary, share);
    all[std::string(name)] = time ? Json(*time) : Json();
  }
  return all;
}

Json evaluated_object(const verdict::ExpectationResult& evaluated) {
  return {{"that", evaluated.that},
          {"verdict", verdict::to_string(evaluated.verdict)},
          {"why", evaluated.why},
          {"warns", evaluated.severity == scenario::Severity::warn}};
}

Json suggestion_object(const Suggestion& suggestion) {
  return {{"with", suggestion.with},
          {"without", suggestion.without},
          {"saves", suggestion.saves},
          {"loses", suggestion.loses},
          {"messages", suggestion.messages}};
}

/// For a run of programs, replaces the faults' windows with those from the run log. A fault may begin later
/// than configured, since it may wait for the previous round of steps or for a triggering event. Also adds
/// "recipe", the instructions for reproducing the run.
void add_steps(Json& recording, const report::Result& evaluated, const Outcome& run) {
  const metrics::RunLog& run_log = *run.programs.value().run_log;
  for (Json& fault : recording["faults"]) fault["windows"] = Json::array();
  for (const metrics::RunLog::Step& step : run_log.steps) {
    const Json played = fault_objects({{faults::rule_of(step, evaluated.scenario)}},
                                      {run.faults.at(step.fault - 1U)}, run.seed, run.nodes, run.duration)
                            .front();
    Json& fault = recording["faults"][step.fault - 1U];
    if (fault["windows"].empty() && played.contains("sides")) fault["sides"] = played["sides"];
    for (const Json& window : played["windows"]) fault["windows"].push_back(window);
  }
  Json steps = Json::array();
  for (const auto& [at, name, text] : faults::instructions_for(run_log, evaluated.scenario, run.duration))
    steps.push_back({at, text});
  Json commands = Json::array();
  for (const metrics::RunLog::Start& start : run_log.starts) commands.push_back({start.node, start.command});
  recording["recipe"] = {{"program", evaluated.program},
                         {"commands", commands},
                         {"steps", steps},
                         {"repeat", evaluated.command}};
}

}  // namespace

std::string recording_of(const report::Result& evaluated, const Outcome& run, const Recorder& recorder,
                         const SuggestionSet& suggestions) {
  const scenario::Scenario& scenario = evaluated.scenario;
  const Scale scale = scale_of(run, recorder);
  std::vector<ShownFault> faults;
  faults.reserve(scenario.faults.size());
  for (const scenario::Fault& fault : scenario.faults) faults.push_back({fault});
  Json recording = about(scenario, run.world, run.duration, scale.tick);
  recording["verdict"] = verdict::to_string(evaluated.evaluation.verdict);
  recording["runs"] = evaluated.outcome.runs;
  recording["commit_latency_us"] = latency_object(metrics::summarize(evaluated.outcome));
  recording["interrupted"] = run.interrupted;
  recording["expectations"] = report::array_of(evaluated.evaluation.expectations, evaluated_object);
  recording["reasons"] = evaluated.evaluation.reasons;
  report::Notes notes = report::notes_of(evaluated);
  notes.push_back({report::Level::not_checked, suggestions.left_out});
  recording["notes"] = report::array_of(
      report::merge_notes({}, std::move(notes)),
      [](const report::Note& note) { return Json::array({report::mark_of(note.level), note.sentence()}); });
  recording["faults"] = fault_objects(faults, run.faults, run.seed, run.nodes, run.duration);
  const metrics::RunLog* const run_log = run.programs ? run.programs->run_log.get() : nullptr;
  recording["node_events"] = report::array_of(
      run_log != nullptr ? node_events_in(*run_log, run.nodes) : recorder.node_events(), node_event_row);
  recording["remedies"] = report::array_of(suggestions.all, suggestion_object);
  recording["controls"] = false;
  recording["virtual"] = run.programs && !run.lag;
  recording["traffic"] = nullptr;
  if (run_log != nullptr) add_steps(recording, evaluated, run);
  recording["versions"] = version_objects(run, recorder, scale);
  // Add the largest value last, since `ordered_json` copies its values when an object grows.
  recording["traffic"] = traffic_of(scenario, run, recorder);
  // Mask secrets now, since that is impossible after compression.
  return report::masked_file("json", text_of(recording));
}

}  // namespace hearsay::page
