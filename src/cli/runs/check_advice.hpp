#pragma once

// The options of `hearsay check`, and the next commands that it suggests.

#include <optional>
#include <string>
#include <vector>

#include "cli/input/arguments.hpp"
#include "cli/input/directories.hpp"
#include "cli/output/output.hpp"
#include "compare/check.hpp"
#include "runner/local.hpp"

namespace hearsay::cli {

struct CheckOptions : compare::CheckTerms, SuiteOptions {
  Overrides overrides;
  bool update = false;
  /// Set instead of `update` if --update is combined with --against. The older build's runs then go to an
  /// on-disk cache, and no baseline file is written.
  bool fills_cache = false;
  std::string base_subdirectory;  ///< The path of --against within its Git repository, or "".
  std::optional<std::uint32_t> repeat;
  std::optional<Duration> time;
  std::uint32_t jobs = runner::processors();
  bool dry_run = false;
  bool quiet = false;
  Outputs outputs;
};

/// Returns the command that repeats the check. If `runs` is not 0, it replaces the value of --repeat.
std::string command_of(const CheckOptions& options, std::uint64_t runs = 0);

/// Returns the suggested commands, as far as they apply: to reproduce the check, to decide it with more runs,
/// to accept its changes by updating the baseline, and to add new scenarios. The update has enough runs to
/// include each seed that failed. Otherwise the baseline would not have that failure, and the next check
/// would report it as new again.
std::vector<report::NextStep> next_steps(const std::vector<compare::CheckJob>& all,
                                         const report::CheckResults& checks,
                                         const report::Conclusion& conclusion, const CheckOptions& options);

}  // namespace hearsay::cli
