#pragma once

// The PID namespace of one machine, with its own /proc. A node's programs and the commands of its requests
// share it, so they see and signal each other, and no other process.
//
// Process 1 of the namespace is a minimal init that runs in Hearsay's memory. It adopts orphans, but reaps
// one only on request: Hearsay first reads the exit status from the zombie. When Hearsay ends, init exits,
// and the kernel kills the rest of the namespace.

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

class ProcessTable {
 public:
  /// Creates the namespace, and mounts its /proc in the mount namespace `mounts`. `users` is the user
  /// namespace that owns `mounts`, if that is not ours. Returns null if the machine refuses.
  static std::shared_ptr<ProcessTable> create(const Descriptor& users, const Descriptor& mounts);

  ProcessTable() = default;

  /// Kills all processes of the namespace. Reap those that are children of Hearsay first: init waits for
  /// them.
  ~ProcessTable();
  ProcessTable(const ProcessTable&) = delete;
  ProcessTable& operator=(const ProcessTable&) = delete;

  /// Places the future children of the calling process in the namespace. It allocates nothing.
  bool enter() const;

  /// Chooses the next process id from a random number. Many programs seed a generator with their id, so the
  /// ids must differ between machines and between seeds.
  void seed(std::uint32_t random);
  bool is_seeded() const { return is_seeded_; }

  /// Reaps a zombie if init has adopted it. `process` is its id in Hearsay's namespace.
  void reap_if_adopted(pid_t process);

 private:
  std::vector<char> stack_;  // The stack of init.
  pid_t init_ = 0;
  Descriptor handle_;  // A pidfd of init.
  Descriptor namespace_;
  Descriptor channel_;  // A socket to init. Each request gets one byte as its reply.
  std::mutex mutex_;    // Guards `channel_`.
  bool is_seeded_ = false;
};

/// Reaps a process that has ended, if it is an orphan. `table` is that of its machine, or null. Returns
/// whether its id is free again.
bool reap_if_orphan(pid_t process, ProcessTable* table);

}  // namespace hearsay::host
