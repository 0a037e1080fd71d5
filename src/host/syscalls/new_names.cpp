// Handlers for `rename`, `link` and their variants with directory descriptors.

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <memory>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "host/mover.hpp"
#include "host/proc.hpp"
#include "host/syscalls/paths.hpp"
#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// Open regular files, each with its path relative to the file or directory that is being renamed.
using OpenFiles = std::vector<std::pair<std::shared_ptr<File>, std::string>>;

/// Adds to `all` the files that `process` has open at or below `moved`. Throws `CannotRun` if the process
/// uses that path in a way that an emulated rename would break, such as through a lock or a mapping.
void add_open_files(const Machine& machine, Process& process, const fs::path& moved, OpenFiles& all) {
  const auto refuse_if = [&](bool is_so, std::string_view use) {
    if (is_so)
      throw CannotRun(printable(fmt::format(
          "{} tried to rename {} while it {}, which Hearsay cannot imitate there. Let the server keep both "
          "paths in {{dir}}, or in one folder that \"private\" in [nodes] names",
          machine.disk->owner(), short_name_of(moved), use)));
  };
  const fs::path self = fmt::format("/proc/{}", process.id());
  std::error_code error;
  refuse_if(is_within(fs::read_symlink(self / "cwd", error), moved), "works in that folder");
  std::ifstream maps(self / "maps");
  for (std::string line; std::getline(maps, line);)
    refuse_if(line.contains(" rw-s ") && line.contains('/') && is_within(line.substr(line.find('/')), moved),
              "has mapped it");
  for (const fs::path& link : fs::directory_iterator(self / "fd", error)) {
    const int number = std::stoi(link.filename());
    const fs::path seen = path_of_descriptor(machine, process, number);
    if (!is_within(seen, moved) || seen.native().ends_with(" (deleted)")) continue;
    refuse_if(!fs::is_regular_file(link, error), "has a folder or a pipe open there");
    refuse_if(read_small_file(self / "fdinfo" / link.filename()).contains("lock:"), "has a lock there");
    all.emplace_back(process.files.find(process.id(), number), seen.native().substr(moved.native().size()));
  }
}

/// After Hearsay has emulated a rename to `moved_to`, stores a descriptor of each open file's new location in
/// `File::moved`, since /proc no longer shows the paths of those files.
void follow(const Syscall& call, const OpenFiles& files, const fs::path& moved_to) {
  for (const auto& [file, below] : files)
    if (Descriptor handle(open(place_of(call.machine, call.process.id(), moved_to.native() + below).c_str(),
                               O_PATH | O_CLOEXEC));
        handle)
      file->moved = std::make_shared<const Descriptor>(std::move(handle));
}

/// Emulates `linkat` for a file from O_TMPFILE. `Mover`, which emulates links across mounts, needs a source
/// path, but such a file has only a descriptor. So the file gets a temporary name in the directory where it
/// was created, until the requested link is made.
SyscallResult give_first_name(const Syscall& call, const Mover& mover, const NamedPath& from,
                              const fs::path& next) {
  const std::optional<int> descriptor = from.text.empty() ? from.directory
                                        : from.follows_link
                                            ? parse_number<int>(fs::path(from.text).filename().native())
                                            : std::nullopt;
  if (!descriptor) return SyscallResult::go_on();
  const fs::path seen = path_of_descriptor(call.machine, call.process, *descriptor);
  const fs::path first = seen.parent_path() / fmt::format(".hearsay-linked-{}", call.thread.id);
  if (!seen.is_absolute() || !mover.is_needed(first, next, Mover::Mode::link)) return SyscallResult::go_on();
  const std::string view = root_of(call.process.id()) + first.native();
  if (linkat(AT_FDCWD, path_of_file(call.process.id(), *descriptor).c_str(), AT_FDCWD, view.c_str(),
             AT_SYMLINK_FOLLOW) != 0)
    return SyscallResult::give(-errno);
  int error = mover.check(first, next, Mover::Mode::link);
  if (error == 0) error = mover.move(first, next, Mover::Mode::link);
  unlink(view.c_str());
  if (error == 0) follow(call, {{call.file(*descriptor), ""}}, next);
  return SyscallResult::give(-error);
}

