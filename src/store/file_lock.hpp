#pragma once

// Makes sure that only one process fills a file.

#include <string>

namespace hearsay::store {

/// Who has locked the SQLite file at `path`: "process 1234 (sqlite3)", or "another process" if that is
/// unknown.
std::string holder_of(const std::string& path);

/// A claim on a file. While this object lives, no process can make another claim on the file. The claim ends
/// with the process, however the process ends. Processes without a claim can still use the file.
///
/// The claim must outlive every other use of the file in this process. When a process closes any descriptor
/// of a file, the system drops all record locks that the process has on the file, and SQLite needs them.
class FileLock {
 public:
  /// Creates the file if there is none. Throws InputError if it is not a regular file or cannot be written.
  /// Throws CannotRun if another process has claimed it, and names that process.
  explicit FileLock(const std::string& path);
  ~FileLock();
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;

  /// Throws CannotRun if the file is not at its path any more: what is written to it would be lost.
  void hold() const;

 private:
  std::string path_;
  int descriptor_;
};

}  // namespace hearsay::store
