#include "host/synced.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/inotify.h>
#include <sys/resource.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <system_error>
#include <tuple>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// Returns the result of `lstat`. All fields are 0 if there is no such file.
struct stat status_at(const fs::path& path) {
  struct stat is = {};
  lstat(path.c_str(), &is);
  return is;
}

/// Returns the entries of `directory`, sorted so that messages are deterministic. A symbolic link has none.
std::set<fs::path> paths_in(const fs::path& directory) {
  if (!S_ISDIR(status_at(directory).st_mode)) return {};
  std::error_code error;
  return {fs::directory_iterator(directory, error), fs::directory_iterator()};
}

/// Calls `each` for every path below `directory`, in pre-order.
void walk(const fs::path& directory, const std::function<void(const fs::path&)>& each) {
  for (const fs::path& path : paths_in(directory)) {
    each(path);
    if (S_ISDIR(status_at(path).st_mode)) walk(path, each);
  }
}

struct stat status_of_handle(const Descriptor& handle) {
  struct stat is = {};
  fstat(handle.number(), &is);
  return is;
}

/// Opens `path` with O_PATH. Fails with EMFILE once half of all descriptors are in use, to leave the rest to
/// other parts of Hearsay.
Descriptor handle_of(const fs::path& path) {
  rlimit files = {};
  getrlimit(RLIMIT_NOFILE, &files);
  Descriptor handle(open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!handle || static_cast<rlim_t>(handle.number()) < files.rlim_cur / 2) return handle;
  errno = EMFILE;
  return {};
}

Descriptor open_to_read(const Descriptor& handle) {
  return Descriptor(open(handle.path().c_str(), O_RDONLY | O_CLOEXEC));
}

std::uint64_t count_overwritten(const Descriptor& handle, const OldBytes& old) {
  return old.is_empty() ? 0 : old.count_changed(open_to_read(handle).number());
}

