#pragma once

// Joins the parts of a sweep: those that the user names, or those of Slurm's tasks.

#include <string>
#include <vector>

#include "cli/input/variants.hpp"
#include "cli/output/output.hpp"
#include "cli/shards/shards.hpp"
#include "store/store.hpp"

namespace hearsay::cli {

/// Copies the rows of `parts` to the store at `path`, and names the parts that it still lacks. Returns
/// whether the store is whole. Throws InputError if the parts or the store are of different sweeps; then
/// nothing is written.
bool merge_sweep(const std::vector<std::string>& parts, const std::string& path, const Outputs& outputs);

/// A sweep, as its tasks see it.
struct SweepToShare {
  std::string command;  ///< for the shell, without the program and --store: "sweep my.toml --repeat 20"
  std::string path;     ///< of the store
  std::string maker;
};

/// Lets Slurm measure the rows that `store` lacks. Throws as runner::run_on_slurm does.
void sweep_on_slurm(const SweepToShare& sweep, const std::vector<Variant>& variants, store::Store& store,
                    const ShardOptions& options, bool quiet);

}  // namespace hearsay::cli
