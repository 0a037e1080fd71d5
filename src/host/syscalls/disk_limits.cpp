#include "host/syscalls/disk_limits.hpp"

#include <fmt/format.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <memory>
#include <optional>
#include <string>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "host/disk.hpp"
#include "host/guard.hpp"
#include "host/own_files.hpp"
#include "host/syscalls/identity.hpp"
#include "host/syscalls/paths.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// Whether the file system of `path` has room for `bytes`. One that reports no size counts as unlimited.
bool has_free_space(const std::string& path, std::uint64_t bytes, bool needs_inode) {
  struct statvfs space = {};
  if (statvfs(path.c_str(), &space) != 0 || space.f_blocks == 0 || (space.f_flag & ST_RDONLY) != 0)
    return true;
  if (needs_inode && space.f_files != 0 && space.f_ffree == 0) return false;
  return (geteuid() == 0 ? space.f_bfree : space.f_bavail) * space.f_frsize >= bytes;
}

[[noreturn]] void refuse_full_disk(const Disk& disk, const fs::path& seen) {
  if (!disk.directory().place_on_disk(seen))
    throw CannotRun(printable(fmt::format("{} tried to write {}, but that file system has no room",
                                          disk.owner(), short_name_of(seen))));
  throw CannotRun(printable(fmt::format(
      "the temporary folder {} has no room for the files of nodes: No space left on device; TMPDIR "
      "names another one",
      temporary_directory().string())));
}

[[noreturn]] void refuse_stale_mapping(const Disk& disk, const fs::path& seen) {
  throw CannotRun(printable(fmt::format(
      "{} maps and writes {}, which existed before the run. Its layer copies the file at the first write, "
      "and "
      "the mapping would keep showing the original. Let the command copy the file to {{dir}} first",
      disk.owner(), short_name_of(seen))));
}

/// Call this before the overlay copies up a real file. Existing mappings and descriptors keep referring to
/// the original. So this refuses an existing shared mapping, and marks the open descriptors in case they are
/// mapped later.
void check_users_of_original(const Syscall& call, const fs::path& seen) {
  for (Process* const process : processes_of_node(call.machine)) {
    std::ifstream maps(fmt::format("/proc/{}/maps", process->id()));
    for (std::string line; std::getline(maps, line);)
      if (line.ends_with(' ' + seen.native()) && line[line.find(' ') + sizeof "rwx"] == 's')
        refuse_stale_mapping(*call.machine.disk, seen);
    for (const int descriptor : descriptors_for(*process, seen))
      if (const std::shared_ptr<File> file = process->files.find(process->id(), descriptor))
        file->predates_copy = true;
  }
}

/// Whether the overlay needs an extended attribute for this change. It uses one to mark a directory that
/// hides a real one.
bool needs_extended_attribute(const Syscall& call, const fs::path& seen, Change change) {
  const NodeDirectory& directory = call.machine.disk->directory();
  const int number = call.number();
  if (number == SYS_mkdir || number == SYS_mkdirat)
    return is_whiteout(status_of_file(directory.place_on_disk(seen).value()));
  const bool renames = number == SYS_rename || number == SYS_renameat || number == SYS_renameat2;
  return change == Change::removes && is_real_directory(root_of(call.process.id()) + seen.native()) &&
         (renames || is_real_directory(directory.root() / seen.relative_path()));
}

}  // namespace

void check_space_to_write(const Syscall& call, int descriptor, std::uint64_t bytes) {
  if (!has_free_space(path_of_file(call.process.id(), descriptor), bytes, false))
    refuse_full_disk(*call.machine.disk, absolute_path(call, {descriptor}));
}

void check_change_is_supported(const Syscall& call, const fs::path& seen, Change change) {
  const Disk& disk = *call.machine.disk;
  const NodeDirectory& directory = disk.directory();
  const std::optional<fs::path> place = directory.place_on_disk(seen);
  if (!place) return;
  if (!has_free_space(directory.of_run(), 1, true)) refuse_full_disk(disk, seen);
  if (directory.area_of(seen) != Area::layer) return;
  // The first write copies the file, and existing mappings keep showing the original. That is not refused in
  // a container image, since the same happens under Docker.
  if ((change == Change::opens || change == Change::writes) && !directory.is_in_image() &&
      !is_taken(*place) && is_taken(seen))
    check_users_of_original(call, seen);
  if (needs_extended_attribute(call, seen, change) &&
      getxattr(directory.of_run().c_str(), "user.hearsay", nullptr, 0) < 0 && errno == ENOTSUP)
    throw CannotRun(
        printable(fmt::format("{} tried to remove, rename or replace the directory {}. Its layer needs "
                              "extended attributes for that, "
                              "which the temporary folder {} does not support, like a tmpfs before Linux "
                              "6.6. Set TMPDIR to a directory "
                              "on a disk, such as /var/tmp",
                              disk.owner(), short_name_of(seen), temporary_directory().string())));
}

void check_mapping_is_supported(const Syscall& call, int descriptor) {
  if (const std::shared_ptr<File> file = call.process.files.known(descriptor); file && file->predates_copy)
    refuse_stale_mapping(*call.machine.disk, absolute_path(call, {descriptor}));
}

}  // namespace hearsay::host
