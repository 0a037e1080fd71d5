#pragma once

// Low-level readers for packed container images: byte streams, decompression, tar archives and SHA-256. No
// code outside this directory uses libarchive.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

struct archive;
struct archive_entry;

namespace hearsay::images {

/// Limits on the unpacked size of an image, and on its number of tar entries.
inline constexpr std::int64_t kMaxBytes = std::int64_t{10} << 30;
inline constexpr std::int64_t kMaxEntries = 1'000'000;

/// A byte range of a file.
struct Blob {
  std::filesystem::path file;
  std::int64_t offset = 0;
  std::int64_t size = 0;
};

/// A source of bytes. Each call returns the next chunk, which stays valid until the next call, or an empty
/// chunk at the end. It may throw `CannotRun`.
using Stream = std::function<std::string_view()>;

Stream bytes_of(const Blob& blob);

/// Returns `packed` decompressed if it is in gzip or zstd format, and otherwise unchanged.
Stream decompressed(Stream packed);

/// Reads a tar archive entry by entry. Every function throws `CannotRun` if the archive is damaged.
class Tar {
 public:
  explicit Tar(Stream bytes);

  /// Reads from a file, and seeks past the contents that are not read. The file must not be compressed.
  explicit Tar(const std::filesystem::path& file);

  /// Advances to the next entry and returns it, or null at the end of the archive.
  archive_entry* next();

  /// Returns the offset of the current entry's contents in the archive.
  std::int64_t position() const;

  /// Writes the contents of the current entry to a file descriptor.
  void copy_to(int descriptor);

 private:
  struct Reader;
  friend Stream decompressed(Stream packed);

  std::shared_ptr<Reader> reader_;
};

class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);

  /// Returns "sha256:" followed by the hash in hex. Call this only once.
  std::string digest();

 private:
  std::shared_ptr<void> state_;
};

std::string digest_of(std::string_view bytes);
bool is_digest(std::string_view text);

}  // namespace hearsay::images
