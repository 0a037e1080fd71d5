#pragma once

#include <filesystem>
#include <string_view>

namespace hearsay::host {

/// Returns a folder in Hearsay's cache, and makes it if it is missing. Throws CannotRun unless it belongs to
/// this user: nobody else may plant results, and an overlay cannot change the files of another user.
std::filesystem::path cache_directory(std::string_view name);

}  // namespace hearsay::host
