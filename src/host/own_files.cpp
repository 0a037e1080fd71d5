#include "host/own_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <deque>
#include <system_error>

#include "base/errors.hpp"
#include "base/unicode.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// Opens `name` in `directory` with O_PATH. For a symbolic link, it opens the link itself.
Descriptor handle_in(const Descriptor& directory, const fs::path& name, int flags = 0) {
  if (!directory) return {};
  return Descriptor(openat(directory.number(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC | flags));
}

/// Whether the file is a symbolic or a hard link, so that a write to it would also change a file elsewhere.
bool is_link(const struct stat& is) {
  return S_ISLNK(is.st_mode) || (S_ISREG(is.st_mode) && is.st_nlink > 1);
}

/// Grants all permissions on a file that Hearsay cannot write to, and returns its old mode. Returns nothing
/// if the mode was not changed. Everyone gets the permissions, since a node may have given the file to
/// another user.
std::optional<mode_t> allow_all(const Descriptor& handle) {
  struct stat is = {};
  if (!handle || fstat(handle.number(), &is) != 0 || is_link(is)) return {};
  const int needed = S_ISDIR(is.st_mode) ? R_OK | W_OK | X_OK : W_OK;
  if (access(handle.path().c_str(), needed) == 0 || chmod(handle.path().c_str(), ACCESSPERMS) != 0) return {};
  return is.st_mode & ALLPERMS;
}

void remove_in(const Descriptor& directory, const fs::path& name) {
  if (!directory || unlinkat(directory.number(), name.c_str(), 0) == 0) return;
  const Descriptor inner = handle_in(directory, name, O_DIRECTORY);
  if (!inner) return;
  allow_all(inner);
  std::error_code error;
  for (const fs::path& each :
       std::vector<fs::path>(fs::directory_iterator(inner.path(), error), fs::directory_iterator()))
    remove_in(inner, each.filename());
  unlinkat(directory.number(), name.c_str(), AT_REMOVEDIR);
}

void make_one_directory(const fs::path& path, mode_t mode) {
  const Descriptor directory = open_directory(path.parent_path());
  const fs::path name = path.filename();
  if (struct stat is = {}; directory &&
                           fstatat(directory.number(), name.c_str(), &is, AT_SYMLINK_NOFOLLOW) == 0 &&
                           S_ISLNK(is.st_mode))
    unlinkat(directory.number(), name.c_str(), 0);
  if (directory && mkdirat(directory.number(), name.c_str(), mode) == 0) return;
  throw CannotRun(
      fmt::format("{}: cannot make a folder there: {}", printable(path.string()), std::strerror(errno)));
}

}  // namespace

std::optional<fs::path> resolved_path(const fs::path& seen,
                                      const std::function<fs::path(const fs::path&)>& place_of) {
  constexpr int kMaxLinks = 40;  // The same limit as in Linux.
  std::deque<fs::path> left(seen.begin(), seen.end());
  fs::path at;
  for (int links = 0; !left.empty();) {
    const fs::path name = std::move(left.front());
    left.pop_front();
    if (name.empty() || name == ".") continue;
    at = name == ".." ? at.parent_path() : at / name;
    std::error_code is_no_link;
    const fs::path target = fs::read_symlink(place_of(at), is_no_link);
    if (is_no_link) continue;
    if (++links > kMaxLinks) return {};
    at = at.parent_path();
    left.insert_range(left.begin(), target);
  }
  return at;
}

Descriptor open_directory(const fs::path& path) {
  Descriptor directory(open(path.is_absolute() ? "/" : ".", O_PATH | O_CLOEXEC));
  for (const fs::path& name : path.relative_path()) directory = handle_in(directory, name, O_DIRECTORY);
  return directory;
}

std::vector<fs::path> make_directories(const fs::path& base, const fs::path& path) {
  if (open_directory(path)) return {};
  if (path == base) {
    make_one_directory(path, S_IRWXU);
    return {path};
  }
  std::vector<fs::path> made = make_directories(base, path.parent_path());
  const WriteAccess parent(path.parent_path());
  make_one_directory(path, ACCESSPERMS);
  made.push_back(path);
  return made;
}

/// The file is opened with O_NONBLOCK, since opening a named pipe would otherwise block forever.
Descriptor open_to_write(const fs::path& path, int flags) {
  const Descriptor directory = open_directory(path.parent_path());
  if (!directory) return {};
  const fs::path name = path.filename();
  if (struct stat is = {}; fstatat(directory.number(), name.c_str(), &is, AT_SYMLINK_NOFOLLOW) == 0 &&
                           is_link(is) && unlinkat(directory.number(), name.c_str(), 0) != 0)
    return {};
  Descriptor file(openat(directory.number(), name.c_str(),
                         O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC | flags, DEFFILEMODE));
  if (file) fcntl(file.number(), F_SETFL, flags);
  return file;
}

void remove_tree(const fs::path& path) { remove_in(open_directory(path.parent_path()), path.filename()); }

bool can_be_copied(const struct stat& is) {
  return geteuid() == 0 || (is.st_uid == geteuid() && is.st_gid == getegid());
}

WriteAccess::WriteAccess(const fs::path& path)
    : handle_(handle_in(open_directory(path.parent_path()), path.filename())), before_(allow_all(handle_)) {}

WriteAccess::~WriteAccess() {
  if (before_) chmod(handle_.path().c_str(), *before_);
}

}  // namespace hearsay::host
