#pragma once

// The options and helpers with which `sweep` and `try` split their work into shards for many machines.

#include <CLI/CLI.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "base/shard.hpp"

namespace hearsay::cli {

struct ShardOptions {
  std::optional<Shard> shard;
  bool on_slurm = false;
  std::optional<std::uint32_t> tasks;
  std::vector<std::string> sbatch;

  /// Adds --shard, --on, --tasks and --sbatch. `usual_tasks` describes the default of --tasks.
  void add_to(CLI::App& command, const std::string& usual_tasks);

  /// Returns the options as command-line text, such as " --shard 2/8".
  std::string options() const;

  /// Returns the default of --store for a shard, such as "my.2-of-8.db".
  std::string part_file(const std::string& stem, const std::string& extension) const;

  /// Returns the Slurm job name, a hash of the working directory, --tasks and `work`. `work` must have
  /// everything that the results depend on.
  std::string job_name(const std::vector<std::string>& work) const;
};

/// Returns a checksum of twelve hexadecimal digits.
std::string short_checksum(const std::string& text);

/// Returns the *maker* of results: this Hearsay release, and a checksum of the description. Parts can be
/// merged only if they have the same maker. In a Slurm task, throws `CannotRun` if the maker differs from
/// that of the submitting command.
std::string maker_of(const std::string& description = "");

/// Throws `InputError` if `build`, the files that a Slurm task has used, differs from the files on this
/// machine.
void refuse_build_of_task(const BuildFiles& build);

}  // namespace hearsay::cli
