#pragma once

// How Hearsay knows a folder that it has written, such as that of a failure.

#include <filesystem>
#include <system_error>

namespace hearsay {

/// It has the hash of each file that Hearsay wrote into the folder.
inline constexpr const char* kListOfFiles = ".written-by-hearsay";

/// An artifact of a CI job may lack hidden files, so two other files count as the mark, too.
inline bool is_own_folder(const std::filesystem::path& folder) {
  const auto has = [&folder](const char* name) {
    std::error_code error;
    return std::filesystem::exists(std::filesystem::symlink_status(folder / name, error));
  };
  return has(kListOfFiles) || (has("messages.jsonl") && has("result.json"));
}

}  // namespace hearsay
