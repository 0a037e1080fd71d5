#pragma once

// The identities that nodes generate for themselves, such as public keys or random ids. A node may have a
// different identity in each incarnation.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.hpp"

namespace hearsay::harness {

class Identities {
 public:
  /// Records that the node has started, and has not reported its identity yet.
  void await(NodeId node) { awaited_.insert(node); }

  /// Stops waiting for the identity of a node that has gone down. Its last known identity remains valid.
  void give_up(NodeId node) { awaited_.erase(node); }

  void add(NodeId node, const std::string& identity) {
    awaited_.erase(node);
    owners_[identity] = node;
    last_[node] = identity;
  }

  bool is_awaited(NodeId node) const { return awaited_.contains(node); }

  /// Returns the node's most recent identity, or an empty string if it has never reported one.
  std::string last_of(NodeId node) const { return last_.contains(node) ? last_.at(node) : ""; }

  std::optional<NodeId> owner_of(std::string_view identity) const {
    const auto found = owners_.find(identity);
    return found == owners_.end() ? std::nullopt : std::optional(found->second);
  }

  /// Whether `identity` belonged to a node that has a different one now.
  bool is_earlier(std::string_view identity) const {
    const std::optional<NodeId> owner = owner_of(identity);
    return owner && last_.at(*owner) != identity;
  }

 private:
  std::map<std::string, NodeId, std::less<>> owners_;
  std::map<NodeId, std::string> last_;
  std::set<NodeId> awaited_;
};

}  // namespace hearsay::harness
