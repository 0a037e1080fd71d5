#pragma once

// Nobody tells when a new node has become a member. This infers whether it was one at the time of a write.

#include "history/node_lifecycles.hpp"
#include "history/observed_versions.hpp"

namespace hearsay::history {

class Joiners {
 public:
  /// Both must outlive this object.
  Joiners(const ObservedVersions& observed, const NodeLifecycles& lifecycles)
      : observed_(observed), lifecycles_(lifecycles) {}

  /// Whether the reader or the writer may not have been a member yet.
  bool were_not_yet_members(VersionIndex index, NodeId reader) const {
    return is_new_reader(index, reader) || has_new_writer(index, reader);
  }

  bool is_new_reader(VersionIndex index, NodeId reader) const;
  bool has_new_writer(VersionIndex index, NodeId reader) const;

  /// Whether the writer believed the reader alive all the same, so that it should have sent the write.
  bool was_seen_alive(VersionIndex index, NodeId reader) const;

 private:
  bool is_older(VersionIndex index, NodeId reader, NodeId joiner) const;
  bool is_shut_out(NodeId joiner, bool as_reader) const;
  bool shows_any_of(NodeId reader, NodeId writer, Tick since, Tick until) const;
  bool is_recent(NodeId node, VersionIndex index) const;
  bool is_by_recent_node(VersionIndex index) const;

  const ObservedVersions& observed_;
  const NodeLifecycles& lifecycles_;
};

}  // namespace hearsay::history
