#pragma once

// An order-independent digest of a set of items: the sum, modulo 2^128, of a keyed hash of each item. Like
// XXH3, the hash multiplies the two 32-bit halves of a word.

#include <cstdint>
#include <string>

namespace hearsay {

inline std::uint64_t halves_multiplied(std::uint64_t word) { return (word & 0xFFFFFFFF) * (word >> 32); }
inline std::uint64_t halves_exchanged(std::uint64_t word) { return word << 32 | word >> 32; }

/// A 128-bit hash.
struct Hash {
  std::uint64_t low;
  std::uint64_t high;
};

/// The constant key of `hash_of`.
struct HashSecrets {
  static constexpr std::uint64_t kA = 0xA0761D6478BD642F;
  static constexpr std::uint64_t kB = 0xE7037ED1A0B428DB;
  static constexpr std::uint64_t kC = 0x8EBC6AF09C88C6E3;
};

/// Returns the hash of two 64-bit words.
inline Hash hash_of(std::uint64_t a, std::uint64_t b) {
  const std::uint64_t first = halves_multiplied(a ^ HashSecrets::kA);
  const std::uint64_t both = first ^ halves_exchanged(a) ^ (b + HashSecrets::kB);
  const std::uint64_t low = halves_multiplied(both) + halves_exchanged(both);
  return {low, halves_multiplied(low ^ HashSecrets::kC) + first};
}

struct Digest {
  std::uint64_t low = 0;
  std::uint64_t high = 0;

  /// Adds the item that the words `a` and `b` identify.
  void add(std::uint64_t a, std::uint64_t b) { add(hash_of(a, b)); }
  void add(const Hash& hash) {
    low += hash.low;
    high += hash.high + (low < hash.low ? 1 : 0);
  }

  friend bool operator==(const Digest&, const Digest&) = default;
};

/// Returns 32 hexadecimal digits, the high half first.
std::string to_string(const Digest& digest);

/// Returns the XXH3 hash of `text` as 16 hexadecimal digits.
std::string hash_of_text(std::string_view text);

}  // namespace hearsay
