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

/// Reads the server keys of [nodes]. With `is_group`, reads only those that a [[nodes.group]] may override.
Server read_server(Fields& nodes, bool is_group, bool has_image, std::vector<InputProblem>& problems);

/// Gives `server` a default for `write` and for `read`, each only if no node defines that request. The
/// defaults are the requests that Hearsay's built-in HTTP nodes serve. Adds nothing if no node has either
/// request, but something else is checked, such as `members`. `of_all` is the union of the requests of all
/// nodes.
void add_default_requests(Server& server, const Server& of_all, const Location& where);

/// Whether `request` uses the placeholder {key}. If `write` does, the server is treated as a key-value map.
bool has_key(const std::optional<RequestSpec>& request, const Values& values);

/// Reports requests whose use of {key} contradicts `is_map`, which says whether the server is a key-value
/// map. For a map, also sets the fields of `read` that say how it reads keys.
void read_map(Server& server, bool is_map, const Values& values, std::vector<InputProblem>& problems);

}  // namespace hearsay::scenario
