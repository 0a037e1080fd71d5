// Handlers for the `stat` family. They report the virtual timestamps from `FileTimes`.

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <filesystem>
#include <optional>
#include <utility>

#include "base/file_status.hpp"
#include "host/disk.hpp"
#include "host/net/stack.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/network/network.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"
#include "host/syscalls/terminal.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {
namespace {

/// Opens a file with O_PATH, resolving symbolic links within the root of the process. In Hearsay's root, a
/// link would lead to the real machine's files.
Descriptor open_as_process(const Syscall& call, const NamedPath& named) {
  const std::filesystem::path path = absolute_path(call, named);
  if (call.machine.network != nullptr && !call.machine.container &&
      call.machine.disk->directory().area_of(path) == Area::layer)
    net::Remarks::add(call.machine.network->remarks.probed_paths, path.lexically_normal().native(),
                      net::Remarks::kMaxPaths);
  if (const std::string real = real_path(call.machine, path); real != path.native())
    return Descriptor(open(real.c_str(), O_PATH | O_CLOEXEC | (named.follows_link ? 0 : O_NOFOLLOW)));
  if (path.empty() || is_within(path, "/proc")) return {};
  const Descriptor root(open(fmt::format("/proc/{}/root", call.process.id()).c_str(), O_PATH | O_CLOEXEC));
  const open_how how = {O_PATH | O_CLOEXEC | (named.follows_link ? 0U : O_NOFOLLOW), 0, RESOLVE_IN_ROOT};
  return Descriptor(syscall(SYS_openat2, root.number(), path.c_str(), &how, sizeof how));
}

/// Whether the file must keep its real timestamps. Python's cached bytecode and Java's class data archives
/// are valid only if their source has exactly the recorded time.
bool is_source_of_cache(const Syscall& call, const std::filesystem::path& seen) {
  return seen.extension() == ".jar" ||
         (seen.extension() == ".py" &&
          is_taken(root_of(call.process.id()) + (seen.parent_path() / "__pycache__").native()));
}

/// For a file with several hard links, sets the device and inode in `is` to those of `place`, the real path
/// where Hearsay stores the file. An overlay reports its own device, but all names of a file must show the
/// same inode, on whichever mount they are.
void show_inode_of_place(const std::filesystem::path& place, struct statx& is) {
  struct stat own = {};
  if (!S_ISREG(is.stx_mode) || is.stx_nlink < 2 || lstat(place.c_str(), &own) != 0) return;
  is.stx_dev_major = major(own.st_dev);
  is.stx_dev_minor = minor(own.st_dev);
  is.stx_ino = own.st_ino;
}

/// Returns the emulated status of a file, or nothing if the kernel's result is already correct.
std::optional<struct statx> own_status(const Syscall& call, const NamedPath& named, unsigned mask) {
  if (call.machine.network != nullptr && named.text == "/etc/hosts")
    return status_of_hosts(*call.machine.network);
  if (call.machine.disk == nullptr || !call.machine.is_virtual) return {};
  if (const auto known = named.text.empty() ? call.process.files.known(named.directory) : nullptr;
      known && known->moved)
    return own_status(call, {AT_FDCWD, absolute_path(call, named)}, mask);
  const Descriptor file = named.text.empty() ? Descriptor() : open_as_process(call, named);
  if (!named.text.empty() && !file) return {};
  const std::string link = file ? file.path() : path_of_file(call.process.id(), named.directory);
  struct statx is = {};
  if (statx(AT_FDCWD, link.c_str(), 0, mask | STATX_BASIC_STATS | STATX_BTIME, &is) != 0) return {};
  Disk& disk = *call.machine.disk;
  std::error_code error;
  const std::filesystem::path seen = std::filesystem::read_symlink(link, error);
  const bool is_recent = disk.times().is_recent(is);
  const auto place = is_recent && seen.is_absolute() ? disk.directory().place_on_disk(seen) : std::nullopt;
  const FileTimes::Times* own = place ? disk.times().of(*place, false) : nullptr;
  // No timestamps were found by the path where Hearsay stores the file, so look them up by the inode that the
  // process sees.
  if (own == nullptr && is_recent) own = disk.times().find(identity_in(is));
  if (own == nullptr && (!seen.is_absolute() || S_ISCHR(is.stx_mode) || is_source_of_cache(call, seen)))
    return {};
  if (own != nullptr && place) show_inode_of_place(*place, is);
  const FileTimes::Times times = own != nullptr ? *own : disk.times().before_run(is);
  for (const auto& [shown, date] : {std::pair(&is.stx_atime, times.accessed),
                                    {&is.stx_mtime, times.modified},
                                    {&is.stx_ctime, times.changed},
                                    {&is.stx_btime, times.born}}) {
    shown->tv_sec = timespec_of(date).tv_sec;
    shown->tv_nsec = static_cast<std::uint32_t>(timespec_of(date).tv_nsec);
  }
  return is;
}

struct stat in_old_form(const struct statx& is) {
  struct stat old = {};
  old.st_dev = makedev(is.stx_dev_major, is.stx_dev_minor);
  old.st_rdev = makedev(is.stx_rdev_major, is.stx_rdev_minor);
  old.st_ino = is.stx_ino;
  old.st_mode = is.stx_mode;
  old.st_nlink = is.stx_nlink;
  old.st_uid = is.stx_uid;
  old.st_gid = is.stx_gid;
  old.st_size = static_cast<off_t>(is.stx_size);
  old.st_blksize = static_cast<blksize_t>(is.stx_blksize);
  old.st_blocks = static_cast<blkcnt_t>(is.stx_blocks);
  old.st_atim = {is.stx_atime.tv_sec, is.stx_atime.tv_nsec};
  old.st_mtim = {is.stx_mtime.tv_sec, is.stx_mtime.tv_nsec};
  old.st_ctim = {is.stx_ctime.tv_sec, is.stx_ctime.tv_nsec};
  return old;
}

/// Each template parameter is the index of an argument, or -1 if the call has no such argument.
template <int DirArgument, int Path, int Flags, int Result>
SyscallResult on_status(Syscall& call) {
  const int flags = Flags >= 0 ? call.integer(Flags) : call.number() == SYS_lstat ? AT_SYMLINK_NOFOLLOW : 0;
  const NamedPath named = named_path(call, DirArgument, Path, (flags & AT_SYMLINK_NOFOLLOW) == 0);
  if (Path >= 0 && named.text.empty() && (flags & AT_EMPTY_PATH) == 0) return SyscallResult::go_on();
  if (!named.text.empty() && call.machine.disk != nullptr && notes_all_files())
    note_status_call(call.machine.disk->directory(), absolute_path(call, named));
  const bool is_new_form = call.number() == SYS_statx;
  std::optional<struct statx> is =
      named.text.empty() ? status_of_terminal(call, named.directory) : std::nullopt;
  if (!is) is = own_status(call, named, is_new_form ? static_cast<unsigned>(call.argument(3)) : 0);
  if (!is) return SyscallResult::go_on();
  // The container's user namespace maps Hearsay's user to root.
  if (call.machine.container && is->stx_uid == geteuid()) is->stx_uid = is->stx_gid = 0;
  is_new_form ? call.put(Result, *is) : call.put(Result, in_old_form(*is));
  return SyscallResult::give(0);
}

/// Only records the path, since cached runs are valid only while the file exists, or does not.
template <int DirArgument, int Path>
SyscallResult on_access(Syscall& call) {
  if (call.machine.disk != nullptr && notes_all_files())
    note_status_call(call.machine.disk->directory(),
                     absolute_path(call, named_path(call, DirArgument, Path, true)));
  return SyscallResult::go_on();
}

}  // namespace

SyscallFamily status_calls() {
  return {about_files(HEARSAY_CALL(stat), OnFiles::inspects, on_status<-1, 0, -1, 1>),
          about_files(HEARSAY_CALL(newfstatat), OnFiles::inspects, on_status<0, 1, 3, 2>),
          about_files(HEARSAY_CALL(statx), OnFiles::inspects, on_status<0, 1, 2, 4>),
          about_files(HEARSAY_CALL(lstat), OnFiles::immediate, on_status<-1, 0, -1, 1>),
          about_files(HEARSAY_CALL(fstat), OnFiles::immediate, on_status<0, -1, -1, 1>),
          about_files(HEARSAY_CALL(access), OnFiles::immediate, on_access<-1, 0>),
          about_files(HEARSAY_CALL(faccessat), OnFiles::immediate, on_access<0, 1>),
          about_files(HEARSAY_CALL(faccessat2), OnFiles::immediate, on_access<0, 1>)};
}

}  // namespace hearsay::host
