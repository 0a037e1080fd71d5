#include "host/temp_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/digest.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

/// Tries to create and lock the directory `path`. Returns false if it can never be used, for example because
/// another user owns it. Returns true with `lock` unset if another run holds it or has just removed it, so
/// that the caller should retry.
bool try_to_lock(const std::string& path, Descriptor& lock) {
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return false;
  Descriptor directory(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat about = {};
  if (!directory) return errno == ENOENT;
  if (fstat(directory.number(), &about) != 0 || about.st_uid != geteuid() || (about.st_mode & 066) != 0)
    return false;
  if (flock(directory.number(), LOCK_EX | LOCK_NB) != 0) return errno == EWOULDBLOCK;
  struct stat named = {};
  if (lstat(path.c_str(), &named) == 0 && named.st_ino == about.st_ino) lock = std::move(directory);
  return true;
}

}  // namespace

TempDirectory::TempDirectory(const std::string& prefix)
    : path_(make_directory(prefix)),
      cleanup_link_(register_directory_for_cleanup(path_)),
      lock_(open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  flock(lock_.number(), LOCK_SH);
}

TempDirectory::TempDirectory(std::string_view identity, const std::function<bool()>& is_abandoned,
                             bool is_hidden)
    : path_(temporary_directory() / ((is_hidden ? ".hearsay-" : "hearsay-") + hash_of_text(identity))) {
  constexpr int kTriesInSilence = 3'000;
  for (int tries = 0; try_to_lock(path_, lock_) && !lock_; ++tries) {
    if (is_abandoned && is_abandoned()) break;
    if (tries == kTriesInSilence)
      fmt::print(stderr, "waiting for another run of this scenario and seed, which has {}\n", path_);
    usleep(10'000);
  }
  if (!lock_) {
    path_ = make_directory();
    return;
  }
  fchmod(lock_.number(), S_IRWXU);  // An earlier run may have opened the directory to other users.
  cleanup_link_ = register_directory_for_cleanup(path_);
  std::error_code error;
  for (const auto& left : std::filesystem::directory_iterator(path_, error)) remove_tree(left);
}

/// The lock is released explicitly, since a process that another thread is starting may briefly hold a copy
/// of the descriptor.
TempDirectory::~TempDirectory() {
  remove_tree(path_);
  if (!cleanup_link_.empty()) unlink(cleanup_link_.c_str());
  if (lock_) flock(lock_.number(), LOCK_UN);
}

/// This really allocates a file, since a quota shows only when a write fails.
std::optional<std::string> why_no_space(const std::string& directory) {
  constexpr std::size_t kSmall = 65'536;
  std::string path = directory + "/.room-XXXXXX";
  const Descriptor file(mkostemp(path.data(), O_CLOEXEC));
  if (!file) return std::generic_category().message(errno);
  unlink(path.c_str());
  rlimit limit = {};
  getrlimit(RLIMIT_FSIZE, &limit);
  if (limit.rlim_cur < kSmall) return std::generic_category().message(EFBIG);
  int error = EINTR;  // On a tmpfs, older kernels let any signal interrupt `posix_fallocate`.
  while (error == EINTR) error = posix_fallocate(file.number(), 0, kSmall);
  if (error != 0) return std::generic_category().message(error);
  return std::nullopt;
}

}  // namespace hearsay::host
