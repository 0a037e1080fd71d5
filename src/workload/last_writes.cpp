#include "workload/last_writes.hpp"

#include <algorithm>
#include <limits>
#include <variant>

#include "workload/generator.hpp"
#include "workload/kinds.hpp"

namespace hearsay::workload {

using history::Operation;

LastWrites::LastWrites(const scenario::Scenario& scenario, const history::History& history)
    : scenario_(scenario),
      history_(history),
      asked_(nodes_with_clients(scenario)),
      nodes_(scenario.cluster.nodes),
      version_(static_cast<Version>(scenario.publish.versions)) {}

NodeId LastWrites::accepting_nodes() const {
  return static_cast<NodeId>(std::ranges::count_if(asked_, [this](NodeId node) { return has_taken(node); }));
}

/// Returns the key to which the new writes of `node` go, or 0 unless the server is a key-value map. Two nodes
/// share a key if their ids differ by a multiple of the number of keys. If each key belongs to one node
/// (`owned = true`), a node uses the first key that it owns.
std::uint32_t LastWrites::key_of(NodeId node) const {
  if (!scenario::is_map(scenario_)) return 0;
  const auto writer = static_cast<NodeId>(std::ranges::lower_bound(asked_, node) - asked_.begin());
  return 1 + (scenario_.programs.owned ? writer : node % scenario_.publish.keys);
}

/// Whether `node` accepts writes, but has acknowledged fewer than the test of their delivery needs
/// (`Arrivals::wanted`). A node may refuse some writes, so it is sent up to twice that number.
bool LastWrites::has_too_few(NodeId node) const {
  const history::Arrivals& arrivals = history_.arrivals();
  return has_taken(node) && arrivals.taken(node) < arrivals.wanted(node) &&
         arrivals.sent(node) <= 2 * arrivals.wanted(node);
}

/// Whether `node` should get another write now. Nodes that share a key would overwrite each other's values,
/// so they take turns in the order of their ids.
bool LastWrites::repeats(NodeId node) const {
  return has_too_few(node) && (key_of(node) == 0 || std::ranges::none_of(asked_, [&](NodeId other) {
                                 return other < node && key_of(other) == key_of(node) &&
                                        (has_too_few(other) || history_.arrivals().misses_from(other));
                               }));
}

bool LastWrites::needs_more() const {
  return std::ranges::any_of(asked_, [this](NodeId node) { return repeats(node); });
}

Tick LastWrites::due(NodeId node) const {
  return history_.is_up(node) && (!has_taken(node) || repeats(node)) ? nodes_[node].due : kNever;
}

NodeId LastWrites::nodes() const {
  return static_cast<NodeId>(
      std::ranges::count_if(asked_, [this](NodeId node) { return history_.is_up(node); }));
}

Tick LastWrites::next() const {
  Tick next = kNever;
  if (history_.phase().phase == history::Phase::after)
    for (const NodeId node : asked_) next = std::min(next, due(node));
  return next;
}

std::optional<Operation> LastWrites::take(Tick now) {
  if (next() > now) return {};
  const NodeId node = *std::ranges::find_if(asked_, [&](NodeId each) { return due(each) <= now; });
  Node& own = nodes_[node];
  own = {now + kClientWaits + kMillisecond, history_.operations() + 1, own.tries + (own.open == 0 ? 0 : 1)};
  const Kind& kind = kind_of(scenario_);
  ++version_;
  return Operation{.function = Operation::Function::write,
                   .node = node,
                   .purpose = history::Purpose::after,
                   .client = node,
                   .number = own.open,
                   .version = version_,
                   .value = kind.is_sum() ? 1 : value_of(kind, scenario_, version_),
                   .invoked = now,
                   .key = key_of(node)};
}

void LastWrites::observe(const history::HistoryEvent& record) {
  const auto* write = std::get_if<Operation>(&record);
  if (write == nullptr || write->purpose != history::Purpose::after ||
      write->result == Operation::Result::open)
    return;
  Node& own = nodes_[write->node];
  if (own.open != write->number) return;
  const std::optional<history::ArrivalWait>& wait = history_.arrivals().wait();
  const Duration longest = !wait || !has_taken(write->node)
                               ? kClientWaits
                               : std::max(kSecond, wait->length / 2 / history::Arrivals::kSample);
  own.open = 0;
  // The first few writes follow each other quickly, since most runs need no more. Writes to a map do not,
  // since a map may order its values by timestamps in whole seconds.
  constexpr std::uint32_t kQuickWrites = 4;
  const bool is_quick =
      ++own.tries < kQuickWrites && write->result == Operation::Result::ok && write->key == 0;
  own.due = write->completed + (is_quick ? kSecond / 10 : std::min<Duration>(own.tries * kSecond, longest));
}

std::uint32_t LastWrites::tries() const {
  std::uint32_t min = std::numeric_limits<std::uint32_t>::max();
  for (const NodeId node : asked_)
    if (!has_taken(node) && history_.is_up(node)) min = std::min(min, nodes_[node].tries);
  return min;
}

}  // namespace hearsay::workload
