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
  bool fills_cache = false;  ///< Set instead of `update` if --update is combined with --against.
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
/// to accept its changes, and to add new scenarios. The command to accept has enough runs to cover each seed
/// that failed, or else that failure would count as new again.
std::vector<report::NextStep> next_steps(const std::vector<compare::CheckJob>& all,
                                         const report::CheckResults& checks,
                                         const report::Conclusion& conclusion, const CheckOptions& options);

}  // namespace hearsay::cli
