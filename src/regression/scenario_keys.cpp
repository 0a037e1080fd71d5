#include "regression/scenario_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/wording.hpp"
#include "regression/samples.hpp"
#include "scenario/key_role.hpp"
#include "scenario/keys.hpp"

namespace hearsay::regression {
namespace {

/// Whether the named kind of fault acts on nodes. Returns false for an unknown kind, which a baseline from
/// another release may have.
bool acts_on_nodes(const std::string& name) {
  for (const faults::Kind& kind : faults::kinds())
    if (kind.known.declaration.name == name) return kind.on_nodes != nullptr;
  return false;
}

/// Returns the keys of each fault on nodes, without its name.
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

using scenario::KeyRole;

bool agree_in(std::initializer_list<KeyRole> roles, const Keys& one, const Keys& other) {
  return scenario::keys_with(roles, one) == scenario::keys_with(roles, other);
}

Keys written_keys(const scenario::Scenario& scenario) {
  return scenario.written ? scenario::keys_of(*scenario.written) : Keys();
}

}  // namespace

Keys rules_of(const scenario::Scenario& scenario) {
  Keys keys;
  for (const scenario::Fault& fault : scenario.faults)
    for (const auto& [key, value] : scenario::keys_of(fault.written))
      keys[fmt::format("fault.{}.{}", fault.name, key)] = value;
  for (auto [i, expectation] : std::views::enumerate(scenario.expectations)) {
    keys[fmt::format("expect.{}.that", i + 1)] = expectation.that;
    if (!expectation.during.empty()) keys[fmt::format("expect.{}.during", i + 1)] = expectation.during;
  }
  return keys;
}

bool same_node_faults(const Keys& before, const scenario::Scenario& now) {
  return node_faults(before) == node_faults(rules_of(now));
}

Keys scale_of(const std::string& world, NodeId nodes, const std::string& commit, std::uint64_t versions) {
  return {{"world", world},
          {"cluster.nodes", fmt::to_string(nodes)},
          {"cluster.commit", commit},
          {"publish.versions", fmt::to_string(versions)}};
}

Keys scale_of(const scenario::Scenario& scenario) {
  return scale_of(scenario.world, scenario.cluster.nodes,
                  scenario.cluster.commit == scenario::CommitRule::all ? "all" : "alive",
                  scenario.publish.versions);
}

bool needs_same_metrics(const Keys& before, const Keys& now) {
  return agree_in({KeyRole::fault, KeyRole::semantics}, before, now);
}

bool has_same_load(const Keys& before, const Keys& now) {
  return needs_same_metrics(before, now) && agree_in({KeyRole::network, KeyRole::load}, before, now);
}

bool have_same_faults_and_network(const scenario::Scenario& one, const scenario::Scenario& other) {
  const auto faults_of = [](const scenario::Scenario& each) {
    std::multiset<std::string> all;
    for (const scenario::Fault& fault : each.faults) all.insert(faults::description_of(fault, each, false));
    return all;
  };
  return faults_of(one) == faults_of(other) &&
         agree_in({KeyRole::network}, written_keys(one), written_keys(other));
}

bool have_same_conditions(const scenario::Scenario& one, const scenario::Scenario& other) {
  return scale_of(one) == scale_of(other) && rules_of(one) == rules_of(other) &&
         agree_in({KeyRole::network, KeyRole::load, KeyRole::fault}, written_keys(one), written_keys(other));
}

bool has_expectation(const Keys& keys, const std::string& text) {
  constexpr std::string_view kThat = ".that";
  const auto is_same = [&](const auto& key) {
    if (key.first.starts_with("expect.") && key.first.ends_with(".after_heal")) {
      const auto longest = parse_duration(key.second);
      return longest && text == "recovery <= " + format_duration(*longest);
    }
    if (!key.first.starts_with("expect.") || !key.first.ends_with(kThat)) return false;
    const auto during = keys.find(key.first.substr(0, key.first.size() - kThat.size()) + ".during");
    return same_expectation(text_of(key.second, during == keys.end() ? "" : during->second), text);
  };
  return std::ranges::any_of(keys, is_same);
}

}  // namespace hearsay::regression
