#pragma once

// What clients wrote to each key of a map, and what each node served for it over time.

#include <cstdint>
#include <map>
#include <vector>

#include "history/history_event.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

class Entries {
 public:
  /// A write that begins at a node so long after a read showed a value there is no longer concurrent with it.
  static constexpr Duration kToTakeIn = 2 * kSecond;

  struct Read {
    Tick asked;
    Tick at;
    Tick incarnation;      ///< when the node had last started
    Tick unchanged_until;  ///< The node did not serve anything new before this time.
  };

  /// Reads of one life of a node that showed the same for a key. It lasts until the next one begins.
  struct Span {
    std::size_t first;                 ///< among the node's reads
    std::vector<VersionIndex> values;  ///< ascending; none: the key is absent
  };

  struct Key {
    std::vector<VersionIndex> writes;      ///< also deletes, in the order in which they began
    std::vector<std::vector<Span>> spans;  ///< by node
  };

  /// `observed_versions` must outlive this object, and hear each record before it.
  explicit Entries(const ObservedVersions& observed)
      : observed_(observed), reads_(observed.nodes()), started_(observed.nodes()) {}

  void observe(const HistoryEvent& record);

  const std::map<std::uint32_t, Key>& keys() const { return keys_; }
  const std::vector<Read>& reads(NodeId node) const { return reads_[node]; }

  /// Whether the node has been read since it last started, and since the last write ended.
  bool is_current(NodeId node) const;

  /// What its last read showed.
  static const std::vector<VersionIndex>& served(const Key& key, NodeId node);

  /// When a read first showed `value` at the node of `write`, in the life in which that began, if that was
  /// at least kToTakeIn before it. Else kNever.
  Tick shown_before(VersionIndex value, VersionIndex write) const;

  /// Whether one node acknowledged `earlier` at least kToTakeIn before `write` began there, in one
  /// incarnation.
  bool took_before(VersionIndex earlier, VersionIndex write) const;

 private:
  void take(const Sample& sample);

  const ObservedVersions& observed_;
  std::map<std::uint32_t, Key> keys_;
  std::vector<std::vector<Read>> reads_;    // by node
  std::vector<Tick> started_;               // by node
  std::vector<Tick> incarnation_of_write_;  // by version index
  Tick last_write_ = 0;                     // when one last began or ended
};

}  // namespace hearsay::history
