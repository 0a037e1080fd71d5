#include "host/disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <limits>
#include <system_error>

#include "base/shown.hpp"
#include "host/private_paths.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

/// Does not follow a symbolic link. All is 0 if there is no such file.
struct stat status_at(const fs::path& path, int folder = AT_FDCWD) {
  struct stat is = {};
  fstatat(folder, path.c_str(), &is, AT_SYMLINK_NOFOLLOW);
  return is;
}

/// Sorted, so that the same files give the same words.
std::set<fs::path> paths_in(const fs::path& folder) {
  std::error_code error;
  return {fs::directory_iterator(folder, error), fs::directory_iterator()};
}

/// Calls `each` with all that is in a folder and below it, a folder before what it has.
void walk(const fs::path& folder, const std::function<void(const fs::path&)>& each) {
  for (const fs::path& path : paths_in(folder)) {
    each(path);
    if (S_ISDIR(status_at(path).st_mode)) walk(path, each);
  }
}

}  // namespace

Disk::Disk(const fs::path& folder, const std::vector<std::string>& private_paths)
    : folder_(fs::canonical(folder)), links_(folder_.string() + ".synced") {
  std::error_code error;
  for (const std::string& path : private_paths)
    places_[fs::weakly_canonical(path, error)] = PrivatePaths::place_of(path, folder_);
  begin();
}

Disk::~Disk() {
  std::error_code error;
  fs::remove_all(links_, error);
}

void Disk::begin() {
  kept_.clear();
  fs::remove_all(links_);
  fs::create_directory(links_);
  root_ = status_at(folder_).st_ino;
  kept_[root_] = {.folder = Descriptor(open(folder_.c_str(), O_PATH | O_CLOEXEC))};
  sync_all();
}

// ---- Programs sync.

void Disk::sync(const fs::path& path) { sync(path, false); }
void Disk::sync_always(const fs::path& path) { sync(path, true); }

void Disk::sync_all() {
  sync(folder_);
  walk(folder_, [this](const fs::path& path) {
    if (!S_ISLNK(status_at(path).st_mode)) sync(path);
  });
}

/// Where we find a file that a program has at or below a private path. Any other path stays.
fs::path Disk::outer_path(const fs::path& path) const {
  std::error_code error;
  const std::string seen =
      !places_.empty() && path.string().starts_with("/proc/") ? fs::read_symlink(path, error) : path;
  for (const auto& [own, place] : places_)
    if ((seen + '/').starts_with(own + '/') && !seen.starts_with(folder_.string()) &&
        !seen.ends_with(" (deleted)"))
      return place + seen.substr(own.size());
  return path;
}

void Disk::sync(const fs::path& given, bool is_always) {
  const fs::path path = outer_path(given);
  constexpr off_t kAll = std::numeric_limits<off_t>::max();
  struct stat is = {};
  if (stat(path.c_str(), &is) != 0 || (!S_ISREG(is.st_mode) && !S_ISDIR(is.st_mode))) return;
  std::error_code is_deleted;
  const fs::path real = fs::canonical(path, is_deleted);
  if (!is_deleted && !keep_path(real)) {
    if (S_ISREG(is.st_mode)) of_outside_ = "it syncs files outside of its folder, and these keep everything";
    return;
  }
  const auto known = kept_.find(is.st_ino);
  off_t& length = known == kept_.end() ? nameless_[is.st_ino] : known->second.length;
  length = is_always || length == kAll ? kAll : is.st_size;
  if (S_ISDIR(is.st_mode) && !is_deleted) keep_names(is.st_ino, real);
  while (!dropped_.empty()) {
    const ino_t file = dropped_.back();
    dropped_.pop_back();
    forget(file);
  }
}

/// Returns false if the path is not in the folder.
bool Disk::keep_path(const fs::path& path) {
  auto [outer, inner] = std::mismatch(folder_.begin(), folder_.end(), path.begin(), path.end());
  if (outer != folder_.end()) return false;
  ino_t folder = root_;
  for (fs::path walked = folder_; inner != path.end(); ++inner) folder = keep_name(folder, walked /= *inner);
  return true;
}

