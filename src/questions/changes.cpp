#include "questions/changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "programs/checks/after_load.hpp"
#include "scenario/keys.hpp"

namespace hearsay::questions {
namespace {

using verdict::Change;

/// Null if a baseline names a kind that this release does not know.
const faults::Kind* kind_of_fault(const std::string& name) {
  for (const faults::Kind& kind : faults::kinds())
    if (kind.known.declaration.name == name) return &kind;
  return nullptr;
}

bool acts_on_nodes(const std::string& name) {
  return kind_of_fault(name) != nullptr && kind_of_fault(name)->on_nodes != nullptr;
}

/// The keys of each fault on nodes, without its name.
std::multiset<Keys> node_faults(const Keys& keys) {
  constexpr std::string_view kKind = "kind";
  std::multiset<Keys> all;
  for (const auto& [key, value] : keys) {
    if (!key.starts_with("fault.") || !key.ends_with(".kind") || !acts_on_nodes(value)) continue;
    const std::string prefix = key.substr(0, key.size() - kKind.size());
    Keys fault;
    for (auto at = keys.lower_bound(prefix); at != keys.end() && at->first.starts_with(prefix); ++at)
      if (at->first != prefix + "name") fault[at->first.substr(prefix.size())] = at->second;
    all.insert(std::move(fault));
  }
  return all;
}

/// Whether the scenario had this expectation before.
bool is_known(const std::string& text, const verdict::Figures& before, const Keys& keys) {
  constexpr std::string_view kThat = ".that";
  const auto is_same = [&](const auto& key) {
    if (key.first.starts_with("expect.") && key.first.ends_with(".after_heal")) {
      const auto longest = parse_duration(key.second);
      return longest && text == "recovery <= " + format_duration(*longest);
    }
    if (!key.first.starts_with("expect.") || !key.first.ends_with(kThat)) return false;
    const auto during = keys.find(key.first.substr(0, key.first.size() - kThat.size()) + ".during");
    return verdict::same_expectation(verdict::text_of(key.second, during == keys.end() ? "" : during->second),
                                     text);
  };
  return std::ranges::any_of(keys, is_same) || std::ranges::any_of(before.facts, [&](const auto& fact) {
           return verdict::same_expectation(fact.first, text);
         });
}

}  // namespace

Keys rules_of(const scenario::Scenario& scenario) {
  Keys keys;
  for (const scenario::Fault& fault : scenario.faults)
    for (const auto& [key, value] : scenario::keys_of(fault.written))
      keys[fmt::format("fault.{}.{}", fault.name, key)] = value;
  for (std::size_t i = 0; i < scenario.expectations.size(); ++i) {
    const scenario::Expectation& expectation = scenario.expectations[i];
    keys[fmt::format("expect.{}.that", i + 1)] = expectation.that;
    if (!expectation.during.empty()) keys[fmt::format("expect.{}.during", i + 1)] = expectation.during;
  }
  return keys;
}

bool same_node_faults(const Keys& before, const scenario::Scenario& now) {
  return node_faults(before) == node_faults(rules_of(now));
}

bool kills_nodes(const Keys& keys) {
  return std::ranges::any_of(node_faults(keys), [](const Keys& fault) {
    return kind_of_fault(fault.at("kind"))->known.effect == scenario::Effect::stops;
  });
}

std::vector<Change> changes_since(const verdict::Figures& before, const Keys& keys, const report::Result& now,
                                  double error) {
  std::vector<Change> all =
      verdict::changes(before, now.scenario, now.outcome, error, same_node_faults(keys, now.scenario));
  for (std::size_t i = 0; i < now.judgement.expectations.size(); ++i) {
    const verdict::Judged& judged = now.judgement.expectations[i];
    const bool fails =
        judged.verdict == verdict::Verdict::fail && judged.severity == scenario::Severity::fail;
    const std::string text = verdict::text_of(judged.that, judged.during);
    if (fails && !is_known(text, before, keys))
      all.push_back(
          {.subject = text, .of = Change::Of::expectation, .worse = true, .seeds = {failing_seed(now, i)}});
  }
  return all;
}

std::vector<std::string> watch_traffic(scenario::Scenario& scenario) {
  const bool lasts_long_enough = scenario.clients.quiet.value_or(kNever) / 2 >= checks::kTimeAfterLoad;
  if (!scenario.programs.server || scenario.clients.watch || lasts_long_enough) return {};
  scenario.clients.watch = checks::kTimeAfterLoad;
  return {"clients.watch=" + format_duration(checks::kTimeAfterLoad)};
}

bool set_retry_as_at_first(scenario::Scenario& scenario) {
  const bool has_initiator = scenario.programs.command.empty() && scenario.publish.entries == 0;
  if (!has_initiator || scenario::keys_of(*scenario.written).contains("publish.retry")) return false;
  scenario.publish.retry = false;
  return true;
}

std::uint64_t failing_seed(const report::Result& result, std::size_t expectation) {
  const auto held = verdict::runs_that_hold(result.scenario, expectation, result.outcome);
  if (!held) return result.outcome.seed;
  return result.outcome.seed + static_cast<std::uint64_t>(std::ranges::find(*held, 0U) - held->begin());
}

}  // namespace hearsay::questions
