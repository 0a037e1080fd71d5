#pragma once

// Reads the keys of [nodes] that say how servers are deployed: addresses, names, paths, and starts.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// A name that DNS allows, in small letters and without a dot at its end.
ValueType<std::string> domain_name();

/// A path that each server has for itself, without a slash at its end.
ValueType<std::string> private_path();

ValueType<Subnet> private_subnet();

/// A policy as Docker writes it, such as "always" or "on-failure:3".
ValueType<std::string> restart_policy();

/// Reads a network of IPv4 with a prefix of 8 to 30 bits, whose addresses machines can have.
std::optional<Subnet> subnet_in(std::string_view text);

/// One value of a type, or a list of 1 to 100 of them.
ValueType<std::vector<std::string>> one_or_more(const ValueType<std::string>& type, std::size_t min = 1);

/// Reads the keys that may differ between groups.
void read_deployment(Fields& fields, Server& server);

/// Reads "subnet" and "names", and checks the host names. The groups must have been read.
void read_addresses(Fields& nodes, const ClusterNames& members, ProgramConfig& programs,
                    std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
