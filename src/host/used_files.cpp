#include "host/used_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <climits>
#include <cstdint>
#include <fstream>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/unicode.hpp"
#include "host/descriptor.hpp"
#include "host/file_calls.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

class UsedFiles {
 public:
  std::atomic<bool> is_watched = false;
  std::atomic<bool> notes_all = false;

  void add(const fs::path& path) {
    const std::scoped_lock lock(mutex_);
    if (files_.contains(path.native())) return;
    const FileStamp stamp = stamp_of(status_of_file(path));
    std::string hash = content_hash(path);
    if (std::error_code error; !hash.empty())
      files_[path.native()] = {name_in_build(path), fs::canonical(path, error), stamp, std::move(hash)};
  }

  void add_variable(const std::string& name) {
    const std::scoped_lock lock(mutex_);
    variables_.emplace('$' + name, hash_of_variable(name));
  }

  /// Records the entries of the directory `path` if `is_listed`, and otherwise that `path` does not exist.
  void add_names(const fs::path& path, bool is_listed) {
    const std::scoped_lock lock(mutex_);
    const std::string name = name_in_build(path) + (is_listed ? "/" : "");
    std::error_code error;
    if (!name.starts_with("./") || name.starts_with("./.") || name.contains("__pycache__") ||
        names_.contains(name) || fs::exists(path, error) != is_listed)
      return;
    if (std::string hash = is_listed ? hash_of_directory(path) : kHashOfAbsent; !hash.empty())
      names_[name] = {fs::weakly_canonical(path, error), std::move(hash)};
  }

  void add_found(const std::string& name) {
    const std::scoped_lock lock(mutex_);
    found_.insert(name);
  }

  std::set<std::string> take_found() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(found_, {});
  }

  void add_output(fs::path real) {
    const std::scoped_lock lock(mutex_);
    outputs_.insert(std::move(real));
  }

  void add_mount(const fs::path& seen, const fs::path& source) {
    const std::scoped_lock lock(mutex_);
    mounts_.emplace(seen, source);
  }

  std::set<std::pair<fs::path, fs::path>> mounts() {
    const std::scoped_lock lock(mutex_);
    return mounts_;
  }

  BuildFiles build() {
    const std::scoped_lock lock(mutex_);
    BuildFiles all = variables_;
    for (const auto& [name, found] : names_)
      if (!is_output(found.real) && !has_output(found.real)) all.emplace(name, found.hash);
    for (const auto& [path, file] : files_)
      if (!is_output(file.real)) all.emplace(file.name, file.hash);
    return all;
  }

  /// Returns the name of a recorded file whose content has changed, or an empty string. A file is hashed
  /// again only if its `FileStamp` has changed.
  std::string changed_file() {
    const std::scoped_lock lock(mutex_);
    for (auto& [path, file] : files_)
      if (const FileStamp stamp = stamp_of(status_of_file(path));
          changed_.empty() && std::exchange(file.stamp, stamp) != stamp && !is_output(file.real) &&
          content_hash(path) != file.hash)
        changed_ = file.name;
    return changed_;
  }

 private:
  struct UsedFile {
    std::string name;
    fs::path real;
    FileStamp stamp;
    std::string hash;
  };

  struct FoundNames {
    fs::path real;
    std::string hash;
  };

  bool has_output(const fs::path& real) const {
    return std::ranges::any_of(outputs_, [&](const fs::path& output) { return is_within(output, real); });
  }

  bool is_output(fs::path real) const {
    for (; real.has_filename(); real = real.parent_path())
      if (outputs_.contains(real)) return true;
    return false;
  }

  std::mutex mutex_;
  // Keyed by the path with its symbolic links unresolved, since the links may change, too.
  std::map<std::string, UsedFile> files_;
  std::map<std::string, FoundNames> names_;
  std::set<std::string> found_;
  BuildFiles variables_;
  std::set<fs::path> outputs_;
  std::set<std::pair<fs::path, fs::path>> mounts_;
  std::string changed_;
};

/// The singleton is never destroyed, since the thread of a `RealTimeCalls` may outlive `main`.
UsedFiles& used_files() {
  static auto* const all = new UsedFiles;
  return *all;
}

/// Whether `path` describes the machine or its state, like /proc or /etc/hosts. Nodes get their own version
/// of most such files.
bool describes_machine(const fs::path& path) {
  constexpr std::array kStarts = {
      "/proc/",           "/sys/",           "/dev/",         "/run/", "/var/run/", "/etc/host",
      "/etc/resolv.conf", "/etc/machine-id", "/var/lib/dbus/"};
  return std::ranges::any_of(kStarts, [&](const char* start) { return path.native().starts_with(start); });
}

