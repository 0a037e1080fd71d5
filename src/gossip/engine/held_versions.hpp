#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/ids.hpp"
#include "base/versions.hpp"
#include "gossip/protocol/protocol.hpp"
#include "metrics/commit_counter.hpp"

namespace hearsay::engine {

/// Lets protocols look up by node which versions it holds, and its notes: one number for each version, which
/// the protocol may use freely (see `protocol::Node::note`). The commit counter also knows who holds what,
/// but is indexed by version, so querying it for one node would get slower with every version of the run.
///
/// `held` and `noted` build their sets on first use, so protocols that never call them pay nothing.
class HeldVersions {
 public:
  /// `commit_counter` must outlive this object. Report each of its changes with `learned`, `released` and
  /// `went_down`.
  HeldVersions(NodeId nodes, const metrics::CommitCounter& commit_counter)
      : nodes_(nodes), commit_counter_(commit_counter) {}

  /// `held`, `noted` and `note` implement the functions of `protocol::Node` with the same names.
  Versions held(NodeId node) {
    if (commit_counter_.count_opened() <= kFew) return look_up(node);
    if (held_.empty()) held_ = held_by_all();
    return held_[node];
  }

  Versions noted(NodeId node) {
    if (commit_counter_.count_opened() <= kFew) return with_notes(look_up(node), node);
    if (maybe_noted_.empty()) maybe_noted_ = held_by_all();
    return maybe_noted_[node] = with_notes(maybe_noted_[node], node);
  }

  std::uint32_t& note(VersionIndex version, NodeId node) {
    if (version != protocol::kNoVersion && !maybe_noted_.empty()) maybe_noted_[node].add(version);
    return stored_note(version, node);
  }

  void learned(VersionIndex version, NodeId node) {
    if (!held_.empty()) held_[node].add(version);
    if (!maybe_noted_.empty()) maybe_noted_[node].add(version);
  }

  void released(VersionIndex version) {
    // A released version is normally forgotten. But if the commit counter still records which nodes hold it,
    // this index must, too.
    if (!commit_counter_.holders_of(version).empty()) return;
    for (Versions& versions : held_) versions = versions - Versions(version);
  }

  /// Clears the notes of a node that has gone down. With `wipe`, also clears its versions.
  void went_down(NodeId node, bool wipe) {
    for (std::vector<std::uint32_t>& notes : notes_)
      if (!notes.empty()) notes[node] = 0;
    if (wipe && !held_.empty()) held_[node] = {};
  }

 private:
  /// Up to this many versions, querying the commit counter is faster than the index, because its bit sets fit
  /// into the processor's caches even in a large cluster.
  static constexpr VersionIndex kFew = 4;

  Versions look_up(NodeId node) const {
    Versions held;
    for (VersionIndex version = 0; version < commit_counter_.count_opened(); ++version)
      if (commit_counter_.holds(version, node)) held.add(version);
    return held;
  }

  std::vector<Versions> held_by_all() const {
    std::vector<Versions> all(nodes_);
    for (NodeId node = 0; node < nodes_; ++node) all[node] = look_up(node);
    return all;
  }

  Versions with_notes(const Versions& among, NodeId node) {
    Versions noted;
    among.for_each([&](VersionIndex version) {
      if (commit_counter_.holds(version, node) && stored_note(version, node) != 0) noted.add(version);
    });
    return noted;
  }

  std::uint32_t& stored_note(VersionIndex version, NodeId node) {
    const std::size_t index = version == protocol::kNoVersion ? 0 : version + std::size_t{1};
    if (index >= notes_.size()) notes_.resize(index + 1);
    if (notes_[index].empty()) notes_[index].resize(nodes_);
    return notes_[index][node];
  }

  NodeId nodes_;
  const metrics::CommitCounter& commit_counter_;
  std::vector<Versions> held_;         // By node. Empty until first used.
  std::vector<Versions> maybe_noted_;  // By node: a superset of the versions that `noted` returns.
  // By version, then by node. Index 0 is for `kNoVersion`, so version v has index v + 1.
  std::vector<std::vector<std::uint32_t>> notes_;
};

}  // namespace hearsay::engine
