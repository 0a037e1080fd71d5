#include "programs/workload/last_writes.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <variant>

#include "programs/workload/generator.hpp"
#include "programs/workload/kinds.hpp"
#include "programs/workload/map.hpp"

namespace hearsay::workload {

using history::Operation;

LastWrites::LastWrites(const scenario::Scenario& scenario, const history::History& history)
    : scenario_(scenario),
      history_(history),
      asked_(nodes_with_clients(scenario)),
      nodes_(scenario.cluster.nodes, Node{kNever}),
      version_(static_cast<Version>(scenario.publish.versions)) {
  for (const NodeId node : asked_) nodes_[node].due = 0;
}

NodeId LastWrites::nodes() const {
  NodeId count = 0;
  for (const NodeId node : asked_) count += history_.is_up(node) ? 1 : 0;
  return count;
}

Tick LastWrites::next() const {
  Tick next = kNever;
  for (NodeId node = 0; history_.phase().phase == history::Phase::after && node < nodes_.size(); ++node)
    if (history_.is_up(node)) next = std::min(next, nodes_[node].due);
  return next;
}

std::optional<Operation> LastWrites::take(Tick now) {
  if (next() > now) return {};
  NodeId node = 0;
  while (!history_.is_up(node) || nodes_[node].due > now) ++node;
  Node& own = nodes_[node];
  own = {now + kClientWaits + kMillisecond, history_.operations() + 1, own.tries + (own.open == 0 ? 0 : 1)};
  const Kind& kind = kind_of(scenario_);
  ++version_;
  Operation write = {.function = Operation::Function::write,
                     .node = node,
                     .purpose = history::Purpose::after,
                     .client = node,
                     .number = own.open,
                     .version = version_,
                     .value = kind.is_sum() ? 1 : value_of(kind, scenario_, version_),
                     .invoked = now};
  give_key(scenario_, write);
  return write;
}

void LastWrites::observe(const history::Record& record) {
  const auto* write = std::get_if<Operation>(&record);
  if (write == nullptr || write->purpose != history::Purpose::after ||
      write->result == Operation::Result::open)
    return;
  Node& own = nodes_[write->node];
  if (write->result == Operation::Result::ok && std::exchange(own.due, kNever) != kNever) ++takers_;
  if (own.due == kNever || own.open != write->number) return;
  own.open = 0;
  own.due = write->completed + std::min<Duration>(++own.tries * kSecond, kClientWaits);
}

std::uint32_t LastWrites::tries() const {
  std::uint32_t least = std::numeric_limits<std::uint32_t>::max();
  for (NodeId node = 0; node < nodes_.size(); ++node)
    if (nodes_[node].due != kNever && history_.is_up(node)) least = std::min(least, nodes_[node].tries);
  return least;
}

}  // namespace hearsay::workload
