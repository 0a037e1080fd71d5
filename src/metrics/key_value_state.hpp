#pragma once

// The key/value state that nodes serve. A version may carry a `Write`: entries that each set or delete one
// key, and a timestamp, its stamp. For each key, a node serves the value with the greatest stamp among the
// versions that it holds (last writer wins). The values are computed from which node holds which version, and
// are not stored per node.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "base/write.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::metrics {

class KeyValueState {
 public:
  /// Whether a node holds a version.
  using Holds = std::function<bool(VersionIndex, NodeId)>;

  explicit KeyValueState(NodeId nodes) : nodes_(nodes) {}

  /// Whether no version has any entries.
  bool empty() const { return keys_.empty(); }

  /// Whether the writes exceed `kMaxBytes`, so that external clients may write no more. The scenario's writes
  /// count towards that size, but are never refused.
  bool full() const { return bytes_ > kMaxBytes; }
  static constexpr std::size_t kMaxBytes = std::size_t{1} << 20;

  /// Adds the write of a version that was published at `at`. Returns whether its stamp is the greatest for
  /// all its keys.
  bool add(VersionIndex version, std::shared_ptr<const Write> write, Tick at);

  /// The write that a version carries, or null if it has none.
  const std::shared_ptr<const Write>& write(VersionIndex version) const;

  /// The greatest stamp that the node has learned since its last `wipe`.
  Stamp latest(NodeId node) const { return node < latest_.size() ? latest_[node] : Stamp{}; }

  /// `value` returns the value that a node serves for a key, or nothing if the key is deleted or was never
  /// written. `values` returns all keys that a node serves, with their values.
  std::optional<std::string> value(std::string_view key, NodeId node, const Holds& holds) const;
  std::map<std::string, std::string> values(NodeId node, const Holds& holds) const;

  /// Whether the node holds a newer version of every key that `version` writes.
  bool overtook(VersionIndex version, NodeId node, const Holds& holds) const;

  /// Call this just before a node learns `version`. Returns the older versions of which the node thereby gets
  /// a newer value for some key.
  std::vector<VersionIndex> learn(VersionIndex version, NodeId node, Tick at, const Holds& holds);

  /// Records whether the node serves its values from `at` on. It does not while it is down or paused.
  void serve(NodeId node, bool serves, Tick at);
  bool serves(NodeId node) const;

  /// Call this just before the node loses all its versions.
  void wipe(NodeId node, Tick at, const Holds& holds);

  /// Returns the first `max` keys for which nodes serve different values at `at`.
  std::vector<DivergentKey> apart(Tick at, const Holds& holds, std::size_t max = SIZE_MAX) const;

  /// Returns the divergent keys and the staleness statistics of a run that ends at `at`.
  ServedValues served(Tick at, const Holds& holds) const;

 private:
  struct Written {
    Stamp stamp;
    VersionIndex version;
    Tick first_published;  // The earliest time at which this write or a greater one was published.
    const Entry* entry;

    /// The sort key. The index breaks ties between equal stamps, which only occur if a write was altered in
    /// transit.
    std::pair<Stamp, VersionIndex> rank() const { return {stamp, version}; }
  };
  struct Key {
    std::vector<Written> writes = {};  // Sorted by `rank`, ascending.
    std::vector<Tick> since = {};      // By node: since when it has served its current value.
    // By node: the newest write of this key that it has learned. It may have lost that write since, so the
    // search for the value that it serves starts here and goes backwards.
    std::vector<std::optional<VersionIndex>> newest = {};
  };

  std::size_t position(const Key& key, VersionIndex version) const;
  const Written* served(const Key& key, NodeId node, const Holds& holds) const;
  // The value that a client reads, or null if there is none.
  static const std::string* seen(const Written* served);
  static Tick overwritten(const Key& key, const Written* served);
  void end_service(NodeId node, Tick at, const Holds& holds, std::vector<Duration>& staleness) const;
  Duration time_served(NodeId node, Tick from, Tick to) const;

  NodeId nodes_;
  std::vector<std::shared_ptr<const Write>> writes_;  // By version.
  std::map<std::string, Key, std::less<>> keys_;
  std::vector<Stamp> latest_;  // By node.
  // By node: the intervals in which it was down or paused. Never iterated, since its order is not
  // deterministic.
  std::unordered_map<NodeId, std::vector<std::pair<Tick, Tick>>> outages_;
  // For each value that a node no longer serves: how long the node served it after a newer one was written.
  std::vector<Duration> staleness_;
  std::uint64_t beaten_ = 0;
  std::size_t bytes_ = 0;  // The approximate size of all writes, as JSON.
};

}  // namespace hearsay::metrics
