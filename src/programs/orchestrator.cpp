#include "programs/orchestrator.hpp"

#include <algorithm>

namespace hearsay::programs {

bool Orchestrator::holds_back(NodeId node, Duration delay) {
  if (!programs_.server || cluster_.server(node).after.empty()) return false;
  held_[node] = delay;
  return true;
}

/// Nobody waits for a node that joins late.
bool Orchestrator::may_start(NodeId node) const {
  for (const std::string& group : cluster_.server(node).after)
    for (NodeId other = 0; other < cluster_.nodes(); ++other)
      if (scenario::selects(programs_.names.at(group), other) && cluster_.has_joined(other) &&
          !history_.is_up(other) && !history_.lives().of(other).has_finished)
        return false;
  return true;
}

bool Orchestrator::supervises(NodeId node, const Ending& ending) const {
  if (!programs_.server || cluster_.server(node).restart == scenario::Restart::never) return false;
  return ending.by != Ending::By::breach && !ending.is_crash() && !ending.could_not_start();
}

/// As in Docker, the pause doubles with each exit, unless the program has run for ten seconds.
bool Orchestrator::plan_restart(NodeId node, const Ending& ending) {
  constexpr Duration kLeast = 100 * kMillisecond;
  constexpr Duration kMost = 10 * kSecond;
  if (cluster_.server(node).restart == scenario::Restart::on_failure && ending.has_status(0)) return false;
  Backoff& backoff = backoffs_[node];
  backoff.pause =
      cluster_.now() >= backoff.started + kMost ? kLeast : std::clamp(2 * backoff.pause, kLeast, kMost);
  restarts_[node] = backoff.started = cluster_.now() + backoff.pause;
  return true;
}

Tick Orchestrator::next() const {
  Tick next = kNever;
  for (const auto& [node, at] : restarts_) next = std::min(next, at);
  return next;
}

std::optional<Orchestrator::Start> Orchestrator::take() {
  for (auto each = held_.begin(); each != held_.end(); ++each)
    if (may_start(each->first)) {
      const auto taken = held_.extract(each);
      return Start{taken.key(), taken.mapped(), false};
    }
  for (auto each = restarts_.begin(); each != restarts_.end(); ++each)
    if (each->second <= cluster_.now()) return Start{restarts_.extract(each).key(), 0, true};
  return {};
}

}  // namespace hearsay::programs
