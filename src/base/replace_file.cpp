#include "base/replace_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <sys/file.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <utility>

namespace hearsay {
namespace {

namespace fs = std::filesystem;

std::error_code last_error() { return {errno, std::generic_category()}; }

/// Returns the final target of a chain of symbolic links, even if that target does not exist.
fs::path end_of_links(fs::path path) {
  constexpr int kMaxLinks = 40;  // The same limit as in the kernel.
  std::error_code error;
  for (int links = 0; links < kMaxLinks && fs::is_symlink(path, error); ++links)
    path = path.parent_path() / fs::read_symlink(path, error);
  return path;
}

bool write_all(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

/// A temporary file that is renamed over the target once it is complete, and removed otherwise. Where
/// `O_TMPFILE` is supported, the file has no name until then, so nothing is left behind even if Hearsay is
/// killed.
class Replacement {
 public:
  /// If `path` is a symbolic link, its target is replaced, and the link stays.
  explicit Replacement(const std::string& path) : target_(end_of_links(path)) {
    if (target_.has_parent_path()) directory_ = target_.parent_path();
    if (access(kDescriptors, X_OK) == 0)
      descriptor_ = open(directory_.c_str(), O_TMPFILE | kOpenFlags, kMode);
    if (descriptor_ < 0)
      give_name([this](const char* name) {
        descriptor_ = open(name, O_CREAT | O_EXCL | kOpenFlags, kMode);
        return descriptor_ >= 0;
      });
    if (descriptor_ < 0) error_ = last_error();
  }
  ~Replacement() {
    if (descriptor_ >= 0) close(descriptor_);
    if (!name_.empty()) unlink(name_.c_str());
  }
  Replacement(const Replacement&) = delete;
  Replacement& operator=(const Replacement&) = delete;

  /// The error from creating the temporary file, if any.
  std::error_code error() const { return error_; }

  /// Writes `text`, and replaces the old file. On failure, returns false and sets `errno`.
  bool take(std::string_view text) {
    struct stat old = {};
    const bool is_new = stat(target_.c_str(), &old) != 0;
    const bool taken = write_all(descriptor_, text) &&
                       (is_new || fchmod(descriptor_, old.st_mode & 0777U) == 0) && fsync(descriptor_) == 0 &&
                       has_name() && std::rename(name_.c_str(), target_.c_str()) == 0;
    if (taken) name_.clear();
    if (taken && !is_new) keep_owner(old);
    return taken;
  }

 private:
  /// Restores the owner and group of the old file. Only root may set the owner, so this falls back to the
  /// group alone.
  void keep_owner(const struct stat& old) const {
    if (fchown(descriptor_, old.st_uid, old.st_gid) != 0)
      std::ignore = fchown(descriptor_, static_cast<uid_t>(-1), old.st_gid);
  }

  // Links the temporary file into the directory if it has no name yet. Returns whether it has one now.
  bool has_name() {
    if (!name_.empty()) return true;
    const std::string unnamed = fmt::format("{}/{}", kDescriptors, descriptor_);
    return give_name([&](const char* name) {
      return linkat(AT_FDCWD, unnamed.c_str(), AT_FDCWD, name, AT_SYMLINK_FOLLOW) == 0;
    });
  }

  /// Calls `make` with candidate names until one is unused. Returns false and sets `errno` on any other
  /// failure.
  template <typename Make>
  bool give_name(const Make& make) {
    constexpr int kMaxTries = 1000;
    for (int i = 0; i < kMaxTries; ++i) {
      std::string name = (directory_ / fmt::format(".hearsay.{}.{}", getpid(), i)).string();
      if (make(name.c_str())) {
        name_ = std::move(name);
        return true;
      }
      if (errno != EEXIST) return false;
    }
    return false;
  }

  static constexpr const char* kDescriptors = "/proc/self/fd";
  static constexpr int kOpenFlags = O_WRONLY | O_CLOEXEC;
  static constexpr mode_t kMode = 0666;

  fs::path target_;
  fs::path directory_ = ".";
  std::string name_;  // The temporary path. Empty while the file has no name.
  std::error_code error_;
  int descriptor_ = -1;
};

/// Whether to overwrite the file in place after replacing it failed with `of_replacing`. A file that is
/// mounted into a container, or is in another user's directory, may be writable but not replaceable.
bool allows_overwriting(const std::string& path, std::error_code of_replacing) {
  return std::ranges::contains(std::array{EBUSY, EACCES, EPERM, EROFS}, of_replacing.value()) &&
         access(path.c_str(), W_OK) == 0;
}

/// Overwrites a file in place. Reserves the space first, so that a full disk leaves the old contents intact.
std::error_code overwrite(const std::string& path, std::string_view text) {
  const int descriptor = open(path.c_str(), O_WRONLY | O_CLOEXEC);
  if (descriptor < 0) return last_error();
  const auto size = static_cast<off_t>(text.size());
  const bool has_space =
      fallocate(descriptor, FALLOC_FL_KEEP_SIZE, 0, size) == 0 || (errno != ENOSPC && errno != EDQUOT);
  const bool is_written = has_space && write_all(descriptor, text) && ftruncate(descriptor, size) == 0;
  const std::error_code error = is_written ? std::error_code() : last_error();
  close(descriptor);
  return error;
}

}  // namespace

std::expected<void, std::string> replace_file(const std::string& path, std::string_view text) {
  Replacement replacement(path);
  std::error_code error = replacement.error();
  if (!error && !replacement.take(text)) error = last_error();
  if (allows_overwriting(path, error)) error = overwrite(path, text);
  if (error) return std::unexpected(error.message());
  return {};
}

std::optional<std::string> why_not_replaceable(const std::string& path) {
  const std::error_code error = Replacement(path).error();
  if (error && !allows_overwriting(path, error)) return error.message();
  return std::nullopt;
}

DirectoryLock::DirectoryLock(const std::string& path) {
  const fs::path directory = end_of_links(path).parent_path();
  descriptor_ = open(directory.empty() ? "." : directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  while (descriptor_ >= 0 && flock(descriptor_, LOCK_EX) != 0 && errno == EINTR) continue;
}

DirectoryLock::~DirectoryLock() {
  if (descriptor_ >= 0) close(descriptor_);
}

}  // namespace hearsay
