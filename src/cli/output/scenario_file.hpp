#pragma once

// Helpers with which `init` and `keep` write scenario files.

#include <filesystem>
#include <string>

namespace hearsay::cli {

/// Returns the relative path from the directory of `test` to `file`. Symbolic links in the path of `file` are
/// not resolved.
std::filesystem::path seen_from(const std::filesystem::path& test, const std::filesystem::path& file);

/// Returns the `extends` line with which the file `test` refers to `description`, by a relative path. A known
/// server keeps its name or its absolute path. If `test` is empty, the path is written as given.
std::string line_of_extends(const std::string& description, const std::filesystem::path& test);

/// Whether `path` is inside the working directory.
bool is_in_working_directory(const std::filesystem::path& path);

std::string as_comment(const std::string& sentence);

/// Writes a scenario file. Throws `CannotRun` on failure.
void write_scenario(const std::filesystem::path& path, const std::string& text);

}  // namespace hearsay::cli
