#include "cli/input/directories.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/errors.hpp"
#include "base/unicode.hpp"

namespace hearsay::cli {
namespace {

struct Listing {
  std::vector<std::filesystem::path> scenarios = {};
  std::vector<std::filesystem::path> directories = {};
  std::error_code error = {};
};

Listing listing_of(const std::filesystem::path& directory) {
  Listing all;
  std::error_code ignored;
  for (const std::filesystem::directory_entry& entry :
       std::filesystem::directory_iterator(directory, all.error)) {
    const std::string name = lower_case(entry.path().filename().string());
    if (name.starts_with('.')) continue;
    if (entry.is_directory(ignored))
      all.directories.push_back(entry.path());
    else if (name.ends_with(".toml"))
      all.scenarios.push_back(entry.path());
  }
  std::ranges::sort(all.scenarios);
  std::ranges::sort(all.directories);
  return all;
}

/// Finds the subdirectories that contain scenarios, or that cannot be read. It visits each only once, even
/// through symbolic links.
class DirectoryWalk {
 public:
  bool is_new(const std::filesystem::path& directory) {
    std::error_code error;
    return seen_.insert(std::filesystem::canonical(directory, error)).second;
  }

  void add_below(const std::filesystem::path& directory, std::vector<std::string>& all) {
    for (const std::filesystem::path& inner : listing_of(directory).directories) {
      if (!is_new(inner)) continue;
      if (const Listing listing = listing_of(inner); !listing.scenarios.empty() || listing.error)
        all.push_back(inner);
      add_below(inner, all);
    }
  }

 private:
  std::set<std::filesystem::path> seen_;
};

/// Returns the subdirectories of `paths` that contain scenarios, except those that are in `paths` themselves.
std::vector<std::string> subdirectories_of(const std::vector<std::string>& paths) {
  DirectoryWalk walk;
  for (const std::string& path : paths) walk.is_new(path);
  std::vector<std::string> all;
  for (const std::string& path : paths) walk.add_below(path, all);
  return all;
}

}  // namespace

std::vector<std::filesystem::path> scenarios_in(const std::string& directory) {
  const Listing listing = listing_of(directory);
  if (listing.error)
    throw InputError(fmt::format("{}: cannot be read: {}", directory, listing.error.message()));
  if (!listing.scenarios.empty()) return listing.scenarios;
  const std::vector<std::string> inner = subdirectories_of({directory});
  throw InputError(fmt::format(
      "{}: there is no .toml file in this folder{}", directory,
      inner.empty()
          ? ""
          : fmt::format(", but in {}; run and check take subfolders with --recursive", inner.front())));
}

void SuiteOptions::add_suite_to(CLI::App& command) {
  command.add_option("scenarios", paths, "Scenario files, folders of them, or known servers")
      ->type_name("FILE|DIR")
      ->required();
  command.add_flag("--recursive", is_recursive, "Also take the scenarios in the subfolders of each folder");
}

std::vector<std::string> SuiteOptions::suite() const {
  if (!is_recursive) return paths;
  std::vector<std::string> all = paths;
  std::erase_if(all, [](const std::string& path) {
    return listing_of(path).scenarios.empty() && !subdirectories_of({path}).empty();
  });
  for (const std::string& inner : subdirectories_of(paths)) all.push_back(inner);
  return all;
}

std::string SuiteOptions::note_on_subdirectories() const {
  constexpr std::size_t kMaxNamed = 10;
  std::vector<std::string> left_out = is_recursive ? std::vector<std::string>() : subdirectories_of(paths);
  if (left_out.empty()) return "";
  if (const std::size_t all = left_out.size(); all > kMaxNamed) {
    left_out.resize(kMaxNamed);
    left_out.back() = fmt::format("and {} more", all - kMaxNamed + 1);
  }
  return printable(fmt::format("left out the scenarios in these subfolders: {}; --recursive includes them",
                               fmt::join(left_out, ", ")));
}

}  // namespace hearsay::cli
