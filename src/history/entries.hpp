#pragma once

// The history of a key-value map: what clients wrote to each key, and which values each node served for it
// over time.

#include <cstdint>
#include <map>
#include <vector>

#include "history/history_event.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

class Entries {
 public:
  /// The time that a node gets to fully apply a value. A write that begins at a node at least this long after
  /// a read showed a value there is ordered after that value, and is not concurrent with it.
  static constexpr Duration kTimeToApply = 2 * kSecond;

  /// One read of a node, which was sent at `asked` and answered at `at`.
  struct Read {
    Tick asked;
    Tick at;
    Tick incarnation;  ///< The node's latest start time, which identifies its incarnation.
    /// A lower bound on when the node began to serve the values that are new in this read.
    Tick unchanged_until;
  };

  /// Consecutive reads of one incarnation of a node that showed the same values for a key. A span lasts until
  /// the next one begins.
  struct Span {
    std::size_t first;                 ///< The index of the span's first read in `reads(node)`.
    std::vector<VersionIndex> values;  ///< The values served, in ascending order. Empty if the key is absent.
  };

  struct Key {
    /// The writes and deletes of the key, in the order in which they began.
    std::vector<VersionIndex> writes;
    std::vector<std::vector<Span>> spans;  ///< By node: its spans, in order of time.
  };

  /// `observed` must outlive this object, and must receive each event before this object does.
  explicit Entries(const ObservedVersions& observed)
      : observed_(observed), reads_(observed.nodes()), started_(observed.nodes()) {}

  void observe(const HistoryEvent& record);

  const std::map<std::uint32_t, Key>& keys() const { return keys_; }
  const std::vector<Read>& reads(NodeId node) const { return reads_[node]; }

  /// Whether `node` has been read since it last started, and since the latest write began or ended.
  bool is_current(NodeId node) const;

  /// Returns the values that the latest read of `node` showed for `key`.
  static const std::vector<VersionIndex>& served(const Key& key, NodeId node);

  /// Returns when the node that received `write` first served `value`, in the incarnation in which `write`
  /// began. Returns `kNever` unless that was at least `kTimeToApply` before `write` began. Any other result
  /// means that `write` must replace `value`.
  Tick shown_before(VersionIndex value, VersionIndex write) const;

  /// Whether both writes went to the same incarnation of one node, which acknowledged `earlier` at least
  /// `kTimeToApply` before `write` began.
  bool took_before(VersionIndex earlier, VersionIndex write) const;

 private:
  void take(const Sample& sample);

  const ObservedVersions& observed_;
  std::map<std::uint32_t, Key> keys_;
  std::vector<std::vector<Read>> reads_;  // By node.
  std::vector<Tick> started_;             // By node: when it last started.
  // By version index: the start time of the node that received the write.
  std::vector<Tick> incarnation_of_write_;
  Tick last_write_ = 0;  // When a write last began or ended.
};

}  // namespace hearsay::history
