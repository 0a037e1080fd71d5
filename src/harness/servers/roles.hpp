#pragma once

// Queries servers for their roles, such as leader, when a fault selects its nodes by role.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/servers/requests.hpp"
#include "history/history.hpp"
#include "scenario/pattern.hpp"
#include "workload/client.hpp"

namespace hearsay::harness {

class Roles {
 public:
  /// A node that takes longer to respond is assumed not to have the role.
  static constexpr Duration kTimeout = kSecond;

  /// All arguments must outlive this object.
  Roles(const scenario::Server& server, const Cluster& cluster, Requests& requests,
        const history::History& history);

  /// `ask` queries each node that can respond whether it has the role `name`. `holders` returns the nodes
  /// that have it, or null until all have responded.
  void ask(const std::string& name);
  const workload::Client::Holders* holders(const std::string& name) const;

  void went_down(NodeId node);

 private:
  struct Role {
    std::string key;
    std::set<NodeId> awaited = {};
    workload::Client::Holders holders = {};
  };

  std::optional<NodeId> owner_in(const scenario::RequestSpec& request, std::string_view response);

  std::string names_;  // The template for node names: `names` of the request `members`.
  const Cluster& cluster_;
  Requests& requests_;
  const history::History& history_;
  std::map<std::string, Role> roles_;
  std::map<std::string, scenario::Pattern> patterns_;
};

}  // namespace hearsay::harness
