#pragma once

// Options and scenario keys of earlier releases. Commands accept them, and --help does not show them.

#include <CLI/CLI.hpp>

#include <cstdint>
#include <optional>

#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// The old options that still have an effect.
struct OldOptions {
  std::optional<std::uint32_t> max_runs;
  bool plan = false;
};

/// Adds the old options of this command. If the user gives one that no longer does what it did, one line on
/// stderr says what holds instead. `old` must outlive `command`.
void add_old_options(CLI::App& command, OldOptions& old);

/// Prints such a line for each old key that the scenario has. Prints each line only once in a process.
void print_old_keys(const scenario::Scenario& scenario);

}  // namespace hearsay::cli
