#pragma once

// Changes files that nodes can reach, too. A node may leave a link anywhere among them, so nothing here
// follows a link, in any part of a path. So a path must have been canonical before a node ran.

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "host/descriptor.hpp"

namespace hearsay::host {

/// Returns the canonical form of an absolute path, as a program sees it whose files lie where `place_of`
/// says. Its end may be missing. Returns nothing if its links form a loop.
std::optional<std::filesystem::path> resolved_path(
    const std::filesystem::path& seen,
    const std::function<std::filesystem::path(const std::filesystem::path&)>& place_of);

/// Opens a folder with O_PATH. If that fails, errno says why.
Descriptor open_directory(const std::filesystem::path& path);

/// Makes `base`, for this user alone, and the folders from there to `path`. A folder takes the place of a
/// link. Returns the new ones. Throws CannotRun.
std::vector<std::filesystem::path> make_directories(const std::filesystem::path& base,
                                                    const std::filesystem::path& path);

/// Opens a file to write, with these further flags. A new file takes the place of a link, and of a file that
/// has another name, too. If that fails, errno says why.
Descriptor open_to_write(const std::filesystem::path& path, int flags);

/// Removes a file, a link, or a folder with all that it has, also if that is read-only.
void remove_tree(const std::filesystem::path& path);

/// Whether a layer can take its own copy of a real file or folder. Without root, it knows only our user and
/// our group.
bool can_be_copied(const struct stat& is);

/// Whether a file in a layer says that the real one is removed.
inline bool is_removal(const struct stat& is) { return S_ISCHR(is.st_mode) && is.st_rdev == 0; }

/// While this exists, we can change a folder or a file, whatever its mode. Links and files with several
/// names stay as they are.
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
