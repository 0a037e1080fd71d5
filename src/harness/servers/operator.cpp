#include "harness/servers/operator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/request_results.hpp"
#include "faults/heal.hpp"

namespace hearsay::harness {

using history::NodeChange;

Operator::Operator(const scenario::Scenario& scenario, Cluster& cluster, Requests& requests,
                   history::History& history, ActionBounds& bounds)
    : scenario_(scenario), cluster_(cluster), requests_(requests), history_(history), bounds_(bounds) {}

/// Sends an operator's command, and tracks whether it ever succeeds. A failure while a fault is active does
/// not show that the command is wrong, so it gives no warning. Nor does it make the verdict inconclusive,
/// since the scenario may be testing the command under that fault. A steady fault (`faults::is_steady`) is
/// too mild to explain a failure, so under it the verdict can still become inconclusive.
void Operator::send_command(std::string_view key, const scenario::RequestSpec& request, NodeId node,
                            const Cluster::Details& details, Duration timeout, Requests::Done done) {
  const auto is_hindered = [this, node] {
    return history_.disturbances().is_acting([&](FaultId step) {
      return step != kNoFault && step != last_steps_[node] &&
             !faults::is_steady(scenario_.faults.at(step - 1U), scenario_);
    });
  };
  requests_.operate(
      key, request, node, details, timeout,
      [this, key, node, done = std::move(done), is_hindered, was_hindered = is_hindered(),
       had_fault = history_.disturbances().has_open_window()](const std::string& failure) {
        if (failure.empty()) {
          failures_[key].reset();
        } else {
          cluster_.log(node).remark(cluster_.now(), fmt::format("({} failed: {})", quote(key), failure));
          if (!had_fault && !history_.disturbances().has_open_window())
            failures_.try_emplace(
                key, metrics::Finding{
                         .text = fmt::format("{} in [nodes] failed on node {} at {}, and never succeeded: {}",
                                             quote(key), node, format_time(cluster_.run_time()), failure),
                         .kind = checks::kCommandFails,
                         .node = node,
                         .at = cluster_.run_time()});
          if (!was_hindered && !is_hindered()) need(key, node, failure);
        }
        done(failure);
      });
}

/// Records that the request `key` has failed, and must succeed at some other time in the run, or the verdict
/// is inconclusive. Does nothing if the step that sent the request has `optional = true`.
void Operator::need(std::string_view key, NodeId node, std::string_view failure) {
  if (const FaultId step = last_steps_[node]; step != kNoFault && !scenario_.faults.at(step - 1U).is_optional)
    needed_.try_emplace(
        key,
        fmt::format("{} in [nodes] failed on node {} at {}, and never succeeded: {}. So fault {} has not "
                    "tested it. Fix that request, or give the fault optional = true",
                    quote(key), node, format_time(cluster_.run_time()), failure,
                    quote(scenario_.faults.at(step - 1U).name)));
}

const scenario::RequestSpec* Operator::join_of(NodeId node) const {
  const scenario::Server& server = cluster_.server(node);
  if (server.join) return &*server.join;
  return server.is_member && server.setup && !server.setup->on_first ? &*server.setup : nullptr;
}

/// If the description has no request `join`, the request `setup` takes its place. But this function does not
/// send `setup` to a node that was merely killed and wiped: `Startup` does that, as after any restart.
bool Operator::join_if_needed(NodeId node) {
  const history::NodeLifecycles::Lifecycle& lifecycle = history_.lifecycles().of(node);
  sent_join_.erase(node);
  if (join_of(node) == nullptr || !lifecycle.needs_join ||
      (!cluster_.server(node).join && lifecycle.entered == kNever))
    return false;
  sent_join_.insert(node);
  maybe_isolated_.insert(node);
  join(node, "is told to join");
  return true;
}

/// Sends the join request. In it, {first} stands for the lowest-numbered other node that is in the cluster.
void Operator::join(NodeId node, std::string words) {
  Cluster::Details details;
  for (NodeId other = cluster_.nodes(); other-- > 0;)
    if (const history::NodeLifecycles::Lifecycle& lifecycle = history_.lifecycles().of(other);
        other != node && history_.node_requirements(other).is_member && history_.takes_writes(other) &&
        (!lifecycle.needs_join || lifecycle.has_peer_contact))
      details.first = other;
  history_.add(NodeChange{
      .at = cluster_.run_time(), .node = node, .what = NodeChange::Type::joins, .words = std::move(words)});
  send_command(cluster_.server(node).join ? "join" : "setup", *join_of(node), node, details,
               scenario_.programs.start_within, [this, node](const std::string& failure) {
                 if (failure.empty())
                   history_.add(NodeChange{cluster_.run_time(), node, NodeChange::Type::joined});
               });
}

/// Whether a node is outside the cluster: it sees no peer alive after a join or an action, or it was removed
/// and some peer does not see it alive.
bool Operator::is_outside(NodeId node) const {
  NodeId others = 0;
  NodeId known = 0;
  NodeId knowing = 0;
  for (NodeId other = 0; other < cluster_.nodes(); ++other) {
    if (other == node || !history_.is_up(other) || !history_.node_requirements(other).reports_members)
      continue;
    ++others;
    known += history_.sees_alive(node, other) ? 1U : 0U;
    knowing += history_.sees_alive(other, node) ? 1U : 0U;
  }
  return others > 0 &&
         ((maybe_isolated_.contains(node) && known == 0) || (removed_.contains(node) && knowing < others));
}

void Operator::repeat_joins() {
  constexpr Duration kPollInterval = 20 * kSecond;
  if (next() > cluster_.now()) return;
  next_poll_ = cluster_.now() + kPollInterval;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (const std::optional<scenario::RequestSpec>& request = cluster_.server(node).join;
        request && request->repeats && history_.takes_writes(node) &&
        history_.node_requirements(node).reports_members && is_outside(node))
      join(node, "is still outside, and is told to join");
}

void Operator::join_again() {
  constexpr Duration kToComeBack = 5 * kSecond;
  const auto repeats = [](const scenario::Server* each) { return each->join && each->join->repeats; };
  if (std::ranges::any_of(scenario::servers_in(scenario_.programs), repeats))
    next_poll_ = cluster_.now() + kToComeBack;
  for (const NodeId node : sent_join_)
    if (scenario_.faults.size() > 1 && history_.is_up(node) &&
        !history_.lifecycles().of(node).has_peer_contact)
      join(node, "is told again to join");
}

bool Operator::ask_to_leave(NodeId node) {
  const std::optional<scenario::RequestSpec>& leave = cluster_.server(node).leave;
  if (!leave) return false;
  leaving_.insert(node);
  send_command("leave", *leave, node, {}, kNever, [this, node](const std::string& failure) {
    leaving_.erase(node);
    if (!failure.empty()) cluster_.program(node).terminate();
  });
  return true;
}

void Operator::note_overdue(NodeId node) {
  if (leaving_.erase(node) > 0) need("leave", node, "it still ran when the node was killed");
}

void Operator::act(NodeId node, const std::string& action, std::optional<NodeId> target) {
  const auto& [name, ask] = *cluster_.server(node).actions.find(action);
  if (name == scenario::kRemove)
    removed_.insert(target.value());
  else
    maybe_isolated_.insert(node);
  const Cluster::Details details = {.target = target};
  send_command(name, ask, node, details, std::max(scenario_.programs.start_within, 2 * ask.within),
               bounds_.begin(node, name, ask, details));
}

void Operator::conclude(metrics::ProgramResult& run_result) const {
  for (const auto& [key, failure] : failures_)
    if (failure)
      run_result.requests.emplace(key, false);
    else
      checks::note_request_succeeded(run_result, key);
  for (const auto& [key, why] : needed_)
    if (!failures_.contains(key) || failures_.at(key)) checks::note_request_failed(run_result, key, why);
  const auto failed = std::ranges::find_if(
      failures_, [this](const auto& each) { return each.second && !needed_.contains(each.first); });
  if (failed != failures_.end()) run_result.add(checks::kWarning, failed->second.value());
}

}  // namespace hearsay::harness
