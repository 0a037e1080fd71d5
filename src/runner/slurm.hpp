#pragma once

// Runs the shards of a command as the tasks of a job array: docs/nights.md.

#include <cstdint>
#include <string>
#include <vector>

#include "base/build_files.hpp"
#include "base/shard.hpp"
#include "runner/progress.hpp"

namespace hearsay::runner {

/// The variable that tells a task which Hearsay and which description it must have.
inline constexpr const char* kMakerVariable = "HEARSAY_MAKER";

struct SlurmPlan {
  std::string name;  ///< of the jobs and of their folder here; the same work must always get the same name
  std::string maker;
  std::string command;  ///< for the shell: "sweep my.toml". Each task adds --shard, --store and --jobs
  std::string last_words = {};            ///< for the shell; they follow these options
  std::vector<std::string> options = {};  ///< of sbatch
  std::vector<std::string> inputs = {};   ///< files that tasks read, and that must not change meanwhile
};

/// What the tasks work on.
class SlurmWork {
 public:
  virtual ~SlurmWork() = default;

  /// How many shards the work has. Only asked if no earlier command began it.
  virtual std::uint32_t count_shards() = 0;

  /// Whether all results of a shard are in.
  virtual bool is_done(Shard shard) = 0;

  /// May write results that are known to `part`, before a task starts.
  virtual void prepare(Shard /*shard*/, const std::string& /*part*/) {}

  /// Takes in the results of a part, and returns whether any were new. Throws InputError if the part is
  /// damaged or of other work.
  virtual bool collect(Shard shard, const std::string& part) = 0;

  /// The files that the results so far have used.
  virtual BuildFiles build() { return {}; }
};

/// Submits the shards that are neither done nor in Slurm's queue, until all are done. Then removes their
/// folder. After ^C, cancels the tasks, collects their parts, and returns. SIGTERM and SIGHUP end this
/// process at once, and the tasks go on. Throws CannotRun if Slurm refuses, or a shard fails again and again.
void run_on_slurm(const SlurmPlan& plan, SlurmWork& work, Listener& listener);

}  // namespace hearsay::runner
