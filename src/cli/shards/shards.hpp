#pragma once

// What `sweep` and `try` share when they run on many machines.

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

  /// These as text: " --shard 2/8".
  std::string options() const;

  /// The default of --store for a shard: "my.2-of-8.db".
  std::string part_file(const std::string& stem, const std::string& extension) const;

  /// The name of the jobs for some work in this folder. `work` has all that the results depend on.
  std::string job_name(const std::vector<std::string>& work) const;
};

/// Returns a checksum of twelve digits.
std::string short_checksum(const std::string& text);

/// Who makes results: this release of Hearsay, and a checksum of the description. Parts belong together only
/// if they have the same maker. In a task of Slurm, throws CannotRun if the submitting command had another
/// one.
std::string maker_of(const std::string& description = "");

/// Throws InputError if a task of Slurm has used other files than this machine has.
void refuse_build_of_task(const BuildFiles& build);

}  // namespace hearsay::cli
