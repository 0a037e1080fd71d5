#pragma once

// What compare, sweep and report share: the options, and how they show rows of results.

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

/// The options of compare and sweep that say what to measure, and how.
struct GridOptionsOfRuns {
  Overrides overrides;
  GridOptions grid;
  std::optional<std::uint32_t> repeat;
  std::uint32_t jobs = runner::processors();
  bool dry_run = false;
  bool quiet = false;

  /// Adds these options to `command`.
  void add_measuring_to(CLI::App& command);

  /// The options that affect the metrics, as text: " --vary gossip.fanout=2,3,4 --repeat 20".
  std::string measuring() const;
};

struct ComparisonOptions {
  std::vector<std::string> reference;
  bool gate = false;
  Outputs outputs;

  /// Adds --reference, --gate, and one option per format.
  void add_to(CLI::App& command);

  /// --reference and --gate as text: " --reference gossip.fanout=3 --gate".
  std::string evaluation_options() const;
};

/// The index of the row that matches all of `asked`: names of files, scenarios or settings. The first row if
/// `asked` is empty. Throws InputError unless exactly one row matches.
std::size_t reference_of(const std::vector<Variant>& variants, const std::vector<std::string>& asked);

/// Returns the command that runs a row, without --repeat and --seed. It is empty if none does. `added` are
/// further settings.
std::string command_of_row(const Variant& variant, Overrides alone,
                           const std::vector<std::string>& added = {});

/// A row that has not been compared with the reference yet. `command` repeats it.
report::VariantResult row_of(const Variant& variant, metrics::Outcome outcome, std::optional<double> theory,
                             const std::string& command);

/// Compares the rows with the reference, and prints and writes the results. `reference` is its index, or
/// nothing if it has not been measured. Returns the worst exit code of bugs found, of writing, and of --gate.
int show_comparison(report::ComparisonResult comparison, std::optional<std::size_t> reference,
                    const ComparisonOptions& options, std::optional<Duration> spent = {});

}  // namespace hearsay::cli
