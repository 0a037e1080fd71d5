// The user's on-disk cache of unpacked images. Several processes may share it, but within a process only one
// thread may use it at a time.
//
// Each image has a directory, named by its id, which contains:
//  - "config.json" and the unpacked file system "root".
//  - "extent": the word hearsay/image/2, and the numbers of entries and bytes in "root", to detect damage.
//  - Optionally the empty file "pinned", which prevents eviction.
//
// Next to these directories, one file "name-HASH" per image name holds that name's `CachedName`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/images/sources.hpp"

namespace hearsay::images {

/// Returns the cache directory of the image with this id. It contains "config.json" and "root".
std::filesystem::path directory_of_image(const std::string& id);

/// Whether the cache has an undamaged copy of the image. If so, the copy is locked against eviction until
/// this process exits.
bool is_cached(const std::string& id);

/// Fetches and unpacks an image, and returns its id. The image appears in the cache atomically, and only if
/// all its layers match their digests. It replaces a damaged copy.
std::string add_to_cache(const ImageSource& source);

/// The image id to which an image name last resolved. `stamp` is a token from the image's source, which
/// changes whenever the image does (`ImageSource::stamp`). The entry is valid while the source still gives
/// that token.
struct CachedName {
  std::string stamp = {};
  std::string id = {};
};
CachedName cached_name(const std::string& name);
void note_name(const std::string& name, const CachedName& now);

/// Returns the id of a cached image that was recorded with this stamp under any name, or an empty string.
std::string cached_with_stamp(const std::string& stamp);

/// Protects an image from eviction, permanently.
void pin(const std::string& id);

/// Removes abandoned, half-unpacked directories. While the cache is larger than `max_bytes`, also evicts the
/// oldest images that are not pinned, not in use, and not referenced by any name.
void tidy_cache(std::uint64_t max_bytes = std::uint64_t{5} << 30);

}  // namespace hearsay::images
