// Handlers for the calls that create or remove files, or change their attributes.

#include "host/syscalls/paths.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utime.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <tuple>
#include <utility>

#include "base/file_status.hpp"
#include "base/units.hpp"
#include "host/disk.hpp"
#include "host/mover.hpp"
#include "host/own_files.hpp"
#include "host/syscalls/disk_limits.hpp"
#include "host/syscalls/rewrites.hpp"
#include "host/syscalls/table.hpp"
#include "host/used_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

fs::path target_of(const std::string& link) {
  std::error_code error;
  return fs::read_symlink(link, error);
}

/// Translates a link in the process's /proc/self into a path that Hearsay can read. Returns an empty path for
/// links that must not be followed, including the standard streams, which may lead to Hearsay's own files.
fs::path link_in_proc(const Syscall& call, const fs::path& at) {
  const fs::path inside = at.lexically_relative("/proc/self");
  const bool leads_to_a_file =
      inside == "cwd" || inside == "root" ||
      (inside.parent_path() == "fd" && parse_number<int>(inside.filename().native()) > STDERR_FILENO);
  return leads_to_a_file ? fmt::format("/proc/{}", call.process.id()) / inside : fs::path();
}

/// The indices of a call's directory and path arguments, each -1 if the call has none, and what it does to
/// the path.
struct PathArgument {
  int directory = -1;
  int path = -1;
  Change change = Change::attributes;
  bool follows_link = false;
};

std::optional<SyscallResult> before(Syscall& call, const PathArgument& argument) {
  return before_change(call, named_path(call, argument.directory, argument.path, argument.follows_link),
                       argument.change);
}

template <int DirArgument, int Path, Change What, bool Follows = false>
SyscallResult on_path(Syscall& call) {
  return before(call, {DirArgument, Path, What, Follows}).value_or(SyscallResult::go_on());
}

/// `Flags` is the index of the argument that may contain AT_SYMLINK_NOFOLLOW.
template <int Flags>
SyscallResult on_attributes_at(Syscall& call) {
  return before(call, {0, 1, Change::attributes, (call.integer(Flags) & AT_SYMLINK_NOFOLLOW) == 0})
      .value_or(SyscallResult::go_on());
}

/// In a container, `chown` succeeds without effect, since all files have the same owner.
template <SyscallResult (*Handle)(Syscall&)>
SyscallResult on_chown(Syscall& call) {
  return call.machine.container ? SyscallResult::give(0) : Handle(call);
}

SyscallResult on_truncate(Syscall& call) {
  return before_change(call, named_path(call, -1, 0, true), Change::writes,
                       static_cast<off_t>(call.argument(1)))
      .value_or(SyscallResult::go_on());
}

/// Returns the access and modification times that the call sets, in the format of `utimensat`.
std::array<timespec, 2> times_to_set(const Syscall& call) {
  const int number = call.number();
  const int argument = number == SYS_utime || number == SYS_utimes ? 1 : 2;
  if (call.argument(argument) == 0) return {{{0, UTIME_NOW}, {0, UTIME_NOW}}};
  if (number == SYS_utimensat) return call.get<std::array<timespec, 2>>(argument);
  if (number == SYS_utime) return {{{call.get<utimbuf>(1).actime, 0}, {call.get<utimbuf>(1).modtime, 0}}};
  const auto given = call.get<std::array<timeval, 2>>(argument);
  return {timespec_of(nanos(given[0])), timespec_of(nanos(given[1]))};
}

SyscallResult on_set_times(Syscall& call) {
  const bool has_dir_argument = call.number() == SYS_utimensat || call.number() == SYS_futimesat;
  const bool follows = call.number() != SYS_utimensat || (call.integer(3) & AT_SYMLINK_NOFOLLOW) == 0;
  if (const auto refusal =
          before(call, {has_dir_argument ? 0 : -1, has_dir_argument ? 1 : 0, Change::attributes, follows}))
    return *refusal;
  if (!call.machine.changed_paths.empty()) call.machine.changed_paths.back().times = times_to_set(call);
  return SyscallResult::go_on();
}

