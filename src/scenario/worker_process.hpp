#pragma once

// Runs the code of a library in a child process, so that it can neither hang nor abort Hearsay.

#include <sys/types.h>

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace hearsay::scenario {

class WorkerProcess {
 public:
  using Message = std::vector<std::string>;

  struct Limits {
    Duration processor_time;  ///< for each call
    std::size_t memory_bytes;
  };

  /// Forks. The child answers each call with `handle`, which must take no lock that another thread may hold.
  /// The child keeps no file of its parent, and ends with it. Throws CannotRun.
  WorkerProcess(const std::function<Message(const Message&)>& handle, const Limits& limits);
  ~WorkerProcess();
  WorkerProcess(WorkerProcess&&) = delete;

  /// Returns the answer, or nothing if the child has ended: it crashed, or exceeded a limit.
  std::optional<Message> call(const Message& request) const;

  /// Whether the child has ended since the last call.
  bool has_ended() const;

 private:
  int socket_ = -1;
  pid_t child_ = -1;
};

}  // namespace hearsay::scenario
