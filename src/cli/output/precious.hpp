#pragma once

// Files that no output may replace. A slip such as `run --json *.toml` names one of them as the output.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay::cli {

inline constexpr std::string_view kFileOfNights = "a file of nights";

/// The file of a search, and a file of nights, have at most this size.
inline constexpr std::uintmax_t kMaxBytesOfSearch = std::uintmax_t{256} << 20;

/// Whether a file begins as that of a search does.
bool looks_like_search(const std::string& path);

/// What the file is, by its name or its content: "a program", "a scenario", "a baseline", "a store" or "a
/// file of nights". Returns nothing if it is anything else, is empty, or does not exist.
std::optional<std::string_view> precious(const std::string& path);

}  // namespace hearsay::cli
