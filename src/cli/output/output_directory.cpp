#include "cli/output/output_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <expected>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

#include "base/digest.hpp"
#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/output_directory_mark.hpp"
#include "base/read_file.hpp"
#include "base/replace_file.hpp"
#include "cli/print.hpp"
#include "host/descriptor.hpp"
#include "host/guard.hpp"
#include "report/masking.hpp"

namespace hearsay::cli {
namespace {

constexpr const char* kEndingOfRun = ".run";

bool has_hash(const std::filesystem::path& file, const std::string& hash) {
  std::error_code error;
  if (!is_regular_file(status_of_name(file))) return false;
  return hash_of_text(read_file(file, error)) == hash && !error;
}

void remove_output_files(const std::filesystem::path& directory) {
  std::error_code error;
  std::ifstream list(directory / kManifestFile);
  for (std::string hash, name; list >> hash >> name;)
    if (!name.contains('/') && has_hash(directory / name, hash))
      std::filesystem::remove(directory / name, error);
}

/// Returns the subdirectories that Hearsay has created: numbered ones for the second and later failures of a
/// search, and NAME.run for each scenario of a command that runs several.
std::vector<std::filesystem::path> output_subdirectories(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> all;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error))
    if ((entry.path().filename().string().find_first_not_of("0123456789") == std::string::npos ||
         entry.path().extension() == kEndingOfRun) &&
        is_real_directory(entry.path()) && is_taken(entry.path() / kManifestFile))
      all.push_back(entry.path());
  return all;
}

/// Opens and locks the directory at `path`. Retries if the path leads to a different directory once the lock
/// is acquired, since another process may have exchanged the directory with a temporary copy (see `StandIn`)
/// during the wait.
host::Descriptor locked(const std::string& path) {
  for (;;) {
    host::Descriptor lock(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    struct stat held = {};
    struct stat named = {};
    if (!lock || flock(lock.number(), LOCK_EX) != 0 || fstat(lock.number(), &held) != 0 ||
        stat(path.c_str(), &named) != 0 || held.st_ino == named.st_ino)
      return lock;
  }
}

/// Makes an update of a directory atomic. The constructor swaps the directory with a hard-linked copy, so
/// that the original can be changed out of sight, at `place`. The destructor swaps them back. The original
/// must return, because it may be a shell's working directory. If the swap is impossible, as for a mount
/// point, the directory is changed in place.
class StandIn {
 public:
  explicit StandIn(const std::filesystem::path& directory)
      : directory_(directory),
        aside_(directory.parent_path() / (".hearsay-writes-" + directory.filename().string())) {
    using Copy = std::filesystem::copy_options;
    std::error_code error;
    std::filesystem::remove_all(aside_, error);
    cleanup_file_ = host::register_directory_for_cleanup(aside_);
    std::filesystem::copy(directory_, aside_, Copy::recursive | Copy::copy_symlinks | Copy::create_hard_links,
                          error);
    lock_ = locked(aside_);
    stands_ = !error && exchange();
  }
  ~StandIn() {
    std::error_code error;
    if (stands_) exchange();
    std::filesystem::remove_all(aside_, error);
    unlink(cleanup_file_.c_str());
  }
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;

  /// Returns the current path of the original directory.
  const std::filesystem::path& place() const { return stands_ ? aside_ : directory_; }

 private:
  bool exchange() const {
    return renameat2(AT_FDCWD, directory_.c_str(), AT_FDCWD, aside_.c_str(), RENAME_EXCHANGE) == 0;
  }

  std::filesystem::path directory_;
  std::filesystem::path aside_;
  // The file that registers `aside_` for cleanup if Hearsay is killed.
  std::string cleanup_file_;
  host::Descriptor lock_;
  bool stands_ = false;
};

/// Holds new files in a hidden subdirectory until all are written. Moving them into place then needs no more
/// disk space.
class StagedFiles {
 public:
  explicit StagedFiles(const std::filesystem::path& directory)
      : directory_(directory), stage_(directory / ".hearsay-stages") {
    std::error_code error;
    std::filesystem::remove_all(stage_, error);
    cleanup_file_ = host::register_directory_for_cleanup(stage_);
    std::filesystem::create_directory(stage_, error);
    if (error) why_not_ = error.message();
  }
  ~StagedFiles() {
    std::error_code error;
    std::filesystem::remove_all(stage_, error);
    unlink(cleanup_file_.c_str());
  }
  StagedFiles(const StagedFiles&) = delete;
  StagedFiles& operator=(const StagedFiles&) = delete;

  std::expected<void, std::string> write(const std::string& name, const std::string& text) const {
    if (!why_not_.empty()) return std::unexpected(why_not_);
    return replace_file(stage_ / name, text);
  }
  std::expected<void, std::string> move_in(const std::string& name) const {
    std::error_code error;
    std::filesystem::rename(stage_ / name, directory_ / name, error);
    if (error) return std::unexpected(error.message());
    return {};
  }

 private:
  std::filesystem::path directory_;
  std::filesystem::path stage_;
  std::string cleanup_file_;
  std::string why_not_;
};

/// Renames the user's file `name` to the first free NAME.N, and prints a notice. `path` is the name of
/// `directory` in messages.
void move_aside(const std::filesystem::path& directory, const std::string& name, const std::string& path) {
  std::string aside = name;
  for (int number = 1; is_taken(directory / aside); ++number) aside = fmt::format("{}.{}", name, number);
  std::error_code error;
  std::filesystem::rename(directory / name, directory / aside, error);
  if (error) throw CannotRun(fmt::format("cannot rename {}/{}: {}", path, name, error.message()));
  print_notice(fmt::format("your {0}/{1} is now {0}/{2}\n", path, name, aside));
}

}  // namespace

