#include "base/file_status.hpp"

#include <unistd.h>
#include <xxhash.h>

#include <array>

namespace hearsay {

/// The hash skips the holes of a sparse file. It also skips blocks of zeros, because even a read through
/// `mmap` may turn a hole into such a block, and that must not change the hash.
Fingerprint fingerprint_of(const std::filesystem::path& path) {
  constexpr off_t kBlock = 16 << 10;
  using Block = std::array<char, kBlock>;
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return {0, stamp_of(status_of_file(path))};
  std::uint64_t hash = 0;
  off_t at = lseek(file, 0, SEEK_DATA);
  for (int left = 4'096; at >= 0 && left > 0; --left, at = lseek(file, at + kBlock, SEEK_DATA)) {
    at -= at % kBlock;
    if (Block block = {}; pread(file, block.data(), kBlock, at) > 0 && block != Block{})
      hash = XXH3_64bits_withSeed(block.data(), kBlock, hash + static_cast<std::uint64_t>(at));
  }
  close(file);
  return {hash, at >= 0 ? stamp_of(status_of_file(path)) : FileStamp()};
}

}  // namespace hearsay
