#pragma once

// The keys of [nodes] that describe a server.

#include <optional>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Whether the table [nodes] of a file has a key that only servers have.
bool describes_server(const Table& file);

/// The same for the table itself. All these keys are known from then on.
bool has_keys_of_servers(Fields& nodes);

/// Reads these keys of [nodes], or those of them that a group may have.
Server read_server(Fields& nodes, bool is_group, bool has_image, std::vector<InputProblem>& problems);

/// If no node has `write` and `read`, servers speak the protocol of Hearsay's own nodes, unless they have
/// `members`, `agree` or invariants. `of_all` has each request of any node.
void add_default_requests(Server& server, const Server& of_all, const Location& where);

/// Whether a request has {key}. A `write` with it makes a map.
bool has_key(const std::optional<RequestSpec>& request, const Values& values);

/// Reports what a server lacks for a map, or has without one.
void read_map(Server& server, bool is_map, const Values& values, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
