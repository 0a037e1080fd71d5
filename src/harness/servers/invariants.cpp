#include "harness/servers/invariants.hpp"

#include <algorithm>
#include <string_view>

#include "base/text.hpp"
#include "checks/invariants.hpp"
#include "history/premises.hpp"

namespace hearsay::harness {

namespace {

/// A node that ends by itself counts as killed.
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
      may_relapse_(scenario.clients.watch >= checks::kToRelapse),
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

/// Returns a time of the cluster, or kNever if no bound runs.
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

/// Without "members", nothing shows that a node has noticed a death.
bool Invariant::looks_correct(NodeId node) const {
  return (!history_.is_any_down() || cluster_.server(node).members) &&
         !history_.disturbances().is_acting([&](FaultId step) { return excepted_[node].contains(step); }) &&
         is_correct_();
}

Duration Invariant::correct_for(NodeId node) const {
  return cluster_.run_time() - std::max(wrong_at_, last_excepted_step(node));
}

/// An exception ends as an excuse does: the cluster has been right for a stretch of time.
void Invariant::follow_exception(NodeId node, bool holds) {
  if (!holds) broken_at_ = cluster_.run_time();
  if (!holds || !looks_correct(node)) wrong_at_ = cluster_.run_time();
  if (correct_for(node) >= history::Tolerances::kToEnd) correct_again_ = cluster_.run_time() - 1;
}

/// An action with "calm" says by itself how long the cluster must have been right. But a step may break the
/// invariant late, so the invariant must have broken since the step.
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

/// A command may exit with 1 only because its node does not answer.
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
  // While a node is down, any step that "except" does not name counts. Otherwise only an action does.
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
  if (is_excepted(node)) follow_exception(node, is == Status::yes);
  if (is != Status::no || !history_.queries_state())
    wrong_since_.erase(node);
  else
    watcher_.hurry(node, wrong_since_.try_emplace(node, cluster_.now()).first->second);
}

}  // namespace hearsay::harness