/// A rename is atomic, so the file loses the names that it no longer has.
ino_t Disk::keep_name(ino_t folder, const fs::path& path) {
  const struct stat is = status_at(path);
  const Place place = {folder, path.filename()};
  const auto [found, is_new] = kept_.try_emplace(is.st_ino);
  Kept& file = found->second;
  file.mode = is.st_mode;
  if (is_new && S_ISDIR(is.st_mode)) file.folder = Descriptor(open(path.c_str(), O_PATH | O_CLOEXEC));
  if (is_new && (S_ISDIR(is.st_mode) ? !file.folder : link(path.c_str(), link_of(is.st_ino).c_str()) != 0))
    keep_all(fmt::format("Hearsay cannot hold on to its files: {}", std::generic_category().message(errno)));
  if (const auto synced = nameless_.extract(is.st_ino)) file.length = synced.mapped();
  if (file.places.contains(place)) return is.st_ino;
  for (const Place& other : std::set(file.places))
    if (status_at(other.second, kept_.at(other.first).folder.number()).st_ino != is.st_ino)
      drop(other, is.st_ino);
  std::map<std::string, ino_t>& names = kept_.at(folder).names;
  if (const auto replaced = names.find(place.second); replaced != names.end()) drop(place, replaced->second);
  names[place.second] = is.st_ino;
  file.places.insert(place);
  return is.st_ino;
}

void Disk::keep_names(ino_t folder, const fs::path& path) {
  const std::set<fs::path> paths = paths_in(path);
  for (const fs::path& each : paths) keep_name(folder, each);
  for (const auto& [name, file] : std::map(kept_.at(folder).names))
    if (!paths.contains(path / name)) drop({folder, name}, file);
}

void Disk::drop(const Place& place, ino_t file) {
  kept_.at(place.first).names.erase(place.second);
  kept_.at(file).places.erase(place);
  dropped_.push_back(file);
}

/// A file that has lost its last place may only have been renamed. It then keeps its new path.
void Disk::forget(ino_t file) {
  const auto found = kept_.find(file);
  if (found == kept_.end() || !found->second.places.empty()) return;
  const Kept& kept = found->second;
  if (kept.folder || status_at(link_of(file)).st_nlink > 1)
    walk(folder_, [&](const fs::path& path) {
      if (status_at(path).st_ino == file) keep_path(path);
    });
  if (!kept.places.empty()) return;
  for (const auto& [name, inner] : std::map(kept.names)) drop({file, name}, inner);
  unlink(link_of(file).c_str());
  kept_.erase(found);
}

// ---- The power goes.

void Disk::compare(const Kept& folder, const fs::path& path, std::vector<std::string>& losses) const {
  const auto shown_path = [this](const fs::path& each) {
    return shown(each.lexically_relative(folder_).string());
  };
  const std::set<fs::path> paths = paths_in(path);
  for (const fs::path& each : paths) {
    const struct stat is = status_at(each);
    const auto name = folder.names.find(each.filename());
    if (name == folder.names.end() || name->second != is.st_ino) {
      losses.push_back((name == folder.names.end() ? "all of " : "the new ") + shown_path(each));
    } else if (const Kept& file = kept_.at(is.st_ino); S_ISDIR(is.st_mode)) {
      compare(file, each, losses);
    } else if (S_ISREG(is.st_mode) && is.st_size > file.length) {
      losses.push_back(fmt::format("{} {} of {}", file.length == 0 ? "all" : "the last",
                                   shown_count(static_cast<std::uint64_t>(is.st_size - file.length), "byte"),
                                   shown_path(each)));
    }
  }
  for (const auto& [name, file] : folder.names)
    if (!paths.contains(path / name)) losses.push_back("the removal of " + shown_path(path / name));
}

void Disk::restore(const Kept& folder, const fs::path& path) const {
  for (const auto& [name, number] : folder.names) {
    const Kept& file = kept_.at(number);
    if (S_ISDIR(file.mode)) {
      fs::create_directory(path / name);
      restore(file, path / name);
      chmod((path / name).c_str(), file.mode);
      continue;
    }
    fs::create_hard_link(link_of(number), path / name);
    std::error_code is_read_only;
    if (S_ISREG(file.mode) && status_at(path / name).st_size > file.length)
      fs::resize_file(path / name, static_cast<std::uintmax_t>(file.length), is_read_only);
  }
}

std::string Disk::lose_power() {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> losses;
  if (why_all_is_kept_.empty()) compare(kept_.at(root_), folder_, losses);
  if (losses.empty()) return "";
  for (const fs::path& path : paths_in(folder_)) fs::remove_all(path);
  restore(kept_.at(root_), folder_);
  begin();
  const std::size_t more = losses.size() - std::min(losses.size(), kMostNamed);
  losses.resize(losses.size() - more);
  return fmt::format("{}{}", fmt::join(losses, ", "), more == 0 ? "" : fmt::format(", and {} more", more));
}

}  // namespace hearsay::host