/// Removes "." and ".." from `path`. With "..", symbolic links are resolved first, since ".." may follow one.
fs::path without_dots(const fs::path& path) {
  std::error_code error;
  return path.native().contains("/../") ? fs::weakly_canonical(path.parent_path(), error) / path.filename()
                                        : path.lexically_normal();
}

/// Maps a file in __pycache__ to its source, and returns any other path unchanged. Python does not open a
/// module whose cache is up to date, and the cache may or may not exist.
fs::path source_of_cache(const fs::path& path) {
  if (path.parent_path().filename() != "__pycache__") return path;
  const std::string name = path.filename();
  return path.parent_path().parent_path() / (name.substr(0, name.find('.')) + ".py");
}

void note_found(const NodeDirectory& directory, const fs::path& path, const std::string& name) {
  if (notes_all_files() && !describes_machine(path) && !directory.place_of(path) &&
      !is_within(path, directory.of_run()))
    used_files().add_found(name);
}

void note_use(const NodeDirectory& directory, const fs::path& used, bool counts_in_system) {
  if (!watches_build() || !used.is_absolute()) return;
  if (directory.is_in_image()) {
    const fs::path seen = source_of_cache(used.lexically_normal());
    for (const auto& [top, source] : used_files().mounts())
      if (is_within(seen, top)) {
        const fs::path real = seen == top ? source : source / seen.lexically_relative(top);
        used_files().add(real);
        if (notes_all_files()) used_files().add_found(real);
      }
    return;
  }
  fs::path path = without_dots(used);
  note_found(directory, path, source_of_cache(path));
  if (belongs_to_system(path) && (!counts_in_system || describes_machine(path))) return;
  if (const std::optional<fs::path> place = directory.place_on_disk(path); place && is_taken(*place)) {
    // The node has its own file at this path. It counts only if it is a link to a real file.
    std::error_code error;
    if (const fs::path real = fs::canonical(*place, error); !error && !is_within(real, directory.of_run()))
      note_use(directory, real, counts_in_system);
  } else if (!directory.place_of(path) && !is_within(path, directory.of_run())) {
    used_files().add(source_of_cache(path));
  }
}

/// Records a directory listing or a missing file, since a new file would change what the node finds. Only
/// paths below the working directory count.
void note_names(const NodeDirectory& directory, const fs::path& seen, bool is_listed) {
  if (!watches_build() || !seen.is_absolute() || directory.is_in_image()) return;
  fs::path path = without_dots(seen);
  if (!path.has_filename()) path = path.parent_path();
  if (is_listed) note_found(directory, path, path / "");
  if (belongs_to_system(path) || directory.place_of(path) || is_within(path, directory.of_run())) return;
  if (const std::optional<fs::path> place = directory.place_on_disk(path); !place || !is_taken(*place))
    used_files().add_names(path, is_listed);
}

}  // namespace

/// Whether `path` is in a directory that the package manager or the kernel owns. That excludes /usr/local and
/// /usr/src. The working directory never counts as a system directory, since a checkout may be anywhere.
bool belongs_to_system(const fs::path& path) {
  constexpr std::array kStarts = {"/usr/lib", "/usr/share/", "/usr/include/", "/usr/bin/", "/usr/sbin/",
                                  "/lib",     "/bin/",       "/sbin/",        "/etc/",     "/var/cache/"};
  static const fs::path here = [] {
    std::error_code error;
    return fs::current_path(error);
  }();
  if (here.parent_path().has_filename() && is_within(path, here)) return false;
  return describes_machine(path) ||
         std::ranges::any_of(kStarts, [&](const char* start) { return path.native().starts_with(start); });
}

