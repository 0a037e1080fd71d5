#pragma once

// Reads the requests of a server, such as `write` or an action.

#include <optional>
#include <string_view>
#include <vector>

#include "scenario/fields.hpp"
#include "scenario/server.hpp"

namespace hearsay::scenario {

/// Reads the request at a key of [nodes]. Nothing if there is none.
std::optional<Ask> read_ask(std::string_view key, Fields& nodes, std::vector<Problem>& problems);

/// Reads a table of requests, such as [nodes.actions]. `noun` is what one of them is called.
Asks read_asks(std::string_view noun, std::string_view example, Fields& nodes, std::string_view key,
               std::vector<Problem>& problems);

/// Reads the headers of a request, or those of [nodes].
std::map<std::string, std::string> read_headers(Fields& fields, const DeclaredKey& key);

}  // namespace hearsay::scenario
