#include "host/mover.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <tuple>
#include <vector>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "host/fence.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// The extended attribute with which an overlay links an upper file to the lower file that it was copied
/// from.
constexpr const char* kOriginInOverlay = "user.overlay.origin";

int error_of(int result) { return result == 0 ? 0 : errno; }

/// Returns the node's mount points. The run's temporary directory comes last, since it is mounted on top of
/// all others.
std::vector<fs::path> mount_points_of(const NodeDirectory& directory) {
  std::vector<fs::path> all;
  for (const auto& [path, area] : directory.areas()) all.push_back(path);
  all.append_range(directory.private_paths());
  all.push_back(directory.of_run());
  return all;
}

fs::path mount_of(const NodeDirectory& directory, const fs::path& seen) {
  fs::path last = "/";
  for (const fs::path& point : mount_points_of(directory))
    if (is_within(seen, point)) last = point;
  return last;
}

/// Renames a file at the real path where Hearsay stores it, outside the node's mounts, and returns 0 or an
/// errno. Falls back on copying, since a directory that all nodes share may be on another file system than
/// the node's disk.
int move_place(const fs::path& from, const fs::path& to) {
  const WriteAccess of_directory(from);
  if (const int error = error_of(std::rename(from.c_str(), to.c_str())); error != EXDEV) return error;
  const fs::path copy = fmt::format("{}.{}", to.native(), gettid());
  std::error_code error;
  fs::copy(from, copy, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  if (!error) fs::rename(copy, to, error);
  remove_tree(error ? copy : from);
  return error.value();
}

}  // namespace

bool Mover::is_needed(const Path& from, const Path& to, Mode mode) const {
  const NodeDirectory& directory = disk_.directory();
  const auto is_on_disk = [&](const Path& seen) {
    const Area area = directory.area_of(seen);
    return area != Area::real && area != Area::memory && !is_within(seen, "/proc") &&
           seen != mount_of(directory, seen) && seen.parent_path() != directory.of_run();
  };
  const auto is_from_below = [&](const Path& seen) { return is_in_layer(seen) && is_real_directory(seen); };
  return disk_.isolation() != nullptr && !directory.is_in_image() && from != to && is_on_disk(from) &&
         is_on_disk(to) &&
         (mount_of(directory, from) != mount_of(directory, to) || is_from_below(from) ||
          (mode == Mode::exchange && is_from_below(to)));
}

/// An `lchown` that changes nothing triggers the overlay's copy-up.
void Mover::copy_into_layer(const Path& seen) const {
  const Path place = place_of(seen);
  if (is_in_layer(seen) && !is_taken(place) && lchown(view_of(seen).c_str(), ~0U, ~0U) == 0 &&
      disk_.cache() != nullptr)
    disk_.cache()->sync(place);
}

int Mover::check(const Path& from, const Path& to, Mode mode) const {
  struct stat is = {};
  if (access((view_of(to.parent_path()) / "").c_str(), W_OK) != 0 || lstat(view_of(from).c_str(), &is) != 0 ||
      (mode != Mode::link && access(view_of(from.parent_path()).c_str(), W_OK) != 0))
    return errno;
  const bool exists = is_taken(view_of(to));
  if (mode == Mode::exchange && !exists) return ENOENT;
  if ((mode == Mode::keep_existing || mode == Mode::link) && exists) return EEXIST;
  if (mode == Mode::link) return S_ISDIR(is.st_mode) ? EPERM : 0;
  if (is_within(to, from) || (mode == Mode::exchange && is_within(from, to))) return EINVAL;
  if (is_within(from, to)) return ENOTEMPTY;
  if (S_ISSOCK(is.st_mode) && (is_in_layer(from) || is_in_layer(to)))
    throw CannotRun(
        printable(fmt::format("{} tried to rename the socket {}, which Hearsay cannot imitate there. Let the "
                              "server keep it in {{dir}}",
                              disk_.owner(), short_name_of(from))));
  for (const Path& point : mount_points_of(disk_.directory()))
    if (is_within(point, from) || (mode == Mode::exchange && is_within(point, to)))
      throw CannotRun(printable(fmt::format(
          "{} tried to rename a folder above {}, which is a mount of its machine. Let the server keep that "
          "folder in {{dir}}",
          disk_.owner(), short_name_of(point))));
  return 0;
}

