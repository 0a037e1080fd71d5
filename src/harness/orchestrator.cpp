#include "harness/orchestrator.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"

namespace hearsay::harness {

bool Orchestrator::defers_first_start(NodeId node, Duration delay) {
  const std::optional<NodeId> awaited = cluster_.awaited_identity(node);
  if (awaited == node)
    throw CannotRun(
        fmt::format("node {} needs its own {{identity}} to start, but has none before that. To give only the "
                    "other nodes the identity of the first, write {{joiner:{{first:{{identity}}}}}}",
                    node));
  if (!programs_.server || (cluster_.server(node).after.empty() && !awaited && dependencies_of(node).empty()))
    return false;
  held_[node] = delay;
  return true;
}

bool Orchestrator::defers_start(NodeId node) {
  if (!cluster_.awaited_identity(node)) return false;
  restarts_[node] = {cluster_.now(), false};
  return true;
}

/// Whether all dependencies of a node are met. Dependencies on nodes that have yet to join late are ignored.
bool Orchestrator::may_start(NodeId node) const {
  for (const std::string& group : cluster_.server(node).after)
    for (NodeId other = 0; other < cluster_.nodes(); ++other)
      if (scenario::selects(programs_.names.at(group), other) && cluster_.has_joined(other) &&
          !history_.is_up(other) && !history_.lifecycles().of(other).has_finished)
        return false;
  for (const auto& [group, dependency] : dependencies_of(node))
    for (NodeId other = 0; other < cluster_.nodes(); ++other)
      if (scenario::selects(programs_.names.at(group), other) && cluster_.has_joined(other) &&
          !has_reached(other, dependency))
        return false;
  return !cluster_.awaited_identity(node);
}

std::map<std::string, scenario::Dependency> Orchestrator::dependencies_of(NodeId node) const {
  const std::optional<scenario::Container>& container = cluster_.server(node).container;
  return container ? container->dependencies : std::map<std::string, scenario::Dependency>();
}

bool Orchestrator::has_reached(NodeId node, scenario::Dependency dependency) const {
  using scenario::Dependency;
  return history_.lifecycles().of(node).has_finished ||
         (dependency == Dependency::started ? cluster_.address_book().runs(node)
                                            : dependency == Dependency::healthy && history_.is_up(node));
}

bool Orchestrator::supervises(NodeId node, const ProcessExit& exit) const {
  if (!programs_.server) return false;
  const scenario::Server& server = cluster_.server(node);
  if (server.restart == scenario::RestartPolicy::never)
    return server.container && server.container->is_job.value_or(true) && exit.has_status(0);
  if (const auto backoff = backoffs_.find(node);
      server.max_restarts > 0 && backoff != backoffs_.end() && backoff->second.count >= server.max_restarts)
    return exit.has_status(0);
  return exit.by != ProcessExit::Cause::breach && !exit.is_crash() && !exit.could_not_start();
}

/// As in Docker, the restart delay doubles with each exit, and is reset once the program has run for ten
/// seconds.
bool Orchestrator::plan_restart(NodeId node, const ProcessExit& exit) {
  constexpr Duration kMin = 100 * kMillisecond;
  constexpr Duration kMax = 10 * kSecond;
  if (cluster_.server(node).restart != scenario::RestartPolicy::always && exit.has_status(0)) return false;
  Backoff& backoff = backoffs_[node];
  backoff.pause = cluster_.now() >= backoff.started + kMax ? kMin : std::clamp(2 * backoff.pause, kMin, kMax);
  ++backoff.count;
  // The node may have exited only because Hearsay starts its peer later. That must not use up a limited
  // number of restarts, so the restart waits for the last staggered start.
  const bool is_limited = cluster_.server(node).max_restarts > 0;
  backoff.started = std::max(cluster_.now(), is_limited ? staggered_until_ : 0) + backoff.pause;
  restarts_[node] = {backoff.started, true};
  return true;
}

Tick Orchestrator::next() const {
  Tick next = kNever;
  for (const auto& [node, restart] : restarts_)
    if (!cluster_.awaited_identity(node)) next = std::min(next, restart.at);
  return next;
}

std::optional<Orchestrator::Start> Orchestrator::take() {
  for (auto each = held_.begin(); each != held_.end(); ++each)
    if (may_start(each->first)) {
      const auto taken = held_.extract(each);
      return Start{taken.key(), taken.mapped(), false};
    }
  for (auto each = restarts_.begin(); each != restarts_.end(); ++each)
    if (each->second.at <= cluster_.now() && !cluster_.awaited_identity(each->first)) {
      const auto taken = restarts_.extract(each);
      return Start{taken.key(), 0, taken.mapped().is_by_policy};
    }
  return {};
}

}  // namespace hearsay::harness
