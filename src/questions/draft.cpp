#include "questions/draft.hpp"

#include <array>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>
#include <variant>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "runner/load.hpp"
#include "scenario/written.hpp"

namespace hearsay::questions {
namespace {

using scenario::Array;
using scenario::Table;
using scenario::Text;

template <typename Value, typename AnyTable>
auto* value_in(AnyTable& table, std::string_view key) {
  auto* const member = table.find(key);
  return member == nullptr ? nullptr : std::get_if<Value>(&member->node.value);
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
  if (Array* const sides = value_in<Array>(table, "between"))
    for (scenario::Node& side : *sides) all.push_back(&side);
  for (const char* key : {"nodes", "from", "to", "target"})
    if (scenario::Member* const member = table.find(key)) all.push_back(&member->node);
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

void put(Table& table, const std::string& key, decltype(scenario::Node::value) value) {
  table.put({.key = key, .where = {}, .node = {.where = {}, .value = std::move(value)}});
}

Draft::Draft(const scenario::Scenario& scenario)
    : file_(scenario.file), command_(scenario.programs.command), tree_(*scenario.written) {
  set("", "seed", static_cast<std::int64_t>(scenario.seed));
  command_.empty() ? set("", "world", "sim") : erase("", "world");
}

std::string Draft::toml() const { return scenario::to_toml(tree_); }

std::optional<scenario::Scenario> Draft::scenario() const try {
  scenario::Scenario loaded = runner::load_text(toml(), file_, {});
  loaded.programs.command = command_;
  loaded.programs.logs.clear();  // they belong to the run that the user made
  return loaded;
} catch (const InputError&) {
  return {};
}

Table& Draft::section(const std::string& name) {
  if (name.empty()) return tree_;
  if (value_in<Table>(tree_, name) == nullptr) put(tree_, name, Table{});
  return *value_in<Table>(tree_, name);
}

Draft& Draft::set(const std::string& table, const std::string& key, std::int64_t number) {
  put(section(table), key, number);
  return *this;
}

Draft& Draft::set(const std::string& table, const std::string& key, std::string text) {
  put(section(table), key, Text{std::move(text), {}});
  return *this;
}

Draft& Draft::erase(const std::string& table, const std::string& key) {
  section(table).erase(key);
  return *this;
}

Draft& Draft::expect(const std::vector<scenario::Expectation>& expectations) {
  Array all;
  for (const scenario::Expectation& each : expectations) {
    Table table;
    put(table, "that", Text{each.that, {}});
    if (!each.during.empty()) put(table, "during", Text{each.during, {}});
    if (each.severity == scenario::Severity::warn) put(table, "severity", Text{"warn", {}});
    all.push_back({.where = {}, .value = std::move(table)});
  }
  tree_.erase("expect");
  if (!all.empty()) put(tree_, "expect", std::move(all));
  return *this;
}

Draft& Draft::keep_nodes(NodeId nodes, NodeId of) {
  std::vector<Table*> tables;
  tables.reserve(faults());
  for (std::size_t i = 0; i < faults(); ++i) tables.push_back(&fault(i));
  if (Table* const programs = value_in<Table>(tree_, "nodes"))
    if (Array* const groups = value_in<Array>(*programs, "group"))
      for (scenario::Node& group : *groups) tables.push_back(&std::get<Table>(group.value));
  const std::set<NodeId> kept = nodes_to_keep(tables, nodes, of);
  for (Table* const table : tables)
    for (scenario::Node* selector : selectors_of(*table)) renumber(*selector, kept);
  return set("cluster", "nodes", std::int64_t{nodes});
}

std::size_t Draft::faults() const {
  const Array* const all = value_in<Array>(tree_, "fault");
  return all == nullptr ? 0 : all->size();
}

Table& Draft::fault(std::size_t index) {
  return std::get<Table>(value_in<Array>(tree_, "fault")->at(index).value);
}

Draft& Draft::erase_fault(std::size_t index) {
  Array& all = *value_in<Array>(tree_, "fault");
  all.erase(all.begin() + static_cast<std::ptrdiff_t>(index));
  return *this;
}

std::optional<Duration> Draft::time_of(std::size_t fault, const std::string& key) const {
  const Text* const text = std::get<Table>(value_in<Array>(tree_, "fault")->at(fault).value).find_text(key);
  return text == nullptr ? std::nullopt : parse_duration(text->text);
}

Draft& Draft::set_time(std::size_t fault, const std::string& key, Duration time) {
  put(this->fault(fault), key, Text{format_duration(time), {}});
  return *this;
}

}  // namespace hearsay::questions