int Mover::move(const Path& from, const Path& to, Mode mode) const {
  if (mode == Mode::link) return add_name(from, to);
  if (struct stat one = {}, other = {}; lstat(place_of(from).c_str(), &one) == 0 &&
                                        lstat(place_of(to).c_str(), &other) == 0 &&
                                        one.st_dev == other.st_dev && one.st_ino == other.st_ino)
    return 0;
  const Path staged = disk_.directory().path().native() + ".moved";
  const Path swapped = disk_.directory().path().native() + ".swapped";
  if (const int error = take_out(from, staged)) return error;
  int error = mode == Mode::exchange ? take_out(to, swapped) : 0;
  if (error == 0) error = put_in(staged, to);
  if (error != 0 || mode == Mode::exchange) put_in(error != 0 ? staged : swapped, from);
  if (PageCache* const cache = disk_.cache();
      // Data from a real directory that all nodes share counts as synced, since no power failure affects
      // files there.
      cache != nullptr && disk_.directory().area_of(from) == Area::shared)
    cache->sync_all_in(place_of(to));
  return error;
}

/// Makes `to` a hard link to `from`, by linking the real paths where Hearsay stores the files. Unlike a
/// rename, this cannot fall back on copying, so both real paths must be on the same file system.
int Mover::add_name(const Path& from, const Path& to) const {
  require_own_copy(from);
  const Path staged = is_in_layer(to) ? Path(disk_.directory().path().native() + ".moved") : place_of(to);
  if (link(place_of(from).c_str(), staged.c_str()) != 0) {
    if (errno != EXDEV) return errno;
    throw CannotRun(printable(
        fmt::format("{} tried to link {} to {}, but Hearsay keeps its disk on another file system than that "
                    "shared path. Let the "
                    "server keep both names in {{dir}}, or set TMPDIR to a folder on that file system",
                    disk_.owner(), short_name_of(from), short_name_of(to))));
  }
  lremovexattr(staged.c_str(), kOriginInOverlay);
  const int error = is_in_layer(to) ? put_in(staged, to) : 0;
  if (error != 0) remove_tree(staged);
  return error;
}

void Mover::require_own_copy(const Path& seen) const {
  copy_into_layer(seen);
  if (is_in_layer(seen) && !is_taken(place_of(seen)))
    refuse_real_resource(
        disk_.owner(),
        fmt::format("tried to give {} a new name, but its layer cannot copy it", short_name_of(seen)),
        seen.parent_path());
}

/// Moves the file at `seen` to the temporary path `staged`. In an overlay, the old name is removed through
/// the mount, since the overlay caches its directory entries.
int Mover::take_out(const Path& seen, const Path& staged) const {
  if (!is_in_layer(seen)) return move_place(place_of(seen), staged);
  require_own_copy(seen);
  if (is_real_directory(view_of(seen))) return take_directory_out_of_layer(seen, staged);
  if (link(place_of(seen).c_str(), staged.c_str()) != 0) return errno;
  const int error = error_of(unlink(view_of(seen).c_str()));
  if (error != 0) remove_tree(staged);
  lremovexattr(staged.c_str(), kOriginInOverlay);
  return error;
}

/// Moves the content of a directory in an overlay into the new directory `staged`, which inherits the old
/// one's attributes, timestamps and synced state.
int Mover::take_directory_out_of_layer(const Path& seen, const Path& staged) const {
  const Path view = view_of(seen);
  const struct stat is = status_of_file(view);
  disk_.times().of(place_of(seen), false);
  if (mkdir(staged.c_str(), S_IRWXU) != 0) return errno;
  chmod(view.c_str(), is.st_mode | S_IRWXU);
  std::error_code error;
  for (const Path& each : std::vector<Path>(fs::directory_iterator(view, error), fs::directory_iterator()))
    if (!error)
      error.assign(take_out(seen / each.filename(), staged / each.filename()), std::generic_category());
  std::ignore = chown(staged.c_str(), is.st_uid, is.st_gid);
  chmod(staged.c_str(), is.st_mode);
  disk_.times().hand_over(identity_of_file(place_of(seen)), identity_of_file(staged));
  if (disk_.cache() != nullptr) disk_.cache()->hand_over(place_of(seen), staged);
  if (!error && rmdir(view.c_str()) == 0) return 0;
  throw CannotRun(printable(fmt::format("{} tried to rename {}, and its layer cannot do that: {}",
                                        disk_.owner(), short_name_of(seen),
                                        std::generic_category().message(error ? error.value() : errno))));
}

/// Moves the file at `staged` to `seen`. An overlay does not notice a change in its upper layer to a name
/// that it has already looked up. So the file first gets a fresh name there, and is then renamed through the
/// mount.
int Mover::put_in(const Path& staged, const Path& seen) const {
  if (!is_in_layer(seen)) return move_place(staged, place_of(seen));
  static std::atomic<std::uint64_t> moves = 0;
  const Path fresh = seen.parent_path() / fmt::format(".hearsay-moved-{}", ++moves);
  copy_into_layer(seen.parent_path());
  if (const int error = move_place(staged, place_of(fresh))) return error;
  const int error = error_of(std::rename(view_of(fresh).c_str(), view_of(seen).c_str()));
  if (error != 0) take_out(fresh, staged);
  return error;
}

}  // namespace hearsay::host
