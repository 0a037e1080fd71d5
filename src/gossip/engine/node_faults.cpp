// The engine's implementation of `faults::NodeControl`: what faults and users do to nodes. src/sim/batch and
// src/harness have separate implementations.

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "gossip/engine/engine.hpp"

namespace hearsay::engine {

void Engine::control(Tick now, const std::function<void(faults::NodeControl&)>& act) {
  now_ = now;
  changes_.clear();
  controlled_ = true;
  act(*this);
  finish_node_changes(now);
  finish_instant();
}

void Engine::replace_faults(Tick now, const std::vector<scenario::Fault>& faults, Tick since) {
  control(now, [&](faults::NodeControl& nodes) {
    for (const std::size_t fault : network_.faults().replace(faults, since, nodes))
      emit({.at = now, .kind = metrics::Event::Kind::close, .fault = static_cast<FaultId>(fault + 1)});
    // Do not report window changes from before `since`.
    faults_applied_at_ = std::max(faults_applied_at_, since - 1);
  });
}

void Engine::end_pauses(Tick now, NodeId node) {
  control(now, [&](faults::NodeControl& nodes) {
    network_.faults().end_pauses(node, nodes);
    while (nodes_.is_paused(node)) nodes.resume(node);
  });
}

/// Takes a node down. It loses its timers, the protocol's state in `Node::note`, and the messages that wait
/// at it; with `wipe`, also its versions. Its timers stay in the queue, but `fire_timer` ignores them because
/// `downs_` has changed.
bool Engine::kill(NodeId node, bool wipe) {
  if (!is_up(node)) return false;
  nodes_.take_down(node);
  downs_.put(node, downs_[node] + 1);
  down_at_.put(node, now_);
  timers_.drop(node);
  // While the end of an instant is postponed, the node may have read versions that it has not learned yet.
  std::erase_if(deliveries_, [node](const VersionDelivery& each) { return each.node == node; });
  held_versions_.went_down(node, wipe);
  commit_counter_.record_down(node, now_, network_.faults().acting_fault());
  update_serving(node);
  if (wipe) commit_counter_.state().wipe(node, now_, commit_counter_.holds_function());
  if (wipe) commit_counter_.record_wipe(node);
  emit({.at = now_,
        .kind = metrics::Event::Kind::down,
        .incarnation = commit_counter_.incarnation(node),
        .to = node});
  changes_.push_back({NodeChange::Type::down, node});
  inbox_.clear(node, [this](const Event& message) { handle_message(message); });
  return true;
}

bool Engine::restart(NodeId node) {
  if (is_up(node)) return false;
  nodes_.bring_up(node);
  commit_counter_.record_up(node, now_);
  update_serving(node);
  emit({.at = now_,
        .kind = metrics::Event::Kind::up,
        .incarnation = commit_counter_.incarnation(node),
        .to = node});
  changes_.push_back({NodeChange::Type::up, node});
  if (!std::ranges::contains(skewed_, node))
    start(node);
  else
    late_starts_.insert(node);
  return true;
}

void Engine::start(NodeId node) {
  HEARSAY_CHECK(is_up(node), "the protocol is started on a node that is down");
  ActingNode me(*this, {.node = node, .at = now_, .name = downs_[node]});
  protocol_->started(me);
}

/// Updates whether the node serves its key/value state. A node that is down or paused does not.
void Engine::update_serving(NodeId node) {
  commit_counter_.state().serve(node, nodes_.is_up(node) && !nodes_.is_paused(node), now_);
}

void Engine::pause(NodeId node) {
  if (!nodes_.is_paused(node))
    emit({.at = now_, .kind = metrics::Event::Kind::change, .to = node, .type = metrics::kIsPaused});
  nodes_.pause(node);
  on_attention_changed(node);
}

/// Removes one pause from the node. If that was the last, the node does three things within one instant: it
/// responds to all its waiting messages from its old state, then learns their versions, and then fires the
/// timers that expired during the pause.
///
/// With sockets, the waiting messages are stored in src/http_nodes, not in the engine. So `open_until_`
/// postpones the end of the instant until the next `faults` event, and the messages are delivered before that
/// event.
void Engine::resume(NodeId node) {
  nodes_.resume(node);
  if (nodes_.is_paused(node)) return;
  emit({.at = now_, .kind = metrics::Event::Kind::change, .to = node, .type = metrics::kResumes});
  on_attention_changed(node);
  if (has_sockets_) open_until_ = now_ + 1;
  for (const Event& timer : std::exchange(paused_timers_[node], {})) due_timers_.push_back(timer);
}

void Engine::slow(NodeId node, faults::Slowdown& by) {
  nodes_.slow(node, by);
  on_attention_changed(node);
}

void Engine::unslow(NodeId node, faults::Slowdown& by) {
  nodes_.unslow(node, by);
  on_attention_changed(node);
}

void Engine::on_attention_changed(NodeId node) {
  update_serving(node);
  inbox_.attention_changed(node, now_);
  changes_.push_back({NodeChange::Type::attention, node});
}

void Engine::skew(NodeId node, double factor) {
  nodes_.skew(node, factor, now_);
  skewed_.push_back(node);
}

void Engine::unskew(NodeId node, double factor) {
  nodes_.unskew(node, factor, now_);
  skewed_.push_back(node);
}

/// Moves the timers of nodes whose clocks changed their speed.
void Engine::reschedule_skewed_timers() {
  if (skewed_.empty()) return;
  std::ranges::sort(skewed_);
  const auto is_skewed = [this](const Event& event) {
    return event.kind == Event::Kind::timer && std::ranges::binary_search(skewed_, event.node);
  };
  for (Event timer : queue_.take_if(is_skewed)) {
    timer.at = nodes_.retimed(timer.node, timer.at);
    queue_.push(timer);
  }
  skewed_.clear();
  for (const NodeId node : std::exchange(late_starts_, {}))
    if (is_up(node)) start(node);
}

}  // namespace hearsay::engine
