#pragma once

// Infers whether a joiner was already a member of the cluster at the time of a write, since no program
// reports that moment. A joiner is a node that the others must admit anew, for example after a late start or
// a wipe.

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

class Joiners {
 public:
  /// `observed` and `lifecycles` must outlive this object.
  Joiners(const ObservedVersions& observed, const NodeLifecycles& lifecycles)
      : observed_(observed), lifecycles_(lifecycles) {}

  /// Whether `reader`, or the node that received write `index`, may not have been a member yet at the time of
  /// that write.
  bool were_not_yet_members(VersionIndex index, NodeId reader) const {
    return is_new_reader(index, reader) || has_new_writer(index, reader);
  }

  bool is_new_reader(VersionIndex index, NodeId reader) const;
  bool has_new_writer(VersionIndex index, NodeId reader) const;

  /// Whether the writer saw `reader` as alive at the time of the write. If so, it should have sent the write
  /// to `reader`, even if one of the two is a joiner.
  bool was_seen_alive(VersionIndex index, NodeId reader) const;

 private:
  bool is_older(VersionIndex index, NodeId reader, NodeId joiner) const;
  bool is_never_admitted(NodeId joiner, bool as_reader) const;
  bool shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const;
  bool is_recent(NodeId node, VersionIndex index) const;
  bool is_by_recent_node(VersionIndex index) const;

  const ObservedVersions& observed_;
  const NodeLifecycles& lifecycles_;
};

}  // namespace hearsay::history
