#pragma once

// Scenarios under several settings.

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

/// Reads "0..70%:10%", as `--loss` takes it: an axis of kLossKey. Throws InputError.
Axis parse_loss(const std::string& text);

/// The options that say which settings vary.
struct GridOptions {
  std::vector<std::string> vary;
  std::optional<std::string> loss;

  /// --vary and --loss.
  void add_to(CLI::App& command);

  /// The options as text: " --vary gossip.fanout=2,3,4".
  std::string options() const;

  /// All combinations. Throws InputError.
  std::vector<Settings> rows() const;
};

using compare::Variant;

/// Every scenario of `paths` with every row of settings, file by file, with `overrides` on top. All of them
/// get the seed of the first, so that they share random numbers, unless the settings vary the seed. Throws
/// InputError with all problems.
std::vector<Variant> variants(const std::vector<std::string>& paths, const Overrides& overrides,
                              const std::vector<Settings>& rows);

/// The same for one scenario, given as the complete text from scenario::text_in_force. `file` is the name
/// that the user gave.
std::vector<Variant> variants_of_text(const std::string& text, const std::string& file,
                                      const std::vector<Settings>& rows);

/// `settings`, followed by those of a row, which override them.
std::vector<std::string> with_row(std::vector<std::string> settings, const Settings& row);

/// The scenarios of `paths` under `overrides`, `loss` included. Throws as `load` does.
std::vector<scenario::Scenario> load(const std::vector<std::string>& paths, const Overrides& overrides);

/// What all variants have in common, and the number of runs of each: ", seed 1, world sim". The text follows
/// the number of variants. `variants` must not be empty.
std::string in_common(const std::vector<Variant>& variants, std::uint32_t repeat);

/// Returns the command that runs a scenario, without --repeat and --seed. `added` are further settings.
std::string command_to_run(const scenario::Scenario& scenario, Overrides alone,
                           const std::vector<std::string>& added);

}  // namespace hearsay::cli
