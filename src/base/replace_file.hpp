#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay {

/// Atomically replaces the contents of the file at `path`, or returns why it cannot be written. A symbolic
/// link stays a link, and the file keeps its mode. A file that is writable but cannot be replaced, such as a
/// mount point, is overwritten in place, which is not atomic.
std::expected<void, std::string> replace_file(const std::string& path, std::string_view text);

/// Returns why `replace_file` would fail for `path`, or nothing if it would succeed. Changes no file.
std::optional<std::string> why_not_replaceable(const std::string& path);

/// Holds an exclusive `flock` on the directory of a file, so that only one process at a time reads and
/// replaces that file. Symbolic links are followed. The lock is also released if the process dies.
class DirectoryLock {
 public:
  explicit DirectoryLock(const std::string& path);
  ~DirectoryLock();
  DirectoryLock(const DirectoryLock&) = delete;
  DirectoryLock& operator=(const DirectoryLock&) = delete;

 private:
  int descriptor_;
};

}  // namespace hearsay
