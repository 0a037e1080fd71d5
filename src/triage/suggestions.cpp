#include "triage/suggestions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "runner/load.hpp"
#include "runner/progress.hpp"
#include "scenario/words.hpp"
#include "scenario/written.hpp"
#include "workload/kinds.hpp"

namespace hearsay::triage {
namespace {

using metrics::Outcome;
using metrics::VersionRecord;
using page::Suggestion;
using runner::Runner;
using scenario::Scenario;

constexpr int kManyRounds = 10;  // A deadline of fewer gossip rounds than this may be too short.

/// A variant of the scenario to try. `with` describes the change to the user.
struct Changed {
  std::string with;
  Scenario scenario;
  bool only_if_it_saves = false;          // Whether to report the change only if it saves a version.
  std::vector<std::string> without = {};  // The names of the removed faults.
};

/// Whether the built-in protocol keeps sending until all nodes have every version.
bool continues(const Scenario& scenario) {
  const auto protocol = std::ranges::find(protocol::protocols(), scenario.gossip.protocol,
                                          [](const protocol::Kind& kind) { return kind.declaration.name; });
  return scenario.programs.command.empty() && (protocol->delivers || scenario.gossip.has("exchange"));
}

bool any_lost(const Outcome& outcome, bool (*how)(const VersionRecord&)) {
  return std::ranges::any_of(outcome.versions, [how](const VersionRecord& version) {
    return version.end == metrics::VersionEnd::lost && how(version);
  });
}

/// Returns the scenario without the named faults.
Changed without(const std::vector<std::string_view>& names, const Scenario& scenario) {
  Changed changed = {"without " + listed(names, "and"), scenario, false, {names.begin(), names.end()}};
  std::erase_if(changed.scenario.faults,
                [&](const scenario::Fault& fault) { return std::ranges::contains(names, fault.name); });
  return changed;
}

/// Returns one variant for each fault, without that fault. If there are more than `max` faults, only those
/// that hit most get a variant.
std::vector<Changed> without_each_fault(const Scenario& scenario, const Outcome& before, std::size_t max) {
  std::vector<metrics::FaultHits> faults = before.faults;
  if (faults.size() > max) {
    std::ranges::stable_sort(faults, std::greater(), &metrics::FaultHits::hit);
    faults.resize(max);
  }
  std::vector<Changed> all;
  all.reserve(faults.size());
  for (const metrics::FaultHits& fault : faults) all.push_back(without({fault.name}, scenario));
  return all;
}

void more_of(const char* parameter, const Scenario& scenario, std::vector<Changed>& all) {
  if (auto more = with_one_more(parameter, scenario))
    all.push_back({fmt::format("{} {}", parameter, more->gossip.get<std::uint64_t>(parameter)), *more});
}

/// Adds a variant with twice the value of `retransmit`. The protocol `swim` sends each version a limited
/// number of times. Raising that limit helps against message loss, whereas a greater fanout only reaches it
/// sooner.
void more_sends(const Scenario& scenario, std::vector<Changed>& all) {
  if (!scenario.gossip.has("retransmit")) return;
  const std::uint64_t twice = 2 * scenario.gossip.get<std::uint64_t>("retransmit");
  all.push_back({fmt::format("retransmit {}", twice), scenario});
  all.back().scenario.gossip.parameters["retransmit"] = twice;
}

void half_of(const char* parameter, const Scenario& scenario, std::vector<Changed>& all) {
  const Duration half = scenario.gossip.has(parameter) ? scenario.gossip.get<Duration>(parameter) / 2 : 0;
  if (half == 0) return;
  all.push_back({fmt::format("{} {}", parameter, format_duration(half)), scenario});
  all.back().scenario.gossip.parameters[parameter] = half;
}

/// Adds a variant with a full-mesh topology. Hearsay knows no protocol parameters of a program, but a
/// broadcast program may use the topology that it is given.
void more_neighbours(const Scenario& scenario, std::vector<Changed>& all) {
  if (!workload::kind_named(scenario.programs.workload).words.topology ||
      scenario.programs.topology == "total")
    return;
  all.push_back({"nodes.topology = \"total\"", scenario});
  all.back().scenario.programs.topology = "total";
}

/// Adds a variant that replaces `push` with `push-pull`, which continues until all nodes have every version.
void add_push_pull(const Scenario& scenario, std::vector<Changed>& all) {
  if (scenario.gossip.protocol != "push") return;
  scenario::Table written = *scenario.written;
  // Only `push` accepts this key.
  if (scenario::Member* gossip = written.find("gossip"))
    std::get<scenario::Table>(gossip->node.value).erase("first");
  Scenario changed =
      runner::load_text(scenario::to_toml(written), scenario.file, {"gossip.protocol=push-pull"});
  scenario::set_seed(changed, scenario.seed);
  changed.expectations.clear();
  all.push_back({std::string(kPushPull), std::move(changed)});
}

std::vector<Changed> other_changes(const Scenario& scenario, const Outcome& before) {
  std::vector<Changed> all;
  if (scenario.programs.command.empty()) {
    more_of("fanout", scenario, all);
    more_of("rounds", scenario, all);
    more_sends(scenario, all);
    half_of("exchange", scenario, all);
    add_push_pull(scenario, all);
  } else {
    more_neighbours(scenario, all);
  }
  if (scenario.gossip.has("interval") &&
      scenario.publish.deadline < kManyRounds * scenario.gossip.get<Duration>("interval"))
    half_of("interval", scenario, all);
  if (!scenario.publish.retry && any_lost(before, [](const auto& lost) { return lost.never_entered(); })) {
    all.push_back({"publish.retry = true", scenario});
    all.back().scenario.publish.retry = true;
  }
  const bool came_late = any_lost(before, [](const auto& lost) { return lost.holding == lost.required; });
  const bool may_come =
      continues(scenario) && any_lost(before, [](const auto& lost) { return lost.deliveries > 0; });
  if (came_late || may_come) {
    const Duration deadline = 2 * scenario.publish.deadline;
    all.push_back({"publish.deadline = " + format_duration(deadline), scenario, !came_late});
    all.back().scenario.publish.deadline = deadline;
  }
  return all;
}

Suggestion suggestion_of(const Changed& changed, const Outcome& before, const Outcome& after) {
  const std::vector<Version> lost = lost_in(before);
  const std::vector<Version> still = lost_in(after);
  Suggestion suggestion = {.with = changed.with, .without = changed.without};
  std::ranges::set_difference(lost, still, std::back_inserter(suggestion.saves));
  std::ranges::set_difference(still, lost, std::back_inserter(suggestion.loses));
  suggestion.messages = static_cast<double>(after.messages.sent) /
                        static_cast<double>(std::max<std::uint64_t>(before.messages.sent, 1));
  return suggestion;
}

/// Returns the scenario as `run_again` runs it: built-in nodes move to the simulation.
Scenario repeatable(Scenario scenario) {
  if (scenario.programs.command.empty()) scenario.world = "sim";
  return scenario;
}

/// Runs the scenario. Returns nothing if it does not fit in memory, or if the user interrupts.
std::optional<Outcome> run_if_possible(Runner& runner, const Scenario& scenario) {
  runner::RunWatcher watch;
  runner::Runs run = runner.run({repeatable(scenario)}, watch);
  return runner::outcome_unless_refused(run) == nullptr ? std::nullopt : std::move(run.outcome);
}

/// Runs each variant that fits in memory, and returns the resulting suggestions.
std::vector<Suggestion> try_each(Runner& runner, const std::vector<Changed>& changed, const Outcome& before,
                                 bool has_other_seeds, runner::ProgressLine& line) {
  std::vector<Scenario> scenarios;
  scenarios.reserve(changed.size());
  for (const Changed& each : changed) scenarios.push_back(repeatable(each.scenario));
  const auto report_progress = [&](std::size_t i) {
    if (i >= changed.size()) return;
    line.say("trying " + changed[i].with, static_cast<double>(i) / static_cast<double>(changed.size()));
  };
  std::vector<std::pair<const Changed*, Suggestion>> found;
  const auto take = [&](std::size_t i, const runner::Runs& run) {
    report_progress(i + 1);
    const Outcome* const after = runner::outcome_unless_refused(run);
    // Discard a variant in which more nodes crash. It loses less only because fewer nodes need each version.
    if (after == nullptr || (after->programs && after->programs->count_of(checks::kCrashes) >
                                                    before.programs->count_of(checks::kCrashes)))
      return true;
    Suggestion suggestion = suggestion_of(changed[i], before, *after);
    if (!changed[i].only_if_it_saves || !suggestion.saves.empty())
      found.emplace_back(&changed[i], std::move(suggestion));
    return true;
  };
  report_progress(0);
  runner::RunWatcher watch;
  runner.run_each(scenarios, take, watch);
  std::vector<Suggestion> all;
  for (auto& [change, suggestion] : found) {
    if (has_other_seeds) suggestion.usual = usual_rate(runner, change->scenario);
    all.push_back(std::move(suggestion));
  }
  return all;
}

/// Handles versions that several faults would each lose, so that removing one fault does not save them. Finds
/// a minimal set of faults whose joint removal does. `alone` has the results of removing each single fault.
std::vector<Changed> without_several_faults(Runner& runner, const Scenario& scenario, const Outcome& before,
                                            const std::vector<Suggestion>& alone) {
  std::vector<Version> unsaved = lost_in(before);
  for (const Suggestion& suggestion : alone)
    std::erase_if(unsaved,
                  [&](Version version) { return std::ranges::binary_search(suggestion.saves, version); });
  if (scenario.faults.size() < 2 || unsaved.empty()) return {};
  const auto saved_without = [&](const std::vector<std::string_view>& names) -> std::ptrdiff_t {
    const std::optional<Outcome> after = run_if_possible(runner, without(names, scenario).scenario);
    if (!after) return 0;
    const std::vector<Version> still = lost_in(*after);
    return std::ranges::count_if(
        unsaved, [&](Version version) { return !std::ranges::binary_search(still, version); });
  };
  std::vector<std::string_view> names = scenario::names_of(scenario.faults, &scenario::Fault::name);
  const std::ptrdiff_t max = saved_without(names);
  if (max == 0) return {};
  for (const scenario::Fault& fault : scenario.faults) {
    std::vector<std::string_view> fewer = names;
    std::erase(fewer, fault.name);
    if (fewer.size() > 1 && saved_without(fewer) >= max) names = std::move(fewer);
  }
  return {without(names, scenario)};
}

/// Finds the smallest value of the parameter with which no version is lost. Returns nothing if an increase by
/// one suffices (that is suggested already), or if `kMaxSteps` increases do not.
std::optional<Suggestion> enough_of(Runner& runner, const char* parameter, const Scenario& scenario,
                                    const Outcome& before, bool has_other_seeds) {
  constexpr int kMaxSteps = 8;
  constexpr std::uint64_t kMaxMessages = 10'000'000;
  if (!scenario.programs.command.empty() || before.messages.sent > kMaxMessages) return {};
  std::optional<Scenario> more = scenario;
  for (int step = 1; step <= kMaxSteps; ++step) {
    more = with_one_more(parameter, *more);
    const std::optional<Outcome> after = more ? run_if_possible(runner, *more) : std::nullopt;
    if (!after) return {};
    if (!lost_in(*after).empty()) continue;
    if (step == 1) return {};
    const std::string with = fmt::format("{} {}", parameter, more->gossip.get<std::uint64_t>(parameter));
    Suggestion suggestion = suggestion_of({with, *more}, before, *after);
    if (has_other_seeds) suggestion.usual = usual_rate(runner, *more);
    return suggestion;
  }
  return {};
}

}  // namespace

/// Raising the nodes' `fanout` also raises the initiator's, unless the scenario sets `publish.fanout` itself.
std::optional<Scenario> with_one_more(const char* parameter, const Scenario& scenario) {
  if (!scenario.gossip.has(parameter)) return {};
  const std::uint64_t more = scenario.gossip.get<std::uint64_t>(parameter) + 1;
  Scenario changed = scenario;
  changed.gossip.parameters[parameter] = more;
  if (std::string_view(parameter) != "fanout") return changed;
  if (more > scenario.cluster.nodes) return {};
  const bool is_own = scenario.written && (*scenario.written)["publish"].table().find("fanout") != nullptr;
  if (!is_own && scenario.publish.fanout + 1 == more)
    changed.publish.fanout = static_cast<std::uint32_t>(more);
  return changed;
}

std::vector<Version> lost_in(const Outcome& outcome) {
  std::vector<Version> lost;
  for (const VersionRecord& version : outcome.versions)
    if (version.end == metrics::VersionEnd::lost) lost.push_back(version.version);
  return lost;
}

Outcome run_again(Runner& runner, const Scenario& scenario, metrics::EventSink* events) {
  return runner::run_once(runner, repeatable(scenario), events);
}

std::optional<double> usual_rate(Runner& runner, Scenario scenario) {
  constexpr int kMaxSeeds = 100;
  constexpr std::uint64_t kMaxMessages = 1'000'000;
  if (!scenario.programs.command.empty()) return {};
  std::uint64_t committed = 0;
  std::uint64_t published = 0;
  std::uint64_t messages = 0;
  for (int run = 0; run < kMaxSeeds && messages < kMaxMessages && !runner.interrupted(); ++run) {
    ++scenario.seed;
    const Outcome outcome = run_again(runner, scenario);
    messages += outcome.messages.sent;
    published += outcome.versions.size();
    committed += outcome.versions.size() - lost_in(outcome).size();
  }
  return static_cast<double>(committed) / static_cast<double>(std::max<std::uint64_t>(published, 1));
}

std::vector<Suggestion> suggestions(Runner& runner, const Scenario& scenario, const Outcome& before,
                                    runner::Listener& listener, std::optional<std::size_t> max_faults) {
  const bool has_other_seeds = !max_faults;
  const std::size_t tried = max_faults.value_or(scenario.faults.size());
  Scenario bare = scenario;
  bare.expectations.clear();   // An expectation may name a fault that is removed.
  bare.programs.logs.clear();  // The log files belong to the original run.
  runner::ProgressLine line(listener);
  std::vector<Suggestion> all =
      try_each(runner, without_each_fault(bare, before, tried), before, has_other_seeds, line);
  line.say("trying without several faults");
  std::vector<Changed> changed;
  if (tried >= scenario.faults.size()) changed = without_several_faults(runner, bare, before, all);
  std::ranges::move(other_changes(bare, before), std::back_inserter(changed));
  if (runner.interrupted()) return {};
  std::ranges::move(try_each(runner, changed, before, has_other_seeds, line), std::back_inserter(all));
  if (runner.interrupted()) return {};
  for (const char* parameter : {"fanout", "rounds"}) {
    line.say(fmt::format("raising {} until nothing is lost", parameter));
    if (const auto enough = enough_of(runner, parameter, bare, before, has_other_seeds))
      all.push_back(*enough);
  }
  std::ranges::stable_sort(all, {}, [](const Suggestion& suggestion) {
    const auto gain = static_cast<std::int64_t>(suggestion.saves.size()) -
                      static_cast<std::int64_t>(suggestion.loses.size());
    // The commit rate under other seeds, in whole percent.
    const double usual = std::round(100 * suggestion.usual.value_or(0));
    return std::tuple(-usual, -gain, suggestion.messages);
  });
  return all;
}

}  // namespace hearsay::triage
