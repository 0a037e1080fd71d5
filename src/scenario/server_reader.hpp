#pragma once

// The keys of [nodes] that describe a server, and the placeholders of all programs.

#include <optional>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::scenario {

/// Whether the table [nodes] of a file has a key that only servers have.
bool describes_server(const Table& file);

/// Reads these keys of [nodes]. Nothing if none is written.
std::optional<Server> read_server(Fields& nodes, std::vector<Problem>& problems);

/// Reads [nodes.values].
Values read_values(Fields& nodes, std::vector<Problem>& problems);

/// Reports placeholders that are misspelled or out of place, and values that no text uses.
void check_placeholders(const Programs& programs, Fields& nodes, Fields& top, std::vector<Problem>& problems);

}  // namespace hearsay::scenario
