#pragma once

// Merges the part files of a sweep's shards into one store. The parts are named by the user, or come from
// Slurm's tasks.

#include <string>
#include <vector>

#include "cli/input/variants.hpp"
#include "cli/output/output.hpp"
#include "cli/shards/shards.hpp"
#include "store/store.hpp"

namespace hearsay::cli {

/// Copies the rows of `parts` to the store at `path`, and prints which parts are still missing. Returns
/// whether the store is complete. Throws `InputError`, and writes nothing, if the parts or the store belong
/// to different sweeps.
bool merge_sweep(const std::vector<std::string>& parts, const std::string& path, const Outputs& outputs);

/// What Slurm's tasks need to know about a sweep.
struct SlurmSweep {
  /// Hearsay's arguments in shell syntax, without --store, such as "sweep my.toml --repeat 20".
  std::string command;
  std::string path;  ///< The path of the store.
  /// Identifies the Hearsay release, which all tasks must have too. See `maker_of` in shards.hpp.
  std::string maker;
};

/// Measures the rows that are missing from `store` on Slurm. Throws as `runner::run_on_slurm` does.
void sweep_on_slurm(const SlurmSweep& sweep, const std::vector<Variant>& variants, store::Store& store,
                    const ShardOptions& options, bool quiet);

}  // namespace hearsay::cli
