#pragma once

// Names the program of the nodes, for reports.

#include <filesystem>
#include <string>

namespace hearsay::cli {

/// The file of a program, as the shell finds it. Empty if there is none.
std::filesystem::path installed_file(const std::string& program);

/// What the first word of a command prints for --version, on a virtual machine. Empty if it prints no
/// version, or is a script, which might take that word for something else.
std::string version_of(const std::string& command, const std::string& folder = "");

/// "redis-server (Redis server v=7.2.4)", or "./node.py (4711 bytes, XXH3 0123456789abcdef)".
std::string program_with_version(const std::string& command, const std::string& folder = "");

}  // namespace hearsay::cli
