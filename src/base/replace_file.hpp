#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay {

/// Replaces the file at `path`. Whatever happens, the file has either all of the old text or all of the new
/// text. Only a file that can be written but not replaced, such as a mount point, is overwritten in place. A
/// symbolic link stays a link, and the file keeps its mode. The error says why the file cannot be written.
std::expected<void, std::string> replace_file(const std::string& path, std::string_view text);

/// Why `replace_file` could not write a file there, or nothing if it could. Nothing is changed.
std::optional<std::string> why_not_replaceable(const std::string& path);

/// Locks the folder of a file while that file is read and replaced. It follows symbolic links. The lock ends
/// with the process.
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
