#pragma once

// The options of `hearsay check`, and the commands that it advises.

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
  bool fills_cache = false;  ///< It stands in for `update` with --against.
  std::optional<std::uint32_t> repeat;
  std::optional<Duration> time;
  std::uint32_t jobs = runner::processors();
  bool dry_run = false;
  bool quiet = false;
  Outputs outputs;
};

/// The command that repeats the check.
std::string command_of(const CheckOptions& options, std::uint64_t runs = 0);

/// Returns the commands that repeat the check, decide it, accept its changes, and add new scenarios. The new
/// baseline must have each seed that failed, or that failure would be new again.
std::vector<report::NextStep> next_steps(const std::vector<compare::CheckJob>& all,
                                         const report::CheckResults& checks,
                                         const report::Conclusion& conclusion, const CheckOptions& options);

}  // namespace hearsay::cli
