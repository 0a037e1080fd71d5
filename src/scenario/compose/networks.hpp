// Translates the networks of a Compose file: their subnets and their DNS names.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "scenario/compose/project.hpp"
#include "scenario/tree.hpp"

namespace hearsay::scenario::compose {

/// The default subnet, which is the first one that Docker would choose.
inline constexpr const char* kUsualSubnet = "172.18.0.0/16";

/// Returns the keys of the networks that a service joins.
std::vector<std::string> networks_of(const Yaml& service);

/// Returns the DNS suffixes under which the names of a service also resolve: the key and the full name of
/// each of its networks.
std::set<std::string> domains_of(const Yaml& service, const Project& project);

/// Throws `InputError` if two of `services` share no network, because Hearsay cannot isolate them from each
/// other.
void check_shared_networks(const std::vector<const Yaml*>& services, const Project& project);

/// Returns the value of `subnet` in [nodes] for `services`, which have `nodes` containers in total.
Table subnet_of(const std::vector<const Yaml*>& services, NodeId nodes, const Project& project,
                std::set<std::string>& ignored);

}  // namespace hearsay::scenario::compose
