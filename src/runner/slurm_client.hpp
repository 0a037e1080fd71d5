#pragma once

// The commands of Slurm: sbatch, squeue and scancel.

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace hearsay::runner {

/// The job arrays of this user that have one name. Each function throws CannotRun if Slurm is not installed
/// or refuses, and quotes Slurm.
class SlurmClient {
 public:
  struct Task {
    bool waits = false;
    std::string reason;  ///< why it waits
  };

  explicit SlurmClient(std::string name) : name_(std::move(name)) {}

  /// Submits `script` once for each of `tasks`, which must rise.
  void submit(const std::string& script, const std::vector<std::uint32_t>& tasks,
              std::vector<std::string> options) const;

  /// The tasks that have not ended, by their numbers.
  std::map<std::uint32_t, Task> queue() const;

  void cancel() const;

 private:
  std::string name_;
};

}  // namespace hearsay::runner
