#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

#include "base/bits.hpp"
#include "base/ids.hpp"

namespace hearsay {

/// A map from nodes to values, for the case that few nodes or none have a value. A bit set makes `has` cheap.
/// The values are in a hash table with open addressing.
template <typename T>
class SparseNodeMap {
 public:
  explicit SparseNodeMap(NodeId nodes) : nodes_(nodes) {}

  T operator[](NodeId node) const { return has(node) ? table_[slot_of(node)].value : T(); }
  bool empty() const { return size_ == 0; }
  bool has(NodeId node) const { return !empty() && set_.test(node); }

  void put(NodeId node, T value) {
    if (empty()) set_ = BitSet(nodes_);
    if (!set_.test(node)) {
      set_.set(node);
      if (++size_ > table_.size() / 4 * 3) grow();
    }
    table_[slot_of(node)] = {node, value};
  }

 private:
  struct Entry {
    NodeId node = kEmptySlot;
    T value = T();
  };
  static constexpr NodeId kEmptySlot = std::numeric_limits<NodeId>::max();
  static constexpr std::size_t kMin = 16;

  /// Returns the slot that holds the entry of `node`, or the empty slot where it belongs.
  std::size_t slot_of(NodeId node) const {
    const std::size_t mask = table_.size() - 1;
    std::size_t index = node * std::uint64_t{0x9E3779B97F4A7C15} >> 32 & mask;
    while (table_[index].node != node && table_[index].node != kEmptySlot) index = (index + 1) & mask;
    return index;
  }

  void grow() {
    std::vector<Entry> before(table_.empty() ? kMin : 2 * table_.size());
    before.swap(table_);
    for (const Entry& entry : before)
      if (entry.node != kEmptySlot) table_[slot_of(entry.node)] = entry;
  }

  NodeId nodes_;
  BitSet set_;  // Not allocated until the first `put`.
  std::size_t size_ = 0;
  std::vector<Entry> table_;  // Its size is a power of two, or 0.
};

}  // namespace hearsay