bool is_in_output_directory(const std::string& file) {
  std::error_code error;
  return is_output_directory(std::filesystem::absolute(file, error).parent_path());
}

std::optional<std::string> output_directory_error(const std::string& path) {
  std::error_code error;
  std::filesystem::path nearest = std::filesystem::absolute(path, error);
  while (!is_taken(nearest) && nearest.has_relative_path()) nearest = nearest.parent_path();
  if (!std::filesystem::is_directory(nearest, error)) return fmt::format("{} is no folder", nearest.string());
  if (access(nearest.c_str(), W_OK) != 0) return fmt::format("{} cannot be written", nearest.string());
  if (is_taken(path) && !std::filesystem::is_empty(path, error) && !is_output_directory(path))
    return "it has files that Hearsay did not write; name a new or an empty folder";
  return std::nullopt;
}

std::string free_subdirectory(const std::string& path, const std::set<std::string>& taken) {
  for (int number = 2;; ++number)
    if (std::string subdirectory = fmt::format("{}/{}", path, number);
        !taken.contains(subdirectory) && (!is_taken(subdirectory) || is_real_directory(subdirectory)))
      return subdirectory;
}

std::string subdirectory_of_run(const std::string& path, const std::string& name) {
  return std::filesystem::path(path) / (name + kEndingOfRun);
}

std::string directory_for_run_of(const std::string& file, const std::string& path) {
  std::error_code error;
  for (const std::filesystem::path& subdirectory : output_subdirectories(path))
    if (std::filesystem::equivalent(subdirectory, std::filesystem::absolute(file, error).parent_path(),
                                    error))
      return subdirectory;
  return path;
}

void fill_output_directory(const std::string& path, std::map<std::string, std::string> files,
                           Subdirectories subdirectories) {
  for (auto& [name, text] : files)
    text = report::masked_file(name.substr(name.rfind('.') + 1), std::move(text));
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error) throw CannotRun(fmt::format("cannot make the folder {}: {}", path, error.message()));
  const host::Descriptor lock = locked(path);
  const StandIn stand_in(std::filesystem::canonical(path));
  const std::filesystem::path& directory = stand_in.place();

  constexpr const char* kIgnoreFile = ".gitignore";
  constexpr const char* kIgnoreAll = "*\n";
  if (!is_taken(directory / kIgnoreFile) || has_hash(directory / kIgnoreFile, hash_of_text(kIgnoreAll)))
    files[kIgnoreFile] = kIgnoreAll;
  std::string list;
  for (const auto& [name, text] : files) list += fmt::format("{} {}\n", hash_of_text(text), name);
  files[kManifestFile] = list;
  const auto check = [&](const std::string& name, const std::expected<void, std::string>& result) {
    if (!result) throw CannotRun(fmt::format("cannot write {}/{}: {}", path, name, result.error()));
  };
  const StagedFiles staged(directory);
  for (const auto& [name, text] : files) check(name, staged.write(name, text));

  if (subdirectories == Subdirectories::replace)
    for (const std::filesystem::path& subdirectory : output_subdirectories(directory))
      remove_output_directory(subdirectory);
  remove_output_files(directory);
  for (const auto& [name, text] : files) {
    if (name != kManifestFile && name != kIgnoreFile && is_taken(directory / name))
      move_aside(directory, name, path);
    check(name, staged.move_in(name));
  }
}

void append_to_output_file(const std::string& path, const std::string& name, const std::string& text) {
  const std::filesystem::path directory = path;
  const host::Descriptor lock = locked(path);
  std::error_code error;
  std::string list = read_file(directory / kManifestFile, error);
  std::string whole = read_file(directory / name, error);
  const std::string hash = hash_of_text(whole);
  const std::size_t place = list.find(fmt::format("{} {}\n", hash, name));
  if (place == std::string::npos || whole.contains(text)) return;
  whole += report::masked_file(name.substr(name.rfind('.') + 1), text);
  list.replace(place, hash.size(), hash_of_text(whole));
  for (const auto& [file, bytes] : {std::pair(directory / name, &whole), {directory / kManifestFile, &list}})
    if (const auto written = replace_file(file, *bytes); !written)
      throw CannotRun(fmt::format("cannot write {}: {}", file.string(), written.error()));
}

void remove_output_directory(const std::string& path) {
  std::error_code error;
  remove_output_files(path);
  // Other files remain, such as one that the user changed. Keep a manifest and a .gitignore, so that this
  // stays an output directory that Git ignores.
  if (is_taken(path + '/' + kManifestFile) &&
      std::distance(std::filesystem::directory_iterator(path, error), {}) > 1)
    return fill_output_directory(path, {}, Subdirectories::keep);
  if (std::filesystem::remove(std::filesystem::path(path) / kManifestFile, error)) rmdir(path.c_str());
}

}  // namespace hearsay::cli
