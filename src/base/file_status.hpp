#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdint>
#include <filesystem>
#include <tuple>
#include <utility>

namespace hearsay {

/// Returns the result of `stat`. All fields are 0 if the file does not exist.
inline struct stat status_of_file(const std::filesystem::path& path) {
  struct stat is = {};
  stat(path.c_str(), &is);
  return is;
}

/// Returns the status of `path` without following a symbolic link. So even a dangling link exists.
inline std::filesystem::file_status status_of_name(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::symlink_status(path, error);
}
/// Whether anything exists at `path`, even a dangling link.
inline bool is_taken(const std::filesystem::path& path) { return exists(status_of_name(path)); }
/// Whether `path` is a directory, and not a link to one.
inline bool is_real_directory(const std::filesystem::path& path) {
  return is_directory(status_of_name(path));
}

/// The inode and birth time of a file, which survive a rename. The birth time distinguishes the file from a
/// later one that reuses its inode.
using FileIdentity = std::tuple<ino_t, time_t, long>;
inline FileIdentity identity_in(const struct statx& is) {
  return {is.stx_ino, is.stx_btime.tv_sec, is.stx_btime.tv_nsec};
}
inline FileIdentity identity_of_file(const std::filesystem::path& path) {
  struct statx is = {};
  statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &is);
  return identity_in(is);
}

/// The inode, size and ctime of a file. They change when a system call modifies the file, but a write through
/// `mmap` may leave them unchanged.
using FileStamp = std::tuple<ino_t, off_t, time_t, long>;
inline FileStamp stamp_of(const struct stat& is) {
  return {is.st_ino, is.st_size, is.st_ctim.tv_sec, is.st_ctim.tv_nsec};
}

/// A value that changes with the content of a regular file: a hash of its first 64 MiB of data, and its
/// `FileStamp` if the file is larger or unreadable.
using Fingerprint = std::pair<std::uint64_t, FileStamp>;
Fingerprint fingerprint_of(const std::filesystem::path& path);

}  // namespace hearsay
