#pragma once

// A build is the user's files that nodes execute or read. A result belongs to one build.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace hearsay {

/// The hash of each file, by its name. Two runs of one build may use different files. "$NAME" is a variable,
/// "./plugins/" the names in a folder, and "?/etc/it" the type of a file, or its lack.
using BuildFiles = std::map<std::string, std::string>;

/// Before a path, it says that this program has bound a port.
inline constexpr char kMarkOfServer = '@';

/// Returns 16 digits, or an empty text if the file cannot be read.
std::string content_hash(const std::filesystem::path& file);

/// The hash of a variable that is not set, or of a file that does not exist.
inline constexpr const char* kHashOfAbsent = "0000000000000000";

/// The hash of the names in a folder, without hidden ones and Python's cache. Empty if it cannot be read.
std::string hash_of_directory(const std::filesystem::path& directory);

std::string hash_of_variable(const std::string& name);

/// Names an absolute path so that the name also holds in another checkout, or on another machine: "./lib.py"
/// or "../bin/server" near the working folder, "serf" on PATH, "~/lib.py", or else the path.
std::string name_in_build(const std::filesystem::path& file);

/// Returns the hash that this name of a build has on this machine.
std::string hash_in_build(const std::string& name);

/// Returns a file that has other bytes in each build, or nothing if they may be the same build.
std::optional<std::string> differing_file(const BuildFiles& one, const BuildFiles& other);

/// A machine that only collects results need not have the files.
enum class MissingFile : std::uint8_t { is_change, is_fine };

/// Says how the files of this machine differ: "./lib.py has changed". Returns nothing if they do not.
std::optional<std::string> change_since(const BuildFiles& build,
                                        MissingFile missing = MissingFile::is_change);

/// Returns comments in ASCII that end a stored text.
std::string lines_of_build(const BuildFiles& build);

/// Removes those comments, and returns their build. Returns nothing if the text has none.
std::optional<BuildFiles> take_build(std::string& text);

}  // namespace hearsay
