#pragma once

// Loads scenarios under several settings. A *row* is one combination of settings, and a `Variant` is a
// scenario loaded with one row.

#include <CLI/CLI.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/input/arguments.hpp"
#include "cli/input/vary.hpp"
#include "compare/variant.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::cli {

/// The key that `--loss` varies.
inline constexpr const char* kLossKey = "fault.loss.probability";

/// Parses the value of `--loss`, such as "0..70%:10%", into the list of values that `kLossKey` takes in turn.
/// Throws `InputError`.
Axis parse_loss(const std::string& text);

/// The options that say which settings vary.
struct GridOptions {
  std::vector<std::string> vary;
  std::optional<std::string> loss;

  /// Adds the options --vary and --loss.
  void add_to(CLI::App& command);

  /// Returns the options as command-line text, such as " --vary gossip.fanout=2,3,4".
  std::string options() const;

  /// Returns all combinations of the varied values. Throws `InputError`.
  std::vector<Settings> rows() const;
};

using compare::Variant;

/// Loads every scenario of `paths` with `overrides` and each of `rows`, file by file. All variants get the
/// seed of the first, so that they use the same random numbers, unless the rows vary the seed. Throws one
/// `InputError` with all problems.
std::vector<Variant> variants(const std::vector<std::string>& paths, const Overrides& overrides,
                              const std::vector<Settings>& rows);

/// Like `variants`, for one scenario that is given as its complete text (from `scenario::effective_toml`).
/// `file` is the name that the user gave.
std::vector<Variant> variants_of_text(const std::string& text, const std::string& file,
                                      const std::vector<Settings>& rows);

/// Returns `settings` followed by those of `row`, which therefore take precedence.
std::vector<std::string> with_row(std::vector<std::string> settings, const Settings& row);

/// Loads the scenarios of `paths` with `overrides`, including `Overrides::loss`. Throws as the `load` of
/// load.hpp does.
std::vector<scenario::Scenario> load(const std::vector<std::string>& paths, const Overrides& overrides);

/// Returns the properties that all variants share, and the number of runs of each, for the end of a heading:
/// ", seed 1, world sim". `variants` must not be empty.
std::string in_common(const std::vector<Variant>& variants, std::uint32_t repeat);

/// Returns the `hearsay run` command for a scenario, with the overrides `alone` and the further settings
/// `added`, but without --repeat and --seed.
std::string command_to_run(const scenario::Scenario& scenario, Overrides alone,
                           const std::vector<std::string>& added);

}  // namespace hearsay::cli
