#pragma once

// Reads the keys of [nodes] that say how servers are deployed: addresses, names, paths, and starts.

#include <string>
#include <string_view>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/programs.hpp"

namespace hearsay::scenario {

/// The type for a DNS name. The result is in lower case, without a trailing dot.
ValueType<std::string> domain_name();

/// The type for a path of which each server has a private copy. The result has no trailing slash.
ValueType<std::string> private_path();

ValueType<Subnet> private_subnet();

/// The type for a restart policy in Docker's syntax, such as "always" or "on-failure:3".
ValueType<std::string> restart_policy();

/// Parses an IPv4 network with a prefix of 8 to 30 bits. Returns nothing for other text, and for loopback,
/// multicast and reserved networks.
std::optional<Subnet> subnet_in(std::string_view text);

/// The type for a single value of `type`, or a list of `min` to 100 such values.
ValueType<std::vector<std::string>> one_or_more(const ValueType<std::string>& type, std::size_t min = 1);

/// Reads the keys that say how a server is deployed, and that a [[nodes.group]] may override: `hostname`,
/// `member`, `after`, `restart` and `private`.
void read_deployment(Fields& fields, Server& server);

/// Reads `subnet` and `names`, and validates the host names. Call this after the [[nodes.group]] tables have
/// been read.
void read_addresses(Fields& nodes, const ClusterNames& members, ProgramConfig& programs,
                    std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
