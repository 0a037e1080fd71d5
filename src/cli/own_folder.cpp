#include "cli/own_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>
#include <xxhash.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "cli/print.hpp"

namespace hearsay::cli {
namespace {

constexpr const char* kListOfFiles = ".written-by-hearsay";

std::string hash_of_text(std::string_view text) {
  return fmt::format("{:016x}", XXH3_64bits(text.data(), text.size()));
}

bool has_hash(const std::filesystem::path& file, const std::string& hash) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(file, error))) return false;
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return hash_of_text(text.view()) == hash;
}

bool is_there(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(std::filesystem::symlink_status(path, error));
}

void remove_own_files(const std::filesystem::path& folder) {
  std::error_code error;
  std::ifstream list(folder / kListOfFiles);
  for (std::string hash, name; list >> hash >> name;)
    if (name.find('/') == std::string::npos && has_hash(folder / name, hash))
      std::filesystem::remove(folder / name, error);
}

}  // namespace

std::string OwnFolder::why_not(const std::string& path) {
  std::error_code error;
  std::filesystem::path nearest = std::filesystem::absolute(path, error);
  while (!is_there(nearest) && nearest.has_relative_path()) nearest = nearest.parent_path();
  if (!std::filesystem::is_directory(nearest, error)) return fmt::format("{} is no folder", nearest.string());
  if (access(nearest.c_str(), W_OK) != 0) return fmt::format("{} cannot be written", nearest.string());
  // An artifact of a CI job may lack hidden files. All files are then moved aside, and none is deleted.
  const bool is_ours = is_there(path + "/" + kListOfFiles) ||
                       (is_there(path + "/messages.jsonl") && is_there(path + "/result.json"));
  if (is_there(path) && !std::filesystem::is_empty(path, error) && !is_ours)
    return "it has files that Hearsay did not write; name a new or an empty folder";
  return "";
}

OwnFolder::OwnFolder(std::string path) : path_(std::move(path)) {
  std::error_code error;
  std::filesystem::create_directories(path_, error);
  lock_ = host::Descriptor(open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  flock(lock_.number(), LOCK_EX);
  if (const std::string why = why_not(path_); !why.empty())
    throw CannotRun(fmt::format("{}: {}", path_, why));
  remove_own_files(path_);
  for (const auto& entry : std::filesystem::directory_iterator(path_, error))
    if (!entry.is_symlink(error) && is_there(entry.path() / kListOfFiles)) {  // of a further failure
      remove_own_files(entry.path());
      std::filesystem::remove(entry.path() / kListOfFiles, error);
      std::filesystem::remove(entry.path(), error);
    }
  replace(kListOfFiles, list_);
  if (!is_there(path_ + "/.gitignore")) write(".gitignore", "*\n");
}

void OwnFolder::replace(const std::string& name, std::string_view text) const {
  if (const std::string why = replace_file(path_ + "/" + name, text); !why.empty())
    throw CannotRun(fmt::format("cannot write {}/{}: {}", path_, name, why));
}

std::string OwnFolder::write(const std::string& name, std::string_view text) {
  std::string file = path_ + "/" + name;
  if (is_there(file)) {
    std::string aside = file;
    for (int number = 1; is_there(aside); ++number) aside = fmt::format("{}.{}", file, number);
    std::error_code error;
    std::filesystem::rename(file, aside, error);
    if (error) throw CannotRun(fmt::format("cannot rename {}: {}", file, error.message()));
    tell(fmt::format("your {} is now {}\n", file, aside));
  }
  list_ += fmt::format("{} {}\n", hash_of_text(text), name);
  replace(kListOfFiles, list_);
  replace(name, text);
  return file;
}

}  // namespace hearsay::cli
