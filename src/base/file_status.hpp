#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdint>
#include <filesystem>
#include <tuple>
#include <utility>

namespace hearsay {

/// All is 0 if there is no such file.
inline struct stat status_of_file(const std::filesystem::path& path) {
  struct stat is = {};
  stat(path.c_str(), &is);
  return is;
}

/// Returns the status of a link itself, not that of its target. So even a broken link takes a name.
inline std::filesystem::file_status status_of_name(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::symlink_status(path, error);
}
inline bool is_taken(const std::filesystem::path& path) { return exists(status_of_name(path)); }
inline bool is_real_directory(const std::filesystem::path& path) {
  return is_directory(status_of_name(path));
}

/// A file keeps this under a new name. The time of birth tells it from a later file with the same inode.
using FileIdentity = std::tuple<ino_t, time_t, long>;
inline FileIdentity identity_in(const struct statx& is) {
  return {is.stx_ino, is.stx_btime.tv_sec, is.stx_btime.tv_nsec};
}
inline FileIdentity identity_of_file(const std::filesystem::path& path) {
  struct statx is = {};
  statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &is);
  return identity_in(is);
}

/// A stamp changes when a system call touches the file. A write through mmap may leave it as it is.
using FileStamp = std::tuple<ino_t, off_t, time_t, long>;
inline FileStamp stamp_of(const struct stat& is) {
  return {is.st_ino, is.st_size, is.st_ctim.tv_sec, is.st_ctim.tv_nsec};
}

/// A fingerprint changes with the content of a regular file. Beyond 64 MiB of data, it uses the stamp.
using Fingerprint = std::pair<std::uint64_t, FileStamp>;
Fingerprint fingerprint_of(const std::filesystem::path& path);

}  // namespace hearsay
