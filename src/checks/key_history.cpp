#include "checks/key_history.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/formatting.hpp"

namespace hearsay::checks {

using history::Entries;

namespace {

std::string values_in_words(std::vector<VersionIndex> values) {
  if (values.empty()) return "nothing";
  for (VersionIndex& each : values) ++each;
  return fmt::format("the value{} {}", values.size() == 1 ? "" : "s", fmt::join(values, " and "));
}

/// Returns a clause such as "nodes 1 and 2 serve the value 7".
std::string who_serves(const std::vector<NodeId>& nodes, const std::vector<VersionIndex>& values) {
  return fmt::format("{} serve{} {}", nodes_in_words(nodes), nodes.size() == 1 ? "s" : "",
                     values_in_words(values));
}

}  // namespace

std::string KeyHistory::describe_write(VersionIndex write) const {
  const history::ObservedVersions::Write& own = observed_.write(write);
  return fmt::format("node {} {} at {}{}", own.node,
                     own.deletes ? "deleted it" : fmt::format("wrote the value {}", write + 1),
                     format_time(own.asked), observed_.is_acknowledged(write) ? "" : ", unacknowledged");
}

/// Describes a fault that has hit `node` since `since`, as a sentence to append. Returns "" if there was
/// none.
std::string KeyHistory::describe_fault_on(NodeId node, Tick since,
                                          std::set<FaultId>& attributed_faults) const {
  const history::Outages& outages = history_.outages();
  if (const auto* absence = outages.absence(node, since, true))
    return ". " + capitalized(outages.text_of(*absence, fmt::format("node {}", node), attributed_faults));
  const std::string losses = outages.losses(node, history::Outages::Direction::to, since, attributed_faults);
  return losses.empty() ? "" : ". " + losses;
}

metrics::Finding KeyHistory::diverged(
    const std::map<std::vector<VersionIndex>, std::vector<NodeId>>& by_values) const {
  std::vector<std::string> parts;
  std::set<VersionIndex> carried = {key_.writes.back()};
  if (key_.writes.size() > 1) carried.insert(*std::prev(key_.writes.end(), 2));
  const std::vector<NodeId>* fewest = &by_values.begin()->second;
  for (const auto& [values, nodes] : by_values) {
    carried.insert_range(values);
    parts.push_back(who_serves(nodes, values));
    if (nodes.size() < fewest->size()) fewest = &nodes;
  }
  std::vector<std::string> deeds;
  deeds.reserve(carried.size());
  for (const VersionIndex write : carried) deeds.push_back(describe_write(write));
  const Tick last = observed_.write(key_.writes.back()).asked;
  std::set<FaultId> attributed_faults;
  return {.text = fmt::format("for key {} at the end, {}. Before that, {}{}", name_, fmt::join(parts, "; "),
                              fmt::join(deeds, "; "),
                              describe_fault_on(fewest->front(), last, attributed_faults)),
          .kind = {"diverges", "all nodes should get every write, and choose the same one of two"},
          .version = Version{key_.writes.back()} + 1,
          .node = fewest->front(),
          .at = last,
          .attributed_faults = attributed_faults};
}

metrics::Finding KeyHistory::unlike_owner(
    const std::map<std::vector<VersionIndex>, std::vector<NodeId>>& by_values) const {
  const VersionIndex last = key_.writes.back();
  const history::ObservedVersions::Write& write = observed_.write(last);
  const std::vector<VersionIndex>& right = Entries::served(key_, write.node);
  const auto& [wrong, nodes] =
      *std::ranges::find_if(by_values, [&](const auto& each) { return each.first != right; });
  std::set<FaultId> attributed_faults;
  return {.text = fmt::format("key {} differs from its owner at the end: {}, but {}. As its last write, {}{}",
                              name_, who_serves({write.node}, right), who_serves(nodes, wrong),
                              describe_write(last),
                              describe_fault_on(nodes.front(), write.asked, attributed_faults)),
          .kind = {"diverges", "each node should get every write and delete of an owner"},
          .version = Version{last} + 1,
          .node = nodes.front(),
          .at = write.asked,
          .attributed_faults = attributed_faults,
          .mark = right.empty()   ? "a deleted key stays"
                  : wrong.empty() ? "a key is missing"
                                  : "an old value stays"};
}

/// Describes who brought `value` back after `write` had replaced it. As far as reads can show, that is the
/// node that has served the value for the longest time.
std::string KeyHistory::who_kept(VersionIndex value, VersionIndex write,
                                 std::set<FaultId>& attributed_faults) const {
  const Tick written = observed_.write(write).asked;
  const auto serves_since = [&](NodeId node) {
    const std::vector<Entries::Span>& spans = key_.spans[node];
    Tick since = kNever;
    for (auto span = spans.rbegin(); span != spans.rend() && std::ranges::binary_search(span->values, value);
         ++span)
      since = history_.entries().reads(node)[span->first].at;
    return since;
  };
  const NodeId writer = observed_.write(write).node;
  if (serves_since(writer) <= written) return fmt::format("No read of node {} showed that change", writer);
  std::vector<NodeId> keepers;
  const std::vector<NodeId> nodes = history_.readable_nodes();
  for (const NodeId node : nodes)
    if (serves_since(node) <= written) keepers.push_back(node);
  const NodeId first = keepers.empty() ? std::ranges::min(nodes, {}, serves_since) : keepers.front();
  const std::string again =
      serves_since(writer) == kNever || first == writer
          ? ""
          : fmt::format(", and node {} served it again at {}", writer, format_time(serves_since(writer)));
  const std::string kept =
      keepers.empty() ? fmt::format("Node {} served the value {} again at {}", first, value + 1,
                                    format_time(serves_since(first)))
                      : fmt::format("{} kept the value {}", capitalized(nodes_in_words(keepers)), value + 1);
  return kept + again + describe_fault_on(first, written, attributed_faults);
}

metrics::Finding KeyHistory::came_back(std::vector<VersionIndex> values, VersionIndex value,
                                       VersionIndex write) const {
  const history::ObservedVersions::Write& later = observed_.write(write);
  std::set<FaultId> attributed_faults;
  return {
      .text = fmt::format("{} comes back: at the end, key {} has {} on all nodes. {}. Node {} served it at "
                          "{}, and {} at {}. {}",
                          later.deletes ? "a deleted key" : "an old value", name_,
                          values_in_words(std::move(values)), capitalized(describe_write(value)), later.node,
                          format_time(history_.entries().shown_before(value, write)),
                          later.deletes ? "deleted the key" : fmt::format("overwrote it with {}", write + 1),
                          format_time(later.asked), who_kept(value, write, attributed_faults)),
      .kind = later.deletes
                  ? metrics::FindingKind{"key-comes-back",
                                         "a node should remember a delete until all nodes have it"}
                  : metrics::FindingKind{"value-comes-back",
                                         "a write should win over each value that its node has served"},
      .version = Version{write} + 1,
      .node = later.node,
      .at = later.asked,
      .attributed_faults = attributed_faults};
}

metrics::Finding KeyHistory::ignored(const std::vector<VersionIndex>& values, VersionIndex write) const {
  const history::ObservedVersions::Write& own = observed_.write(write);
  return {.text = fmt::format("an owner undoes its own {}: {} for key {} at the end, though {}",
                              own.deletes ? "delete" : "write", who_serves({own.node}, values), name_,
                              describe_write(write)),
          .kind = {own.deletes ? "key-comes-back" : "value-comes-back",
                   "an owner should serve the last write that it has acknowledged"},
          .version = Version{write} + 1,
          .node = own.node,
          .at = own.asked};
}

metrics::Finding KeyHistory::lost(VersionIndex write) const {
  const history::ObservedVersions::Write& own = observed_.write(write);
  std::set<FaultId> attributed_faults;
  return {.text = fmt::format(
              "a write is lost: at the end, no node serves key {}, though {}, and no delete followed{}",
              name_, describe_write(write), describe_fault_on(own.node, own.asked, attributed_faults)),
          .kind = {"write-lost", "a key should stay until a client deletes it"},
          .version = Version{write} + 1,
          .node = own.node,
          .at = own.asked,
          .attributed_faults = attributed_faults};
}

}  // namespace hearsay::checks
