#pragma once

// One start of a cluster: a whole run, or the measurement of a yardstick.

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

struct UseOfDisk {
  std::set<std::string> synced_files;  ///< These have changed, and a node has synced them.
  bool serves_again;                   ///< After a restart of all nodes, one still shows a write.
};

/// A yardstick has the one that its limits ask for, unless it was broken off.
struct Measurements {
  std::optional<history::FaultFreeReference> traffic = {};
  std::optional<NodeId> writers = {};
  std::optional<history::FaultFreeWrites> writes = {};
  std::optional<history::Ambiguity> own_numbers = {};  ///< Its text is empty if the program has made none.
  std::optional<UseOfDisk> disks = {};

  bool has_any() const { return traffic || writers || writes || own_numbers || disks; }
};

struct ExecutionResult {
  metrics::Outcome outcome = {};

  /// If no write was acknowledged, or no read showed anything: the error, should faults not be the reason.
  std::string why_nothing_observed = {};
  bool do_writes_fail = false;
  checks::Forgetting forgetting = checks::Forgetting::none;
  std::optional<std::int64_t> later_date =
      {};  ///< The run does not pass, and a certificate is valid only then.

  std::string refusal = {};  ///< An answer has this in place of a result if its cluster did not form.
  Measurements measured = {};
  Transcript transcript = {};  ///< It is empty in real time.
  checks::Logged logged = {};

  metrics::ProgramResult& run_result() {
    return outcome.programs ? *outcome.programs : outcome.programs.emplace();
  }
};

inline bool has_lost_versions(const metrics::Outcome& outcome) {
  return std::ranges::contains(outcome.versions, kNever, &metrics::VersionRecord::committed);
}

/// Runs the programs of a scenario. In virtual time, it throws host::NotVirtual if a program cannot have
/// that. Throws CannotRun if the cluster does not form.
ExecutionResult run_once(const scenario::Scenario& scenario, engine::Observer& observer, bool is_virtual);

/// Makes the run of a question. Tests pass a script.
using RunOnce = std::function<ExecutionResult(const scenario::Scenario& scenario)>;

/// These runs tell `observer` only their progress, and ask it only for an interruption. It must outlive the
/// result.
RunOnce unobserved_runs(engine::Observer& observer, bool is_virtual);

}  // namespace hearsay::harness