/// Updates the virtual timestamps of a file and its parent directory after the kernel has made the change
/// `path`.
void stamp(FileTimes& all, const ChangedPath& path) {
  struct stat is = {};
  const bool exists = lstat(path.place.c_str(), &is) == 0 && !is_whiteout(is);
  const Nanos date = path.date;
  if (FileTimes::Times* const directory = exists != path.existed || path.change == Change::replaces
                                              ? all.of(path.place.parent_path(), true)
                                              : nullptr)
    directory->modified = directory->changed = date;
  FileTimes::Times* const file = exists ? all.of(path.place, false) : nullptr;
  if (file == nullptr) return;
  if (path.is_new) *file = {date, date, date, date};
  if (path.is_resized) file->modified = file->changed = date;
  if (path.change == Change::attributes || path.change == Change::replaces) file->changed = date;
  for (const auto& [time, given] :
       {std::pair(&file->accessed, path.times[0]), {&file->modified, path.times[1]}})
    if (given.tv_nsec != UTIME_OMIT) *time = given.tv_nsec == UTIME_NOW ? date : nanos(given);
}

}  // namespace

NamedPath named_path(const Syscall& call, int directory_argument, int path_argument, bool follows_link) {
  return {directory_argument < 0 ? AT_FDCWD : call.integer(directory_argument),
          path_argument < 0 ? "" : call.process.text_at(call.argument(path_argument)), follows_link};
}

std::string root_of(pid_t process) { return fmt::format("/proc/{}/root", process); }

fs::path path_of_descriptor(const Machine& machine, const Process& process, int descriptor) {
  const std::shared_ptr<File> file = process.files.known(descriptor);
  return file && file->moved ? machine.disk->directory().seen_at(target_of(file->moved->path()))
                             : target_of(path_of_file(process.id(), descriptor));
}

std::vector<int> descriptors_for(const Process& process, const fs::path& seen) {
  std::vector<int> found;
  std::error_code error;
  for (const fs::path& link : fs::directory_iterator(fmt::format("/proc/{}/fd", process.id()), error))
    if (target_of(link) == seen) found.push_back(std::stoi(link.filename()));
  return found;
}

fs::path absolute_path(const Syscall& call, const NamedPath& path) {
  if (path.text.starts_with('/')) return path.text;
  if (path.text.empty() && path.directory == AT_FDCWD) return {};
  const fs::path from = path.directory == AT_FDCWD
                            ? target_of(fmt::format("/proc/{}/cwd", call.process.id()))
                            : path_of_descriptor(call.machine, call.process, path.directory);
  return !from.is_absolute() ? fs::path() : path.text.empty() ? from : from / path.text;
}

std::optional<fs::path> seen_path(const Syscall& call, const NamedPath& named) {
  fs::path path = absolute_path(call, named);
  if (!path.is_absolute() || (named.text.empty() && path.native().ends_with(" (deleted)"))) return {};
  if (named.text.empty()) return path;
  const std::string root = root_of(call.process.id());
  const fs::path top = target_of(root);
  if (top != "/" && !named.text.starts_with('/')) path = "/" / path.lexically_relative(top);
  if (!path.has_filename()) path = path.parent_path();
  const bool keeps_last = !named.follows_link && path.filename() != "." && path.filename() != "..";
  std::optional<fs::path> seen =
      resolved_path(keeps_last ? path.parent_path() : path, [&](const fs::path& at) {
        return is_within(at, "/proc") ? link_in_proc(call, at) : fs::path(root + at.native());
      });
  if (seen && seen->native().ends_with(" (deleted)")) return {};
  if (seen && keeps_last) *seen /= path.filename();
  return seen && top != "/" ? top / seen->relative_path() : seen;
}

fs::path place_of(const Machine& machine, pid_t process, const fs::path& seen) {
  const NodeDirectory& directory = machine.disk->directory();
  return directory.place_on_disk(seen).value_or(
      directory.area_of(seen) == Area::memory ? fs::path(root_of(process) + seen.native()) : seen);
}

fs::path place_at(const Syscall& call, int descriptor) {
  const fs::path seen = path_of_descriptor(call.machine, call.process, descriptor);
  return !seen.is_absolute() || seen.native().ends_with(" (deleted)")
             ? fs::path(path_of_file(call.process.id(), descriptor))
             : place_of(call.machine, call.process.id(), seen);
}

