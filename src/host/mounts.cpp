#include "host/mounts.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "base/digest.hpp"
#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

// ---- Choosing which real directories are read-only, writable, or covered by an overlay.

/// Whether a later mount hides the mount at `point`. The mount table lists such mounts, too.
bool is_hidden_mount(const char* point) {
  struct statx is = {};
  if (statx(AT_FDCWD, point, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, 0, &is) != 0) return errno == ENOENT;
  return (is.stx_attributes_mask & ~is.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

const std::set<fs::path>& real_mount_points() {
  static const std::set<fs::path> all = [] {
    std::set<fs::path> points;
    FILE* const table = setmntent("/proc/self/mounts", "re");
    if (table == nullptr) return points;
    std::array<char, std::size_t{2} * PATH_MAX> line = {};
    for (mntent entry = {}; getmntent_r(table, &entry, line.data(), line.size()) != nullptr;)
      if (!is_hidden_mount(entry.mnt_dir)) points.emplace(entry.mnt_dir);
    endmntent(table);
    return points;
  }();
  return all;
}

/// Returns the outermost mount points below `directory`.
std::vector<fs::path> mounts_below(const fs::path& directory) {
  std::vector<fs::path> outermost;
  for (const fs::path& point : real_mount_points())
    if (point != directory && is_within(point, directory) &&
        (outermost.empty() || !is_within(point, outermost.back())))
      outermost.push_back(point);
  return outermost;
}

/// Whether `areas` already has an overlay on a parent of `directory` that can store changes to `directory`.
/// For that, it must be able to copy up each directory in between.
bool is_covered(const Areas& areas, fs::path directory) {
  const auto above = area_above(areas, directory);
  if (above == areas.end() || above->second != Area::layer) return false;
  for (; directory != above->first; directory = directory.parent_path())
    if (!can_be_copied(status_of_file(directory))) return false;
  return true;
}

/// Adds an overlay for `directory` to `areas`. An overlay hides the mounts below its directory, so with
/// `IsolationLevel::wide_layers` those are mounted again on top. Without that level, a directory that
/// contains mounts cannot be covered. Its subdirectories are then covered instead, unless there are too many
/// to mount for each node.
void cover(const fs::path& directory, IsolationLevel privacy, Areas& areas) {
  constexpr std::size_t kMaxInside = 64;
  if (is_covered(areas, directory)) return;
  const std::vector<fs::path> mounts = mounts_below(directory);
  if (mounts.empty() || privacy == IsolationLevel::wide_layers) {
    areas[directory] = Area::layer;
    for (const fs::path& point : mounts) areas.try_emplace(point, Area::real);
    return;
  }
  std::vector<fs::path> inside;
  std::error_code error;
  for (const fs::path& each : fs::directory_iterator(directory, error))
    if (!std::ranges::contains(mounts, each) && is_real_directory(each) && access(each.c_str(), W_OK) == 0)
      inside.push_back(each);
  if (inside.size() <= kMaxInside)
    for (const fs::path& each : inside) cover(each, privacy, areas);
}

// ---- Planning the mounts.

[[noreturn]] void refuse_private(const std::string& path, const std::string& why) {
  throw CannotRun(fmt::format("\"private\" in [nodes]: {} cannot be mounted: {}", printable(path), why));
}

/// A private path is one at which the node gets its own, initially empty directory. Returns those that do not
/// exist on the real machine, grouped by their nearest existing parent.
std::map<fs::path, std::vector<fs::path>> missing_paths(const NodeDirectory& directory) {
  std::map<fs::path, std::vector<fs::path>> all;
  std::error_code error;
  for (const fs::path& path : directory.private_paths()) {
    fs::path parent = path;
    for (; !fs::is_directory(parent, error); parent = parent.parent_path())
      if (parent != path && fs::exists(parent, error))
        refuse_private(path, printable(parent.string()) + " is no folder");
    if (parent != path) all[parent].push_back(path);
  }
  return all;
}

/// Gives `stand_in` the owner and the mode of the directory `real`. If the owner cannot be changed,
/// `stand_in` is made writable for Hearsay's user only if `real` is.
void imitate(const fs::path& real, const fs::path& stand_in) {
  struct stat is = {};
  if (stat(real.c_str(), &is) != 0) return;
  if (chown(stand_in.c_str(), is.st_uid, is.st_gid) != 0)
    is.st_mode = (is.st_mode & ~mode_t{S_IWUSR}) | (access(real.c_str(), W_OK) == 0 ? S_IWUSR : 0);
  chmod(stand_in.c_str(), is.st_mode & ALLPERMS);
}

/// Creates the directory `place` and its parents in an overlay's upper layer. Each gets the owner and the
/// mode of the real directory that it hides.
void make_in_layer(const NodeDirectory& directory, const fs::path& place) {
  for (const fs::path& made : make_directories(directory.of_run(), place))
    if (made != directory.changed_in_layer() && is_within(made, directory.changed_in_layer()))
      imitate(directory.seen_at(made), made);
}

/// Creates `point` as an empty directory or file on which `entry` can be mounted, and returns whether that
/// worked. A symbolic link is copied instead, and the result is false.
bool make_mount_point(const fs::directory_entry& entry, const fs::path& point) {
  std::error_code error;
  const bool is_dir = entry.is_directory(error);
  if (entry.is_symlink(error)) {
    fs::copy_symlink(entry, point, error);
    return false;
  }
  std::ignore = is_dir ? mkdir(point.c_str(), 0755) : mknod(point.c_str(), S_IFREG, 0);
  return fs::symlink_status(point, error).type() ==
         (is_dir ? fs::file_type::directory : fs::file_type::regular);
}

/// Mounts are made in the order of their paths. `Rank` orders the mounts on the same path.
enum class Rank : std::uint8_t { point, area, stand_in, own };
using MountPlan = std::map<std::pair<fs::path, Rank>, Mount>;

/// Provides mount points for the `missing` private paths without changing their real `parent`. A stand-in
/// directory is mounted over `parent`. It contains the missing paths, and a bind mount of each real entry.
void add_stand_in(const fs::path& parent, const std::vector<fs::path>& missing,
                  const NodeDirectory& directory, MountPlan& plan) {
  const fs::path stand_in = directory.of_run() / ("parent-" + hash_of_text(parent.native()));
  const bool is_real = directory.area_of(parent) != Area::shared;
  make_directories(directory.of_run(), stand_in);
  plan[{parent, Rank::stand_in}] = {.path = parent, .source = stand_in, .is_read_only = is_real};
  std::error_code error;
  const fs::directory_iterator entries(parent, error);
  if (error && access(parent.c_str(), X_OK) == 0)
    refuse_private(missing.front(), fmt::format("the machine lacks it, and {} cannot be read: {}",
                                                printable(parent.string()), error.message()));
  for (const fs::path& path : missing) make_directories(stand_in, stand_in / path.lexically_relative(parent));
  {
    const WriteAccess open(stand_in);
    for (const fs::directory_entry& entry : entries)
      if (make_mount_point(entry, stand_in / entry.path().filename()))
        plan[{entry, Rank::point}] = {entry.path(), entry.path(), Mount::Kind::bind, is_real, true};
  }
  imitate(parent, stand_in);
}

void add_private_paths(const NodeDirectory& directory, MountPlan& plan) {
  for (const auto& [parent, missing] : missing_paths(directory))
    if (const Area area = directory.area_of(parent); area == Area::layer)
      for (const fs::path& path : missing)
        make_in_layer(directory, directory.place_on_disk(parent).value() / path.lexically_relative(parent));
    else if (area != Area::memory)
      add_stand_in(parent, missing, directory, plan);
  for (const fs::path& path : directory.private_paths())
    plan[{path, Rank::own}] = {path, directory.place_of(path).value_or("")};
}

std::string escaped_for_overlay(const fs::path& path) {
  std::string text;
  for (const char letter : path.native())
    text +=
        letter == ',' || letter == ':' || letter == '\\' ? std::string{'\\', letter} : std::string{letter};
  return text;
}

}  // namespace

/// Decides which directories get an overlay, which stores the node's changes on its own disk. If "/" gets
/// one, /usr is left out and stays read-only, since programs start faster if their files do not come from an
/// overlay.
Areas areas_for(IsolationLevel privacy, const std::vector<fs::path>& working_directories,
                const std::vector<fs::path>& shared) {
  Areas areas;
  std::error_code error;
  if (privacy >= IsolationLevel::layers) {
    std::set<fs::path> wanted(working_directories.begin(), working_directories.end());
    const char* const home = std::getenv("HOME");
    for (const char* const path : {home != nullptr ? home : "", "/tmp", "/var/tmp"})
      wanted.insert(fs::canonical(path, error));
    if (geteuid() == 0)
      for (const char* const path : {"/run", "/var"}) wanted.insert(fs::canonical(path, error));
    wanted.erase("/");
    if (privacy == IsolationLevel::wide_layers) {
      wanted.emplace("/");
      if (is_real_directory("/usr")) areas["/usr"] = Area::real;
    }
    for (const fs::path& directory : wanted)
      if (access(directory.c_str(), W_OK) == 0) cover(directory, privacy, areas);
  }
  if (const fs::path memory = fs::canonical("/dev/shm", error); !error && privacy != IsolationLevel::none)
    areas[memory] = Area::memory;
  for (const fs::path& path : shared) {
    std::erase_if(areas, [&](const auto& each) { return is_within(each.first, path); });
    areas[path] = Area::shared;
  }
  areas["/proc"] = Area::shared;  // A process may write to its own files in /proc.
  return areas;
}

std::optional<fs::path> mount_that_prevents_layer(const fs::path& seen) {
  for (fs::path above = seen; above != "/"; above = above.parent_path()) {
    const std::vector<fs::path> mounts = mounts_below(above);
    if (mounts.empty() || access(above.c_str(), W_OK) != 0) continue;
    const auto around =
        std::ranges::find_if(mounts, [&](const fs::path& each) { return is_within(seen, each); });
    return around != mounts.end() ? *around : mounts.front();
  }
  return {};
}

/// Finds the real machine's bound sockets in /proc/net/unix, and mounts each one that an overlay would cover
/// directly instead. That file lists each path as it was passed to `bind`, so the paths must be made
/// canonical.
void show_real_sockets(Areas& areas) {
  std::ifstream table("/proc/net/unix");
  for (std::string line; std::getline(table, line);) {
    std::istringstream fields(line);
    std::string path;
    for (int field = 0; field < 7; ++field) fields >> path;
    std::error_code error;
    if (!std::getline(fields >> std::ws, path) || !fs::is_socket(path, error)) continue;
    const fs::path socket = fs::canonical(path, error);
    if (const auto above = area_above(areas, socket); above != areas.end() && above->second == Area::layer)
      areas[socket] = Area::real;
  }
}

/// The overlay is mounted as "volatile", since unmounting it would otherwise sync the whole file system. A
/// volatile overlay's work directory can be used only once, so its name includes `generation`.
Mount overlay_for(const NodeDirectory& directory, const fs::path& path, const std::vector<fs::path>& lower,
                  std::uint32_t generation) {
  const fs::path upper = directory.place_on_disk(path).value();
  const fs::path work =
      layer_of(directory.path()) / fmt::format("{}-{}", upper.filename().string(), generation);
  for (const fs::path& each : {upper, work}) make_directories(directory.of_run(), each);
  std::string directories;
  for (const fs::path& each : lower)
    directories += (directories.empty() ? "" : ":") + escaped_for_overlay(each);
  return {path,
          fmt::format("userxattr,volatile,lowerdir={},upperdir={},workdir={}", directories,
                      escaped_for_overlay(upper), escaped_for_overlay(work)),
          Mount::Kind::overlay, false, path != "/"};
}

/// Plans the mounts of a node's root. The run's temporary directory, which contains both the node's own
/// directory and its TMPDIR, is a single mount, so that the node can rename a file from one to the other.
std::vector<Mount> mounts_for(const NodeDirectory& directory, std::uint32_t generation) {
  using Kind = Mount::Kind;
  MountPlan plan;
  plan[{"/", Rank::area}] = {"/", "/", Kind::bind, true};
  for (const auto& [path, area] : directory.areas()) {
    if (area == Area::layer) make_in_layer(directory, directory.place_on_disk(path).value());
    plan[{path, Rank::area}] = area == Area::layer    ? overlay_for(directory, path, {path}, generation)
                               : area == Area::memory ? Mount{.path = path, .kind = Kind::memory}
                               : area == Area::real   ? Mount{path, path, Kind::bind, true, true}
                                                      : Mount{path, path};
  }
  add_private_paths(directory, plan);
  plan[{directory.of_run(), Rank::own}] = {directory.of_run(), directory.of_run()};
  for (const auto& [key, mount] : MountPlan(plan))
    for (fs::path path = key.first; path != "/" && directory.area_of(path.parent_path()) == Area::memory;
         path = path.parent_path())
      plan[{path, Rank::point}] = {.path = path, .kind = Kind::directory};
  std::vector<Mount> mounts;
  for (auto& [key, mount] : plan) mounts.push_back(std::move(mount));
  return mounts;
}

}  // namespace hearsay::host
