#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay {

inline constexpr std::uint32_t kMaxShards = 10'000;

/// One of `count` equal shares of some work. Shards take the pieces of the work in turn.
struct Shard {
  std::uint32_t number = 1;  ///< from 1
  std::uint32_t count = 1;

  /// The shard that has a piece. Pieces count from 0.
  static Shard of(std::uint64_t piece, std::uint32_t count) {
    return {static_cast<std::uint32_t>(piece % count) + 1, count};
  }

  bool has(std::uint64_t piece) const { return of(piece, count).number == number; }

  /// The piece that is this shard's own number `index`, from 0.
  std::uint64_t piece(std::uint64_t index) const { return index * count + number - 1; }
};

/// Reads "2/8". Nothing unless 1 <= number <= count <= kMaxShards.
std::optional<Shard> parse_shard(std::string_view text);

std::string to_string(Shard shard);

/// "1-3,7". `numbers` must rise.
std::string as_ranges(const std::vector<std::uint32_t>& numbers);

}  // namespace hearsay