std::optional<SyscallResult> before_change(Syscall& call, const NamedPath& path, Change change,
                                           std::optional<off_t> new_length) {
  Disk* const disk = call.machine.disk;
  if (disk == nullptr) return {};
  if (path.text.starts_with(kJavaPerfDataPrefix)) return SyscallResult::give(-EACCES);
  const std::optional<fs::path> seen = seen_path(call, path);
  if (!seen) return {};
  if (const int error = check_change(disk->directory(), *seen, change, disk->owner()))
    return SyscallResult::give(-error);
  const Area area = disk->directory().area_of(*seen);
  const fs::file_status status = status_of_name(root_of(call.process.id()) + seen->native());
  const bool is_written = change == Change::opens || change == Change::writes;
  if (area == Area::real || is_within(*seen, "/proc") ||
      (exists(status)
           ? change == Change::creates || (is_written && !is_regular_file(status))
           : change == Change::writes || change == Change::removes || change == Change::attributes))
    return {};
  check_change_is_supported(call, *seen, change);
  if (new_length == 0) note_rewrite(call, *seen);
  disk->touch(area);
  if (area == Area::shared && !disk->directory().is_for_hearsay(*seen))
    disk->uses.changed_shared.insert(*seen);
  if (area == Area::shared && change != Change::attributes && !is_directory(status) && watches_build() &&
      !is_within(*seen, disk->directory().of_run()))
    leave_out_of_build(*seen);
  const fs::path place = place_of(call.machine, call.process.id(), *seen);
  if (PageCache* const cache = disk->cache()) {
    const bool keeps_file = exists(status) && (is_written || change == Change::attributes);
    Mover(*disk, root_of(call.process.id())).copy_into_layer(keeps_file ? *seen : seen->parent_path());
    if (new_length) cache->before_write(place, {*new_length});
    if (new_length) cache->resize(place, *new_length);
  }
  call.machine.changed_paths.push_back({.place = place,
                                        .change = change,
                                        .date = call.machine.date(),
                                        .existed = exists(status),
                                        .is_new = !exists(status) && change != Change::replaces &&
                                                  call.number() != SYS_link && call.number() != SYS_linkat,
                                        .is_resized = new_length.has_value()});
  return {};
}

void note_changed_paths(Machine& machine) {
  for (const ChangedPath& each : std::exchange(machine.changed_paths, {})) stamp(machine.disk->times(), each);
}

SyscallFamily path_calls() {
  using enum Change;
  using enum OnFiles;
  return {about_files(HEARSAY_CALL(truncate), changes, on_truncate),
          about_files(HEARSAY_CALL(unlink), changes, on_path<-1, 0, removes>),
          about_files(HEARSAY_CALL(unlinkat), changes, on_path<0, 1, removes>),
          about_files(HEARSAY_CALL(rmdir), changes, on_path<-1, 0, removes>),
          about_files(HEARSAY_CALL(mkdir), changes, on_path<-1, 0, creates>),
          about_files(HEARSAY_CALL(mkdirat), changes, on_path<0, 1, creates>),
          about_files(HEARSAY_CALL(mknod), immediate, on_path<-1, 0, creates>),
          about_files(HEARSAY_CALL(mknodat), immediate, on_path<0, 1, creates>),
          about_files(HEARSAY_CALL(symlink), immediate, on_path<-1, 1, creates>),
          about_files(HEARSAY_CALL(symlinkat), immediate, on_path<1, 2, creates>),
          about_files(HEARSAY_CALL(chmod), immediate, on_path<-1, 0, attributes, true>),
          about_files(HEARSAY_CALL(fchmod), immediate, on_path<0, -1, attributes>),
          about_files(HEARSAY_CALL(fchmodat), immediate, on_path<0, 1, attributes, true>),
          about_files(HEARSAY_CALL(fchmodat2), immediate, on_attributes_at<3>),
          about_files(HEARSAY_CALL(chown), immediate, on_chown<on_path<-1, 0, attributes, true>>),
          about_files(HEARSAY_CALL(lchown), immediate, on_chown<on_path<-1, 0, attributes>>),
          about_files(HEARSAY_CALL(fchown), immediate, on_chown<on_path<0, -1, attributes>>),
          about_files(HEARSAY_CALL(fchownat), immediate, on_chown<on_attributes_at<4>>),
          about_files(HEARSAY_CALL(setxattr), immediate, on_path<-1, 0, attributes, true>),
          about_files(HEARSAY_CALL(lsetxattr), immediate, on_path<-1, 0, attributes>),
          about_files(HEARSAY_CALL(fsetxattr), immediate, on_path<0, -1, attributes>),
          about_files(HEARSAY_CALL(removexattr), immediate, on_path<-1, 0, attributes, true>),
          about_files(HEARSAY_CALL(lremovexattr), immediate, on_path<-1, 0, attributes>),
          about_files(HEARSAY_CALL(fremovexattr), immediate, on_path<0, -1, attributes>),
          about_files(HEARSAY_CALL(utime), immediate, on_set_times),
          about_files(HEARSAY_CALL(utimes), immediate, on_set_times),
          about_files(HEARSAY_CALL(futimesat), immediate, on_set_times),
          about_files(HEARSAY_CALL(utimensat), immediate, on_set_times)};
}

}  // namespace hearsay::host