/// Restores the durable bytes and length of a file. The file may be read-only, so it is made writable
/// meanwhile.
void restore_content(const fs::path& path, const OldBytes& old, off_t length) {
  const mode_t mode = status_at(path).st_mode;
  chmod(path.c_str(), mode | S_IRUSR | S_IWUSR);
  const Descriptor file(open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  if (!file || !old.write_back(file.number()) || ftruncate(file.number(), length) != 0)
    throw CannotRun(fmt::format("cannot restore the synced file {} after a loss of power: {}",
                                quoted_output(path.filename().string()), std::strerror(errno)));
  chmod(path.c_str(), mode);
}

/// The extended attribute that marks a directory in an overlay's upper layer as opaque: it replaces the real
/// one.
constexpr const char* kHidesRealDirectory = "user.overlay.opaque";

Descriptor watch_names(const fs::path& directory) {
  Descriptor changes(inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  return inotify_add_watch(changes.number(), directory.c_str(), IN_CREATE | IN_DELETE | IN_MOVE) < 0
             ? Descriptor()
             : std::move(changes);
}

/// Returns the names that were added or removed since the last call. Returns nothing if inotify has no
/// complete record.
std::optional<std::set<std::string>> changed_names(const Descriptor& changes) {
  if (!changes) return {};
  std::optional<std::set<std::string>> names(std::in_place);
  std::array<char, 4096> bytes = {};
  for (ssize_t size = 0; (size = read(changes.number(), bytes.data(), bytes.size())) > 0;) {
    inotify_event event = {};
    for (const char* at = bytes.data(); at < bytes.data() + size; at += sizeof event + event.len) {
      std::memcpy(&event, at, sizeof event);
      if (event.len == 0) names.reset();
      if (names) names->insert(at + sizeof event);
    }
  }
  return names;
}

}  // namespace

SyncedData::SyncedData(const std::vector<fs::path>& directories, const std::set<ino_t>& mapped)
    : mapped_(&mapped) {
  for (const fs::path& directory : directories)
    if (const struct stat is = status_at(directory); S_ISDIR(is.st_mode)) {
      roots_[directory] = is.st_ino;
      kept_[is.st_ino] = {.handle = handle_of(directory), .mode = is.st_mode};
    }
  sync_all();
}

// ---- Writes and syncs.

void SyncedData::before_write(ino_t file, ByteRange bytes) {
  const auto known = kept_.find(file);
  if (known == kept_.end() || !S_ISREG(known->second.mode) || bytes.from >= known->second.length) return;
  Kept& kept = known->second;
  if (const Descriptor content = open_to_read(kept.handle))
    kept.overwritten.save(content.number(), bytes.from, std::min(bytes.to, kept.length));
  else
    error_ = std::generic_category().message(errno);
}

void SyncedData::sync_all() {
  for (const auto& [directory, number] : roots_) sync_all_in(directory);
}

void SyncedData::sync_all_in(const fs::path& top) {
  const auto sync_one = [this](const fs::path& path) {
    if (!S_ISLNK(status_at(path).st_mode)) sync(path);
  };
  sync_one(top);
  walk(top, sync_one);
}

void SyncedData::sync(const fs::path& path, ByteRange bytes, off_t min_length) {
  struct stat is = {};
  if (stat(path.c_str(), &is) != 0 || (!S_ISREG(is.st_mode) && !S_ISDIR(is.st_mode))) return;
  std::error_code is_deleted;
  const fs::path real = fs::canonical(path, is_deleted);
  if (!is_deleted && !keep_path(real)) return;
  const auto known = kept_.find(is.st_ino);
  off_t& length = known == kept_.end() ? nameless_[is.st_ino] : known->second.length;
  const off_t before = std::exchange(length, std::min(is.st_size, std::max({length, bytes.to, min_length})));
  if (known != kept_.end())
    for (const ByteRange& each : {bytes, ByteRange{length}})
      known->second.overwritten.forget(each.from, each.to);
  if (mapped_->contains(is.st_ino))
    for (const ByteRange& each : {bytes, ByteRange{before}}) before_write(is.st_ino, each);
  if (S_ISDIR(is.st_mode) && !is_deleted) keep_names(is.st_ino, real);
  while (!dropped_.empty()) {
    const ino_t file = dropped_.back();
    dropped_.pop_back();
    forget(file);
  }
}

/// Makes each component of `path` durable. Returns false if the path is outside the tracked directories.
bool SyncedData::keep_path(const fs::path& path) {
  for (const auto& [root, number] : roots_) {
    auto [outer, inner] = std::mismatch(root.begin(), root.end(), path.begin(), path.end());
    if (outer != root.end()) continue;
    ino_t directory = number;
    for (fs::path walked = root; inner != path.end(); ++inner)
      directory = keep_name(directory, walked /= *inner);
    return true;
  }
  return false;
}

void SyncedData::hand_over(const fs::path& old, const fs::path& copy) {
  auto entry = kept_.extract(status_at(old).st_ino);
  if (!entry) return;
  const ino_t number = status_at(copy).st_ino;
  Kept& directory = entry.mapped();
  for (const auto& [parent, name] : directory.places) kept_.at(parent).names[name] = number;
  for (const auto& [name, file] : directory.names) {
    kept_.at(file).places.erase({entry.key(), name});
    kept_.at(file).places.emplace(number, name);
  }
  directory.changes = {};
  directory.handle = handle_of(copy);
  if (!directory.handle) error_ = std::generic_category().message(errno);
  entry.key() = number;
  kept_.insert(std::move(entry));
}

/// Makes the entry `path` of `directory` durable, and returns its inode. If the file was renamed, its old
/// name stops being durable at the same time, since a rename is atomic. If an overlay has put a whiteout (its
/// marker for a removed file) at the old name, the whiteout becomes durable, too.
ino_t SyncedData::keep_name(ino_t directory, const fs::path& path) {
  const struct stat is = status_at(path);
  const Place place = {directory, path.filename()};
  const auto [found, is_new] = kept_.try_emplace(is.st_ino);
  Kept& file = found->second;
  file.mode = is.st_mode;
  char mark = 0;
  file.hides_real =
      S_ISDIR(is.st_mode) && lgetxattr(path.c_str(), kHidesRealDirectory, &mark, 1) == 1 && mark == 'y';
  if (is_new) file.handle = handle_of(path);
  if (is_new && !file.handle) error_ = std::generic_category().message(errno);
  if (const auto synced = nameless_.extract(is.st_ino)) file.length = synced.mapped();
  if (file.places.contains(place)) return is.st_ino;
  for (const Place& other : std::set(file.places)) {
    const fs::path old = fs::path(kept_.at(other.first).handle.path()) / other.second;
    if (status_at(old).st_ino != is.st_ino) drop(other, is.st_ino);
    if (is_whiteout(status_at(old)) && !is_whiteout(is)) keep_name(other.first, old);
  }
  std::map<std::string, ino_t>& names = kept_.at(directory).names;
  if (const auto replaced = names.find(place.second); replaced != names.end()) drop(place, replaced->second);
  names[place.second] = is.st_ino;
  file.places.insert(place);
  return is.st_ino;
}

/// Makes all entries of a directory durable. For a large directory, inotify supplies the changed names, since
/// a program may sync it after each new file, and listing it each time would be slow.
void SyncedData::keep_names(ino_t directory, const fs::path& path) {
  constexpr std::size_t kLarge = 100;
  Kept& kept = kept_.at(directory);
  std::optional<std::set<std::string>> names = changed_names(kept.changes);
  if (!names) {
    names.emplace();
    if (!kept.changes && kept.names.size() > kLarge) kept.changes = watch_names(path);
    for (const fs::path& each : paths_in(path)) names->insert(each.filename());
    for (const auto& [name, file] : kept.names) names->insert(name);
  }
  std::vector<std::string> gone;
  for (const std::string& name : *names)
    status_at(path / name).st_ino == 0 ? gone.push_back(name)
                                       : static_cast<void>(keep_name(directory, path / name));
  for (const std::string& name : gone)
    if (const auto found = kept.names.find(name); found != kept.names.end())
      drop({directory, name}, found->second);
}

void SyncedData::drop(const Place& place, ino_t file) {
  kept_.at(place.first).names.erase(place.second);
  kept_.at(file).places.erase(place);
  dropped_.push_back(file);
}

/// Stops tracking `file` if it has no durable name left. If the file was only renamed, its new path becomes
/// durable instead.
void SyncedData::forget(ino_t file) {
  const auto found = kept_.find(file);
  if (found == kept_.end() || !found->second.places.empty()) return;
  const Kept& kept = found->second;
  std::error_code error;
  const fs::path now = fs::read_symlink(kept.handle.path(), error);
  if (status_at(now).st_ino == file)
    keep_path(now);
  else if (status_of_handle(kept.handle).st_nlink > 0)
    for (const auto& [root, number] : roots_)
      walk(root, [&](const fs::path& path) {
        if (status_at(path).st_ino == file) keep_path(path);
      });
  if (!kept.places.empty()) return;
  for (const auto& [name, inner] : std::map(kept.names)) drop({file, name}, inner);
  kept_.erase(found);
}

OldBytes SyncedData::undo_log_of(const fs::path& path) const {
  struct stat is = {};
  if (stat(path.c_str(), &is) != 0 || !S_ISREG(is.st_mode)) return {};
  const auto known = kept_.find(is.st_ino);
  OldBytes old = known == kept_.end() ? OldBytes() : known->second.overwritten;
  old.save_zeros(known == kept_.end() ? 0 : known->second.length, is.st_size);
  return old;
}

// ---- Power failure.

void SyncedData::tear(const RandomKey& key, const Name& name) {
  for (const auto& [root, number] : roots_)
    walk(root, [&](const fs::path& path) {
      if (S_ISREG(status_at(path).st_mode)) tear_file(path, key.with(name(path)));
    });
}

void SyncedData::tear_file(const fs::path& path, const RandomKey& key) {
  constexpr off_t kSector = 512;
  const struct stat is = status_at(path);
  const auto known = kept_.find(is.st_ino);
  const off_t length = known == kept_.end() ? 0 : known->second.length;
  if (known != kept_.end()) {
    OldBytes& old = known->second.overwritten;
    std::set<off_t> sectors;
    old.for_each_change(open_to_read(known->second.handle).number(),
                        [&](off_t at) { sectors.insert(sectors.end(), at / kSector); });
    for (const off_t sector : sectors)
      if (key.with(static_cast<std::uint64_t>(sector)).block(0, 0, 0, 0)[0] % 2 == 0)
        old.forget(sector * kSector, (sector + 1) * kSector);
  }
  if (is.st_size <= length) return;
  const off_t first = length / kSector;
  const auto appended = static_cast<std::uint64_t>((is.st_size - 1) / kSector - first + 1);
  const auto kept = static_cast<off_t>(scaled(appended + 1, key.block(0, 0, 0, 0)[0]));
  if (kept > 0) sync(path, {length, (first + kept) * kSector});
}

void SyncedData::compare(const Kept& directory, const fs::path& path, const Name& name_of,
                         std::vector<std::string>& losses) const {
  const auto shown_path = [&](const fs::path& each) { return quoted_output(name_of(each)); };

  const std::set<fs::path> paths = paths_in(path);
  for (const fs::path& each : paths) {
    const struct stat is = status_at(each);
    const auto name = directory.names.find(each.filename());
    if (name == directory.names.end() || name->second != is.st_ino) {
      const char* const what = is_whiteout(is)                 ? "the removal of "
                               : name == directory.names.end() ? "all of "
                                                               : "the new ";
      losses.push_back(what + shown_path(each));
    } else if (const Kept& file = kept_.at(is.st_ino); S_ISDIR(is.st_mode)) {
      compare(file, each, name_of, losses);
    } else if (S_ISREG(is.st_mode) && is.st_size < file.length) {
      losses.push_back("the truncation of " + shown_path(each));
    } else if (const std::uint64_t count = count_overwritten(file.handle, file.overwritten); count > 0) {
      const auto appended = static_cast<std::uint64_t>(is.st_size - file.length);
      losses.push_back(
          fmt::format("{} of {}", format_count(count + appended, "changed byte"), shown_path(each)));
    } else if (S_ISREG(is.st_mode) && is.st_size > file.length) {
      losses.push_back(fmt::format("{} {} of {}", file.length == 0 ? "all" : "the last",
                                   format_count(static_cast<std::uint64_t>(is.st_size - file.length), "byte"),
                                   shown_path(each)));
    }
  }
  for (const auto& [name, file] : directory.names)
    if (!paths.contains(path / name)) losses.push_back("the removal of " + shown_path(path / name));
}

std::vector<std::string> SyncedData::losses(const Name& name) const {
  std::vector<std::string> all;
  for (const auto& [root, number] : roots_) compare(kept_.at(number), root, name, all);
  return all;
}

struct SyncedData::Rebuilt {
  const Replaced& replaced;
  std::map<ino_t, nlink_t> names = {};  // How many names each file has in the trees before the rollback.
  std::map<ino_t, fs::path> made = {};  // The first path of each file in the rebuilt trees.
  std::map<fs::path, const Kept*> changed = {};
};

/// Recreates the durable content of `directory` at `path`, with hard links where possible. A file that has
/// been unlinked can only be copied. A file is also copied if it must be rolled back but has another name
/// outside the tracked directories.
void SyncedData::rebuild(const Kept& directory, const fs::path& path, Rebuilt& rebuilt) const {
  const auto make_like = [&](const Kept& file, const fs::path& target) {
    if (rebuilt.replaced) rebuilt.replaced(file.handle.path(), target);
    const struct stat is = status_of_handle(file.handle);
    std::ignore = lchown(target.c_str(), is.st_uid, is.st_gid);
    // The mode is 0 if the node has removed its directory.
    if (file.mode != 0) chmod(target.c_str(), file.mode);
  };
  fs::create_directory(path);
  if (directory.hides_real) setxattr(path.c_str(), kHidesRealDirectory, "y", 1, 0);
  for (const auto& [name, number] : directory.names) {
    const Kept& file = kept_.at(number);
    const fs::path target = path / name;
    const auto [first, is_first] = rebuilt.made.try_emplace(number, target);
    const fs::path source = is_first ? fs::path(file.handle.path()) : first->second;
    const struct stat is = status_of_handle(file.handle);
    const bool is_changed =
        is_first && S_ISREG(file.mode) &&
        (is.st_size != file.length || count_overwritten(file.handle, file.overwritten) > 0);
    std::array<char, PATH_MAX> link = {};
    std::error_code error;
    if (S_ISDIR(file.mode)) {
      rebuild(file, target, rebuilt);
    } else if (S_ISLNK(file.mode)) {
      if (readlinkat(file.handle.number(), "", link.data(), link.size() - 1) > 0)
        fs::create_symlink(link.data(), target);
    } else if ((is_changed && is.st_nlink > rebuilt.names[number]) ||
               linkat(AT_FDCWD, source.c_str(), AT_FDCWD, target.c_str(), AT_SYMLINK_FOLLOW) != 0) {
      if (S_ISREG(file.mode))
        fs::copy_file(source, target, error);
      else
        mknod(target.c_str(), file.mode, 0);
      if (error)
        throw CannotRun(fmt::format("cannot restore the synced file {} after a loss of power: {}",
                                    quoted_output(name), error.message()));
      make_like(file, target);
    }
    if (is_changed) rebuilt.changed[target] = &file;
  }
  make_like(directory, path);
}

void SyncedData::restore(const Replaced& replaced) const {
  const auto anew = [](const fs::path& root) { return fs::path(root.string() + ".synced"); };
  Rebuilt rebuilt = {replaced};
  for (const auto& [root, number] : roots_)
    walk(root, [&](const fs::path& path) { ++rebuilt.names[status_at(path).st_ino]; });
  for (const auto& [root, number] : roots_) {
    make_directories(root.parent_path(), root.parent_path());
    const WriteAccess parent(root.parent_path());
    remove_tree(anew(root));
    rebuild(kept_.at(number), anew(root), rebuilt);
  }
  for (const auto& [path, file] : rebuilt.changed) restore_content(path, file->overwritten, file->length);
  for (const auto& [root, number] : roots_) {
    const WriteAccess parent(root.parent_path());
    remove_tree(root);
    fs::rename(anew(root), root);
  }
}

}  // namespace hearsay::host
