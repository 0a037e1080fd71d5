#include "harness/stale_links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "host/net/stack.hpp"

namespace hearsay::harness {
namespace {

using host::net::Stack;

std::string time_in_run(const Cluster& cluster, Tick at) {
  return format_time(std::max<Tick>(at - cluster.began(), 0));
}

/// Adds the node's connections that have been half-open or awaiting a response for 30 s. An idle connection
/// is normal, and so is a request from before time 0, which is probably a subscription. Returns all peers to
/// which the node has a connection.
std::set<NodeId> add_stale_connections(const Cluster& cluster, NodeId node, std::vector<StaleLink>& links) {
  using enum StaleLink::Kind;
  const Tick long_ago = cluster.now() - 30 * kSecond;
  std::set<NodeId> peers;
  for (const Stack::OpenConnection& held : cluster.stack(node).open_connections()) {
    const auto peer = static_cast<NodeId>(cluster.address_book().machine_at(held.remote).value_or(node));
    if (peer == node) continue;
    peers.insert(peer);
    const bool is_lost = !cluster.stack(peer).has_connection(held.remote, held.local);
    const std::string ports =
        fmt::format("between its port {} and port {} of node {}", held.local.port, held.remote.port, peer);
    const std::string loss = is_lost ? fmt::format("; node {} no longer has that connection", peer) : "";
    const StaleLink::Kind lost = held.has_dialled ? lost_by_listener : lost_by_caller;
    if (held.awaits_response <= long_ago && (is_lost || held.awaits_response >= cluster.began()))
      links.push_back({unanswered, node, peer,
                       fmt::format("node {} still waits for an answer on the connection {}, since {}{}", node,
                                   ports, time_in_run(cluster, held.awaits_response), loss)});
    else if (is_lost && held.last_received <= long_ago)
      links.push_back(
          {cluster.runs(peer) ? lost : to_dead_machine, node, peer,
           fmt::format(
               "node {} still holds a half-open connection {}, and has heard nothing on it since {}{}", node,
               ports, time_in_run(cluster, held.last_received), loss)});
  }
  return peers;
}

/// Adds the refused connections that the node has not retried, although the peer listens now. Peers in
/// `connected` are skipped: one connection may be enough for two nodes, whichever of them opened it.
void add_refusals(const Cluster& cluster, NodeId node, const std::set<NodeId>& connected,
                  std::vector<StaleLink>& links) {
  for (const auto& [address, refusal] : cluster.stack(node).refusals()) {
    const auto peer = static_cast<NodeId>(cluster.address_book().machine_at(address).value_or(node));
    if (peer == node || connected.contains(peer) || !cluster.stack(peer).accepts_at(address)) continue;
    // Skip a refusal during startup if the node has sent packets since: the cluster has formed without this
    // connection.
    if (refusal.has_sent_since && refusal.at < cluster.began()) continue;
    links.push_back(
        {refusal.has_sent_since ? StaleLink::Kind::refused : StaleLink::Kind::given_up, node, peer,
         fmt::format("node {} was refused by port {} of node {} {}, and has not dialled again, although "
                     "node {} now listens there",
                     node, address.port, peer,
                     refusal.at < cluster.began() ? "while the cluster started"
                                                  : "at " + time_in_run(cluster, refusal.at),
                     peer)});
  }
}

}  // namespace

std::vector<StaleLink> stale_links_in(const Cluster& cluster) {
  std::vector<StaleLink> links;
  const auto machines = static_cast<NodeId>(cluster.stacks().size());
  for (NodeId node = 0; node < machines; ++node)
    if (cluster.runs(node)) add_refusals(cluster, node, add_stale_connections(cluster, node, links), links);
  std::ranges::stable_sort(links, {}, &StaleLink::kind);
  return links;
}

/// Any node may keep a connection to a dead machine, so such a link explains only a finding about both of its
/// ends.
void name_stale_links(const std::vector<StaleLink>& links, std::vector<metrics::Finding>& findings) {
  constexpr std::size_t kMaxNamed = 2;
  for (metrics::Finding& finding : findings) {
    const checks::MetricSpec* const metric = checks::metric_named(finding.metric);
    if (metric == nullptr || !(metric->may_recover || finding.kind.name == checks::kDeadlock.name ||
                               finding.scope.symptoms.front() == metrics::Symptom::silence))
      continue;
    std::set<NodeId> about = {finding.node};
    for (const std::vector<NodeId>& side : finding.scope.sides) about.insert_range(side);
    const bool is_about_all = std::ranges::any_of(
        finding.scope.sides, [](const auto& side) { return std::ranges::contains(side, kInitiator); });
    std::set<NodeId> named;
    for (const StaleLink& link : links) {
      const bool fits = link.kind == StaleLink::Kind::to_dead_machine
                            ? about.contains(link.node) && about.contains(link.peer)
                            : is_about_all || about.contains(link.node) ||
                                  (link.kind == StaleLink::Kind::given_up && about.contains(link.peer));
      if (!fits || named.size() == kMaxNamed || !named.insert(link.node).second) continue;
      finding.text += ". " + capitalized(link.text);
      if (!finding.observed.empty()) finding.observed += ". " + capitalized(link.text);
    }
  }
}

}  // namespace hearsay::harness
