// The user's cache of unpacked images. Processes may share it, but only one thread may use it at a time.
//
// Each image has a folder that is named by its id, with config.json and the unpacked "root". Its file
// "extent" has the word hearsay/image/2, and the numbers of entries and bytes in "root". The empty file
// "pinned" keeps the image in the cache. Each file "name-…" has the stamp and the last id of one name.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/images/sources.hpp"

namespace hearsay::images {

/// It has config.json and the folder "root".
std::filesystem::path directory_of_image(const std::string& id);

/// Whether the image is there and undamaged. If so, no other process drops it while this one runs.
bool is_cached(const std::string& id);

/// Returns the id. The image appears in the cache at once, and only if all its layers have their digests. It
/// replaces a damaged copy.
std::string add_to_cache(const ImageSource& source);

/// What a name gave last. That holds while its source has the same stamp.
struct CachedName {
  std::string stamp = {};
  std::string id = {};
};
CachedName cached_name(const std::string& name);
void note_name(const std::string& name, const CachedName& now);

/// Returns the id of a cached image whose source had this stamp under any name, or an empty text.
std::string cached_with_stamp(const std::string& stamp);

/// A pinned image is never dropped.
void pin(const std::string& id);

/// Drops half-unpacked folders. Beyond this size, it also drops the oldest images that no name gives any
/// more.
void tidy_cache(std::uint64_t max_bytes = std::uint64_t{5} << 30);

}  // namespace hearsay::images
