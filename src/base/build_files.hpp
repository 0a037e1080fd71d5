#pragma once

// Identifies the build of the program under test by the hashes of the user's files that nodes execute or
// read. Stored results record these hashes, so that Hearsay can detect results from different builds.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace hearsay {

/// The hash of each file of a build, by the name that `name_in_build` gives it. Two runs of the same build
/// may use different files. Some names have a special form:
///  - "$NAME": the value of an environment variable.
///  - "./plugins/": the listing of a directory.
///  - "?/etc/it": only the type of a file, or the fact that it is missing.
using BuildFiles = std::map<std::string, std::string>;

/// In `BuildFiles`, the prefix of the path of a program that has bound a port.
inline constexpr char kServerPrefix = '@';

/// Returns the hash of a file as 16 hexadecimal digits, or an empty string if the file cannot be read.
std::string content_hash(const std::filesystem::path& file);

/// The hash of a variable that is not set, or of a file that does not exist.
inline constexpr const char* kHashOfAbsent = "0000000000000000";

/// Returns the hash of a directory's listing, without hidden files and `__pycache__`. Returns an empty string
/// if the directory cannot be read.
std::string hash_of_directory(const std::filesystem::path& directory);

std::string hash_of_variable(const std::string& name);

/// Converts an absolute path to a name that is also valid in another checkout or on another machine:
/// "./lib.py" or "../bin/server" near the working directory, "serf" for a program on `PATH`, or "~/lib.py".
/// Any other path stays absolute.
std::string name_in_build(const std::filesystem::path& file);

/// Returns the current hash, on this machine, of the `BuildFiles` entry called `name`.
std::string hash_in_build(const std::string& name);

/// Returns the name of a file that both builds list with different hashes, or nothing if they may be the same
/// build.
std::optional<std::string> differing_file(const BuildFiles& one, const BuildFiles& other);

/// Whether `change_since` treats a missing file as a change. A machine that only collects results need not
/// have the files.
enum class MissingFile : std::uint8_t { is_change, is_fine };

/// Describes the first file on this machine that differs from `build`, as in "./lib.py has changed". Returns
/// nothing if all files match.
std::optional<std::string> change_since(const BuildFiles& build,
                                        MissingFile missing = MissingFile::is_change);

/// Serializes `build` as ASCII comment lines, which are appended to a stored text.
std::string build_trailer(const BuildFiles& build);

/// Removes the comment lines of `build_trailer` from the end of `text`, and returns the build that they
/// describe. Returns nothing if `text` does not end with such lines.
std::optional<BuildFiles> take_build_trailer(std::string& text);

}  // namespace hearsay
