#pragma once

// The parts of a packed image, and the means to read them. Only this folder uses libarchive.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

struct archive;
struct archive_entry;

namespace hearsay::images {

/// An image may unpack to so many bytes, and have so many entries.
inline constexpr std::int64_t kMaxBytes = std::int64_t{10} << 30;
inline constexpr std::int64_t kMaxEntries = 1'000'000;

/// A part of a file.
struct Blob {
  std::filesystem::path file;
  std::int64_t offset = 0;
  std::int64_t size = 0;
};

/// Returns the next bytes, which last until the next call. It returns none at the end. It may throw
/// CannotRun.
using Stream = std::function<std::string_view()>;

Stream bytes_of(const Blob& blob);

/// Removes the compression of gzip or zstd, if the stream has one.
Stream decompressed(Stream packed);

/// Reads an archive of tar. Each function throws CannotRun if it is damaged.
class Tar {
 public:
  explicit Tar(Stream bytes);

  /// It skips what is not read, so the file must not be compressed.
  explicit Tar(const std::filesystem::path& file);

  /// Returns null at the end.
  archive_entry* next();

  /// Returns the place of the entry's bytes in the archive.
  std::int64_t position() const;

  /// Writes the bytes of the entry to a file.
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

  /// Returns "sha256:" and the digits. Call it once.
  std::string digest();

 private:
  std::shared_ptr<void> state_;
};

std::string digest_of(std::string_view bytes);
bool is_digest(std::string_view text);

}  // namespace hearsay::images
