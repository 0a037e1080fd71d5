#pragma once

// Wraps Slurm's commands `sbatch`, `squeue` and `scancel`.

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace hearsay::runner {

/// Controls the current user's job arrays that have a given name. Each function throws `CannotRun` if Slurm
/// is not installed, or with Slurm's message if its command fails.
class SlurmClient {
 public:
  struct Task {
    bool waits = false;
    std::string reason;  ///< Slurm's reason why the task is pending.
  };

  explicit SlurmClient(std::string name) : name_(std::move(name)) {}

  /// Submits `script` as a job array with the indices `tasks`, which must be in ascending order.
  void submit(const std::string& script, const std::vector<std::uint32_t>& tasks,
              std::vector<std::string> options) const;

  /// Returns the tasks that have not ended, by array index.
  std::map<std::uint32_t, Task> queue() const;

  void cancel() const;

 private:
  std::string name_;
};

}  // namespace hearsay::runner
