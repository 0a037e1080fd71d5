#pragma once

// What `init` and `keep` need to write a scenario file.

#include <filesystem>
#include <string>

namespace hearsay::cli {

/// Whether anything has this name, even a broken link.
bool is_taken(const std::filesystem::path& path);

/// Returns the line that names the description, as seen from the test. A known server keeps its name. If
/// `test` is empty, the path is absolute.
std::string line_of_extends(const std::string& description, const std::filesystem::path& test);

std::string as_comment(const std::string& sentence);

/// Throws CannotRun if that fails.
void write_scenario(const std::filesystem::path& path, const std::string& text);

}  // namespace hearsay::cli
