// Fits a baseline to the scenario of today.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "compare/check_sides.hpp"
#include "compare/compared_runs.hpp"
#include "compare/earlier_presets.hpp"
#include "regression/old_samples.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/groups.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::compare {
namespace {

using baseline::Baseline;
using baseline::BaselineEntry;
using scenario::Scenario;

/// Whether two values mean the same, such as "20%" and "0.2".
bool says_the_same(const std::string& a, const std::string& b) {
  const std::optional<double> share = parse_share(a);
  return a == b || (share && share == parse_share(b));
}

/// Compose names images and hosts after the project, and that after its folder. So only the id of an image
/// counts, and hosts count only if they are more than renamed.
bool is_only_renamed(const std::string& key, const Keys& before, const Keys& now) {
  constexpr std::string_view kNames = "nodes.names.";
  const auto named_nodes = [&](const Keys& keys) {
    std::multiset<std::string> all;
    for (const auto& [name, nodes] : keys)
      if (name.starts_with(kNames)) all.insert(nodes);
    return all;
  };
  if (!before.contains(key) || !now.contains(key))
    return key.starts_with(kNames) && named_nodes(before) == named_nodes(now);
  const auto id_in = [&key](const Keys& keys) { return keys.at(key).substr(keys.at(key).rfind('#') + 1); };
  return key.ends_with(".image") && id_in(before) == id_in(now);
}

/// A baseline may spell out a secret that no scenario of today has.
std::string format_without_secrets(const std::string& key, const Keys& before, const Scenario& today) {
  const std::string& value = before.at(key);
  if (value.find("<secret:") != std::string::npos) return shortened(value);
  std::string text = scenario::without_secrets(value, scenario::secrets_in_variable(key, value));
  const std::string placeholder = '{' + key.substr(key.rfind('.') + 1) + '}';  // as in "--password {word}"
  for (const auto& [other, use] : before)
    if (const std::size_t at = use.find(placeholder); at != std::string::npos)
      text = scenario::without_secrets(
          text,
          scenario::secrets_in_variable(other, std::string(use).replace(at, placeholder.size(), value)));
  return shortened(scenario::without_secrets(text, scenario::secrets_of(today)));
}

void tell_changes(const BaselineEntry& before, const std::string& program, CheckJob& work) {
  if (before.program != program)
    work.notes.push_back(fmt::format("{} {}, this is {}",
                                     work.against ? "the other program is" : "the baseline was measured by",
                                     before.program, program));
  std::set<std::string> names;
  for (const auto& [key, value] : before.keys) names.insert(key);
  for (const auto& [key, value] : work.keys) names.insert(key);
  for (const std::string& key : names) {
    const auto value_in = [&](const Keys& keys) {
      const auto found = keys.find(key);
      return found == keys.end() ? "not set" : found->second;
    };
    if (says_the_same(value_in(before.keys), value_in(work.keys))) continue;
    if (scenario::has_containers(work.scenario.programs) && is_only_renamed(key, before.keys, work.keys))
      continue;
    const std::string was =
        before.keys.contains(key) ? format_without_secrets(key, before.keys, work.scenario) : "not set";
    const std::string now = shortened(value_in(work.keys));
    work.notes.push_back(was == now ? fmt::format("{} has changed, and still begins with {}", key, now)
                                    : fmt::format("{} was {}, and is now {}", key, was, now));
  }
}

}  // namespace

void compare_keys(BaselineEntry& before, const CheckTerms& terms, CheckJob& work) {
  if (before.method == metrics::MeasurementMethod::first && work.keys.contains("publish.retry"))
    before.keys["publish.retry"] = "false";
  if (before.keys.contains("gossip.like")) before.keys.erase("gossip.protocol");  // see entry_of_baseline
  for (auto& [key, value] : before.keys)
    if (work.keys.contains(key) && scenario::differ_only_in_secrets(value, work.keys.at(key)))
      value = work.keys.at(key);
  tell_changes(before, terms.program, work);
  const bool loses = std::ranges::min(before.samples.committed) < before.samples.versions;
  const regression::MeasurementContext measuring = {
      before.method, !work.scenario.programs.command.empty(),
      regression::has_effect(before.keys, scenario::Effect::stops), loses,
      before.world == "live" && regression::has_effect(before.keys, scenario::Effect::pauses)};
  regression::keep_comparable(before.samples, measuring);
}

void attach(BaselineEntry before, const CheckTerms& terms, CheckJob& work) {
  const bool is_first = before.method == metrics::MeasurementMethod::first;
  const bool has_earlier_preset =
      before.keys.contains("gossip.like") && !before.keys.contains("gossip.protocol");
  compare_keys(before, terms, work);
  if (has_earlier_preset && uses_preset(work.scenario)) {
    std::ranges::move(use_earlier_preset(work.scenario), std::back_inserter(work.set));
    work.notes.push_back(fmt::format(
        "that release had a simpler built-in protocol for {}, so this check runs with that protocol, swim{}",
        work.keys.at("gossip.like"),
        work.against ? "" : "; --update moves the baseline to today's protocol"));
  }
  if (is_first && set_retry_as_at_first(work.scenario)) {
    work.set.emplace_back("publish.retry=false");
    work.notes.emplace_back(
        "that release never sent a version again, so this check runs with publish.retry = false");
  }
  if (before.world == "live" && work.scenario.programs.command.empty() && !before.clock_waits)
    work.gaps.push_back(fmt::format(
        "the live runs of that earlier release may hold the machine's lag, which can hide a regression{}",
        work.against ? "" : "; --update renews the baseline"));
  work.runs = std::min(work.runs, static_cast<std::uint32_t>(before.samples.runs()));
  work.before = std::move(before);
}

std::string time_of(const metrics::Outcome& outcome) {
  if (!outcome.programs) return "";
  return outcome.lag ? "real" : "virtual";
}

/// The keys of a preset also name its protocol, which tells them from those of the earlier presets.
baseline::BaselineEntry entry_of_baseline(const CheckJob& work, const metrics::Outcome& outcome,
                                          const CheckTerms& terms) {
  Keys keys = work.keys;
  if (keys.contains("gossip.like")) keys["gossip.protocol"] = work.scenario.gossip.protocol;
  return {.program = terms.program,
          .world = work.scenario.world,
          .commit = regression::scale_of(work.scenario).at("cluster.commit"),
          .keys = std::move(keys),
          .samples = regression::samples_of(work.scenario, outcome),
          .time = time_of(outcome),
          .clock_waits = outcome.clock.has_value()};
}

std::vector<std::string> mismatches(const BaselineEntry& before, const Scenario& scenario) {
  std::vector<std::string> all;
  const Keys then =
      regression::scale_of(before.world, before.samples.nodes, before.commit, before.samples.versions);
  for (const auto& [key, now] : regression::scale_of(scenario))
    if (then.at(key) != now) all.push_back(fmt::format("{} is {} and was {}", key, now, then.at(key)));
  return all;
}

void attach_baseline(const Baseline& baseline, const CheckTerms& terms, std::vector<CheckJob>& all) {
  std::vector<InputProblem> problems;
  for (CheckJob& work : all) {
    const auto found = baseline.find(work.scenario.name);
    if (found == baseline.end()) continue;
    leave_out_gained_invariants(found->second, work);
    attach(found->second, terms, work);
    for (const std::string& why : mismatches(found->second, work.scenario))
      problems.push_back(
          {{work.scenario.file},
           fmt::format("{} in {}: these cannot be compared; measure a new baseline with --update", why,
                       terms.baseline)});
  }
  if (!problems.empty()) throw InputError(std::move(problems));
}

}  // namespace hearsay::compare
