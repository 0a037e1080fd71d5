#include "faults/kinds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/check.hpp"
#include "base/random_duration.hpp"
#include "base/row.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "faults/restarts.hpp"
#include "faults/takedown.hpp"
#include "faults/traffic_filter.hpp"
#include "faults/traits.hpp"
#include "scenario/groups.hpp"

namespace hearsay::faults {
namespace {

// The limit on the total delay of a message. Delays are 32-bit counts of microseconds, which hold 71 minutes.
constexpr Duration kMaxDelay = kHour;

// The shortest `every` of a fault that acts on nodes, or that selects new random nodes at each opening. No
// world could keep up with a shorter period.
constexpr Duration kMinEvery = kMillisecond;

/// Whether `fault` may be open at the instant at which `other` opens.
bool may_overlap(const scenario::Fault& fault, const scenario::Fault& other) {
  const auto is_fixed = [](const scenario::Fault& each) {
    return each.window.every == 0 && !each.spread && !each.when;
  };
  if (!is_fixed(fault) || !is_fixed(other)) return true;
  return fault.window.open(other.window.at);
}

/// Returns the delays that may add up for one message: the longest latency, and the longest delay of each
/// fault that may be open when `last` opens. If `last` is null, returns only the latency.
std::vector<LongestDuration> longest_of(const scenario::Scenario& scenario, const scenario::Fault* last) {
  LongestDuration longest = LongestDuration::of(scenario.network.latency.value_or(DurationModel{}));
  for (const scenario::LatencyGroup& group : scenario.network.groups)
    if (const LongestDuration other = LongestDuration::of(group.latency); other.duration > longest.duration)
      longest = other;
  std::vector<LongestDuration> all = {longest};
  for (const scenario::Fault& fault : scenario.faults)
    if (const auto longest_delay = kind_of(fault).longest_delay;
        longest_delay != nullptr && last != nullptr && may_overlap(fault, *last))
      all.push_back(longest_delay(fault));
  return all;
}

Location place_of(std::string_view key, const scenario::Fault& fault) {
  const scenario::Member* member = fault.written.find(key);
  return member == nullptr ? fault.where : member->node.where;
}

Location place_of_delay(const scenario::Fault& fault) {
  for (const std::string_view key : kind_of(fault).delay_keys)
    if (fault.written.find(key) != nullptr) return place_of(key, fault);
  return fault.where;
}

void check_delays(const scenario::Scenario& scenario, std::vector<InputProblem>& problems) {
  const auto [max, bounded] = longest_delay_in(scenario);
  if (max <= kMaxDelay) return;
  Location last = scenario.network.where;
  for (const scenario::Fault& fault : scenario.faults)
    if (kind_of(fault).longest_delay != nullptr) last = place_of_delay(fault);
  problems.push_back({last,
                      "latency and delays add up to " + format_duration(max) + "; at most 1h is allowed" +
                          (bounded ? "" : "; a \"max\" would bound them"),
                      "at most 1h"});
}

bool acts_or_draws(const scenario::Fault& fault) {
  const auto draws = [&fault](const scenario::Selector* each) {
    return each != &fault.opened_by && each->drawn_anew();
  };
  return kind_of(fault).on_nodes != nullptr || std::ranges::any_of(scenario::selectors_in(fault), draws);
}

void check_every(const scenario::Scenario& scenario, std::vector<InputProblem>& problems) {
  for (const scenario::Fault& fault : scenario.faults)
    if (fault.window.every != 0 && fault.window.every < kMinEvery && acts_or_draws(fault))
      problems.push_back({place_of("every", fault),
                          "\"every\" in fault \"" + fault.name + "\" must be at least 1ms, not " +
                              format_duration(fault.window.every),
                          "at least 1ms"});
}

/// Adds a problem for each part of `fault` that the scenario's nodes do not support. For example, a fault
/// cannot change which versions a program sends, or skew the clock of a program that runs in real time.
void check_world(const scenario::Fault& fault, const scenario::Scenario& scenario,
                 std::vector<InputProblem>& problems) {
  const Kind& kind = kind_of(fault);
  const std::string_view worlds = kind.known.declaration.worlds;
  const bool has_programs = !scenario.programs.command.empty();
  const auto refuse = [&](std::string_view key, std::string_view why, const std::string& allowed = "") {
    problems.push_back(
        {place_of(key, fault),
         fmt::format("{}fault {} {}", key.empty() ? "" : quote(key) + " in ", quote(fault.name), why),
         allowed});
  };
  if (worlds.contains("servers") && !scenario.programs.server && (has_programs || !worlds.contains("sim")))
    return refuse("", fmt::format("needs servers, in [nodes] with a \"port\": {}", kind.why_unsupported));
  if (worlds == "programs" && !has_programs)
    return refuse("", fmt::format("needs programs in [nodes]; {}", kind.why_unsupported));
  if (has_programs && !worlds.contains("servers") && !worlds.contains("programs"))
    return refuse("", "does not work with programs in [nodes]");
  if (has_programs && fault.traits().drops_responses && !scenario.programs.server)
    refuse("", "does not work with programs in [nodes], whose messages have no responses");
  if ((fault.effect == Effect::skews || fault.effect == Effect::steps) && has_programs &&
      scenario.programs.time == "real")
    refuse("", "needs virtual time: remove time = \"real\" from [nodes]");
  for (const Parameter& parameter : kind.known.declaration.parameters) {
    const bool needs_servers = parameter.needs == Parameter::Needs::servers;
    const bool is_met = needs_servers ? scenario.programs.server.has_value()
                                      : has_programs || parameter.needs == Parameter::Needs::nothing;
    if (!is_met && fault.has(parameter.name) &&
        (parameter.choices.empty() || !fault.is(parameter.name, parameter.fallback)))
      refuse(parameter.name,
             fmt::format("needs {}: {}",
                         needs_servers ? "servers, in [nodes] with a \"port\"" : "programs in [nodes]",
                         parameter.why_needs));
  }
  if (const std::optional<Takedown> takedown = takedown_in(fault);
      takedown && takedown->moves && !fault.has(kRestart))
    refuse("address", "needs \"restart_after\": a node that stays down gets no new address");
  if (fault.traits().moves && scenario::has_one_host(scenario))
    refuse("address", "cannot be \"new\" with \"one_host\": all nodes have the same address");
  else if (fault.traits().moves && scenario::has_fixed_addresses(scenario.programs))
    refuse("address", "cannot be \"new\" if containers have fixed addresses");
  if (const std::optional<Subnet>& subnet = scenario.programs.subnet;
      fault.traits().moves && subnet && subnet->capacity() < 2 * scenario.cluster.nodes)
    refuse("address", "cannot be \"new\": \"subnet\" in [nodes] is too small for two addresses of each node");
  if (fault.to.kind == scenario::Selector::Kind::initiator && !scenario.programs.server)
    refuse("to", "cannot be \"initiator\": the initiator receives no messages, except from servers");
  if (fault.when && !has_programs)
    refuse("when", "needs programs in [nodes]: a built-in protocol has no log");
  if (fault.when && fault.effect == Effect::settles)
    refuse("when", "is not for settle: a round ends at a fixed time");
  if (fault.when && scenario::expects_recovery(scenario))
    refuse("when", "moves the end of the faults, so no expectation can have \"recovery\"");
  if (fault.when && std::ranges::contains(scenario.expectations, fault.name, &scenario::Expectation::during))
    refuse("when", "moves the fault, so no expectation can have it in \"during\"");
  if (fault.effect == Effect::joins && !scenario::roles_in(fault).empty())
    return refuse("nodes", "cannot have a role: a node that has not joined has none");
  if (kind.misfits != nullptr)
    for (const scenario::ParameterConflict& misfit : kind.misfits(fault, scenario))
      refuse(misfit.key, misfit.why, misfit.allowed);
}

std::vector<Kind> with_traits(std::vector<Kind> all) {
  for (Kind& kind : all)
    if (kind.known.traits == nullptr) kind.known.traits = usual_traits;
  return all;
}

}  // namespace

const std::vector<Kind>& kinds() {
  static const std::vector<Kind> table = with_traits({ROW(action),   ROW(burst),      ROW(churn),
                                                      ROW(corrupt),  ROW(delay),      ROW(disk),
                                                      ROW(dns),      ROW(drop),       ROW(duplicate),
                                                      ROW(hold),     ROW(http_error), ROW(idle_timeout),
                                                      ROW(join),     ROW(kill),       ROW(partition),
                                                      ROW(pause),    ROW(power_off),  ROW(reorder),
                                                      ROW(reset),    ROW(settle),     ROW(skew),
                                                      ROW(slice),    ROW(slow),       ROW(stale),
                                                      ROW(stall),    ROW(stop),       ROW(stray_connection),
                                                      ROW(throttle), ROW(upgrade)});
  return table;
}

const Kind& kind_of(const scenario::Fault& rule) { return kind_named(rule.kind); }

const Kind& kind_named(std::string_view name) {
  for (const Kind& kind : kinds())
    if (kind.known.declaration.name == name) return kind;
  HEARSAY_CHECK(false, "no such kind of fault: " + std::string(name));
}

std::pair<const Kind*, const FaultGenerator*> generator_named(std::string_view name) {
  for (const Kind& kind : kinds())
    for (const FaultGenerator& generator : kind.generators)
      if (generator.name == name) return {&kind, &generator};
  return {};
}

bool is_lasting(const scenario::Fault& rule) {
  const scenario::FaultKind& kind = kind_of(rule).known;
  return kind.lasting && !rule.has(kind.momentary_with);
}

TargetTraffic target_of(const scenario::Fault& rule) {
  const Kind& kind = kind_of(rule);
  return kind.target_of != nullptr ? kind.target_of(rule) : kind.target;
}

Templates templates_of(const scenario::Fault& rule) {
  const Kind& kind = kind_of(rule);
  return kind.templates_of != nullptr ? kind.templates_of(rule)
                                      : Templates{std::string(kind.instruction), std::string(kind.narration)};
}

std::optional<Takedown> takedown_in(const scenario::Fault& rule) {
  const auto how = kind_of(rule).takes_down;
  return how == nullptr ? std::nullopt : std::optional(takedown_of(rule, how(rule)));
}

LongestDuration longest_delay_in(const scenario::Scenario& scenario) {
  LongestDuration max = {0};
  const auto inspect = [&](const scenario::Fault* last) {
    Duration sum = 0;
    for (const LongestDuration& longest : longest_of(scenario, last)) {
      sum += longest.duration;
      max.bounded = max.bounded && longest.bounded;
    }
    max.duration = std::max(max.duration, sum);
  };
  inspect(nullptr);
  for (const scenario::Fault& fault : scenario.faults)
    if (kind_of(fault).longest_delay != nullptr) inspect(&fault);
  return max;
}

std::vector<InputProblem> problems(const scenario::Scenario& scenario) {
  std::vector<InputProblem> problems;
  check_delays(scenario, problems);
  check_every(scenario, problems);
  for (const scenario::Fault& fault : scenario.faults) check_world(fault, scenario, problems);
  check_traffic_filters(scenario, problems);
  return problems;
}

}  // namespace hearsay::faults
