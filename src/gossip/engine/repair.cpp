// The repair phase, which lets nodes catch up after the measurement.
//
// A run is done when its last version has settled. Restarted nodes may still be missing older versions then,
// and a faster protocol ends the run sooner, so its nodes are missing more. To be fair, a protocol with
// `Protocol::repairs` may continue until the last deadline. That only changes what the nodes hold in the end.
// Everything else is measured before the repair phase, and the trace ends there.

#include <algorithm>
#include <utility>

#include "faults/heal.hpp"
#include "gossip/engine/engine.hpp"

namespace hearsay::engine {

bool Engine::start_repair() {
  if (measured_ || !protocol_->repairs || now_ >= end_ || !is_done()) return false;
  const faults::FaultLayer& faults = network_.faults();
  const auto blocks = [this](const scenario::Fault& fault) {
    return faults::still_cuts_off(fault, scenario_, end_);
  };
  if ((faults.may_kill() && faults.next_action() <= end_) || std::ranges::any_of(scenario_.faults, blocks))
    return false;
  gap_ = commit_counter_.find_gap({});
  if (!gap_) return false;
  events_ = nullptr;
  commit_counter_.set_event_sink(nullptr);
  metrics::CommitCounter copy = commit_counter_;
  measured_ = close(copy, false);
  return true;
}

/// Advances `gap_` to the next version that a node is missing. A node that restarts in the meantime may be
/// missing an earlier version, so the search wraps around.
void Engine::find_next_gap() {
  gap_ = commit_counter_.find_gap(gap_.value());
  if (!gap_) gap_ = commit_counter_.find_gap({});
}

/// Returns the outcome from before the repair phase, updated with what the nodes hold after it (`repaired`).
/// A version's coverage, the fraction of the required nodes that hold it, is never lowered: a node that was
/// down at the end of the measurement may have restarted too late to catch up.
metrics::Outcome Engine::with_repairs(const metrics::Outcome& repaired) {
  metrics::Outcome outcome = std::move(measured_).value();
  for (std::size_t i = 0; i < outcome.versions.size(); ++i)
    outcome.versions[i].coverage = std::max(outcome.versions[i].coverage, repaired.versions[i].coverage);
  if (outcome.served && !outcome.served->apart.empty()) outcome.served = repaired.served;
  outcome.restarted = repaired.restarted;
  outcome.interrupted = repaired.interrupted;
  return outcome;
}

}  // namespace hearsay::engine
