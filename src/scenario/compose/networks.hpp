// The networks of a compose file: their addresses and their names.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "scenario/compose/project.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario::compose {

/// Docker chooses this network first.
inline constexpr const char* kUsualSubnet = "172.18.0.0/16";

/// Returns the keys of the networks that a service joins.
std::vector<std::string> networks_of(const Yaml& service);

/// Returns the domains in which the names of a service resolve, too: the keys and the names of its networks.
std::set<std::string> domains_of(const Yaml& service, const Project& project);

/// Throws InputError if two of these services share no network.
void check_shared_networks(const std::vector<const Yaml*>& services, const Project& project);

/// Returns the value of "subnet" in [nodes] for these services, which have so many containers.
Table subnet_of(const std::vector<const Yaml*>& services, NodeId nodes, const Project& project,
                std::set<std::string>& ignored);

}  // namespace hearsay::scenario::compose
