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

/// Follows symbolic links to their end, even if there is no file.
fs::path end_of_links(fs::path path) {
  constexpr int kMaxLinks = 40;  // as the kernel has it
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

/// A new file that replaces another one when it is complete, and is removed otherwise. If the file system
/// allows it, the new file has no name until then. So nothing is left of it even if this program is killed.
class Replacement {
 public:
  /// A symbolic link stays a link: the file that it leads to is replaced.
  explicit Replacement(const std::string& path) : target_(end_of_links(path)) {
    if (target_.has_parent_path()) directory_ = target_.parent_path();
    if (access(kDescriptors, X_OK) == 0) descriptor_ = open(directory_.c_str(), O_TMPFILE | kHow, kMode);
    if (descriptor_ < 0)
      give_name([this](const char* name) {
        descriptor_ = open(name, O_CREAT | O_EXCL | kHow, kMode);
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

  /// Why the new file could not be made; empty: it was made.
  std::error_code error() const { return error_; }

  /// Writes `text` and replaces the old file. Returns false and sets errno if the old file stays.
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
  /// Only root may set the owner, but each member may set the group.
  void keep_owner(const struct stat& old) const {
    if (fchown(descriptor_, old.st_uid, old.st_gid) != 0)
      std::ignore = fchown(descriptor_, static_cast<uid_t>(-1), old.st_gid);
  }

  bool has_name() {
    if (!name_.empty()) return true;
    const std::string unnamed = fmt::format("{}/{}", kDescriptors, descriptor_);
    return give_name([&](const char* name) {
      return linkat(AT_FDCWD, unnamed.c_str(), AT_FDCWD, name, AT_SYMLINK_FOLLOW) == 0;
    });
  }

  /// Gives the new file the first free name. Returns false and sets errno if `make` fails.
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
  static constexpr int kHow = O_WRONLY | O_CLOEXEC;
  static constexpr mode_t kMode = 0666;

  fs::path target_;
  fs::path directory_ = ".";
  std::string name_;  // empty: it has none
  std::error_code error_;
  int descriptor_ = -1;
};

/// A file that is mounted into a container, or is in another user's folder, can be written but not replaced.
bool allows_overwriting(const std::string& path, std::error_code of_replacing) {
  return std::ranges::contains(std::array{EBUSY, EACCES, EPERM, EROFS}, of_replacing.value()) &&
         access(path.c_str(), W_OK) == 0;
}

/// Reserves the space first, so that a full disk leaves the old text.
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
