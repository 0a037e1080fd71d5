// The phases of one instant, timers, and the rules for when a version settles. Messages are in message.cpp.

#include "gossip/engine/engine.hpp"

#include <tuple>
#include <utility>

#include "gossip/protocol/protocols.hpp"

namespace hearsay::engine {

Engine::Engine(const scenario::Scenario& scenario, const WorldTraits& world, Observer& observer,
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
      attempts_(scenario),
      peers_(scenario.seed, scenario.cluster.nodes),
      network_(scenario, world),
      commit_counter_(make_commit_counter(scenario)),
      held_versions_(scenario.cluster.nodes, commit_counter_),
      healed_at_(heal_time_of(scenario)),
      writers_(writers_of(scenario)),
      message_id_key_(scenario.seed, "names"),
      protocol_random_key_(scenario.seed, "coins"),
      rounds_(scenario.seed, "rounds"),
      draws_of_writes_(scenario.seed, "writes") {
  if (world.slack > 0) slack_.emplace(scenario.cluster.nodes, world.slack);
  commit_counter_.set_event_sink(events_);
  network_.faults().set_holds_function(
      [this](VersionIndex version, NodeId node) { return commit_counter_.holds(version, node); });
  for (NodeId node = 0; node < scenario.cluster.nodes; ++node) start(node);
  // These timers fire at time 0.
  for (const Event& timer : std::exchange(due_timers_, {})) queue_.push(timer);
  queue_.push({.at = scenario.publish.time_of(1), .kind = Event::Kind::publish});
  schedule_faults();
}

// Within one instant, every message sees its receiver as it was before that instant, since nodes learn
// versions only in `finish_instant`. So the order of the events within each phase does not affect the result.
void Engine::apply_events(Tick now, std::span<Event> due) {
  now_ = now;
  changes_.clear();
  if (events_ != nullptr) events_->reached(now);
  const auto faults = std::ranges::find(due, Event::Kind::faults, &Event::kind);
  if (faults != due.end()) apply_faults(faults->at);
  sort_events(due);
  for (const Event& event : due) {
    if (event.kind == Event::Kind::message) arrive(event);
    if (event.kind == Event::Kind::timer) due_timers_.push_back(event);
    if (event.kind == Event::Kind::deadline) pass_deadline(event.content);
    if (event.kind == Event::Kind::publish) publishing_.push_back(event);
  }
  finish_instant();
}

void Engine::finish_instant() {
  if (!inbox_.empty()) {
    inbox_.serve(now_, [this](NodeId, Tick, const Event& message) { handle_message(message); });
    schedule_faults();
  }
  if (open_until_ != kNever) return;
  // If several nodes sent the same version, the sender with the lowest id counts as its source.
  if (deliveries_.size() > 1) std::ranges::sort(deliveries_);
  for (const VersionDelivery& delivery : deliveries_) learn(delivery);
  deliveries_.clear();
  for (const Event& answer : received_responses_) handle_response(answer);
  received_responses_.clear();
  if (may_settle_versions()) settle_versions();
  fire_timers();
  // `publish` may append to `publishing_`, so use an index and a copy.
  for (std::size_t i = 0; i < publishing_.size(); ++i) publish(Event(publishing_[i]));
  publishing_.clear();
  fire_timers();  // A node that has just written a version may have set a timer without delay.
  if (may_settle_versions()) settle_versions();
  if (gap_) find_next_gap();
}

/// Lets faults act on nodes, and releases the messages that faults have held back and that have timed out. On
/// an overloaded machine, `now_` may be later than `due`. Node faults are given `due` as the time, so the
/// lateness changes neither their actions nor their order.
void Engine::apply_faults(Tick due) {
  next_faults_at_ = kNever;
  if (due >= open_until_) open_until_ = kNever;
  if (events_ != nullptr && due > faults_applied_at_)
    network_.faults().for_each_window_change(due, [this](metrics::Event event) {
      event.at = now_;
      emit(event);
    });
  faults_applied_at_ = std::max(faults_applied_at_, due);
  network_.faults().holds().pass(now_);
  network_.release([this](MessageBatch& held) { enqueue_released(held); });
  // No node fault is due.
  if (network_.faults().next_action() > due && healed_at_ > due) return schedule_faults();
  network_.faults().act(due, *this, !commit_counter_.are_all_settled() || may_recover());
  finish_node_changes(due);
}

/// Updates timers, commits and the schedule of faults after nodes have changed, for example gone down. Call
/// this when all changes that were due at `due` or before are made.
void Engine::finish_node_changes(Tick due) {
  reschedule_skewed_timers();
  commit_counter_.commit_due(now_);
  if (healed_at_ <= due) commit_counter_.record_healing(std::exchange(healed_at_, kNever));
  // A node that went down may have decided the outcome of any unsettled version. The versions are only
  // checked at the end of the instant, so the deliveries of this instant still count.
  settle_candidates_.append_range(commit_counter_.unsettled());
  schedule_faults();
}

/// Schedules an event for the next instant at which a fault is due, or at which a slow or resumed node
/// handles a waiting message.
void Engine::schedule_faults() {
  const faults::FaultLayer& faults = network_.faults();
  const Tick window = events_ != nullptr ? faults.next_window(faults_applied_at_) : kNever;
  const Tick next =
      std::min({faults.next_action(), faults.holds().next(), inbox_.next(), healed_at_, window, open_until_});
  if (next >= next_faults_at_) return;
  next_faults_at_ = next;
  queue_.push({.at = next, .kind = Event::Kind::faults});
}

/// Schedules a timer. With sockets, an overdue timer goes back into the queue, so that overdue rounds fire
/// one at a time. If all fired in one call of `apply_events`, a slow machine would fall ever further behind,
/// and would never serve its sockets.
void Engine::schedule_timer(const Event& timer) {
  if (timer.at > now_) return queue_.push(timer);
  if (timer.at >= now_ - transfer_time_ || !has_sockets_) return due_timers_.push_back(timer);
  Event late = timer;
  late.at = now_;
  late.travel = static_cast<std::uint32_t>(std::min<Duration>(now_ - timer.at, UINT32_MAX));
  queue_.push(late);
}

/// Sorts the events of one instant if their order matters, which it does for stateful faults and for paused
/// or slow nodes. The result must not depend on the order in the queue. The ids that `PayloadTable` assigns
/// to stored message contents do depend on that order, so the sort treats all these ids as equal.
void Engine::sort_events(std::span<Event> events) {
  if (events.size() < 2 || (nodes_.all_handle_immediately() && !network_.faults().remembers(now_))) return;
  std::ranges::sort(events, {}, [](const Event& event) {
    const ContentId what = PayloadTable::is_stored(event.content) ? kMaxVersions : event.content;
    return std::tuple(what, event.node, event.is_corrupted, event.from, event.number);
  });
}

void Engine::fire_timers() {
  if (due_timers_.empty()) return;
  sort_events(due_timers_);
  // `fire_timer` may append to `due_timers_`, so use an index and a copy.
  for (std::size_t i = 0; i < due_timers_.size(); ++i) fire_timer(Event(due_timers_[i]));
  due_timers_.clear();
}

void Engine::fire_timer(const Event& timer) {
  // The node has gone down since it set the timer, which cancels the timer.
  if (timer.downs != static_cast<std::uint16_t>(downs_[timer.node])) return;
  if (nodes_.is_paused(timer.node)) return paused_timers_[timer.node].push_back(timer);
  Cause cause = {.node = timer.node, .at = timer.sent_at(), .version = timer.content, .round = timer.number};
  if (PayloadTable::is_version(timer.content)) {
    timers_.on_fired(timer.content, timer.node);
    if (!timers_.any(timer.content)) settle_candidates_.push_back(timer.content);
  } else {
    // Round numbers start at 1 again after a restart. Adding the node's count of downs to the random key
    // keeps it from repeating its earlier random choices.
    cause.name = downs_[timer.node];
  }
  transfer_time_ = std::min(transfer_time_, now_ - cause.at);
  ActingNode node(*this, cause);
  protocol_->timer(node, timer.content, timer.number);
}

/// Whether the run still waits for recovery, and nodes may still exchange the versions that they are missing.
bool Engine::may_recover() const {
  return has_node_timers_ && commit_counter_.count_opened() > 0 && commit_counter_.awaits_recovery();
}

/// Whether the scenario expects nodes to serve the same values in the end, and they do not yet.
bool Engine::may_converge() const {
  return scenario::expects_convergence(scenario_) &&
         !commit_counter_.state().apart(now_, commit_counter_.holds_function(), 1).empty();
}

/// The latest time at which the version may commit. That is its deadline, plus, with sockets, the slack: the
/// most time by which real transfers may have delayed the commit.
Tick Engine::last_commit_time(VersionIndex version) {
  const bool more = slack_ && !commit_counter_.is_committed(version);
  return commit_counter_.deadline(version) + (more ? slack_->with_next_hop(version) : 0);
}

/// Handles the deadline of a version. If slack extends the deadline, schedules another deadline event.
void Engine::pass_deadline(VersionIndex version) {
  settle_candidates_.push_back(version);
  const Tick last = last_commit_time(version);
  if (now_ > last || commit_counter_.is_settled(version)) return;
  end_ = std::max(end_, last);
  queue_.push({.at = last + 1, .content = version, .kind = Event::Kind::deadline});
}

/// Whether nothing can change the outcome of a version any more.
bool Engine::can_settle(VersionIndex version) {
  const bool late = now_ > last_commit_time(version);
  const bool busy = commit_counter_.in_flight(version) != 0 || timers_.any(version);
  // A version that writes keys can still commit when no node holds it, if newer versions overwrite all its
  // keys.
  const bool carries = commit_counter_.record(version).write != nullptr;
  const bool is_gone = commit_counter_.holders(version) == 0 && !carries;
  if (has_node_timers_ || carries)
    return late || (!busy && (commit_counter_.is_committed(version) || is_gone));
  if (busy || payloads_.mention(version)) return false;
  const bool deaths_may_commit =
      scenario_.cluster.commit == scenario::CommitRule::alive && network_.faults().may_kill();
  return late || commit_counter_.is_committed(version) || !deaths_may_commit;
}

/// Settles each version in `settle_candidates_` whose outcome is final, and frees its state if possible.
void Engine::settle_versions() {
  if (open_until_ != kNever) return;
  if (!commit_counter_.state().empty())
    for (const VersionIndex version : commit_counter_.commit_overtaken(now_))
      settle_candidates_.push_back(version);
  for (const VersionIndex version : settle_candidates_) {
    if (!PayloadTable::is_version(version) || commit_counter_.is_settled(version) || !can_settle(version))
      continue;
    commit_counter_.settle(version, now_);
    if (const metrics::VersionRecord& record = commit_counter_.record(version);
        record.end == metrics::VersionEnd::lost)
      observer_.lost(commit_counter_.version(version), record.holding, record.required);
    network_.faults().on_version_settled(version);
    // With sockets, periodic exchanges or versions that write keys, nodes may still learn the version after
    // it has settled. So its state is kept.
    if (has_sockets_ || has_node_timers_ || !writers_.empty()) continue;
    commit_counter_.release(version, network_.faults().may_kill());
    held_versions_.released(version);
    timers_.close(version);
  }
  settle_candidates_.clear();
}

std::uint64_t Engine::count_queued_messages() {
  const auto counted = [](const Event& event) { return event.is_in_flight(); };
  std::uint64_t messages = queue_.take_if(counted).size() + network_.faults().holds().size();
  for (NodeId node = 0; node < scenario_.cluster.nodes; ++node)
    inbox_.clear(node, [&](const Event& waiting) { messages += counted(waiting) ? 1 : 0; });
  return messages;
}

metrics::Outcome Engine::finish(bool interrupted) {
  if (measured_) return with_repairs(close(commit_counter_, interrupted));
  return close(commit_counter_, interrupted);
}

metrics::Outcome Engine::close(metrics::CommitCounter& commit_counter, bool interrupted) const {
  const Tick now = interrupted || has_sockets_ || is_done() ? now_ : end_;
  metrics::Outcome outcome = engine::finish(scenario_, network_, commit_counter, now, interrupted);
  if (slack_) slack_->add_to(outcome, commit_counter);
  if (controlled_ || has_node_timers_ || !commit_counter_.state().empty())
    outcome.unit = metrics::SamplingUnit::run;
  return outcome;
}

}  // namespace hearsay::engine