void note_real_call(const NodeDirectory& directory, const seccomp_notif& call) {
  const auto* const row = std::ranges::find(kFileCalls, call.data.nr, &FileCall::number);
  if (row == kFileCalls.end()) return;
  const std::string self = fmt::format("/proc/{}/", call.pid);
  const Descriptor memory(open((self + "mem").c_str(), O_RDONLY | O_CLOEXEC));
  const auto argument = [&](int index) { return call.data.args[index]; };
  const auto read_at = [&](int index, void* to, std::size_t size) {
    return pread(memory.number(), to, size, static_cast<off_t>(argument(index))) > 0;
  };
  std::array<char, PATH_MAX + 1> text = {};
  if (!read_at(row->path, text.data(), PATH_MAX)) return;
  const int from = row->directory < 0 ? AT_FDCWD : static_cast<int>(argument(row->directory));
  std::error_code error;
  const fs::path path =
      fs::read_symlink(self + (from == AT_FDCWD ? "cwd" : fmt::format("fd/{}", from)), error) / text.data();
  note_program(directory, static_cast<pid_t>(call.pid));
  if (row->use == FileCall::Use::executes) return note_execution(directory, path);
  std::uint64_t flags = row->use == FileCall::Use::opens ? argument(row->path + 1) : O_WRONLY;
  if (row->number == SYS_openat2) read_at(row->path + 1, &flags, sizeof flags);
  if ((flags & (O_ACCMODE | O_CREAT)) != O_RDONLY && (flags & O_DIRECTORY) == 0)
    if (const fs::path real = fs::weakly_canonical(path, error);
        directory.area_of(real) == Area::shared && !is_within(real, directory.of_run()))
      leave_out_of_build(real);
  note_opening(directory, path, static_cast<int>(flags));
}

void watch_build() { used_files().is_watched = true; }

bool watches_build() { return used_files().is_watched; }

BuildFiles build_so_far() { return used_files().build(); }

void refuse_changed_build() {
  if (const std::string name = used_files().changed_file(); !name.empty())
    throw CannotRun(printable(name) +
                    " has changed while Hearsay was measuring it. No later run counts, since a result "
                    "belongs to one build. Start again once the build is done");
}

std::set<std::string> files_found_during(const std::function<void()>& work) {
  used_files().take_found();
  used_files().notes_all = true;
  work();
  used_files().notes_all = false;
  return used_files().take_found();
}

bool notes_all_files() { return used_files().notes_all; }

void note_server(const NodeDirectory& directory, pid_t process) {
  std::error_code error;
  const fs::path program = fs::read_symlink(fmt::format("/proc/{}/exe", process), error);
  if (!error && !directory.is_in_image()) note_found(directory, program, kServerPrefix + program.native());
}

void note_status_call(const NodeDirectory& directory, const fs::path& seen) {
  if (!seen.is_absolute() || directory.is_in_image() || seen.native().contains("__pycache__")) return;
  const fs::path path = without_dots(seen);
  note_found(directory, path, '?' + path.native());
}

void leave_out_of_build(const fs::path& path) {
  std::error_code error;
  used_files().add_output(fs::weakly_canonical(fs::absolute(path, error), error));
}

void note_variable(const std::string& name) { used_files().add_variable(name); }

void note_mount(const fs::path& seen, const fs::path& source) {
  std::error_code error;
  used_files().add_mount(seen, without_dots(fs::absolute(source, error)));
}

void note_opening(const NodeDirectory& directory, const fs::path& seen, int flags) {
  if ((flags & O_ACCMODE) != O_WRONLY && (flags & (O_TRUNC | O_APPEND | O_PATH | O_DIRECTORY)) == 0)
    note_use(directory, seen, false);
  if ((flags & (O_ACCMODE | O_CREAT | O_PATH)) == O_RDONLY)
    note_names(directory, seen, (flags & O_DIRECTORY) != 0);
}

/// Adds an executed program to the build. /bin/sh and /usr/bin/env are left out, since Hearsay itself starts
/// commands through them.
void note_execution(const NodeDirectory& directory, const fs::path& seen) {
  std::error_code error;
  if (watches_build() && !fs::equivalent(seen, "/bin/sh", error) &&
      !fs::equivalent(seen, "/usr/bin/env", error))
    note_use(directory, seen, true);
}

void note_program(const NodeDirectory& directory, pid_t process, bool sees_openings) {
  if (!watches_build()) return;
  const std::string self = fmt::format("/proc/{}/", process);
  std::error_code error;
  note_execution(directory, fs::read_symlink(self + "exe", error));
  std::ifstream arguments(self + "cmdline", std::ios::binary);
  std::string word;
  for (std::getline(arguments, word, '\0'); std::getline(arguments, word, '\0');) {
    if (word.starts_with('-')) word.erase(0, word.find('=') + 1);
    if (belongs_to_system(word))
      note_execution(directory, word);
    else if (!sees_openings)
      note_use(directory, fs::read_symlink(self + "cwd", error) / word, false);
  }
}

}  // namespace hearsay::host
