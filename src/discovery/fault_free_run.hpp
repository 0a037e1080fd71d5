#pragma once

// Single runs that show whether a description works.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "discovery/services.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::discovery {

/// Runs the containers without faults for this time, such as "1m". Throws CannotRun, or runner::Interrupted.
Services services_after(runner::Runner& runner, const scenario::Table& tree, const scenario::Scenario& read,
                        const std::string& length);

struct RunTrouble {
  std::string why = {};  ///< This is the first line of what went wrong. It is empty if the run passed.
  std::optional<metrics::FindingKind> bug = {};  ///< The cluster has formed, and a check has found this.
  bool writes_fail = false;                      ///< See WritesFail.
  std::set<std::string> requests = {};           ///< These have shown the bugs.
  std::string why_cut_short = {};                ///< The run has found no bug, but has not judged all.
  bool has_changed_files = false;  ///< The run has passed, and the files of a node have changed.
  bool seems_in_memory = false;    ///< See metrics::ProgramResult.

  bool has_run() const { return why.empty() || bug; }
};

/// Runs a description once with these settings, and with its faults if it has any.
RunTrouble trouble_of(runner::Runner& runner, const std::string& description,
                      std::vector<std::string> settings);

}  // namespace hearsay::discovery
