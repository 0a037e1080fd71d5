#pragma once

// What `init` and `keep` need to write a scenario file.

#include <filesystem>
#include <string>

namespace hearsay::cli {

/// Returns the relative path from the folder of `test` to a file. It keeps the links in the file's path.
std::filesystem::path seen_from(const std::filesystem::path& test, const std::filesystem::path& file);

/// Returns the line that names the description, as seen from the test. A known server keeps its name or its
/// absolute path. If `test` is empty, each path stays as it is.
std::string line_of_extends(const std::string& description, const std::filesystem::path& test);

/// Whether a path leads from the working folder downwards.
bool is_in_working_directory(const std::filesystem::path& path);

std::string as_comment(const std::string& sentence);

/// Throws CannotRun if that fails.
void write_scenario(const std::filesystem::path& path, const std::string& text);

}  // namespace hearsay::cli
