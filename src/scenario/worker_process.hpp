#pragma once

// Runs library code in a child process, so that it can neither hang nor abort Hearsay.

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
    Duration processor_time;  ///< The limit for each call.
    std::size_t memory_bytes;
  };

  /// Forks the child, which responds to each call with `handle`. `handle` must not take a lock that another
  /// thread may have held at the fork. The child closes all inherited descriptors, and exits when its parent
  /// does. Throws `CannotRun`.
  WorkerProcess(const std::function<Message(const Message&)>& handle, const Limits& limits);
  ~WorkerProcess();
  WorkerProcess(WorkerProcess&&) = delete;

  /// Returns the response, or nothing if the child has crashed or exceeded a limit.
  std::optional<Message> call(const Message& request) const;

  /// Whether the child has ended since the last call.
  bool has_ended() const;

 private:
  int socket_ = -1;
  pid_t child_ = -1;
};

}  // namespace hearsay::scenario
