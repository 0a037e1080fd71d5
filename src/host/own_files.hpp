#pragma once

// File operations for directories that nodes can write to. A node may leave a symbolic link anywhere in them,
// so no function that opens or changes a file follows a link, in any component of a path. Each path must
// therefore have been made canonical before a node ran.

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

/// Resolves the symbolic links of the absolute path `seen` as a program would. `place_of` maps each of the
/// program's paths to the path at which Hearsay finds that file. The last components need not exist. Returns
/// nothing if the links form a loop.
std::optional<std::filesystem::path> resolved_path(
    const std::filesystem::path& seen,
    const std::function<std::filesystem::path(const std::filesystem::path&)>& place_of);

/// Opens a directory with O_PATH. On failure, the result is not open, and `errno` is set.
Descriptor open_directory(const std::filesystem::path& path);

/// Creates `base`, accessible only to this user, and the directories from there down to `path`. A symbolic
/// link on the way is replaced by a directory. Returns the new directories. Throws `CannotRun`.
std::vector<std::filesystem::path> make_directories(const std::filesystem::path& base,
                                                    const std::filesystem::path& path);

/// Opens or creates a file for writing, with the additional `flags`. A symbolic link, or a file with several
/// hard links, is replaced by a new file. On failure, the result is not open, and `errno` is set.
Descriptor open_to_write(const std::filesystem::path& path, int flags);

/// Removes a file, a link, or a directory with all its content, even if it is read-only.
void remove_tree(const std::filesystem::path& path);

/// Whether an overlay can copy up the real file or directory with this status. Without root, the user
/// namespace maps only Hearsay's user and group, so the file must belong to both.
bool can_be_copied(const struct stat& is);

/// Whether a file in an overlay's upper layer is a whiteout, which marks the real file as removed.
inline bool is_whiteout(const struct stat& is) { return S_ISCHR(is.st_mode) && is.st_rdev == 0; }

/// Makes a directory or a file writable for the lifetime of this object, and then restores its mode. Symbolic
/// links and files with several hard links are left unchanged.
class WriteAccess {
 public:
  explicit WriteAccess(const std::filesystem::path& path);
  ~WriteAccess();
  WriteAccess(const WriteAccess&) = delete;
  WriteAccess& operator=(const WriteAccess&) = delete;

 private:
  Descriptor handle_;
  std::optional<mode_t> before_;
};

}  // namespace hearsay::host
