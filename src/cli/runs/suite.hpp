#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/directories.hpp"
#include "cli/output/output.hpp"
#include "runner/parallel_for.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// The options of `hearsay run`.
struct RunOptions : SuiteOptions {
  Overrides overrides;
  std::optional<std::uint32_t> repeat;  ///< --repeat N. If empty, `AddedRuns` may add runs.
  bool is_repeat_auto = false;          ///< --repeat auto: runs are added without a budget.
  std::uint32_t jobs = runner::processors();
  bool check_determinism = false;
  bool dry_run = false;
  bool fail_fast = false;
  bool quiet = false;
  bool page = false;
  std::optional<Duration> timeout;
  Outputs outputs;
  std::string keep;  ///< The directory of --keep; empty if not given.
  std::optional<scenario::DebugStop> stop;

  /// Returns the number of runs that the options or the scenario request, or nothing if neither fixes it.
  std::optional<std::uint32_t> repeat_of(const scenario::Scenario& scenario) const {
    return repeat || is_repeat_auto || stop ? repeat : scenario.run.repeat;
  }

  /// Whether --html was given. In `outputs`, that format comes after all of `report::formats`.
  bool wants_page() const { return outputs.wants(report::formats().size()); }
};

/// Returns a heading that names a scenario, its seed, and every option that affects the result.
std::string heading_of_run(const scenario::Scenario& scenario, const RunOptions& options);

/// For dry runs: throws CannotRun if a simulation does not fit in memory.
void check_that_it_fits(const scenario::Scenario& scenario, const RunOptions& options);

/// Runs the scenarios one after another, prints and writes the results, and returns the exit code. If one
/// scenario throws, the others still run.
int run_suite(const std::vector<scenario::Scenario>& scenarios, const RunOptions& options);

}  // namespace hearsay::cli
