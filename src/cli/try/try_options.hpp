#pragma once

// The options of `hearsay try`, and how they are separated from the arguments of the user's program.

#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/output/kept_run.hpp"
#include "cli/shards/shards.hpp"
#include "cli/try/probe_program.hpp"
#include "runner/local.hpp"
#include "search/suite/test.hpp"

namespace hearsay::cli {

struct TryOptions {
  ProgramOptions program;
  std::uint64_t seed = 1;
  std::optional<Duration> time;       // --for: the time limit of the whole command.
  std::optional<std::uint64_t> runs;  // --runs: the number of generated runs.
  bool keeps_going = false;
  std::vector<std::string> only;  // --only: the tests to run; empty means the default set.
  std::string warning;            // --warning: the signature of the warning to search for.
  std::vector<std::string> command;
  TrialOutputs outputs;
  std::uint32_t jobs = runner::processors();
  ShardOptions shards;
  std::string store;
  bool keeps_failure = true;

  /// Whether the random search is among the tests that run.
  bool searches() const { return only.empty() || std::ranges::contains(only, search::kSearch); }
};

/// Returns the shell command for the program and its arguments in `words`. Throws `InputError`.
std::string tried_command(const std::vector<std::string>& words);

/// Returns the options that affect the runs, as command-line text.
std::string options_of(const TryOptions& options);

/// Takes the program from the words that CLI11 left unparsed, and validates the combination of options.
/// Throws `InputError`.
void complete_options(TryOptions& options, const CLI::App& command);

}  // namespace hearsay::cli
