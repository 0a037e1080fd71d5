#pragma once

// Reads the keys of [nodes] that describe a server.

#include <optional>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Whether the table [nodes] of a file has a key that only servers have.
bool describes_server(const Table& file);

/// Whether `nodes` has a key that only servers have. Marks all such keys as known.
bool has_keys_of_servers(Fields& nodes);

/// Reads the server keys of [nodes]. With `is_group`, reads only those that a group may override.
Server read_server(Fields& nodes, bool is_group, bool has_image, std::vector<InputProblem>& problems);

/// Gives `server` the `write` and `read` of Hearsay's built-in HTTP nodes, where no node defines that
/// request. Adds nothing if the description has neither, but has other checks such as `members`. `of_all` is
/// the union of the requests of all nodes.
void add_default_requests(Server& server, const Server& of_all, const Location& where);

/// Whether `request` uses the placeholder {key}. A `write` that does makes the server a map.
bool has_key(const std::optional<RequestSpec>& request, const Values& values);

/// Validates the use of {key} in the server's requests against `is_map`, and completes the `read` of a map.
void read_map(Server& server, bool is_map, const Values& values, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
