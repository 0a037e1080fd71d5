#pragma once

// The keys of [nodes] that describe a server.

#include <optional>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Whether the table [nodes] of a file has a key that only servers have.
bool describes_server(const Table& file);

/// Reads these keys of [nodes]. Nothing if none is written.
std::optional<Server> read_server(Fields& nodes, std::vector<Problem>& problems);

/// Whether `write` has {key}. Reports what such a server lacks.
bool read_map(Server& server, const Values& values, std::vector<Problem>& problems);

}  // namespace hearsay::scenario
