#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace hearsay {

/// A set of the integers below a fixed size, with one bit for each.
class BitSet {
 public:
  BitSet() = default;
  explicit BitSet(std::size_t size) : words_((size + 63) / 64) {}

  bool test(std::size_t i) const { return (words_[i / 64] >> (i % 64) & 1) != 0; }

  /// Sets `marks[i]` to 1 if `numbers[i]` is in the set, and to 0 otherwise.
  void test(std::span<const std::uint32_t> numbers, std::uint8_t* marks) const;

  void set(std::size_t i) { words_[i / 64] |= std::uint64_t{1} << (i % 64); }
  void set_if(bool wanted, std::size_t i) { words_[i / 64] |= std::uint64_t{wanted} << (i % 64); }
  bool empty() const { return words_.empty(); }  ///< Whether the size is 0, not whether all bits are clear.
  void clear(std::size_t i) { words_[i / 64] &= ~(std::uint64_t{1} << (i % 64)); }

 private:
  std::vector<std::uint64_t> words_;
};

}  // namespace hearsay
