#pragma once

// The names that nodes make up for themselves, such as public keys. A node may have another one in each
// incarnation.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.hpp"

namespace hearsay::harness {

class Identities {
 public:
  /// The node has started, and has not told its identity yet.
  void await(NodeId node) { awaited_.insert(node); }

  /// The node has gone down, so it has its last identity.
  void give_up(NodeId node) { awaited_.erase(node); }

  void add(NodeId node, const std::string& identity) {
    awaited_.erase(node);
    owners_[identity] = node;
    last_[node] = identity;
  }

  bool is_awaited(NodeId node) const { return awaited_.contains(node); }

  /// It is empty if the node has never told one.
  std::string last_of(NodeId node) const { return last_.contains(node) ? last_.at(node) : ""; }

  std::optional<NodeId> owner_of(std::string_view identity) const {
    const auto found = owners_.find(identity);
    return found == owners_.end() ? std::nullopt : std::optional(found->second);
  }

  /// Whether a node had this identity, and has another one now.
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
