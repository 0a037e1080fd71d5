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

/// Adds `--repeat N`. With `automatic`, the option also takes "auto", and then sets that.
void add_repeat(CLI::App& command, std::optional<std::uint32_t>& value, const std::string& meaning,
                bool* automatic = nullptr);

/// Makes the integer options of `app` and of all its commands read 010 as ten. CLI11 would read it as octal.
void read_integers_as_decimal(CLI::App& app);

/// Accepts the seeds that a scenario file can hold.
CLI::Validator seed_range();

/// Adds `--jobs J`.
void add_jobs(CLI::App& command, std::uint32_t& value);

/// What the command line overrides in a scenario.
struct Overrides {
  std::optional<std::string> world;
  std::optional<std::uint64_t> seed;
  std::vector<std::string> set;
  std::optional<std::string>
      loss;  ///< the probability of the fault called "loss"; the fault is added if the scenario has none

  bool world_given = false;  ///< false: `world` is only the default of the command

  /// --world, --seed and --set.
  void add_to(CLI::App& command);

  /// The same, for commands that always run in `sim`, unless --world says otherwise.
  void add_simulated_to(CLI::App& command);

  /// --loss, for commands where it takes a single value.
  void add_loss_to(CLI::App& command);

  /// The options as text: " --world sim --seed 7 --set gossip.fanout=4". Set `of_run` for the command `run`,
  /// which does not run in `sim` by default.
  std::string options(bool of_run = false) const;

  /// The same as settings for the scenario reader, in the order in which they take effect. Leaves out `loss`.
  std::vector<std::string> settings() const;

 private:
  bool simulated_ = false;
};

/// The command that started this program, quoted for a shell. Texts that suggest a command begin with it.
const std::string& program_name();
void set_program_name(const std::string& started_as);

/// "hearsay 0.4.0 (443511c)".
const std::string& own_release();
void set_own_release(const std::string& release);

/// A file name, quoted for a shell, and written so that no command takes it for an option.
std::string shell_file(const std::string& name);

}  // namespace hearsay::cli
