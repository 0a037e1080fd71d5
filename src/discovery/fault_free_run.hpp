#pragma once

// Single preparatory runs that show whether a description works.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "discovery/services.hpp"
#include "runner/runner.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::discovery {

/// Runs the containers of `tree` without faults for `length`, such as "1m", and returns what each node did.
/// Throws `CannotRun` or `runner::Interrupted`.
Services services_after(runner::Runner& runner, const scenario::Table& tree, const scenario::Scenario& read,
                        const std::string& length);

/// The result of trying a description in one run.
struct TrialResult {
  std::string why = {};  ///< The first line of the error or of the first failure; empty if the run passed.
  /// The kind of the first finding, if the cluster formed but a check failed.
  std::optional<metrics::FindingKind> bug = {};
  bool writes_fail = false;             ///< Whether the run threw `WritesFail`: no write was acknowledged.
  std::set<std::string> requests = {};  ///< The names of the requests that revealed the failures.
  /// Why a run without failures ended before it had checked everything; else empty.
  std::string why_cut_short = {};
  bool has_changed_files = false;  ///< Whether the run passed, and a node changed its files.
  bool seems_in_memory = false;    ///< Whether a restart lost writes, and the nodes seem to persist nothing.

  /// Whether the run could be evaluated, that is, it did not throw `CannotRun`.
  bool has_run() const { return why.empty() || bug; }
};

/// Runs the TOML text `description` once, with the overrides in `settings`, and with its faults if it has
/// any.
TrialResult try_description(runner::Runner& runner, const std::string& description,
                            std::vector<std::string> settings);

}  // namespace hearsay::discovery
