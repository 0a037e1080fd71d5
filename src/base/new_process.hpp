#pragma once

#include <mutex>

namespace hearsay {

/// A new process has all open files of this one for a moment. Lock this to start a process, or to close a
/// file so that its other side sees that at once.
inline std::mutex& new_process() {
  static std::mutex mutex;
  return mutex;
}

}  // namespace hearsay
