#pragma once

// Key/value state: what nodes serve. A node serves, for each key, the value with the greatest stamp among the
// versions that it holds. That is computed from who holds which version, and kept nowhere else.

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

  /// Whether no version carries anything.
  bool empty() const { return keys_.empty(); }

  /// Whether external clients may write no more. The writes of the scenario count, but are not limited.
  bool full() const { return bytes_ > kMaxBytes; }
  static constexpr std::size_t kMaxBytes = std::size_t{1} << 20;

  /// Adds the write of a version that was published at `at`. Returns whether its stamp is the greatest for
  /// all its keys.
  bool add(VersionIndex version, std::shared_ptr<const Write> write, Tick at);

  /// What a version carries; null: nothing.
  const std::shared_ptr<const Write>& write(VersionIndex version) const;

  /// The greatest stamp that the node has learned since its last `wipe`.
  Stamp latest(NodeId node) const { return node < latest_.size() ? latest_[node] : Stamp{}; }

  /// The value that a node serves for a key, or nothing if the key is deleted or was never written. `values`:
  /// all keys that a node serves, with their values.
  std::optional<std::string> value(std::string_view key, NodeId node, const Holds& holds) const;
  std::map<std::string, std::string> values(NodeId node, const Holds& holds) const;

  /// Whether the node holds a newer version of every key that `version` writes.
  bool overtook(VersionIndex version, NodeId node, const Holds& holds) const;

  /// A node is about to learn `version`. Returns older versions for whose keys it will serve newer values.
  std::vector<VersionIndex> learn(VersionIndex version, NodeId node, Tick at, const Holds& holds);

  /// From `at` on, the node serves what it holds, if `serves` is true. Else it is down or paused.
  void serve(NodeId node, bool serves, Tick at);
  bool serves(NodeId node) const;

  /// The node is about to forget all that it holds.
  void wipe(NodeId node, Tick at, const Holds& holds);

  /// The first keys, at most `max`, for which nodes serve different values at `at`.
  std::vector<DivergentKey> apart(Tick at, const Holds& holds, std::size_t max = SIZE_MAX) const;

  /// What nodes served up to the end of the run.
  ServedValues served(Tick at, const Holds& holds) const;

 private:
  struct Written {
    Stamp stamp;
    VersionIndex version;
    Tick first_published;  // The earliest time at which this write or a greater one was published.
    const Entry* entry;

    /// Two stamps are equal only if a write was altered on its way.
    std::pair<Stamp, VersionIndex> rank() const { return {stamp, version}; }
  };
  struct Key {
    std::vector<Written> writes = {};                      // the greatest stamp last
    std::vector<Tick> since = {};                          // by node: since when it serves its present value
    std::vector<std::optional<VersionIndex>> newest = {};  // by node: it holds no greater write than this one
  };

  std::size_t position(const Key& key, VersionIndex version) const;
  const Written* served(const Key& key, NodeId node, const Holds& holds) const;
  static const std::string* seen(const Written* served);  // what a client sees; null: no value
  static Tick overwritten(const Key& key, const Written* served);
  void end_service(NodeId node, Tick at, const Holds& holds, std::vector<Duration>& staleness) const;
  Duration time_served(NodeId node, Tick from, Tick to) const;

  NodeId nodes_;
  std::vector<std::shared_ptr<const Write>> writes_;  // by version
  std::map<std::string, Key, std::less<>> keys_;
  std::vector<Stamp> latest_;  // by node
  // When a node served nothing. Looked up only, never iterated.
  std::unordered_map<NodeId, std::vector<std::pair<Tick, Tick>>> outages_;
  std::vector<Duration> staleness_;  // of each value that a node no longer serves
  std::uint64_t beaten_ = 0;
  std::size_t bytes_ = 0;  // the size of all writes, as JSON
};

}  // namespace hearsay::metrics
