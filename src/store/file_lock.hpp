#pragma once

// Ensures that only one process at a time writes to a store.

#include <string>

namespace hearsay::store {

/// Names the process that holds SQLite's lock on the file at `path`: "process 1234 (sqlite3)", or "another
/// process" if it is unknown.
std::string holder_of(const std::string& path);

/// An exclusive advisory lock on a file. The lock is released when the process ends, even by a crash.
/// Processes that do not take the lock can still use the file.
///
/// This object must outlive every other use of the file in this process. When a process closes any descriptor
/// of a file, the kernel drops all of the process's POSIX record locks on that file, and SQLite relies on
/// those.
class FileLock {
 public:
  /// Locks the file, and creates it if necessary. Throws `InputError` if it is not a regular file or cannot
  /// be written. Throws `CannotRun`, with the name of the holder, if another process has locked it.
  explicit FileLock(const std::string& path);
  ~FileLock();
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;

  /// Throws `CannotRun` if the locked file has been removed or replaced, since further writes to it would be
  /// lost.
  void hold() const;

 private:
  std::string path_;
  int descriptor_;
};

}  // namespace hearsay::store
