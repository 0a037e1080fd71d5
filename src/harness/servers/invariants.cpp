#include "harness/servers/invariants.hpp"

#include <algorithm>
#include <string_view>

#include "base/text.hpp"
#include "checks/invariants.hpp"
#include "history/premises.hpp"

namespace hearsay::harness {

namespace {

/// Returns the ids of the steps that the invariant's `except` lists. If it lists "kill", the result includes
/// kNoFault, so that a node that exits by itself counts as killed.
std::set<FaultId> steps_excepted_by(const scenario::RequestSpec& request,
                                    const scenario::Scenario& scenario) {
  const auto has = [&request](std::string_view word) { return std::ranges::contains(request.except, word); };
  std::set<FaultId> steps;
  if (has("kill")) steps.insert(kNoFault);
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    if (const scenario::Fault& step = scenario.faults[i];
        has(step.kind) || (step.effect == scenario::Effect::requests && has(scenario::action_of(step))))
      steps.insert(static_cast<FaultId>(i + 1));
  return steps;
}

}  // namespace

Invariant::Invariant(const std::string& name, const scenario::Scenario& scenario, const Cluster& cluster,
                     Requests& requests, history::History& history, std::function<bool()> is_correct)
    : scenario_(scenario),
      name_(name),
      key_("invariants." + name),
      cluster_(cluster),
      history_(history),
      paused_(cluster.nodes(), -1),
      is_correct_(std::move(is_correct)),
      deadlines_(cluster.nodes(), kNever),
      excepted_(cluster.nodes()),
      may_relapse_(scenario.clients.watch >= checks::kRelapseWatchTime),
      watcher_(key_,
               [&name](const scenario::Server& server) {
                 const auto own = server.invariants.find(name);
                 return own == server.invariants.end() ? nullptr : &own->second;
               },
               cluster, requests,
               {.wants = [this](NodeId node) { return wants(node); },
                .answered = [this](NodeId node, Tick asked,
                                   const Requests::Response& response) { take(node, asked, response); },
                .min_period = [this](NodeId node) { return is_excepted(node) ? 2 * kSecond : 0; }}) {
  for (NodeId node = 0; node < cluster.nodes(); ++node)
    if (watcher_.watches(node)) excepted_[node] = steps_excepted_by(watcher_.ask(node), scenario);
}

/// Returns the cluster time at which the node's `within` bound expires. kNever if there is no bound, or
/// faults are still acting.
Tick Invariant::deadline(NodeId node) const {
  const Tick since = history_.disturbances().fault_free_since();
  if (since == kNever || !watcher_.watches(node) || watcher_.ask(node).within == 0) return kNever;
  return cluster_.began() + since + watcher_.ask(node).within;
}

Tick Invariant::next() const {
  Tick next = kNever;
  for (NodeId node = 0; node < deadlines_.size(); ++node)
    if (const Tick due = deadline(node); due != deadlines_[node]) next = std::min(next, due);
  return next;
}

void Invariant::work() {
  for (NodeId node = 0; node < deadlines_.size(); ++node)
    if (const Tick due = deadline(node); due <= cluster_.now() && std::exchange(deadlines_[node], due) != due)
      watcher_.mark_dirty(node, 0);
}

Tick Invariant::last_excepted_step(NodeId node) const {
  return history_.disturbances().last_change([&](FaultId step) { return excepted_[node].contains(step); });
}

bool Invariant::is_excepted(NodeId node) const { return last_excepted_step(node) > correct_again_; }

/// Whether the cluster seems to have recovered from the steps that suspend the invariant, those in its key
/// `except`. While a node is down, this is false unless the description has the request `members`, since
/// nothing else shows that the node's peers have noticed.
bool Invariant::looks_correct(NodeId node) const {
  return (!history_.is_any_down() || cluster_.server(node).members) &&
         !history_.disturbances().is_acting([&](FaultId step) { return excepted_[node].contains(step); }) &&
         is_correct_();
}

Duration Invariant::correct_for(NodeId node) const {
  return cluster_.run_time() - std::max(wrong_at_, last_excepted_step(node));
}

/// Takes a poll's result into account while the invariant is suspended, after a step that its key `except`
/// lists. The suspension ends as a tolerance does: once the cluster has been correct for
/// `Tolerances::kTimeToExpire`.
void Invariant::update_suspension(NodeId node, bool holds) {
  if (!holds) broken_at_ = cluster_.run_time();
  if (!holds || !looks_correct(node)) wrong_at_ = cluster_.run_time();
  if (correct_for(node) >= history::Tolerances::kTimeToExpire) correct_again_ = cluster_.run_time() - 1;
}

/// Ends a suspension of the invariant early, if the action sets `calm` (passed as `fault_free_time`) and the
/// cluster has been correct for that long. The step that caused the suspension may break the invariant with a
/// delay, so the invariant must already have been broken, and restored, since that step.
void Invariant::note_action(std::optional<Duration> fault_free_time) {
  acted_ = cluster_.run_time();
  std::vector<NodeId> suspended;
  for (NodeId node = 0; node < excepted_.size(); ++node)
    if (is_excepted(node)) suspended.push_back(node);
  const auto is_fault_free = [&](NodeId node) {
    return broken_at_ >= last_excepted_step(node) && correct_for(node) > 0 &&
           correct_for(node) >= fault_free_time.value_or(kNever) && looks_correct(node);
  };
  if (suspended.empty() || !std::ranges::all_of(suspended, is_fault_free)) return;
  correct_again_ = cluster_.run_time() - 1;
  for (const NodeId node : suspended) watcher_.mark_dirty(node, 0);
}

/// Whether the node's response is meaningful. On a paused or leaving node, a command may exit with 1 only
/// because the node does not respond.
bool Invariant::can_respond(NodeId node) const {
  return !cluster_.faults().is_paused(node) && !history_.lifecycles().of(node).is_leaving;
}

bool Invariant::wants(NodeId node) const {
  if (!history_.has_formed() || !can_respond(node)) return false;
  if (may_relapse_ && history_.phase().phase == history::Phase::end) return true;
  return watcher_.ask(node).is_always || history_.queries_state();
}

void Invariant::take(NodeId node, Tick asked, const Requests::Response& response) {
  using Status = Requests::Response::Status;
  if (!can_respond(node) || paused_[node] > asked) return;
  const std::optional<std::string> why_waived =
      response.is == Status::yes ? std::nullopt
                                 : history::why_waived(watcher_.ask(node), node, scenario_, history_);
  const Status is = why_waived ? Status::yes : response.is;
  may_relapse_ |=
      history_.phase().phase == history::Phase::wait && is == Status::no && !watcher_.ask(node).only_warns;
  const std::string_view text = trimmed(response.text);
  // The time of the last step that the invariant's `except` does not list, and that must therefore not break
  // it. While a node is down, any such step counts. Otherwise only actions do.
  const Tick other_step =
      !history_.is_any_down() ? acted_ : history_.disturbances().last_change([&](FaultId step) {
        return !excepted_[node].contains(step);
      });
  history_.add(history::InvariantReply{
      .at = cluster_.run_time(),
      .node = node,
      .invariant = name_,
      .holds = is == Status::missing ? std::nullopt : std::optional(is == Status::yes),
      .response = text,
      .failure = response.failure,
      .asked = asked - cluster_.began(),
      .is_excepted = is_excepted(node),
      .follows_other_step = is_excepted(node) && other_step > last_excepted_step(node),
      .has_filter_error = history_.filter_errors().has(key_, node),
      .why_waived = why_waived.value_or("")});
  if (is_excepted(node)) update_suspension(node, is == Status::yes);
  if (is != Status::no || !history_.queries_state())
    wrong_since_.erase(node);
  else
    watcher_.poll_soon(node, wrong_since_.try_emplace(node, cluster_.now()).first->second);
}

}  // namespace hearsay::harness
