#pragma once

// Runs the shards of a command as the tasks of a Slurm job array. Each task writes the results of its shard
// to a *part* file, which the submitting process collects. See docs/nights.md.

#include <cstdint>
#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "base/shard.hpp"
#include "runner/progress.hpp"

namespace hearsay::runner {

/// The environment variable that passes `SlurmPlan::maker` to a task.
inline constexpr const char* kMakerVariable = "HEARSAY_MAKER";

/// Describes the job array to submit.
struct SlurmPlan {
  /// The name of the jobs, and of their subdirectory in the working directory. The same work must always get
  /// the same name, so that a later command can resume it.
  std::string name;
  /// Identifies the Hearsay release and the description. A task refuses to run if its own differ.
  std::string maker;
  /// Hearsay's arguments in shell syntax, such as "sweep my.toml". Each task appends --shard, --store and
  /// --jobs.
  std::string command;
  std::string trailing_arguments = {};    ///< Shell words that go after the appended options.
  std::vector<std::string> options = {};  ///< Further options for `sbatch`.
  std::vector<std::string> inputs = {};   ///< Files that the tasks read, and that must not change meanwhile.
};

/// The work that is split into shards: a sweep or a search. It holds the results collected so far.
class SlurmWork {
 public:
  virtual ~SlurmWork() = default;

  /// Returns how many shards to split the work into. Not called when the work of an earlier command is
  /// resumed.
  virtual std::uint32_t count_shards() = 0;

  /// Whether all results of a shard have been collected.
  virtual bool is_done(Shard shard) = 0;

  /// Called before a task starts. May write results that are already known to the file `part`, so that the
  /// task skips them.
  virtual void prepare(Shard /*shard*/, const std::string& /*part*/) {}

  /// Merges the results in the file `part`, and returns whether any were new. Throws `InputError` if the file
  /// is damaged or belongs to other work.
  virtual bool collect(Shard shard, const std::string& part) = 0;

  /// Returns the hashes of the user's files that the runs collected so far have used.
  virtual BuildFiles build() { return {}; }
};

/// Submits the shards that are neither done nor in Slurm's queue, and repeats that until all are done. Then
/// removes the directory `plan.name`. After ^C, it cancels the tasks, collects their parts, and returns.
/// SIGTERM and SIGHUP end this process immediately, and leave the tasks running. Throws `CannotRun` if a
/// Slurm command fails, or if a shard fails repeatedly.
void run_on_slurm(const SlurmPlan& plan, SlurmWork& work, Listener& listener);

}  // namespace hearsay::runner
