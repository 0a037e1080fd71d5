#include "harness/servers/roles.hpp"

#include <sstream>

#include "harness/servers/names.hpp"

namespace hearsay::harness {

Roles::Roles(const scenario::Server& server, const Cluster& cluster, Requests& requests,
             const history::History& history)
    : names_(server.members ? server.members->names : ""),
      cluster_(cluster),
      requests_(requests),
      history_(history) {
  for (const auto& [name, ask] : server.roles) roles_.emplace(name, Role{"roles." + name});
}

void Roles::ask(const std::string& name) {
  Role& role = roles_.at(name);
  role.holders.clear();
  for (NodeId node = 0; node < cluster_.nodes(); ++node) {
    const scenario::RequestSpecs& own = cluster_.server(node).roles;
    if (!own.contains(name) || !history_.is_up(node) || cluster_.faults().is_paused(node) ||
        !role.awaited.insert(node).second)
      continue;
    const scenario::RequestSpec& request = own.at(name);
    requests_.inquire(role.key, request, node, kTimeout,
                      [this, &role, &request, node](const Requests::Response& response) {
                        role.awaited.erase(node);
                        if (response.is == Requests::Response::Status::yes)
                          role.holders[node] = owner_in(request, response.text);
                      });
  }
}

const workload::Client::Holders* Roles::holders(const std::string& name) const {
  const Role& role = roles_.at(name);
  return role.awaited.empty() ? &role.holders : nullptr;
}

void Roles::went_down(NodeId node) {
  for (auto& [name, role] : roles_) {
    role.awaited.erase(node);
    role.holders.erase(node);
  }
}

/// Returns the node that a capture group of the role's pattern names, such as the primary of a replica.
/// Returns nothing if there is no such group or node.
std::optional<NodeId> Roles::owner_in(const scenario::RequestSpec& request, std::string_view response) {
  const scenario::Pattern& pattern = patterns_.try_emplace(request.match, request.match).first->second;
  if (pattern.groups() == 0) return {};
  std::istringstream lines{std::string(response)};
  scenario::LineWindow window;
  for (std::string line; std::getline(lines, line);)
    for (const std::string_view text : pattern.all_in(window.add(pattern, line))) {
      const std::optional<NodeId> node = node_named(text, names_, cluster_);
      return node ? node : node_named(text, "", cluster_);
    }
  return {};
}

}  // namespace hearsay::harness
