#pragma once

// The options and the output that `compare`, `sweep`, `report` and `merge` share. Each *row* of their results
// is a scenario with one combination of settings.

#include <CLI/CLI.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/input/arguments.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/output.hpp"
#include "report/compare/comparison.hpp"
#include "runner/parallel_for.hpp"

namespace hearsay::cli {

/// The options of `compare` and `sweep` that say what to measure, and how.
struct GridOptionsOfRuns {
  Overrides overrides;
  GridOptions grid;
  std::optional<std::uint32_t> repeat;
  std::uint32_t jobs = runner::processors();
  bool dry_run = false;
  bool quiet = false;

  /// Adds these options to `command`.
  void add_measuring_to(CLI::App& command);

  /// Returns the options that affect the metrics as command-line text, such as " --vary gossip.fanout=2,3,4
  /// --repeat 20".
  std::string measuring() const;
};

/// The options that say how rows are compared, and where the results go.
struct ComparisonOptions {
  std::vector<std::string> reference;
  bool gate = false;
  Outputs outputs;

  /// Adds --reference, --gate, and one option per format.
  void add_to(CLI::App& command);

  /// Returns --reference and --gate as command-line text, such as " --reference gossip.fanout=3 --gate".
  std::string evaluation_options() const;
};

/// Returns the index of the reference row, which matches all values of --reference in `asked`: file names,
/// scenario names or settings. Returns 0 if `asked` is empty. Throws `InputError` unless exactly one row
/// matches.
std::size_t reference_of(const std::vector<Variant>& variants, const std::vector<std::string>& asked);

/// Returns the `hearsay run` command for one row, with the further settings `added`, but without --repeat and
/// --seed. Empty if no command line can express the row.
std::string command_of_row(const Variant& variant, Overrides alone,
                           const std::vector<std::string>& added = {});

/// Evaluates an outcome, and returns it as a row that is not yet compared with the reference. `command`
/// reproduces the row.
report::VariantResult row_of(const Variant& variant, metrics::Outcome outcome, std::optional<double> theory,
                             const std::string& command);

/// Compares the rows with the reference row, and prints and writes the results. `reference` is that row's
/// index, or empty if it has not been measured. Returns the exit code, which reports a bug in Hearsay, a
/// write error and, only with --gate, a row that is worse or fails.
int show_comparison(report::ComparisonResult comparison, std::optional<std::size_t> reference,
                    const ComparisonOptions& options, std::optional<Duration> spent = {});

}  // namespace hearsay::cli
