#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay {

inline constexpr std::uint32_t kMaxShards = 10'000;

/// One of `count` equal shares of a job. The pieces of the job, such as runs, are assigned to shards
/// round-robin.
struct Shard {
  std::uint32_t number = 1;  ///< From 1 to `count`.
  std::uint32_t count = 1;

  /// Returns the shard that owns `piece`. Pieces count from 0.
  static Shard of(std::uint64_t piece, std::uint32_t count) {
    return {static_cast<std::uint32_t>(piece % count) + 1, count};
  }

  bool has(std::uint64_t piece) const { return of(piece, count).number == number; }

  /// Returns the global number of this shard's piece `index`, which counts from 0.
  std::uint64_t piece(std::uint64_t index) const { return index * count + number - 1; }
};

/// Parses "2/8". Returns nothing unless 1 <= number <= count <= `kMaxShards`.
std::optional<Shard> parse_shard(std::string_view text);

std::string to_string(Shard shard);

/// Formats ascending `numbers` as ranges, such as "1-3,7".
std::string as_ranges(const std::vector<std::uint32_t>& numbers);

}  // namespace hearsay
