#include "regression/scenario_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "regression/samples.hpp"
#include "scenario/keys.hpp"

namespace hearsay::regression {
namespace {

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

bool has_effect(const Keys& keys, scenario::Effect effect) {
  return std::ranges::any_of(node_faults(keys), [effect](const Keys& fault) {
    return kind_of_fault(fault.at("kind"))->known.effect == effect;
  });
}

bool asks_the_same(Keys before, Keys now) {
  const auto is_other = [](const auto& key) {
    constexpr std::array kParts = {"fault.",       "publish.versions", "nodes.write",  "nodes.read",
                                   "nodes.delete", "nodes.members",    "nodes.agree",  "nodes.forbid",
                                   "nodes.check",  "nodes.durable",    "nodes.expires"};
    return std::ranges::none_of(kParts, [&](const char* part) { return key.first.starts_with(part); });
  };
  std::erase_if(before, is_other);
  std::erase_if(now, is_other);
  return before == now;
}

bool has_same_load(Keys before, Keys now) {
  if (!asks_the_same(before, now)) return false;
  const auto is_other = [](const auto& key) {
    constexpr std::array kParts = {"publish.", "clients.",       "network.",      "run.length",
                                   "run.age",  "nodes.workload", "nodes.topology"};
    return std::ranges::none_of(kParts, [&](const char* part) { return key.first.starts_with(part); });
  };
  std::erase_if(before, is_other);
  std::erase_if(now, is_other);
  return before == now;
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
