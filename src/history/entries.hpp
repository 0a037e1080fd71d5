#pragma once

// What clients wrote to each key of a map, and what each node served for it over time.

#include <cstdint>
#include <map>
#include <vector>

#include "history/holdings.hpp"
#include "history/record.hpp"

namespace hearsay::history {

class Entries {
 public:
  /// A write that begins at a node so long after a read showed a value there is no longer concurrent with it.
  static constexpr Duration kToTakeIn = 2 * kSecond;

  struct Read {
    Tick asked;
    Tick at;
    Tick life;             ///< when the node had last started
    Tick unchanged_until;  ///< The node did not serve anything new before this time.
  };

  /// Reads of one life of a node that showed the same for a key. It lasts until the next one begins.
  struct Span {
    std::size_t first;         ///< among the node's reads
    std::vector<Slot> values;  ///< ascending; none: the key is absent
  };

  struct Key {
    std::vector<Slot> writes;              ///< also deletes, in the order in which they began
    std::vector<std::vector<Span>> spans;  ///< by node
  };

  /// `holdings` must outlive this object, and hear each record before it.
  explicit Entries(const Holdings& holdings)
      : holdings_(holdings), reads_(holdings.nodes()), lives_(holdings.nodes()) {}

  void observe(const Record& record);

  const std::map<std::uint32_t, Key>& keys() const { return keys_; }
  const std::vector<Read>& reads(NodeId node) const { return reads_[node]; }

  /// Whether the node has been read since it last started, and since the last write ended.
  bool is_current(NodeId node) const;

  /// What its last read showed.
  static const std::vector<Slot>& served(const Key& key, NodeId node);

  /// When a read first showed `value` at the node of `write`, in the life in which that began, if that was
  /// at least kToTakeIn before it. Else kNever.
  Tick shown_before(Slot value, Slot write) const;

  /// Whether one node acknowledged `earlier` at least kToTakeIn before `write` began there, in one life.
  bool took_before(Slot earlier, Slot write) const;

 private:
  void take(const Sample& sample);

  const Holdings& holdings_;
  std::map<std::uint32_t, Key> keys_;
  std::vector<std::vector<Read>> reads_;  // by node
  std::vector<Tick> lives_;               // by node
  std::vector<Tick> life_of_write_;       // by slot
  Tick last_write_ = 0;                   // when one last began or ended
};

}  // namespace hearsay::history
