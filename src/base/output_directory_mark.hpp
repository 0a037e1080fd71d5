#pragma once

// How Hearsay knows a folder that it has written, such as that of a failure.

#include <filesystem>

#include "base/file_status.hpp"

namespace hearsay {

/// It has the hash of each file that Hearsay wrote into the folder.
inline constexpr const char* kListOfFiles = ".written-by-hearsay";

/// An artifact of a CI job may lack hidden files, so two other files count as the mark, too.
inline bool is_output_directory(const std::filesystem::path& directory) {
  return is_taken(directory / kListOfFiles) ||
         (is_taken(directory / "messages.jsonl") && is_taken(directory / "result.json"));
}

}  // namespace hearsay
