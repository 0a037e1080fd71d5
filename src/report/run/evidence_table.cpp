// Tables that show what each fault did, and how often it hit. This is the evidence that a result was really
// tested under its faults.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/secret_mask.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "faults/traffic_filter.hpp"
#include "faults/wording.hpp"
#include "metrics/loss.hpp"
#include "report/metric_cells.hpp"
#include "report/run/result_tables.hpp"
#include "scenario/stretch.hpp"

namespace hearsay::report {
namespace {

using metrics::FaultHits;

std::string percent_or_dash(std::optional<double> share) { return share ? short_share(*share) : "-"; }

std::string interval_of(const FaultHits& fault) {
  const std::optional<verdict::Interval> interval = hit_interval(fault);
  return interval ? short_share(interval->low) + ".." + short_share(interval->high) : "";
}

/// Lists the first times at which a fault acted on nodes. For several runs, gives only their number.
std::string times(const FaultHits& fault, std::uint32_t runs) {
  constexpr std::size_t kMaxShown = 3;
  if (fault.instants == 0) return "";
  if (runs > 1) return "at " + format_count(fault.instants, "instant");
  std::string text;
  for (const Tick at : std::span(fault.times).first(std::min(fault.times.size(), kMaxShown)))
    text +=
        (text.empty() ? "at " : ", ") + format_duration(at < kSecond ? at : at / kMillisecond * kMillisecond);
  if (fault.instants > kMaxShown) text += fmt::format(", … {} in all", fault.instants);
  return text;
}

/// Counts the datagrams, packets, requests and responses that a fault hit. Empty unless the nodes are
/// servers.
std::string units_hit(const metrics::HitUnits& units) {
  std::vector<std::string> parts;
  for (const auto& [count, unit] :
       {std::pair(units.datagrams, "datagram"), std::pair(units.packets, "TCP packet"),
        std::pair(units.requests, "HTTP request"), std::pair(units.responses, "HTTP response")})
    if (count != 0) parts.push_back(format_count(count, unit));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string remark(const FaultHits& fault, std::uint32_t runs) {
  if (fault.off) return "off";
  return fault.opened ? times(fault, runs) + units_hit(fault.units) : "never started";
}

/// Returns a sentence such as "It hit 4591 of 15168 messages (30.27%)." or "It hit once, at 1s."
std::string hits_in_words(const FaultHits& fault, const Result& result) {
  const std::uint32_t runs = result.outcome.runs;
  if (fault.off) return "It is switched off.";
  if (!fault.opened) return "It never started.";
  // These faults act on nodes, but their hits are single operations.
  const auto rule = std::ranges::find(result.scenario.faults, fault.name, &scenario::Fault::name);
  for (const auto& [effect, unit] : {std::pair(scenario::Effect::hinders_disks, "call"),
                                     {scenario::Effect::connects, "connection attempt"}})
    if (rule != result.scenario.faults.end() && rule->effect == effect && fault.eligible > 0)
      return fmt::format("It hit {} of {}.", fault.hit, format_count(fault.eligible, unit));
  const std::string how_often = fault.hit == 1 ? "once" : format_count(fault.hit, "time");
  if (fault.hit < fault.instants)
    return fmt::format("It hit {} in {}.", how_often, format_count(fault.instants, "attempt"));
  if (fault.instants > 0)
    return fmt::format("It hit {}{}.", how_often, runs > 1 ? "" : ", " + times(fault, runs));
  if (fault.eligible == 0) return "It hit nothing.";
  const std::string share = percent_or_dash(hit_rate(fault));
  if (const std::string units = units_hit(fault.units); !units.empty())
    return fmt::format("It hit {} ({} of the traffic that it matched).", units, share);
  return fmt::format("It hit {} of {} ({}).", fault.hit, format_count(fault.eligible, "message"), share);
}

/// Describes a fault in a result with a single run. If the fault chooses nodes at random, names the nodes
/// that it actually hit.
std::string description_of_run(scenario::Fault rule, const FaultHits& fault, const Result& result) {
  constexpr std::size_t kMaxVictims = 20;
  const auto description = [&] { return faults::description_of(rule, result.scenario, true); };
  const bool draws_nodes = rule.traits().strikes_at_random;
  if (!fault.opened ||
      (!draws_nodes && std::ranges::none_of(scenario::selectors_in(rule), &scenario::Selector::drawn_anew)))
    return description();
  if (rule.window.every == 0 && !draws_nodes) {
    if (rule.effect == scenario::Effect::stops && fault.instants == 1 && !fault.victims.empty() &&
        fault.victims.size() < FaultHits::kMaxTimes) {
      std::vector<NodeId> victims = fault.victims;
      std::ranges::sort(victims);
      rule.parameters["nodes"] = scenario::Selector::of_nodes(victims);
    }
    return description();
  }
  const Tick end =
      std::min(result.outcome.programs ? result.outcome.programs->healed : kNever, result.outcome.duration);
  std::string chosen = fault.on_nodes ? "" : faults::choices_in_words(rule, result.scenario, end);
  for (std::size_t i = 0; i < std::min(fault.victims.size(), kMaxVictims); ++i)
    chosen += fmt::format("{}node {}", i == 0 ? "" : ", ", fault.victims[i]);
  if (fault.victims.size() > kMaxVictims) chosen += ", …";
  return description() + (chosen.empty() ? "" : " It chose, in this order: " + chosen + '.');
}

std::string description_of_runs(const scenario::Fault& rule, const Result& result) {
  const Duration longest =
      scenario::longest_stretch(rule.name, result.scenario, result.outcome.seed, result.outcome.runs);
  return faults::description_of(rule, result.scenario, false) +
         (longest == 0 ? ""
                       : fmt::format(" In some runs it lasted longer, up to {}.", format_duration(longest)));
}

bool is_on_fragments(const FaultHits& fault, const scenario::Scenario& scenario) {
  const auto rule = std::ranges::find(scenario.faults, fault.name, &scenario::Fault::name);
  return rule != scenario.faults.end() && faults::TrafficFilter(*rule).takes_fragments();
}

/// Returns a sentence if the result's only run ended a fault early, and otherwise "". The fault's description
/// alone would suggest that it ran its full course.
std::string early_end(const FaultHits& fault, const Result& result) {
  const auto rule = std::ranges::find(result.scenario.faults, fault.name, &scenario::Fault::name);
  if (rule == result.scenario.faults.end() || !fault.opened || fault.off || result.outcome.runs > 1 ||
      rule->when)
    return "";
  const auto ends_its_round = [&](const scenario::Fault& step) {
    return step.effect == scenario::Effect::settles && step.window.at > rule->window.at;
  };
  if (std::ranges::any_of(result.scenario.faults, ends_its_round)) return "";
  const Tick healed = result.outcome.programs ? result.outcome.programs->healed : kNever;
  const Duration left = std::min(healed, result.outcome.duration) - rule->window.at;
  const bool cuts_ramp = rule->ramp && std::min(rule->ramp->over, rule->window.length) > left;
  const bool cuts_window = fault.instants == 0 && rule->window.length != kNever && rule->window.length > left;
  if (!cuts_ramp && !cuts_window) return "";
  if (healed != kNever)
    return fmt::format(" It ended early, at {}, when the recovery period began.", rounded_duration(healed));
  return fmt::format(" The run ended at {}, before the {} did.", rounded_duration(result.outcome.duration),
                     cuts_ramp ? "ramp" : "fault");
}

}  // namespace

/// The column "matched" counts what a fault could have hit. "observed" is the percentage that it did hit,
/// with its 95% confidence "interval". "expected" is the configured probability.
Table faults_of(const metrics::Outcome& outcome) {
  Table table({{"fault", Align::left},
               {"kind", Align::left, 4},
               {"matched", Align::right, 2},
               {"hit", Align::right},
               {"observed", Align::right},
               {"interval", Align::left, 5},
               {"expected", Align::right, 3},
               {"", Align::left}});
  for (const FaultHits& fault : outcome.faults) {
    table.add({printable(fault.name), fault.kind, fmt::to_string(fault.eligible), fmt::to_string(fault.hit),
               percent_or_dash(hit_rate(fault)), interval_of(fault), percent_or_dash(fault.chance),
               remark(fault, outcome.runs)});
  }
  return table;
}

std::string description_of(const FaultHits& fault, const Result& result) {
  const auto rule = std::ranges::find(result.scenario.faults, fault.name, &scenario::Fault::name);
  if (rule == result.scenario.faults.end()) return "";
  const std::string text = result.outcome.runs == 1 ? description_of_run(*rule, fault, result)
                                                    : description_of_runs(*rule, result);
  return masked_report(text);  // Mask secrets now, since a table may wrap the text and split a secret.
}

Table faults_with_hits(const Result& result, std::size_t max) {
  Table table({{"", Align::left}, {"", Align::left}});
  const std::span<const FaultHits> all = result.outcome.faults;
  for (const FaultHits& fault : all.first(std::min(max, all.size()))) {
    const std::string description = printable(description_of(fault, result));
    table.add({printable(fault.name), description.empty() ? fault.kind : description});
    table.add({"", hits_in_words(fault, result) + early_end(fault, result)});
    if (fault.units.datagrams > 0 && is_on_fragments(fault, result.scenario) && result.outcome.programs &&
        result.outcome.programs->stats_of(metrics::kFragments).value_or(metrics::MetricStats()).sum > 0)
      table.add({"", "Each fragment of a large datagram counts, and the datagram is lost with any of them."});
  }
  return table;
}

}  // namespace hearsay::report
