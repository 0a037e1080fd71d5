#pragma once

// Recognizes files that no output may overwrite. A mistake such as `run --json *.toml` would name one of them
// as the output.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay::cli {

inline constexpr std::string_view kFileOfNights = "a file of nights";

/// The maximum size of the JSON file of a search, and of a history file (--nights).
inline constexpr std::uintmax_t kMaxBytesOfSearch = std::uintmax_t{256} << 20;

/// Whether a file starts with a JSON object, as the file of a search does.
bool looks_like_search(const std::string& path);

/// Returns the kind of a protected file, by its name or its content: "a program", "a scenario", "a baseline",
/// "a store" or `kFileOfNights`. Returns nothing if the file is anything else, is empty, or does not exist.
std::optional<std::string_view> protected_file_kind(const std::string& path);

}  // namespace hearsay::cli
