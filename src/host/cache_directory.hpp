#pragma once

#include <filesystem>
#include <string_view>

namespace hearsay::host {

/// Returns the subdirectory `name` of Hearsay's cache, and creates it if it is missing. Throws `CannotRun`
/// unless the current user owns it: nobody else may plant results there, and an overlay cannot change the
/// files of another user.
std::filesystem::path cache_directory(std::string_view name);

}  // namespace hearsay::host
