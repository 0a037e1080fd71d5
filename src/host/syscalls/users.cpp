// Handlers for the calls on user and group ids.
//
// In a container, they are emulated. Entry point scripts check their ids after changing them, so each process
// remembers the ids that it has set. All files have one owner, and permissions are not checked. Outside a
// container, a change of the user is real.

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "host/disk.hpp"
#include "host/guard.hpp"
#include "host/mover.hpp"
#include "host/own_files.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// Adds permission `bits` to one of Hearsay's directories, without following a link that a node may have
/// left.
void add_permissions(const std::filesystem::path& directory, mode_t bits) {
  if (const Descriptor handle = open_directory(directory))
    chmod(handle.path().c_str(), (status_of_file(handle.path()).st_mode & ALLPERMS) | bits);
}

/// Gives a node that switches from root to `user` access to its files. Only root may enter the run's
/// temporary directory, so this lets other users traverse it, and write to the node's TMPDIR as to /tmp. They
/// must also traverse its parents. If such a parent belongs to the person who runs Hearsay, its mode is
/// changed only in the node's overlay, and not on the real machine.
void admit_other_user(const Syscall& call, uid_t user) {
  constexpr mode_t kSearch = S_IXGRP | S_IXOTH;
  Disk& disk = *call.machine.disk;
  const NodeDirectory& directory = disk.directory();
  add_permissions(directory.of_run(), kSearch);
  for (const std::filesystem::path& each :
       {std::filesystem::path(temporary_directory_of(directory.path())),
        std::filesystem::path(assertions_of(directory.path())).parent_path(),
        counters_in(directory.of_run())})
    add_permissions(each, S_ISVTX | ACCESSPERMS);
  for (std::filesystem::path above = directory.of_run().parent_path(); above != "/";
       above = above.parent_path()) {
    const std::string view = root_of(call.process.id()) + above.native();
    const struct stat is = status_of_file(view);
    if ((is.st_mode & S_IXOTH) != 0 || is.st_uid == user) continue;
    if (const Area area = directory.area_of(above); area != Area::real && area != Area::shared) {
      Mover(disk, root_of(call.process.id())).copy_into_layer(above);
      chmod(view.c_str(), (is.st_mode & ALLPERMS) | kSearch);
    } else if (!is_within(temporary_directory(), above)) {
      add_permissions(above, kSearch);
    } else {
      throw CannotRun(printable(fmt::format(
          "{} becomes user {}, who cannot reach {{dir}}, since {} is closed to other users. Set TMPDIR to a "
          "directory such as /tmp",
          disk.owner(), user, above.string())));
    }
  }
}

/// Handles `setuid` and its variants. `Effective` is the index of the argument with the effective id. An id
/// of -1 means no change.
template <std::uint32_t UserIds::* Which, int Effective>
SyscallResult on_set_id(Syscall& call) {
  const int id = call.integer(Effective);
  if (!call.machine.container) {
    if (id != -1 && id != 0 && geteuid() == 0 && call.machine.disk != nullptr)
      admit_other_user(call, static_cast<uid_t>(id));
    return SyscallResult::go_on();
  }
  if (id != -1) call.process.ids.*Which = static_cast<std::uint32_t>(id);
  return SyscallResult::give(0);
}

template <std::uint32_t UserIds::* Which>
SyscallResult on_get_id(Syscall& call) {
  return SyscallResult::give(call.process.ids.*Which);
}

template <std::uint32_t UserIds::* Which>
SyscallResult on_get_ids(Syscall& call) {
  for (int each = 0; each < 3; ++each) call.put(each, call.process.ids.*Which);
  return SyscallResult::give(0);
}

}  // namespace

SyscallFamily user_calls() {
  SyscallFamily all = {{HEARSAY_CALL(setuid), on_set_id<&UserIds::user, 0>},
                       {HEARSAY_CALL(setgid), on_set_id<&UserIds::group, 0>},
                       {HEARSAY_CALL(setreuid), on_set_id<&UserIds::user, 1>},
                       {HEARSAY_CALL(setregid), on_set_id<&UserIds::group, 1>},
                       {HEARSAY_CALL(setresuid), on_set_id<&UserIds::user, 1>},
                       {HEARSAY_CALL(setresgid), on_set_id<&UserIds::group, 1>},
                       {HEARSAY_CALL(getuid), on_get_id<&UserIds::user>},
                       {HEARSAY_CALL(getgid), on_get_id<&UserIds::group>},
                       {HEARSAY_CALL(geteuid), on_get_id<&UserIds::user>},
                       {HEARSAY_CALL(getegid), on_get_id<&UserIds::group>},
                       {HEARSAY_CALL(getresuid), on_get_ids<&UserIds::user>},
                       {HEARSAY_CALL(getresgid), on_get_ids<&UserIds::group>},
                       {HEARSAY_CALL(setgroups), nullptr},
                       {HEARSAY_CALL(getgroups), nullptr}};
  for (TrappedCall& row : all)
    row.is_of_containers =
        row.number != SYS_setuid && row.number != SYS_setreuid && row.number != SYS_setresuid;
  return all;
}

}  // namespace hearsay::host
