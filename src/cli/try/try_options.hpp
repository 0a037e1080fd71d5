#pragma once

// The options of `hearsay try`, and where they end and those of the program begin.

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
  std::optional<Duration> time;       // to look for failures
  std::optional<std::uint64_t> runs;  // of the search
  bool keeps_going = false;
  std::vector<std::string> only;  // These tests run, and no others.
  std::string warning;            // to look into
  std::vector<std::string> command;
  TrialOutputs outputs;
  std::uint32_t jobs = runner::processors();
  ShardOptions shards;
  std::string store;
  bool keeps_failure = true;

  /// Whether the tests that run have the generated ones among them.
  bool searches() const { return only.empty() || std::ranges::contains(only, search::kSearch); }
};

/// The command for the shell. Throws InputError.
std::string tried_command(const std::vector<std::string>& words);

/// The options that the user gave, as text.
std::string options_of(const TryOptions& options);

/// Takes the program from the words that are left, and checks what CLI11 cannot. Throws InputError.
void complete_options(TryOptions& options, const CLI::App& command);

}  // namespace hearsay::cli
