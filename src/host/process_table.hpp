#pragma once

// The PID namespace of one simulated machine, with its own /proc. A node's server shares it with the commands
// that Hearsay runs to query that server. So they can see and signal each other, but no other process.
//
// Process 1 of the namespace is a minimal init that runs in Hearsay's memory. It adopts orphans, but reaps
// one only on request, since Hearsay must first read the exit status from the zombie. When Hearsay ends, init
// exits, and the kernel kills the rest of the namespace.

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
  /// namespace that owns `mounts`, unless that is Hearsay's own. Returns null if the real machine refuses.
  static std::shared_ptr<ProcessTable> create(const Descriptor& users, const Descriptor& mounts);

  ProcessTable() = default;

  /// Kills all processes of the namespace. Reap those that are children of Hearsay first: init waits for
  /// them.
  ~ProcessTable();
  ProcessTable(const ProcessTable&) = delete;
  ProcessTable& operator=(const ProcessTable&) = delete;

  /// Places the future children of the calling process in the namespace. It does not allocate.
  bool enter() const;

  /// Derives the next process id from `random`. Many programs seed a random number generator with their id,
  /// so the ids must differ between machines and between seeds.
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

/// Reaps an ended process if it is an orphan. `table` is its machine's PID namespace, or null if there is
/// none. Returns whether its id is free again.
bool reap_if_orphan(pid_t process, ProcessTable* table);

}  // namespace hearsay::host
