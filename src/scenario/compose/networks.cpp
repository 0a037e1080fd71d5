#include "scenario/compose/networks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "base/text.hpp"
#include "scenario/container_reader.hpp"
#include "scenario/deployment_reader.hpp"

namespace hearsay::scenario::compose {
namespace {

/// Returns the first IPv4 entry in the `ipam` configuration of a network, or a null value.
Yaml pool_of(const std::string& network, const Project& project) {
  for (const Yaml& pool : list_of(project["networks"][network]["ipam"]["config"]))
    if (pool["subnet"].text.contains('.')) return pool;
  return {};
}

/// Returns how many addresses at the start of `subnet` are skipped when containers get their addresses.
/// `pool` is the network's `ipam` entry. Allocation starts at its `ip_range`, where the gateway takes the
/// first address unless `pool` gives it another one.
std::uint32_t skipped_in(const Subnet& subnet, const Yaml& pool, NodeId nodes) {
  const std::uint32_t first =
      std::max(subnet_in(pool["ip_range"].text).value_or(subnet).first, subnet.first + 1);
  const std::uint32_t gateway = fixed_address().read({{}, Text{pool["gateway"].text, {}}}).value_or(first);
  const std::uint32_t skipped =
      (gateway >= first && gateway < first + 2 * nodes ? gateway : first - 1) - subnet.first;
  return std::min(skipped, subnet.capacity() - std::min(subnet.capacity(), nodes));
}

Table written_subnet(const std::string& network, const Yaml& pool, NodeId nodes) {
  const std::optional<Subnet> subnet = subnet_in(network);
  return Table()
      .set_text("network", network)
      .set("skip", std::int64_t{subnet ? skipped_in(*subnet, pool, nodes) : 0});
}

std::string name_of_network(const std::string& key, const Project& project) {
  const Yaml& network = project["networks"][key];
  const Yaml& name = network["name"] ? network["name"] : network["external"]["name"];
  return name ? name.text : project.name() + '_' + key;
}

/// Returns the full names of the networks that `service` joins, since two keys may name the same network. A
/// service with `network_mode` joins none of the project's networks.
std::set<std::string> joined_by(const Yaml& service, const Project& project) {
  if (service["network_mode"]) return {service["network_mode"].text};
  std::set<std::string> all;
  for (const std::string& key : networks_of(service)) all.insert(name_of_network(key, project));
  return all;
}

}  // namespace

std::vector<std::string> networks_of(const Yaml& service) {
  const auto all =
      entries_of(service["networks"]) | std::views::transform(&Yaml::key) | std::ranges::to<std::vector>();
  return all.empty() ? std::vector<std::string>{"default"} : all;
}

std::set<std::string> domains_of(const Yaml& service, const Project& project) {
  std::set<std::string> all;
  for (const std::string& key : networks_of(service)) all.insert({key, name_of_network(key, project)});
  return all;
}

/// The error names the service that is isolated from the most others, since it is most likely an auxiliary
/// service that can be left out.
void check_shared_networks(const std::vector<const Yaml*>& services, const Project& project) {
  const Yaml* unattached_service = nullptr;
  std::vector<std::string_view> most;
  for (const Yaml* one : services) {
    const std::set<std::string> own = joined_by(*one, project);
    std::vector<std::string_view> apart;
    for (const Yaml* other : services)
      if (std::ranges::find_first_of(own, joined_by(*other, project)) == own.end())
        apart.push_back(other->key);
    if (apart.empty() || apart.size() < most.size()) continue;
    unattached_service = one;
    most = apart;
  }
  if (unattached_service != nullptr)
    fail(unattached_service->where,
         fmt::format(
             "the service {} shares no network with {}. Hearsay lets all containers reach each other, so "
             "a run might give a wrong verdict. Give them a common network, or leave the service out: a "
             "description that extends this file takes services.{} = false",
             quote(unattached_service->key), fmt::join(most, ", "), unattached_service->key));
}

/// Uses the network of the first fixed address, or else the first subnet with room for the gateway and all
/// nodes.
Table subnet_of(const std::vector<const Yaml*>& services, NodeId nodes, const Project& project,
                std::set<std::string>& ignored) {
  for (const Yaml* service : services)
    for (const Yaml& network : (*service)["networks"].items)
      if (const Yaml& fixed = network["ipv4_address"]) {
        const Yaml pool = pool_of(network.key, project);
        return written_subnet(pool ? pool["subnet"].text : fixed.text + "/16", pool, nodes);
      }
  for (const Yaml* service : services)
    for (const std::string& network : networks_of(*service)) {
      const Yaml pool = pool_of(network, project);
      const std::optional<Subnet> subnet = subnet_in(pool["subnet"].text);
      if (subnet && subnet->capacity() > nodes) return written_subnet(pool["subnet"].text, pool, nodes);
      if (pool) ignored.insert("the subnet " + pool["subnet"].text);
    }
  return written_subnet(kUsualSubnet, {}, nodes);
}

}  // namespace hearsay::scenario::compose
