#pragma once

// Recognizes a directory that Hearsay has written, such as the directory of a saved failure.

#include <filesystem>

#include "base/file_status.hpp"

namespace hearsay {

/// The name of the manifest, which lists the hash of each file that Hearsay wrote into the directory.
inline constexpr const char* kManifestFile = ".written-by-hearsay";

/// Whether Hearsay has written `directory`. CI artifacts may omit hidden files such as the manifest, so two
/// of the usual result files are accepted instead.
inline bool is_output_directory(const std::filesystem::path& directory) {
  return is_taken(directory / kManifestFile) ||
         (is_taken(directory / "messages.jsonl") && is_taken(directory / "result.json"));
}

}  // namespace hearsay
