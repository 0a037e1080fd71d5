#pragma once

// The result of one execution of a cluster, and the function that produces it. An execution is either a full
// run, or a reference run that takes one measurement.

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "checks/error_lines.hpp"
#include "checks/forgetting.hpp"
#include "gossip/engine/observer.hpp"
#include "harness/transcript.hpp"
#include "history/history_event.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

/// What a reference run has observed about the persistence of writes.
struct PersistenceEvidence {
  std::set<std::string> synced_files;  ///< Files that changed and that a node synced.
  bool survives_restart;  ///< Whether some node still serves a write after all nodes have restarted.
};

/// The result of a reference run. Only the member that `RunLimits::reference_kind` selects is set, and none
/// if the run ended early.
struct Measurements {
  std::optional<history::FaultFreeReference> traffic = {};
  std::optional<NodeId> writers = {};
  std::optional<history::FaultFreeWrites> writes = {};
  /// Evidence that the program generates numbers that look like writes. Its text is empty if there is none.
  std::optional<history::Ambiguity> own_numbers = {};
  std::optional<PersistenceEvidence> disks = {};

  bool has_any() const { return traffic || writers || writes || own_numbers || disks; }
};

struct ExecutionResult {
  metrics::Outcome outcome = {};

  /// Set if no write was acknowledged, or no read showed any write. It is the error to report if that also
  /// happens without faults, since the description is then wrong.
  std::string why_nothing_observed = {};
  bool do_writes_fail = false;
  checks::Forgetting forgetting = checks::Forgetting::none;
  /// Set if the run does not pass and a node's TLS certificate is not yet valid on the simulated clocks: a
  /// date at which the certificate is valid, in seconds since 1970.
  std::optional<std::int64_t> later_date = {};

  /// For a follow-up run that threw `CannotRun`, for example because its cluster did not form: the error. The
  /// other members are then empty.
  std::string refusal = {};
  Measurements measured = {};
  Transcript transcript = {};  ///< Empty in real time.
  checks::Logged logged = {};

  metrics::ProgramResult& run_result() {
    return outcome.programs ? *outcome.programs : outcome.programs.emplace();
  }
};

inline bool has_lost_versions(const metrics::Outcome& outcome) {
  return std::ranges::contains(outcome.versions, kNever, &metrics::VersionRecord::committed);
}

/// Executes a scenario once. If `is_virtual`, throws `host::NotVirtual` when a program cannot run in virtual
/// time. Throws `CannotRun` if the cluster does not form.
ExecutionResult run_once(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual);

/// Executes one follow-up run. Tests substitute a function with scripted results.
using RunOnce = std::function<ExecutionResult(const scenario::Scenario& scenario)>;

/// Returns a `RunOnce` whose runs use `observer` only to report progress and to check for an interruption.
/// `observer` must outlive the returned function.
RunOnce unobserved_runs(engine::Observer& observer, bool is_virtual);

}  // namespace hearsay::harness
