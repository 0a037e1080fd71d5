#include "faults/kinds.hpp"

#include "base/check.hpp"
#include "base/random_duration.hpp"
#include "base/units.hpp"
#include "faults/aim.hpp"

namespace hearsay::faults {
namespace {

// Delays are counted in 32 bits of microseconds, which hold 71 minutes.
constexpr Duration kMostDelay = kHour;

// The least `every` of a fault that acts on nodes or draws them anew. No world could keep up with less.
constexpr Duration kLeastEvery = kMillisecond;

/// The longest latency, then the longest delay of every fault. For one message, all of them may add up.
std::vector<Longest> longest_of(const scenario::Scenario& scenario) {
  Longest longest = Longest::of(scenario.network.latency.value_or(DurationModel{}));
  for (const scenario::LatencyGroup& group : scenario.network.groups)
    if (const Longest other = Longest::of(group.latency); other.duration > longest.duration) longest = other;
  std::vector<Longest> all = {longest};
  for (const scenario::Fault& fault : scenario.faults)
    if (const auto longest_delay = kind_of(fault).longest_delay) all.push_back(longest_delay(fault));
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

void check_delays(const scenario::Scenario& scenario, std::vector<Problem>& problems) {
  Duration most = 0;
  bool bounded = true;
  for (const Longest& longest : longest_of(scenario)) {
    most += longest.duration;
    bounded = bounded && longest.bounded;
  }
  if (most <= kMostDelay) return;
  Location last = scenario.network.where;
  for (const scenario::Fault& fault : scenario.faults)
    if (kind_of(fault).longest_delay != nullptr) last = place_of_delay(fault);
  problems.push_back({last,
                      "latency and delays add up to " + format_duration(most) + "; at most 1h is allowed" +
                          (bounded ? "" : "; a \"max\" would bound them"),
                      "at most 1h"});
}

/// Whether one of the fault's sides is drawn anew for each opening.
bool draws_sides(const scenario::Fault& fault) {
  for (const auto& [name, value] : fault.parameters)
    if (const auto* all = std::get_if<std::vector<scenario::Sides>>(&value))
      for (const scenario::Sides& sides : *all)
        if (sides.a.drawn_anew() || sides.b.drawn_anew()) return true;
  return false;
}

bool acts_or_draws(const scenario::Fault& fault) {
  return kind_of(fault).on_nodes != nullptr || fault.from.drawn_anew() || fault.to.drawn_anew() ||
         draws_sides(fault);
}

void check_every(const scenario::Scenario& scenario, std::vector<Problem>& problems) {
  for (const scenario::Fault& fault : scenario.faults)
    if (fault.window.every != 0 && fault.window.every < kLeastEvery && acts_or_draws(fault))
      problems.push_back({place_of("every", fault),
                          "\"every\" in fault \"" + fault.name + "\" must be at least 1ms, not " +
                              format_duration(fault.window.every),
                          "at least 1ms"});
}

/// Programs decide themselves what they send. In real time their clock is that of the machine.
void check_programs(const scenario::Scenario& scenario, std::vector<Problem>& problems) {
  if (scenario.programs.command.empty()) return;
  for (const scenario::Fault& fault : scenario.faults) {
    if (fault.effect == Effect::skews && scenario.programs.time == "real")
      problems.push_back({fault.where, "fault \"" + fault.name +
                                           "\" needs virtual time: remove time = \"real\" from [nodes]"});
    const bool of_responses =
        fault.kind == "drop" && !fault.is("what", "request") && !scenario.programs.server;
    const bool works = kind_of(fault).known.declaration.worlds.find("programs") != std::string_view::npos;
    if (works && !of_responses) continue;
    problems.push_back({fault.where, "fault \"" + fault.name + "\" does not work with programs in [nodes]" +
                                         (of_responses ? ", whose messages have no responses" : "")});
  }
}

void check_models(const scenario::Scenario& scenario, std::vector<Problem>& problems) {
  if (!scenario.programs.command.empty()) return;
  for (const scenario::Fault& fault : scenario.faults)
    if (kind_of(fault).known.declaration.worlds == "programs")
      problems.push_back(
          {fault.where,
           "fault \"" + fault.name +
               "\" needs programs in [nodes]; to restart the nodes of a model, use kind = \"kill\""});
}

}  // namespace

const std::vector<Kind>& kinds() {
// Declares the function of a fault, and calls it.
#define ROW(name)       \
  [] {                  \
    extern Kind name(); \
    return name();      \
  }()
  static const std::vector<Kind> table = {ROW(burst), ROW(churn),     ROW(corrupt),  ROW(delay),
                                          ROW(drop),  ROW(duplicate), ROW(kill),     ROW(partition),
                                          ROW(pause), ROW(reorder),   ROW(reset),    ROW(skew),
                                          ROW(slow),  ROW(stale),     ROW(throttle), ROW(upgrade)};
#undef ROW
  return table;
}

const Kind& kind_of(const scenario::Fault& rule) { return kind_named(rule.kind); }

const Kind& kind_named(std::string_view name) {
  for (const Kind& kind : kinds())
    if (kind.known.declaration.name == name) return kind;
  HEARSAY_CHECK(false, "no such kind of fault: " + std::string(name));
}

std::pair<const Kind*, const Drawing*> drawing_named(std::string_view name) {
  for (const Kind& kind : kinds())
    for (const Drawing& drawing : kind.drawings)
      if (drawing.name == name) return {&kind, &drawing};
  return {};
}

std::vector<Problem> problems(const scenario::Scenario& scenario) {
  std::vector<Problem> problems;
  check_delays(scenario, problems);
  check_every(scenario, problems);
  check_programs(scenario, problems);
  check_models(scenario, problems);
  check_aims(scenario, problems);
  return problems;
}

}  // namespace hearsay::faults
