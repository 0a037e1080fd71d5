#pragma once

// How Hearsay knows a folder that it has written, such as that of a failure.

#include <filesystem>

#include "base/file_status.hpp"

namespace hearsay {

/// It has the hash of each file that Hearsay wrote into the folder.
inline constexpr const char* kListOfFiles = ".written-by-hearsay";

/// An artifact of a CI job may lack hidden files, so two other files count as the mark, too.
inline bool is_own_folder(const std::filesystem::path& folder) {
  return is_taken(folder / kListOfFiles) ||
         (is_taken(folder / "messages.jsonl") && is_taken(folder / "result.json"));
}

}  // namespace hearsay
