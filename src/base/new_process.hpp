#pragma once

#include <mutex>

namespace hearsay {

/// Returns the mutex that serializes starting a process and closing a descriptor. A new child briefly holds
/// copies of all descriptors of its parent. Without the lock, the peer of a closed pipe or socket might not
/// see the close immediately.
inline std::mutex& new_process_mutex() {
  static std::mutex mutex;
  return mutex;
}

}  // namespace hearsay
