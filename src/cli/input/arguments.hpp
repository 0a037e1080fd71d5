#pragma once

#include <CLI/CLI.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "base/time.hpp"

namespace hearsay::cli {

inline constexpr const char* kMeaningOfDryRun =
    "Check the input, and run no scenario. Containers still start once, to show their ports and jobs";

inline constexpr const char* kMeaningOfFor =
    "End after this time, by the wall clock, and judge the runs that were made";

/// Adds an option that takes a duration with its unit, such as 30s.
CLI::Option* add_duration(CLI::App& command, const std::string& name, std::optional<Duration>& value,
                          const std::string& meaning);

/// Adds an option that may be given several times, each time with exactly one value.
CLI::Option* add_repeatable(CLI::App& command, const std::string& name, std::vector<std::string>& values,
                            const std::string& meaning);

/// Adds `--repeat N`. If `automatic` is not null, the option also accepts "auto", which sets `*automatic` to
/// true.
void add_repeat(CLI::App& command, std::optional<std::uint32_t>& value, const std::string& meaning,
                bool* automatic = nullptr);

/// Makes the integer options of `app` and of all its subcommands read 010 as ten. CLI11 would read it as
/// octal.
void read_integers_as_decimal(CLI::App& app);

/// Returns a validator for seeds. It accepts the range that a scenario file can hold.
CLI::Validator seed_range();

/// Adds `--jobs J`.
void add_jobs(CLI::App& command, std::uint32_t& value);

/// The scenario keys that the command line overrides.
struct Overrides {
  std::optional<std::string> world;
  std::optional<std::uint64_t> seed;
  std::vector<std::string> set;
  /// The probability of the fault called "loss". That fault is added if the scenario has none.
  std::optional<std::string> loss;

  bool world_given = false;  ///< Whether the user gave --world. If not, `world` is the command's default.

  /// Adds the options --world, --seed and --set.
  void add_to(CLI::App& command);

  /// Like `add_to`, for commands that use the world `sim` unless --world is given.
  void add_simulated_to(CLI::App& command);

  /// Adds --loss, for commands in which it takes a single value.
  void add_loss_to(CLI::App& command);

  /// Returns the options as command-line text, such as " --world sim --seed 7 --set gossip.fanout=4". Set
  /// `of_run` if the text is for the command `run`, where `sim` is not the default and must be spelled out.
  std::string options(bool of_run = false) const;

  /// Returns the overrides as KEY=VALUE settings for the scenario reader, in the order in which they apply.
  /// `loss` is not included.
  std::vector<std::string> settings() const;

 private:
  bool simulated_ = false;
};

/// Returns the name by which Hearsay was started (`argv[0]`), quoted for a shell. Suggested commands begin
/// with it.
const std::string& program_name();
void set_program_name(const std::string& started_as);

/// Returns Hearsay's version and commit, such as "hearsay 0.4.0 (443511c)".
const std::string& own_release();
void set_own_release(const std::string& release);

/// Returns a file name quoted for a shell. A name that starts with "-" gets "./", so that it is not taken for
/// an option.
std::string shell_file(const std::string& name);

}  // namespace hearsay::cli
