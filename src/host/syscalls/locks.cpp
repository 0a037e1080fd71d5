// Handlers for file locks and System V objects, both of which must stay within one simulated machine.
//
// Only the process itself can take a lock. So Hearsay opens the file separately, tests for a conflicting
// lock, and passes the call to the kernel once there is none.

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/ipc.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "base/file_status.hpp"
#include "base/units.hpp"
#include "host/disk.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

constexpr off_t kEndOfFile = std::numeric_limits<off_t>::max();

/// A lock, parsed from /proc/locks or from a descriptor's fdinfo.
struct Lock {
  std::string kind;  // "FLOCK", "POSIX" or "OFDLCK".
  std::string mode;  // "READ" or "WRITE".
  pid_t process = 0;
  std::string file = {};  // "MAJOR:MINOR:INODE".
  off_t first = 0;
  off_t last = kEndOfFile;

  bool excludes(const Lock& other) const {
    return file == other.file && (kind == "FLOCK") == (other.kind == "FLOCK") &&
           (mode == "WRITE" || other.mode == "WRITE") && first <= other.last && other.first <= last;
  }
  friend bool operator==(const Lock&, const Lock&) = default;
};

/// Returns the held locks that the file at `path` lists. Blocked requests, which have an arrow after their
/// number, are skipped.
std::vector<Lock> locks_in(const std::string& path) {
  std::vector<Lock> all;
  std::ifstream words(path);
  for (std::string word, before, unused, last; words >> word; before = word)
    if (Lock lock = {word, ""};
        before.ends_with(':') && (word == "FLOCK" || word == "POSIX" || word == "OFDLCK") &&
        words >> unused >> lock.mode >> lock.process >> lock.file >> lock.first >> last) {
      lock.last = parse_number<off_t>(last).value_or(kEndOfFile);
      all.push_back(lock);
    }
  return all;
}

/// Whether a lock that is not the caller's conflicts with `wanted`. Call this after a test has found some
/// conflict, which may be with the caller's own lock that the call would replace. A POSIX lock belongs to a
/// process, and the other kinds to an open file description.
bool is_taken_by_another(const Syscall& call, const Descriptor& file, Lock wanted) {
  std::vector<Lock> others = locks_in("/proc/locks");
  std::vector<Lock> own =
      wanted.kind == "POSIX"
          ? others
          : locks_in(fmt::format("/proc/{}/fdinfo/{}", call.process.id(), call.integer(0)));
  const std::string inode = fmt::format(":{}", status_of_file(file.path()).st_ino);
  std::erase_if(own, [&](const Lock& each) {
    return each.kind != wanted.kind ||
           (each.kind == "POSIX" && (each.process != call.process.id() || !each.file.ends_with(inode)));
  });
  if (own.empty()) return true;
  for (const Lock& each : own)
    if (const auto same = std::ranges::find(others, each); same != others.end()) others.erase(same);
  wanted.file = own.front().file;
  return std::ranges::any_of(others, [&](const Lock& each) { return each.excludes(wanted); });
}

bool is_lock_taken(const Syscall& call) {
  const pid_t process = call.process.id();
  const std::string link = path_of_file(process, call.integer(0));
  const Descriptor file(open(link.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (!file) return false;
  if (call.number() == SYS_flock) {
    if (flock(file.number(), call.integer(1) | LOCK_NB) == 0) return flock(file.number(), LOCK_UN) != 0;
    return errno == EWOULDBLOCK &&
           is_taken_by_another(call, file, {"FLOCK", (call.integer(1) & LOCK_EX) != 0 ? "WRITE" : "READ"});
  }
  auto range = call.get<struct flock>(2);
  if (range.l_whence == SEEK_CUR) range.l_start += file_info(process, call.integer(0), "pos:", 10);
  if (range.l_whence == SEEK_END) range.l_start += status_of_file(file.path()).st_size;
  if (struct flock found = {range.l_type, SEEK_SET, range.l_start, range.l_len, 0};
      range.l_type == F_UNLCK || fcntl(file.number(), F_OFD_GETLK, &found) != 0 || found.l_type == F_UNLCK)
    return false;
  return is_taken_by_another(
      call, file,
      {.kind = call.integer(1) == F_SETLKW ? "POSIX" : "OFDLCK",
       .mode = range.l_type == F_WRLCK ? "WRITE" : "READ",
       .first = range.l_start + std::min<off_t>(range.l_len, 0),
       .last = range.l_len == 0 ? kEndOfFile : range.l_start + (std::max<off_t>(range.l_len, 0) - 1)});
}

/// Blocks the call until the lock is free. It also retries every 50 ms: the lock may be held by a command
/// that Hearsay runs to query the server, and nothing wakes the server when that command releases it.
SyscallResult wait_for_lock(Syscall& call) {
  return SyscallResult::wait({.until = call.after(50 * kNanosInMillisecond),
                              .attempt =
                                  [](Syscall& again) {
                                    return is_lock_taken(again) ? std::nullopt
                                                                : std::optional(SyscallResult::go_on());
                                  },
                              .on_timeout = on_lock});
}

/// Handles `shmget`, `semget` and `msgget` with a key. Without an IPC namespace they are refused, since the
/// key would name the same object for all nodes and runs.
SyscallResult on_get_object(Syscall& call) {
  const Disk* const disk = call.machine.disk;
  if (disk == nullptr || disk->isolation() != nullptr ||
      disk->directory().area_of("/dev/shm") == Area::shared)
    return SyscallResult::go_on();
  refuse_real_resource(disk->owner(), "tried to use an object of System V", "/dev/shm");
}

}  // namespace

/// Handles a call that locks a file. For the node's own files, it waits in virtual time until the lock is
/// free. A lock on a file of the real machine is left to the kernel, since another run may hold it, and
/// releases it in real time.
SyscallResult on_lock(Syscall& call) {
  const bool is_flock = call.number() == SYS_flock;
  if (const Disk* const disk = call.machine.disk) {
    const std::shared_ptr<File> known = call.process.files.known(call.integer(0));
    const std::filesystem::path seen = absolute_path(call, {call.integer(0)});
    if (seen.empty() || (known && known->ours)) return SyscallResult::go_on();
    const Area area = disk->directory().area_of(seen);
    if (area == Area::real && is_flock && (call.integer(1) & LOCK_EX) != 0 && std::filesystem::exists(seen))
      refuse_real_resource(disk->owner(), "tried to lock " + short_name_of(seen), seen.parent_path());
    if (area == Area::real || area == Area::shared) return SyscallResult::go_on();
  }
  const bool may_wait = !is_flock || (call.integer(1) & (LOCK_NB | LOCK_UN)) == 0;
  return may_wait && is_lock_taken(call) ? wait_for_lock(call) : SyscallResult::go_on();
}

SyscallFamily lock_calls() {
  const auto with_key = [](int number, std::string_view name) {
    return TrappedCall{.number = number,
                       .name = name,
                       .handle = on_get_object,
                       .when = {0, {IPC_PRIVATE}, true},
                       .files = OnFiles::immediate};
  };
  return {about_files(HEARSAY_CALL(flock), OnFiles::immediate, on_lock), with_key(HEARSAY_CALL(shmget)),
          with_key(HEARSAY_CALL(semget)), with_key(HEARSAY_CALL(msgget))};
}

}  // namespace hearsay::host
