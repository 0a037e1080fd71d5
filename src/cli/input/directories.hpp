#pragma once

// A folder of scenarios is a test suite.

#include <CLI/CLI.hpp>

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::cli {

/// Returns the .toml files of a folder that are not hidden, in the order of their names. Throws InputError if
/// it has none, or cannot be read.
std::vector<std::filesystem::path> scenarios_in(const std::string& directory);

/// The scenarios and folders that a command was given.
struct SuiteOptions {
  std::vector<std::string> paths;
  bool is_recursive = false;

  /// Adds the positional arguments and --recursive.
  void add_suite_to(CLI::App& command);

  /// Returns the paths. With --recursive, all their subfolders that have scenarios follow.
  std::vector<std::string> suite() const;

  /// Returns a sentence that names the subfolders with scenarios that do not run. It is empty if there is
  /// none.
  std::string note_on_subdirectories() const;
};

}  // namespace hearsay::cli
