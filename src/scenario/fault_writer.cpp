#include "scenario/fault_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/units.hpp"
#include "scenario/parameter_reader.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {
namespace {

Node number_node(std::uint64_t number) { return {{}, static_cast<std::int64_t>(number)}; }
Node time_node(Duration time) { return node_of((time < 0 ? "-" : "") + format_duration(std::abs(time))); }

/// Writes a share as a percentage, or as a plain number if the percentage would lose precision.
Node share_node(double share) {
  return parse_share(format_share(share)) == share ? node_of(format_share(share)) : Node{{}, share};
}

void put(Table& table, std::string_view key, Node node) {
  table.put({std::string(key), {}, std::move(node)});
}

Node node_of_ids(const Selector& selector) {
  Array parts;
  for (const auto [first, last] : selector.ranges)
    if (last > first + 1)
      parts.push_back(node_of(fmt::format("{}..{}", first, last)));
    else
      for (NodeId node = first; node <= last; ++node) parts.push_back(number_node(node));
  for (const RandomGroup& group : selector.groups) parts.push_back(node_of(group.name));
  return parts.size() == 1 ? parts.front() : Node{{}, std::move(parts)};
}

/// Writes the value of `between`. A single pair whose sides are both lists stays wrapped in an outer list,
/// because it could otherwise be read as two pairs.
Node node_of_sides(const std::vector<PartitionSides>& all) {
  Array pairs;
  for (const PartitionSides& sides : all) pairs.push_back({{}, Array{node_of(sides.a), node_of(sides.b)}});
  if (pairs.size() == 1 && !pairs.front().is_array_of<Array>()) return pairs.front();
  Node between = {{}, std::move(pairs)};
  keep_as_pairs(between);
  return between;
}

struct NodeOfValue {
  ParameterType type;

  Node operator()(double number) const {
    return type == ParameterType::share ? share_node(number) : Node{{}, number};
  }
  Node operator()(Duration time) const { return time_node(time); }
  Node operator()(std::uint64_t count) const { return number_node(count); }
  Node operator()(Range range) const {
    return range.min == range.max ? Node{{}, range.min}
                                  : node_of(fmt::format("{}..{}", range.min, range.max));
  }
  Node operator()(const std::vector<PartitionSides>& sides) const { return node_of_sides(sides); }
  Node operator()(const std::vector<std::string>& texts) const {
    Array all;
    for (const std::string& text : texts) all.push_back(node_of(text));
    return {{}, std::move(all)};
  }
  Node operator()(const auto& other) const { return node_of(other); }
};

Node node_of_ramp(const Ramp& ramp, const FaultKind& kind) {
  const bool is_share =
      std::ranges::find(kind.declaration.parameters, ramp.parameter, &Parameter::name)->type ==
      ParameterType::share;
  Table table;
  put(table, "of", node_of(ramp.parameter));
  for (const auto& [key, strength] : {std::pair("from", ramp.from), {"to", ramp.to}})
    put(table, key, is_share ? share_node(strength) : time_node(static_cast<Duration>(strength)));
  put(table, "over", time_node(ramp.over));
  return {{}, std::move(table)};
}

Node node_of_trigger(const LogTrigger& when) {
  Table table;
  put(table, "log", node_of(when.log));
  if (when.on != Selector()) put(table, "on", node_of(when.on));
  if (when.after != 0) put(table, "after", time_node(when.after));
  if (when.within != kNever) put(table, "within", time_node(when.within));
  return {{}, std::move(table)};
}

}  // namespace

Node node_of(std::string text) { return {{}, Text{std::move(text), {}}}; }

Node node_of(const Selector& selector) {
  if (selector.kind == Selector::Kind::all) return node_of("*");
  if (selector.kind == Selector::Kind::initiator) return node_of("initiator");
  if (selector.kind == Selector::Kind::ids) return node_of_ids(selector);
  Table table;
  if (!selector.role.empty()) put(table, "role", node_of(selector.role));
  if (selector.of) put(table, "of", number_node(*selector.of));
  if (selector.count > 0) put(table, "count", number_node(selector.count));
  if (selector.share > 0) put(table, "share", share_node(selector.share));
  return {{}, std::move(table)};
}

Node node_of(const DurationModel& model) {
  constexpr std::array kDistributions = {"", "normal", "lognormal", "exponential", "pareto"};
  if (model.shape == DurationModel::Shape::uniform)
    return node_of(format_duration(model.low) +
                   (model.high == model.low ? "" : ".." + format_duration(model.high)));
  Table table;
  put(table, "distribution", node_of(kDistributions.at(static_cast<std::size_t>(model.shape))));
  for (const auto& [key, time] :
       {std::pair("mean", model.mean), {"jitter", model.jitter}, {"min", model.low}, {"max", model.high}})
    if (time != 0 && time != kNever) put(table, key, time_node(time));
  return {{}, std::move(table)};
}

Table table_of(const Fault& fault, const FaultKind& kind, Tick opens) {
  Table table;
  put(table, "name", node_of(fault.name));
  put(table, "kind", node_of(fault.kind));
  for (const Parameter& declared : kind.declaration.parameters)
    if (const auto own = fault.parameters.find(declared.name);
        own != fault.parameters.end() && (own->second != default_of(declared) || declared.name == "state"))
      put(table, declared.name, std::visit(NodeOfValue{declared.type}, own->second));
  for (const auto& [key, nodes] :
       {std::pair("from", &fault.from), {"to", &fault.to}, {"opened_by", &fault.opened_by}})
    if (*nodes != Selector()) put(table, key, node_of(*nodes));
  if (fault.window.at != opens) put(table, "at", time_node(fault.window.at));
  if (fault.window.length != kNever) put(table, "for", time_node(fault.window.length));
  if (fault.window.every != 0) put(table, "every", time_node(fault.window.every));
  if (fault.limit) put(table, "limit", number_node(*fault.limit));
  if (fault.ramp) put(table, "ramp", node_of_ramp(*fault.ramp, kind));
  if (!fault.protocol.empty()) put(table, "protocol", node_of(fault.protocol));
  if (fault.port != 0) put(table, "port", number_node(fault.port));
  if (fault.when) put(table, "when", node_of_trigger(*fault.when));
  if (fault.is_optional) put(table, "optional", {{}, true});
  return table;
}

}  // namespace hearsay::scenario
