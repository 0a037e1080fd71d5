#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "history/history_event.hpp"
#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

struct UseOfDisk {
  std::set<std::string> synced_files;  ///< These have changed, and a node has synced them.
  bool serves_again;                   ///< After a restart of all nodes, one still shows a write.
};

/// What one start of a cluster has shown.
struct OneRun {
  metrics::Outcome outcome = {};

  /// If no write was acknowledged, or no read showed anything: the error, should faults not be the reason.
  std::string why_blind = {};
  bool do_writes_fail = false;
  bool has_ends = false;  ///< Some node went down.
  std::optional<std::int64_t> later_date =
      {};  ///< The run does not pass, and a certificate is valid only then.

  // A run without faults has the measurement that its purpose asks for, unless it was broken off.
  std::optional<history::FaultFreeReference> fault_free = {};
  std::optional<NodeId> writers = {};
  std::optional<history::FaultFreeWrites> writes = {};
  std::optional<history::Ambiguity> own_numbers = {};  ///< Its text is empty if the program has made none.
  std::optional<UseOfDisk> use_of_disk = {};
};

inline bool has_lost_versions(const metrics::Outcome& outcome) {
  return std::ranges::contains(outcome.versions, kNever, &metrics::VersionRecord::committed);
}

/// Runs a prepared scenario once. Throws CannotRun if its cluster does not form. Tests pass a script.
using RunOnce = std::function<OneRun(const scenario::Scenario& scenario)>;

}  // namespace hearsay::harness
