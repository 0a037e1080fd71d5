#include "cli/runs/one_build.hpp"

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "cli/output/program_version.hpp"

namespace hearsay::cli {
namespace {

class BuildGuard {
 public:
  void add(const std::filesystem::path& file) {
    if (!files_.contains(file)) files_[file] = {stamp_of(status_of_file(file)), size_and_hash(file)};
  }

  /// Reads a file again only if something has touched it.
  void check() {
    const std::scoped_lock lock(mutex_);
    for (auto& [file, known] : files_)
      if (const FileStamp stamp = stamp_of(status_of_file(file));
          std::exchange(known.first, stamp) != stamp && size_and_hash(file) != known.second)
        changed_ = file;
    if (!changed_.empty())
      throw CannotRun(changed_.string() +
                      " has changed while Hearsay was measuring it. No later run counts, since a result "
                      "belongs to one build. Start again once the build is done");
  }

 private:
  std::mutex mutex_;
  std::map<std::filesystem::path, std::pair<FileStamp, std::string>> files_;
  std::filesystem::path changed_;
};

}  // namespace

std::function<void()> guard_of_build(const std::vector<const scenario::Scenario*>& scenarios) {
  const auto guard = std::make_shared<BuildGuard>();
  for (const scenario::Scenario* scenario : scenarios)
    for (const std::filesystem::path& file : files_of_programs(*scenario)) guard->add(file);
  return [guard] { guard->check(); };
}

}  // namespace hearsay::cli
