// What happens in an instant, and when a version is over. The life of a message is in message.cpp.

#include "gossip/engine/engine.hpp"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "gossip/protocol/protocols.hpp"

namespace hearsay::engine {

Engine::Engine(const scenario::Scenario& scenario, const World& world, Observer& observer,
               std::unique_ptr<protocol::Protocol> protocol)
    : scenario_(scenario),
      observer_(observer),
      events_(observer.events()),
      has_sockets_(world.has_sockets),
      end_(scenario::last_deadline(scenario)),
      protocol_(protocol ? std::move(protocol) : protocol::make_protocol(scenario.gossip)),
      nodes_(scenario.cluster.nodes),
      downs_(scenario.cluster.nodes),
      down_at_(scenario.cluster.nodes),
      inbox_(nodes_),
      timers_(scenario.cluster.nodes),
      tries_(scenario),
      peers_(scenario.seed, scenario.cluster.nodes),
      network_(scenario, world),
      ledger_(make_ledger(scenario)),
      holdings_(scenario.cluster.nodes, ledger_),
      heal_(heal_of(scenario)),
      writers_(writers_of(scenario)),
      names_(scenario.seed, "names"),
      coins_(scenario.seed, "coins"),
      rounds_(scenario.seed, "rounds"),
      draws_of_writes_(scenario.seed, "writes") {
  if (world.slack > 0) slack_.emplace(scenario.cluster.nodes, world.slack);
  ledger_.tell(events_);
  network_.faults().ask([this](Slot version, NodeId node) { return ledger_.holds(version, node); });
  for (NodeId node = 0; node < scenario.cluster.nodes; ++node) start(node);
  for (const Event& timer : std::exchange(rung_timers_, {})) queue_.push(timer);  // they ring at time 0
  queue_.push({.at = scenario.publish.interval, .kind = Event::Kind::publish});
  remind();
}

// Within one instant, every message sees its receiver as it was before that instant. Nodes learn only
// afterwards. So the order of events inside each step changes nothing.
void Engine::apply_events(Tick now, std::span<Event> due) {
  now_ = now;
  changes_.clear();
  if (events_ != nullptr) events_->reached(now);
  const auto faults = std::ranges::find(due, Event::Kind::faults, &Event::kind);
  if (faults != due.end()) act(faults->at);
  put_in_order(due);
  for (const Event& event : due) {
    if (event.kind == Event::Kind::message) arrive(event);
    if (event.kind == Event::Kind::timer) rung_timers_.push_back(event);
    if (event.kind == Event::Kind::deadline) pass_deadline(event.what);
    if (event.kind == Event::Kind::publish) publishing_.push_back(event);
  }
  finish_instant();
}

void Engine::finish_instant() {
  if (!inbox_.empty()) {
    inbox_.serve(now_, [this](NodeId, Tick, const Event& message) { take_in(message); });
    remind();
  }
  if (open_until_ != kNever) return;
  // If several nodes told the same version, the sender with the lowest id counts.
  if (learnings_.size() > 1) std::ranges::sort(learnings_);
  for (const Learning& learning : learnings_) learn(learning);
  learnings_.clear();
  for (const Event& answer : heard_answers_) hear_answer(answer);
  heard_answers_.clear();
  if (may_end_versions()) end_versions();
  ring_timers();
  for (std::size_t i = 0; i < publishing_.size(); ++i) publish(Event(publishing_[i]));  // this may add more
  publishing_.clear();
  ring_timers();  // timers of writers that send at once
  if (may_end_versions()) end_versions();
  if (gap_) find_next_gap();
}

/// Faults act on nodes, and release messages that have waited long enough. The clock may show a later time
/// than `due`. Faults only use `due`, so a late machine changes neither what they do nor the order.
void Engine::act(Tick due) {
  reminder_ = kNever;
  if (due >= open_until_) open_until_ = kNever;
  if (events_ != nullptr && due > acted_)
    network_.faults().for_each_window_change(due, [this](metrics::Event event) {
      event.at = now_;
      tell(event);
    });
  acted_ = std::max(acted_, due);
  network_.faults().holds().pass(now_);
  network_.release([this](Batch& held) { leave_late(held); });
  network_.faults().act(due, *this, !ledger_.settled() || may_recover());
  acted(due);
}

/// Call this when all changes of nodes that were due at `due` or before are made.
void Engine::acted(Tick due) {
  retime();
  ledger_.commit_due(now_);
  if (heal_ <= due) ledger_.healed(std::exchange(heal_, kNever));
  // A node that went down may have ended any unsettled version. Learnings of this instant still count.
  maybe_over_.insert(maybe_over_.end(), ledger_.unsettled().begin(), ledger_.unsettled().end());
  remind();
}

/// Schedules an event for the next instant at which a fault or an inbox is due.
void Engine::remind() {
  const faults::Layer& faults = network_.faults();
  const Tick window = events_ != nullptr ? faults.next_window(acted_) : kNever;
  const Tick next =
      std::min({faults.next_action(), faults.holds().next(), inbox_.next(), heal_, window, open_until_});
  if (next >= reminder_) return;
  reminder_ = next;
  queue_.push({.at = next, .kind = Event::Kind::faults});
}

/// Schedules a timer. With sockets, overdue timers ring one round at a time. If all rang at once, a slow
/// machine would fall further behind in each step, and would never serve its sockets.
void Engine::set(const Event& timer) {
  if (timer.at > now_) return queue_.push(timer);
  if (timer.at >= now_ - transfer_time_ || !has_sockets_) return rung_timers_.push_back(timer);
  Event late = timer;
  late.at = now_;
  late.travel = static_cast<std::uint32_t>(std::min<Duration>(now_ - timer.at, UINT32_MAX));
  queue_.push(late);
}

/// Sorts the events of one instant if their order matters: for faults that remember messages, and for paused
/// or slow nodes. The order must not depend on the queue. The numbers of texts do, so the sort ignores them.
void Engine::put_in_order(std::span<Event> events) {
  if (events.size() < 2 || (nodes_.all_attend() && !network_.faults().remembers(now_))) return;
  std::ranges::sort(events, {}, [](const Event& event) {
    const Content what = Payloads::is_text(event.what) ? kMaxVersions : event.what;
    return std::tuple(what, event.node, event.garbled, event.from, event.number);
  });
}

void Engine::ring_timers() {
  if (rung_timers_.empty()) return;
  put_in_order(rung_timers_);
  for (std::size_t i = 0; i < rung_timers_.size(); ++i) ring(Event(rung_timers_[i]));  // this may add more
  rung_timers_.clear();
}

void Engine::ring(const Event& timer) {
  if (timer.downs != static_cast<std::uint16_t>(downs_[timer.node])) return;  // the node lost its timers
  if (nodes_.is_paused(timer.node)) return paused_timers_[timer.node].push_back(timer);
  Cause cause = {.node = timer.node, .at = timer.left(), .version = timer.what, .round = timer.number};
  if (Payloads::is_version(timer.what)) {
    timers_.rang(timer.what, timer.node);
    if (!timers_.any(timer.what)) maybe_over_.push_back(timer.what);
  } else {
    cause.name = downs_[timer.node];  // after a restart, rounds count from 1 again
  }
  transfer_time_ = std::min(transfer_time_, now_ - cause.at);
  ActingNode node(*this, cause);
  protocol_->timer(node, timer.what, timer.number);
}

/// Whether recovery is still awaited, and nodes may still exchange the versions that they lack.
bool Engine::may_recover() const {
  return has_node_timers_ && ledger_.opened() > 0 && ledger_.awaits_recovery();
}

/// Whether the scenario expects nodes to serve the same values in the end, and they do not yet.
bool Engine::may_converge() const {
  return scenario::asks_convergence(scenario_) && !ledger_.state().apart(now_, ledger_.holding(), 1).empty();
}

/// The version's deadline, plus the slack by which the machine may have delayed its commit.
Tick Engine::last_chance(Slot version) {
  const bool more = slack_ && !ledger_.committed(version);
  return ledger_.deadline(version) + (more ? slack_->with_next_hop(version) : 0);
}

void Engine::pass_deadline(Slot version) {
  maybe_over_.push_back(version);
  const Tick last = last_chance(version);
  if (now_ > last || ledger_.settled(version)) return;
  end_ = std::max(end_, last);
  queue_.push({.at = last + 1, .what = version, .kind = Event::Kind::deadline});
}

/// Whether nothing can change the outcome of a version any more.
bool Engine::is_over(Slot version) {
  const bool late = now_ > last_chance(version);
  const bool busy = ledger_.in_flight(version) != 0 || timers_.any(version);
  const bool carries = ledger_.record(version).write != nullptr;  // it may still be overtaken
  const bool is_gone = ledger_.holders(version) == 0 && !carries;
  if (has_node_timers_ || carries) return late || (!busy && (ledger_.committed(version) || is_gone));
  if (busy || payloads_.mention(version)) return false;
  const bool deaths_may_commit =
      scenario_.cluster.commit == scenario::CommitRule::alive && network_.faults().may_kill();
  return late || ledger_.committed(version) || !deaths_may_commit;
}

void Engine::end_versions() {
  if (open_until_ != kNever) return;
  if (!ledger_.state().empty())
    for (const Slot version : ledger_.commit_overtaken(now_)) maybe_over_.push_back(version);
  for (const Slot version : maybe_over_) {
    if (!Payloads::is_version(version) || ledger_.settled(version) || !is_over(version)) continue;
    ledger_.settle(version, now_);
    if (const metrics::VersionRecord& record = ledger_.record(version); record.end == metrics::End::lost)
      observer_.lost(ledger_.version(version), record.holding, record.required);
    network_.faults().settled(version);
    if (has_sockets_ || has_node_timers_ || !writers_.empty()) continue;  // nodes may still learn it
    ledger_.release(version, network_.faults().may_kill());
    holdings_.released(version);
    timers_.close(version);
  }
  maybe_over_.clear();
}

std::uint64_t Engine::messages_here() {
  const auto counted = [](const Event& event) { return event.is_in_flight(); };
  std::uint64_t messages = queue_.take_if(counted).size() + network_.faults().holds().size();
  for (NodeId node = 0; node < scenario_.cluster.nodes; ++node)
    inbox_.clear(node, [&](const Event& waiting) { messages += counted(waiting) ? 1 : 0; });
  return messages;
}

metrics::Outcome Engine::finish(bool interrupted) {
  if (measured_) return with_repairs(close(ledger_, interrupted));
  return close(ledger_, interrupted);
}

metrics::Outcome Engine::close(metrics::Ledger& ledger, bool interrupted) const {
  const Tick now = interrupted || has_sockets_ || done() ? now_ : end_;
  metrics::Outcome outcome = engine::finish(scenario_, network_, ledger, now, interrupted);
  if (slack_) slack_->add_to(outcome, ledger);
  if (controlled_ || has_node_timers_ || !ledger_.state().empty()) outcome.unit = metrics::Unit::run;
  return outcome;
}

}  // namespace hearsay::engine
