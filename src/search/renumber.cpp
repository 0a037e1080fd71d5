// Takes nodes out of a test case.

#include <algorithm>
#include <array>
#include <set>
#include <sstream>

#include "search/test_case.hpp"

namespace hearsay::search {
namespace {

using scenario::Array;
using scenario::Table;
using scenario::Text;

template <typename Kind>
Kind* value_in(Table& table, std::string_view key) {
  scenario::Member* const member = table.find(key);
  return member == nullptr ? nullptr : std::get_if<Kind>(&member->node.value);
}

/// The nodes of a selector that names them by number. Empty for all others.
std::vector<NodeId> numbers_in(const scenario::Node& selector) {
  std::vector<NodeId> all;
  if (const auto* number = selector.as<std::int64_t>()) all.push_back(static_cast<NodeId>(*number));
  if (const auto* range = selector.as<Text>()) {
    std::istringstream text(range->text);
    NodeId first = 0;
    NodeId last = 0;
    std::array<char, 2> dots = {};
    if (text >> first >> dots[0] >> dots[1] >> last)
      for (NodeId node = first; node <= last; ++node) all.push_back(node);
  }
  if (const auto* parts = selector.as<Array>())
    for (const scenario::Node& part : *parts) {
      const std::vector<NodeId> some = numbers_in(part);
      if (some.empty()) return {};
      all.insert(all.end(), some.begin(), some.end());
    }
  return all;
}

/// The selectors of a fault, or of a group of nodes.
std::vector<scenario::Node*> selectors_of(Table& table) {
  std::vector<scenario::Node*> all;
  if (Array* const sides = value_in<Array>(table, "between")) {
    const bool has_pairs =
        std::ranges::all_of(*sides, [](const scenario::Node& each) { return each.as<Array>() != nullptr; });
    for (scenario::Node& side : *sides)
      for (scenario::Node& each : has_pairs ? std::span(std::get<Array>(side.value)) : std::span(&side, 1))
        all.push_back(&each);
  }
  for (const char* key : {"nodes", "from", "to", "target", "opened_by"})
    if (scenario::Member* const member = table.find(key)) all.push_back(&member->node);
  if (Table* const when = value_in<Table>(table, "when"); when != nullptr && when->find("on") != nullptr)
    all.push_back(&when->find("on")->node);
  for (scenario::Node* const selector : std::vector(all))
    if (auto* const role = std::get_if<Table>(&selector->value);
        role != nullptr && role->find("of") != nullptr)
      all.push_back(&role->find("of")->node);
  return all;
}

/// The nodes that matter most come first: one of each selector, and one that a fault leaves alone.
std::set<NodeId> nodes_to_keep(const std::vector<Table*>& tables, NodeId count, NodeId of) {
  std::vector<NodeId> wanted;
  std::vector<NodeId> others;
  for (Table* const table : tables) {
    std::set<NodeId> named;
    for (const scenario::Node* selector : selectors_of(*table))
      if (const std::vector<NodeId> nodes = numbers_in(*selector); !nodes.empty()) {
        wanted.push_back(nodes.front());
        named.insert(nodes.begin(), nodes.end());
      }
    NodeId other = 0;
    while (named.contains(other)) ++other;
    if (!named.empty() && other < of) others.push_back(other);
  }
  wanted.insert(wanted.end(), others.begin(), others.end());
  std::set<NodeId> kept;
  for (const NodeId node : wanted)
    if (kept.size() < count) kept.insert(node);
  for (NodeId node = 0; kept.size() < count; ++node) kept.insert(node);
  return kept;
}

void renumber(scenario::Node& selector, const std::set<NodeId>& kept) {
  const std::vector<NodeId> before = numbers_in(selector);
  std::vector<NodeId> after;
  for (const NodeId node : before)
    if (const auto place = kept.find(node); place != kept.end())
      after.push_back(static_cast<NodeId>(std::distance(kept.begin(), place)));
  if (after == before) return;
  Array numbers;
  for (const NodeId node : after) numbers.push_back({{}, std::int64_t{node}});
  if (numbers.size() == 1)
    selector = numbers.front();
  else
    selector.value = std::move(numbers);
}

}  // namespace

TestCase& TestCase::keep_nodes(NodeId count) {
  std::vector<Table*> tables;
  tables.reserve(steps.size());
  for (Step& step : steps) tables.push_back(&step.keys);
  if (Table* const programs = value_in<Table>(rest, "nodes"))
    if (Array* const groups = value_in<Array>(*programs, "group"))
      for (scenario::Node& group : *groups) tables.push_back(&std::get<Table>(group.value));
  const std::set<NodeId> kept = nodes_to_keep(tables, count, nodes);
  for (Table* const table : tables)
    for (scenario::Node* selector : selectors_of(*table)) renumber(*selector, kept);
  nodes = count;
  return *this;
}

}  // namespace hearsay::search