/// Performs the rename or link with a `Mover`, outside the node's mounts, if the kernel would refuse it only
/// because of those mounts. Otherwise passes the call to the kernel.
SyscallResult give_new_name(const Syscall& call, const NamedPath& from, const NamedPath& to,
                            Mover::Mode mode) {
  if (call.machine.disk == nullptr) return SyscallResult::go_on();
  const Mover mover(*call.machine.disk, root_of(call.process.id()));
  const std::optional<fs::path> old = seen_path(call, from);
  const std::optional<fs::path> next = seen_path(call, to);
  if (!old && next && mode == Mover::Mode::link) return give_first_name(call, mover, from, *next);
  if (!old || !next || !mover.is_needed(*old, *next, mode)) return SyscallResult::go_on();
  for (const fs::path text : {from.text, to.text}) {
    if (text.filename() == "." || text.filename() == "..") return SyscallResult::give(-EBUSY);
    if (!text.has_filename() &&
        fs::is_regular_file(status_of_name(root_of(call.process.id()) + old->native())))
      return SyscallResult::give(-ENOTDIR);
  }
  if (const int error = mover.check(*old, *next, mode)) return SyscallResult::give(-error);
  OpenFiles of_old;
  OpenFiles of_next;
  for (const auto& process : call.machine.processes) {
    if (mode != Mover::Mode::link) add_open_files(call.machine, *process, *old, of_old);
    if (mode == Mover::Mode::exchange) add_open_files(call.machine, *process, *next, of_next);
  }
  const int error = mover.move(*old, *next, mode);
  follow(call, of_old, error == 0 ? *next : *old);
  follow(call, of_next, error == 0 ? *old : *next);
  return SyscallResult::give(-error);
}

/// Handles all variants of `rename` and `link`. The source counts as changed, too, since the overlay copies
/// it to the upper layer.
SyscallResult on_new_name(Syscall& call) {
  const int number = call.number();
  const bool has_dir_arguments = number != SYS_rename && number != SYS_link;
  const bool renames = number != SYS_link && number != SYS_linkat;
  const bool follows = number == SYS_linkat && (call.integer(4) & AT_SYMLINK_FOLLOW) != 0;
  const NamedPath from = named_path(call, has_dir_arguments ? 0 : -1, has_dir_arguments ? 1 : 0, follows);
  const NamedPath to = named_path(call, has_dir_arguments ? 2 : -1, has_dir_arguments ? 3 : 1, false);
  const int flags = number == SYS_renameat2 ? call.integer(4) : 0;
  const Mover::Mode mode = !renames                          ? Mover::Mode::link
                           : (flags & RENAME_EXCHANGE) != 0  ? Mover::Mode::exchange
                           : (flags & RENAME_NOREPLACE) != 0 ? Mover::Mode::keep_existing
                                                             : Mover::Mode::replace;
  const std::optional<SyscallResult> refusal =
      before_change(call, to, renames ? Change::replaces : Change::creates)
          .or_else([&] { return renames ? before_change(call, from, Change::removes) : std::nullopt; })
          .or_else([&] { return before_change(call, from, Change::attributes); });
  return refusal ? *refusal : give_new_name(call, from, to, mode);
}

}  // namespace

SyscallFamily new_name_calls() {
  using enum OnFiles;
  return {about_files(HEARSAY_CALL(rename), names, on_new_name),
          about_files(HEARSAY_CALL(renameat), names, on_new_name),
          about_files(HEARSAY_CALL(renameat2), names, on_new_name),
          about_files(HEARSAY_CALL(link), names, on_new_name),
          about_files(HEARSAY_CALL(linkat), names, on_new_name)};
}

}  // namespace hearsay::host
