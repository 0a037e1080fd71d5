#pragma once

// Finds the scenarios in directories. A directory of scenarios is a test suite.

#include <CLI/CLI.hpp>

#include <filesystem>
#include <string>
#include <vector>

namespace hearsay::cli {

/// Returns the non-hidden .toml files of a directory, sorted by name. Throws `InputError` if it has none, or
/// cannot be read.
std::vector<std::filesystem::path> scenarios_in(const std::string& directory);

/// The scenario files and directories that a command was given.
struct SuiteOptions {
  std::vector<std::string> paths;
  bool is_recursive = false;

  /// Adds the positional arguments and --recursive.
  void add_suite_to(CLI::App& command);

  /// Returns the paths to load. With --recursive, all subdirectories that contain scenarios are appended.
  std::vector<std::string> suite() const;

  /// Returns a sentence that names the subdirectories whose scenarios are skipped without --recursive. Empty
  /// if there are none.
  std::string note_on_subdirectories() const;
};

}  // namespace hearsay::cli
