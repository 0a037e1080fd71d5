#include "history/history.hpp"

#include <functional>
#include <variant>

#include "history/views.hpp"

namespace hearsay::history {

History::History(const scenario::Scenario& scenario, bool is_virtual)
    : is_virtual_(is_virtual),
      states_(scenario.cluster.nodes),
      views_(std::size_t{nodes()} * nodes()),
      observed_(nodes()),
      outages_(nodes(), scenario::names(scenario.faults)),
      lifecycles_(scenario, observed_, arrivals_, outages_, std::bind_front(&History::sees_alive, this)),
      tolerances_(scenario, lifecycles_, outages_) {
  for (NodeId node = 0; node < nodes(); ++node)
    node_requirements_.push_back(scenario::requirements_of(scenario.programs, node));
  for (const scenario::RequestSpecs::value_type* action : scenario::requested_actions(scenario))
    has_fault_free_actions_ |= action->second.fault_free_time.has_value();
}

bool History::is_any_down() const {
  for (NodeId node = 0; node < nodes(); ++node)
    if (states_[node] == State::down && lifecycles_.of(node).has_joined && !lifecycles_.of(node).has_finished)
      return true;
  return false;
}

bool History::has_any_gone_down() const {
  for (NodeId node = 0; node < nodes(); ++node)
    if (lifecycles_.of(node).has_gone_down) return true;
  return false;
}

void History::add(const HistoryEvent& record) {
  if (const auto* line = std::get_if<LogLine>(&record)) last_lines_[line->node].add(line->at, line->text);
  if (const auto* change = std::get_if<NodeChange>(&record)) take(*change);
  if (const auto* change = std::get_if<PhaseChange>(&record)) phase_ = *change;
  if (const auto* ambiguity = std::get_if<Ambiguity>(&record); ambiguity != nullptr && ambiguity_.empty())
    ambiguity_ = ambiguity->text;
  awaits_earlier_writes_ |= std::holds_alternative<EarlierWritesAwaited>(record);
  if (const auto* round = std::get_if<Round>(&record)) {
    is_settling_ = round->is_settling;
    phase_.at = round->at;
    phase_.fault_free_since = round->fault_free_since;
  }
  if (const auto* peer_view = std::get_if<ViewChange>(&record))
    set_view(peer_view->node, peer_view->about, peer_view->is_alive);
  if (const auto* hint = std::get_if<Hint>(&record)) hints_.push_back(*hint);
  if (const auto* operation = std::get_if<Operation>(&record))
    operations_ = std::max(operations_, operation->number);
  if (const auto* packet = std::get_if<Message>(&record);
      packet != nullptr && packet->what == Message::Type::delivered && has_begun() &&
      std::max(packet->from, packet->to) < nodes())
    delivered_[std::size_t{packet->from} * nodes() + packet->to] = packet->at;
  arrivals_.observe(record);
  filter_errors_.observe(record);
  disturbances_.observe(record);
  observed_.observe(record);
  entries_.observe(record);
  outages_.observe(record);
  lifecycles_.observe(record);
  tolerances_.observe(record);
  for (Observer* observer : observers_) observer->observe(record);
}

void History::take(const NodeChange& change) {
  if (change.what == NodeChange::Type::starts) states_[change.node] = State::starting;
  if (change.what == NodeChange::Type::starts && !lifecycles_.of(change.node).has_joined) {
    members_ += node_requirements_[change.node].is_member ? 1U : 0U;
    reporting_nodes_ += node_requirements_[change.node].reports_members ? 1U : 0U;
    // Other nodes may have listed this node as alive before it started.
    for (NodeId other = 0; !has_begun() && other < nodes(); ++other)
      alive_entries_ += sees_alive(other, change.node) ? 1U : 0U;
  }
  if (change.what == NodeChange::Type::ready) states_[change.node] = State::up;
  if (!change.goes_down()) return;
  states_[change.node] = State::down;
  for (NodeId about = 0; about < nodes(); ++about) set_view(change.node, about, false);
}

void History::set_view(NodeId node, NodeId about, bool is_alive) {
  if (sees_alive(node, about) == is_alive) return;
  views_[std::size_t{node} * nodes() + about] = is_alive;
  if (!has_begun() && lifecycles_.of(about).has_joined) is_alive ? ++alive_entries_ : --alive_entries_;
}

std::vector<NodeId> History::readable_nodes() const {
  std::vector<NodeId> all;
  for (NodeId node = 0; node < nodes(); ++node)
    if (serves_versions(node) && observed_.holder(node).unobserved_until != kNever) all.push_back(node);
  return all;
}

std::vector<NodeId> History::islands_since(Tick since) const {
  const std::vector<bool> apart = apart_from_most(
      nodes(), std::bind_front(&History::is_up, this),
      [&](NodeId from, NodeId to) { return delivered_[std::size_t{from} * nodes() + to] >= since; });
  std::vector<NodeId> members;
  for (NodeId node = 0; node < nodes(); ++node)
    if (apart[node] && node_requirements_[node].is_member) members.push_back(node);
  return members;
}

const Hint* History::hint(NodeId node, Hint::About about) const {
  const auto found = std::ranges::find_if(
      hints_, [&](const Hint& each) { return each.node == node && each.about == about; });
  return found == hints_.end() ? nullptr : &*found;
}

}  // namespace hearsay::history
