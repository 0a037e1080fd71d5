#include "discovery/candidate.hpp"

#include <algorithm>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "discovery/probes.hpp"
#include "scenario/bound.hpp"
#include "scenario/groups.hpp"

namespace hearsay::discovery {
namespace {

using scenario::Member;
using scenario::Table;

/// Adapts the [nodes] table of a shipped description to one node: substitutes the node's ports, and removes
/// the requests that the node cannot serve.
Table requests_for(Table request_tables, const NodeAccess& access) {
  const std::int64_t usual = std::get<std::int64_t>(request_tables.find("port")->node.value);
  const auto is_out_of_reach = [&](Member& request) {
    Table* const table = std::get_if<Table>(&request.node.value);
    if (table == nullptr || (table->find("http") == nullptr && table->find("send") == nullptr)) return false;
    Member* const port = table->find("port");
    const auto own = access.ports.find(port == nullptr ? usual : std::get<std::int64_t>(port->node.value));
    if (own != access.ports.end() && port != nullptr) port->node.value = own->second;
    return own == access.ports.end();
  };
  const bool needs_identity = request_tables.find("identity") != nullptr;
  for (const char* const key : {"invariants", "actions", "roles"})
    std::erase_if(request_tables.table_at(key).members, [&](Member& each) {
      return is_out_of_reach(each) || access.refused.contains(key + ('.' + each.key));
    });
  std::erase_if(request_tables.members, is_out_of_reach);
  std::erase_if(request_tables.members, [&](const Member& each) {
    return access.refused.contains(each.key) || (each.node.is<Table>() && each.node.table().members.empty());
  });
  if (request_tables.find("write") == nullptr) request_tables.erase("read");
  if (needs_identity && request_tables.find("identity") == nullptr) request_tables.erase("members");
  access.ports.contains(usual) ? static_cast<void>(request_tables.set("port", access.ports.at(usual)))
                               : request_tables.erase("port");
  scenario::merge_nodes(request_tables, Table(access.keys));
  return request_tables;
}

/// Fills in which nodes must be up for `invariant` to apply. Its keys `needs_all`, `needs_any` and
/// `needs_quorum` say that all, one or most of certain nodes must be. A shipped description cannot know their
/// ids, so it gives a label such as "voters". A node has that label if it answered the matching test request
/// (`NodeAccess::selected_by`).
///
/// This replaces each label with the ids of its nodes. If no node has the label, the invariant requires all
/// nodes to be up. `has_groups` is false if all nodes are configured alike. The label then becomes "*" (all
/// nodes), which stays correct if the number of nodes changes.
void name_needed_nodes(Table& invariant, const std::map<NodeId, NodeAccess>& accesses, bool has_groups) {
  for (const char* const key : {"needs_all", "needs_any", "needs_quorum"}) {
    const auto set = invariant.find_text(key);
    if (set == nullptr) continue;
    scenario::Array ids;
    for (const auto& [node, access] : accesses)
      if (access.selected_by.contains(set->text)) ids.push_back({{}, std::int64_t{node}});
    invariant.erase(key);
    if (ids.empty() || !has_groups)
      invariant.set_text(ids.empty() ? "needs_all" : key, "*");
    else
      invariant.set(key, std::move(ids));
  }
}

/// Returns the recovery period that one node needs. The key `quiet` of the shipped description gives it as an
/// expression with placeholders, such as the server's timeouts. Their values were queried from the node, and
/// are in the table `values` of `request_tables`, from which this function removes them.
std::optional<Duration> take_recovery_period(const Table& shipped, Table& request_tables) {
  const auto sum = shipped.find_text("quiet");
  if (sum == nullptr) return {};
  scenario::Values values;
  std::erase_if(request_tables.table_at("values").members, [&](const Member& each) {
    return sum->text.contains('{' + each.key + '}') && values.emplace(each.key, each.node.text()).second;
  });
  const scenario::ParsedValue<scenario::Bound> bound = scenario::bound_with(values, {}).read({{}, *sum});
  return bound ? std::optional(bound->time) : std::nullopt;
}

}  // namespace

ServerCandidate probed(runner::Runner& runner, const Table& tree, const scenario::Scenario& read,
                       const KnownServer& known, const std::vector<NodeId>& nodes, const Services& services) {
  ServerCandidate server = {std::string(known.program), description_in_image(known)};
  Table& usual = server.shipped.table_at("nodes");
  const std::int64_t port = std::get<std::int64_t>(usual.find("port")->node.value);
  const std::map<NodeId, NodeAccess> accesses = probe(runner, tree, read, server.shipped, nodes, services);
  for (Member& each : usual.table_at("invariants").members)
    name_needed_nodes(std::get<Table>(each.node.value), accesses, read.programs.groups_differ);
  for (const auto& [node, access] : accesses)
    if (Table request_tables = requests_for(usual, access);
        request_tables.find("members") != nullptr || request_tables.find("write") != nullptr) {
      if (!access.refusal.empty())
        throw CannotRun(printable(name_of_service(read, node)) + ": " + access.refusal);
      server.caveats.insert_range(access.caveats);
      server.recovery_period =
          std::max(server.recovery_period, take_recovery_period(server.shipped, request_tables));
      server.has_refused_checks |= !access.refused.empty();
      server.request_tables[node] = std::move(request_tables);
      server.is_as_shipped &= !access.needs_credentials && !scenario::server_of(read.programs, node).login &&
                              access.ports.contains(port) && access.ports.at(port) == port;
    }
  return server;
}

}  // namespace hearsay::discovery
